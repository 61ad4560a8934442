import type { LogSummary, NodeDetail } from '../node/contract.ts';

/** The entries of this log are committed up to here, as its node says or as the page has seen. */
export function committedUpTo({ commitIndex, seenCommitted = 0 }: LogSummary): number {
  return Math.max(commitIndex, seenCommitted);
}

/**
 * A restarted node has forgotten a part of its commit index (Figure 2). This adds to its report which of the entries
 * from its disk are committed in the logs that the page has seen.
 */
export function withSeenCommits(detail: NodeDetail, seen: readonly LogSummary[]): NodeDetail {
  const { log, restored } = detail;
  if (restored === undefined || restored.entries <= log.commitIndex) return detail;
  const shared = Math.max(0, ...seen.map((other) => sharedCommits(log, other)));
  return { ...detail, log: { ...log, seenCommitted: Math.min(shared, restored.entries) } };
}

/** Two logs with the same term at an index are equal up to there (§5.3). They can part only where a term ends. */
function sharedCommits(log: LogSummary, other: LogSummary): number {
  const limit = Math.min(log.last, committedUpTo(other));
  const ends = [limit, ...[...log.terms, ...other.terms].map(([first]) => first - 1)];
  const isShared = (index: number): boolean =>
    index <= limit && termAt(log, index) !== null && termAt(log, index) === termAt(other, index);
  return Math.max(0, ...ends.filter(isShared));
}

/** Null: the summary does not reach back so far. */
export function termAt({ terms }: LogSummary, index: number): number | null {
  return terms.findLast(([from]) => from <= index)?.[1] ?? null;
}
