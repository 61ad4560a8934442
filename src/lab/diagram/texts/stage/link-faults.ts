import type { LinkFault } from '../../findings/link-faults.ts';

/** Plain names for the message types that a filtered link drops. */
const CARGO: readonly (readonly [RegExp, string])[] = [
  [/^appendRequest$/, 'entries'],
  [/vote/i, 'votes'],
  [/^heartbeat$/, 'heartbeats'],
  [/Response$/, 'replies'],
];

/** A link's tag, which gives the direction of a one-way fault. Empty if the link is healthy. */
export function faultsOfLink(
  [one, other]: readonly [string, string],
  there: LinkFault | null,
  back: LinkFault | null,
): string {
  const forward = there === null ? '' : wordsOf(there);
  const backward = back === null ? '' : wordsOf(back);
  if (forward === backward) return forward;
  const lines = [forward && `${forward} ${one}→${other}`, backward && `${backward} ${other}→${one}`];
  return lines.filter((line) => line !== '').join('\n');
}

export const healPartition = 'Heal the partition';

/** Labels a partition with the names of its smaller group. */
export function cutOff(names: readonly string[]): string {
  return `${names.join(', ')} cut off`;
}

export function spokenPartition(one: readonly string[], other: readonly string[]): string {
  return `All links from ${one.join(', ')} to ${other.join(', ')} are cut`;
}

function wordsOf(fault: LinkFault): string {
  switch (fault.kind) {
    case 'cut':
      return 'cut';
    case 'holding':
      return 'held';
    case 'shuffled':
      return 'shuffled';
    case 'lossy':
      return `${Math.round(100 * fault.share)}% loss`;
    case 'slow':
      return `slow: ${Math.round(fault.meanMs)} ms`;
    case 'filtered': {
      const cargo = new Set(fault.messages.map((type) => CARGO.find(([types]) => types.test(type))?.[1]));
      return cargo.has(undefined) || cargo.size > 2 ? 'filtered' : `no ${[...cargo].join(', ')}`;
    }
  }
}
