import { cellAt } from '../model/cells.ts';
import type { LogSummary } from '../node/contract.ts';
import type { ShownMember } from '../playback/members.ts';
import type { Comparison } from '../model/findings.ts';

export function compareLogs(members: readonly ShownMember[]): Comparison {
  const known = members.flatMap(({ name, live }) => (live === null ? [] : { name, log: live.detail.log }));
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

/** Whether two logs conflict. Comparing their last common index is enough, because of Log Matching (§5.3). */
function conflict(one: LogSummary, other: LogSummary): boolean {
  const index = Math.min(one.last, other.last);
  const { term } = cellAt(one, index);
  const { term: otherTerm } = cellAt(other, index);
  return term !== null && otherTerm !== null && term !== otherTerm;
}
