import { explanationOf } from '../../../instruments/check/explain.ts';
import { operationsOf, type HistoryEvent } from '../../../instruments/check/history/history.ts';
import { checkOperations, type CheckResult } from '../../../instruments/check/linearizability.ts';
import type { CallLog } from './call-log.ts';
import { eventsOf } from './events.ts';
import { KnownKeys } from './keys.ts';
import { operationsOfCalls, initialOperations } from './operations.ts';
import { problemOfRanges } from './ranges.ts';
import { problemOfResults, problemOfRevisions } from './reads.ts';

const CHECK_LIMIT_MS = 20_000;

/** The history of one cluster, and what the checker says of it. */
export interface CheckedHistory {
  readonly events: readonly HistoryEvent[];
  /** Null if the cluster was created outside the test, so that its initial state is unknown. */
  readonly result: CheckResult | null;
  /** Describes a violation that the checker's model cannot express. */
  readonly violation?: string | null;
}

/**
 * Checks each cluster's history. `errorMs` is the maximum clock skew between pages. `now` is a real clock, in
 * milliseconds.
 */
export function checkHistories(log: CallLog, errorMs: number, now: () => number): CheckedHistory[] {
  return [...log.byCluster()].flatMap(([cluster, calls]): CheckedHistory[] => {
    const initial = log.founded.get(cluster);
    const keys = new KnownKeys(calls, initial ?? []);
    const outside = log.pendingOutside(cluster);
    const operations = operationsOfCalls(calls, outside, keys);
    if (!operations.some(({ ending }) => ending?.type === 'ok')) return [];
    const events = eventsOf(initialOperations(initial ?? [], keys), operations, errorMs);
    if (initial === undefined) return [{ events, result: null }];
    const parsed = operationsOf(events);
    if (!parsed.ok) throw new Error(`Event ${parsed.line} of the recorded history: ${parsed.reason}.`);
    const result = checkOperations(parsed.operations, { timeLimitMs: CHECK_LIMIT_MS, now });
    const violation =
      problemOfResults(calls) ??
      problemOfRanges(calls, initial, keys) ??
      problemOfRevisions([...calls, ...outside], initial, keys, errorMs);
    return [{ events, result, violation }];
  });
}

/** Describes why the history failed its check, or returns null if it passed. */
export function problemOf({ result, violation = null }: CheckedHistory): string | null {
  if (result === null)
    return 'The history cannot be checked: its cluster was created outside this test, so its initial state is not known.';
  if (result.verdict === 'linearizable') return violation;
  const headline =
    result.verdict === 'unknown'
      ? `The checker found no verdict on ${result.operations} operations within its limits. Make fewer concurrent calls, or use more keys.`
      : `The history of ${result.operations} operations is not linearizable.`;
  return [headline, ...explanationOf(result)].join('\n');
}
