import type { LogSummary } from '../../node/contract.ts';
import { cellAt, type LogRow } from './grid.ts';

/** How the logs that this page knows relate to each other. */
export type Comparison =
  | { readonly kind: 'unknown' }
  /** These two members have entries of different terms at one index. */
  | { readonly kind: 'conflict'; readonly names: readonly [string, string] }
  /** The shortest of these logs lacks `entries` entries of the longest log. */
  | { readonly kind: 'behind'; readonly names: readonly string[]; readonly entries: number }
  | { readonly kind: 'level'; readonly names: readonly string[]; readonly last: number };

export function compareLogs(rows: readonly LogRow[]): Comparison {
  const known = rows.flatMap(({ name, log }) => (log === null ? [] : { name, log }));
  if (known.length === 0) return { kind: 'unknown' };
  for (const { name, log } of known) {
    const rival = known.find((other) => conflict(log, other.log));
    if (rival !== undefined) return { kind: 'conflict', names: [name, rival.name] };
  }
  const ends = known.map(({ log }) => log.last);
  const last = Math.max(...ends);
  const behind = known.flatMap(({ name, log }) => (log.last < last ? name : []));
  if (behind.length > 0) return { kind: 'behind', names: behind, entries: last - Math.min(...ends) };
  return { kind: 'level', names: known.map(({ name }) => name), last };
}

/** Logs that agree at their last common index agree before it too (§5.3). */
function conflict(one: LogSummary, other: LogSummary): boolean {
  const index = Math.min(one.last, other.last);
  const { term } = cellAt(one, index);
  const { term: otherTerm } = cellAt(other, index);
  return term !== null && otherTerm !== null && term !== otherTerm;
}
