import { formatCount } from '../../../common/texts/format.ts';
import type { Marks } from '../../../view.ts';

/** With many members, only the links of one have handles. */
export const hintOfMany = 'Choose a member to break it or its links.';
export const hintOfOne = 'One member has no links to break yet.';
export const isHeld = 'This is the moment of the sentence.';
export const showPresent = 'Show now';
export const messages = 'Messages';
export const showRegisters = 'ABD view';

export const committed = 'committed';
export const pending = 'not yet';
export const volatile = 'not on disk';
export const ownEntry = 'the cluster’s own entry';
export const term = 'number and colour: term';
export const commitIndex = 'commit index';
export const match = 'match';
export const next = 'next';
export const tag = 'Tag: counter·writer. The higher tag wins.';

export function marked({ members, index, term: votesOf }: Marks): string {
  const parts = [
    ...members,
    ...(index === null ? [] : [`entry ${formatCount(index)}`]),
    ...(votesOf === null ? [] : [`votes of term ${votesOf}`]),
  ];
  return parts.length === 0 ? 'An invariant is violated.' : `Violation: ${parts.join(', ')}.`;
}
