import { formatCount } from '../../../model/texts/format.ts';
import type { Marks } from '../../../model/view.ts';

export const isHeld = 'This is the moment of the sentence.';
export const showPresent = 'Show now';
export const messages = 'Messages';

export const committed = 'committed';
export const pending = 'not yet';
export const volatile = 'not on disk';
export const ownEntry = 'the cluster’s own entry';
export const tag = 'Tag: counter·writer. The higher tag wins.';

export function marked({ members, index, term: votesOf }: Marks): string {
  const parts = [
    ...members,
    ...(index === null ? [] : [`entry ${formatCount(index)}`]),
    ...(votesOf === null ? [] : [`votes of term ${votesOf}`]),
  ];
  return parts.length === 0 ? 'An invariant is violated.' : `Violation: ${parts.join(', ')}.`;
}
