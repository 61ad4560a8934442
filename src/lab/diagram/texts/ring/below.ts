import { formatCount } from '../../../model/texts/format.ts';
import type { Marks } from '../../../model/view.ts';

export const isHeld = 'Showing an earlier state.';
export const showPresent = 'Go live';
export const messages = 'Messages';

export const committed = 'committed';
export const pending = 'uncommitted';
export const volatile = 'not on disk';
export const ownEntry = 'internal entry';
export const tag = 'Tag: counter·writer. The higher tag wins.';

export function marked({ members, index, term: votesOf }: Marks): string {
  const parts = [
    ...members,
    ...(index === null ? [] : [`entry ${formatCount(index)}`]),
    ...(votesOf === null ? [] : [`votes in term ${votesOf}`]),
  ];
  return parts.length === 0 ? 'An invariant is violated.' : `Violation: ${parts.join(', ')}.`;
}
