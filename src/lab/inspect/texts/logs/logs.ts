import type { CellKind } from '../../../model/cells.ts';
import { formatCount } from '../../../model/texts/format.ts';
import type { Comparison } from '../../common/findings.ts';
export { noMembers } from '../../../diagram/texts/members.ts';

export const everyEntry = 'Every entry and index';

export const legend = 'What the cells mean';
export const cells: readonly (readonly [kind: CellKind, word: string])[] = [
  ['applied', 'applied'],
  ['committed', 'committed'],
  ['stored', 'on disk, not committed'],
  ['volatile', 'not durable yet'],
  ['compacted', 'in the snapshot'],
];
export const numbers = 'number and colour: the term';
export const folded = '⋯ entries that the cluster wrote for itself';

export const newest = 'Newest';
export const follow = 'Follow the newest entries';
export const followOn = 'Follow the newest entries, on';

export const choose = 'Choose an entry, to see what it holds.';
export const noEntry = 'There is no entry here.';
export const reading = 'Reading it …';
export const notHeld = 'This tab does not hold it, so that it cannot be shown here.';

export function comparison(logs: Comparison): string {
  switch (logs.kind) {
    case 'unknown':
      return 'No member has reported its log yet.';
    case 'conflict':
      return `The logs of ${listOf(logs.names)} conflict.`;
    case 'behind': {
      const entries = logs.entries === 1 ? '1 entry' : `${formatCount(logs.entries)} entries`;
      return `${listOf(logs.names)} ${logs.names.length === 1 ? 'is' : 'are up to'} ${entries} behind.`;
    }
    case 'level': {
      const entries = logs.last === 0 ? 'no entry yet' : `every entry up to ${formatCount(logs.last)}`;
      return `${listOf(logs.names)} ${logs.names.length === 1 ? 'has' : 'have'} ${entries}.`;
    }
  }
}

/** These members do not report now. */
export function notHeard(names: readonly string[]): string {
  return `This page has no current report from ${listOf(names)}.`;
}

function listOf(names: readonly string[]): string {
  return names.length > 3 ? `${names.length} members` : new Intl.ListFormat('en-GB').format(names);
}

export function replaced(term: number): string {
  return `It has taken the place of an entry of term ${term}.`;
}

export function failed(reason: string): string {
  return `It could not be read: ${reason}`;
}

export function otherHeld(term: number): string {
  return `This tab holds another there, of term ${term}: what that member’s holds cannot be shown here.`;
}
