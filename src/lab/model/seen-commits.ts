import type { LogSummary, NodeDetail } from '../node/contract.ts';

/** The highest index known to be committed, either by the node or by the page. */
export function committedUpTo({ commitIndex, seenCommitted = 0 }: LogSummary): number {
  return Math.max(commitIndex, seenCommitted);
}

/**
 * A restarted node's commit index may be too low, because it is volatile (Figure 2). This annotates the node's report
 * with the restored entries that the page has seen committed in other logs.
 */
export function withSeenCommits(detail: NodeDetail, seen: readonly LogSummary[]): NodeDetail {
  const { log, restored } = detail;
  if (restored === undefined || restored.entries <= log.commitIndex) return detail;
  const shared = Math.max(0, ...seen.map((other) => sharedCommits(log, other)));
  return { ...detail, log: { ...log, seenCommitted: Math.min(shared, restored.entries) } };
}

/**
 * The highest index up to which `log` matches the committed entries of `other`. Logs with the same term at an index are
 * identical up to it (§5.3), so only the ends of terms and of the common range need checking.
 */
function sharedCommits(log: LogSummary, other: LogSummary): number {
  const limit = Math.min(log.last, committedUpTo(other));
  const ends = [limit, ...[...log.terms, ...other.terms].map(([first]) => first - 1)];
  const isShared = (index: number): boolean =>
    index <= limit && termAt(log, index) !== null && termAt(log, index) === termAt(other, index);
  return Math.max(0, ...ends.filter(isShared));
}

/** Returns null if the index is older than the summary. */
export function termAt({ terms }: LogSummary, index: number): number | null {
  return terms.findLast(([from]) => from <= index)?.[1] ?? null;
}
