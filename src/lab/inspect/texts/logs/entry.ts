import { plural } from '../../../model/texts/format.ts';

export const noop = 'A no-op. A new leader appends it to commit the entries from earlier terms.';
export const changedNothing = 'Applying this entry changed nothing, for example because a condition failed.';

export function moreRows(count: number): string {
  return `and ${plural(count, 'more row')}`;
}
