import { plural } from '../../../model/texts/format.ts';

export const noop = 'A no-op: with it, a new leader commits what came before it.';

export function moreRows(count: number): string {
  return `and ${plural(count, 'row')} more`;
}
