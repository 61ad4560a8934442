import { describeOperation } from '../../instruments/check/describe.ts';
import { operationsOf, type HistoryEvent } from '../../instruments/check/history/history.ts';
import { checkOperations, type KeyResult } from '../../instruments/check/linearizability.ts';
import type { Violation } from './invariants.ts';

const TIME_LIMIT_MS = 20_000;

/** Checks the clients' history. The verdict "unknown" counts as a violation. */
export function judgeHistory(events: readonly HistoryEvent[]): Violation | null {
  const history = operationsOf(events);
  if (!history.ok)
    return { invariant: 'well-formed history', detail: `event ${history.line}: ${history.reason}` };
  const result = checkOperations(history.operations, {
    timeLimitMs: TIME_LIMIT_MS,
    now: () => performance.now(),
  });
  const bad = result.keys.find(({ verdict }) => verdict !== 'linearizable');
  return bad === undefined ? null : { invariant: 'linearizability', detail: describe(bad) };
}

function describe({ key, title, verdict, failure }: KeyResult): string {
  if (failure === null) return `the history of ${title} is ${verdict}`;
  const { process, return: end } = failure.error;
  const what = describeOperation(failure.error, key);
  return `the history of ${title} is ${verdict}: ${process}: ${what} (event ${end})`;
}
