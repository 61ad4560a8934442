import type { CellKind } from '../../logs/grid.ts';
import { formatCount } from '../../../common/texts/format.ts';
export { noMembers } from '../../../diagram/texts/members.ts';

export const about = 'an entry a cell: its term, and what it writes';

export const legend = 'What the cells mean';
export const cells: readonly (readonly [kind: CellKind, word: string])[] = [
  ['applied', 'applied'],
  ['committed', 'committed'],
  ['stored', 'on disk, not committed'],
  ['volatile', 'not durable yet'],
  ['compacted', 'in the snapshot'],
];
export const numbers = 'number and colour: the term';

export const newest = 'Newest';
export const follow = 'Follow the newest entries';
export const followOn = 'Follow the newest entries, on';

export const choose = 'Choose an entry, to see what it holds.';
export const noEntry = 'There is no entry here.';
export const reading = 'Reading it …';
export const notHeld = 'This tab does not hold it, so that it cannot be shown here.';

/** `last`: the index of the newest entry, or 0. */
export function newestEntry(last: number): string {
  return last === 0 ? 'No entries yet.' : `The newest is entry ${formatCount(last)}.`;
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
