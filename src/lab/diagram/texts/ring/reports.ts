import type { CellKind } from '../../../inspect/logs/grid.ts';
import { formatCount } from '../../../common/texts/format.ts';
import type { Box } from '../../ring/details/columns.ts';

export const involved = 'Involved in the violation.';
export const voteIsMarked = 'This vote is marked.';

/** In a marked box without an entry. At most five characters. */
export const instead: Readonly<Partial<Record<CellKind, string>>> = { none: 'none', compacted: 'snap' };

export function markedVote(term: number, votedFor: string): string {
  return `term ${term}, voted for ${votedFor}`;
}

/** The log has so many entries after the marked one. */
export function later(count: number): string {
  return `+${formatCount(count)}`;
}

export function entry(index: number, { kind, term, label }: Box, isMarked: boolean): string {
  const name = `${isMarked ? 'Marked entry' : 'Entry'} ${formatCount(index)}`;
  if (kind === 'none') return `${name} is not in this log.`;
  if (kind === 'compacted') return `${name} is in the snapshot.`;
  const content = label.kind === 'unknown' ? 'content not known here' : label.text;
  const state = kind === 'applied' || kind === 'committed' ? 'committed' : 'not committed';
  return `${name}${term === null ? '' : ` of term ${term}`}: ${content}, ${state}.`;
}
