import { formatCount } from '../../../common/texts/format.ts';
import type { Marks } from '../../../view.ts';

/** With many members, only the links of one have handles. */
export const hintOfMany = 'Choose a tab to break it or its links.';

export const write = 'x=1';
export const committed = 'committed';
export const pending = 'not yet';
export const internal = 'internal';
export const term = 'number and colour: term';

export function marked({ members, index, term: votesOf }: Marks): string {
  const parts = [
    ...members,
    ...(index === null ? [] : [`entry ${formatCount(index)}`]),
    ...(votesOf === null ? [] : [`votes of term ${votesOf}`]),
  ];
  return parts.length === 0 ? 'An invariant is violated.' : `Violation: ${parts.join(', ')}.`;
}
