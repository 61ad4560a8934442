import type { CellKind } from '../../../model/cells.ts';
import { formatCount } from '../../../model/texts/format.ts';
import type { Comparison } from '../../common/findings.ts';
export { noMembers } from '../../../diagram/texts/members.ts';

export const everyEntry = 'All entries and indexes';

export const isPast = 'This is the earlier moment that the stage shows.';
export const unobserved = 'The logs at that moment are unknown.';

export const legend = 'Legend';
export const cells: readonly (readonly [kind: CellKind, word: string])[] = [
  ['applied', 'applied'],
  ['committed', 'committed'],
  ['stored', 'on disk, not committed'],
  ['volatile', 'not durable yet'],
  ['compacted', 'in the snapshot'],
];
export const numbers = 'number and colour show the term';
export const folded = '⋯ internal entries';

export const newest = 'Newest';
export const follow = 'Follow the newest entries';
export const followOn = 'Follow the newest entries, on';

export const choose = 'Select an entry to see its contents.';
export const noEntry = 'There is no entry here.';
export const reading = 'Loading…';
export const notHeld = 'This entry cannot be shown because it is not in this tab’s log.';

export function comparison(logs: Comparison): string {
  switch (logs.kind) {
    case 'unknown':
      return 'No member has reported its log yet.';
    case 'conflict':
      return `${listOf(logs.names)} have conflicting logs.`;
    case 'behind': {
      const entries = logs.entries === 1 ? '1 entry' : `${formatCount(logs.entries)} entries`;
      return `${listOf(logs.names)} ${logs.names.length === 1 ? 'is' : 'are up to'} ${entries} behind.`;
    }
    case 'level': {
      const entries = logs.last === 0 ? 'no entries yet' : `every entry up to ${formatCount(logs.last)}`;
      return `${listOf(logs.names)} ${logs.names.length === 1 ? 'has' : 'have'} ${entries}.`;
    }
  }
}

export function notHeard(names: readonly string[]): string {
  return `No recent report from ${listOf(names)}.`;
}

function listOf(names: readonly string[]): string {
  return names.length > 3 ? `${names.length} members` : new Intl.ListFormat('en-GB').format(names);
}

export function replaced(term: number): string {
  return `It replaced an entry from term ${term}.`;
}

export function failed(reason: string): string {
  return `Could not read the entry: ${reason}`;
}

export function otherHeld(term: number): string {
  return `This entry cannot be shown because this tab has a different one at that index, from term ${term}.`;
}
