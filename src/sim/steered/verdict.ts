import { show } from '../../instruments/check/describe.ts';
import { operationsOf, type RegisterEvent } from '../../instruments/check/history/history.ts';
import { checkOperations, type Verdict } from '../../instruments/check/linearizability.ts';

/** How many times the checker may read its clock. A limit in real time would make the verdict depend on the machine. */
const CHECKER_BUDGET = 100;

export type HistoryVerdict =
  | { readonly verdict: Exclude<Verdict, 'not linearizable'> }
  /** `detail` names the read that no order of the calls explains. It is stale if it missed an acknowledged write. */
  | { readonly verdict: 'not linearizable'; readonly detail: string; readonly isStale: boolean };

/** Checks a history of puts and gets. `nodeOf` returns the name of the node that a client has asked. */
export function verdictOf(
  events: readonly RegisterEvent[],
  nodeOf: (client: string) => string,
): HistoryVerdict {
  const history = operationsOf(events);
  if (!history.ok) throw new Error(`The history is malformed: ${history.reason}`);
  let looks = 0;
  const limits = { timeLimitMs: CHECKER_BUDGET, now: () => (looks += 1) };
  const { verdict, keys } = checkOperations(history.operations, limits);
  if (verdict !== 'not linearizable') return { verdict };
  const failure = keys.find((key) => key.failure !== null)?.failure ?? null;
  if (failure === null)
    return { verdict, detail: 'no order of the calls explains the reads', isStale: false };
  const { error, prefix } = failure;
  const value = error.f === 'get' ? error.output : null;
  const read = `the read of ${show(error.key)} at ${nodeOf(error.process)} returned ${show(value)}`;
  const write = prefix.findLast(({ f, return: end }) => f === 'put' && end < error.call);
  if (write?.f !== 'put' || write.input === value)
    return { verdict, detail: `${read}, which no order of the calls explains`, isStale: false };
  const detail = `${read}, but ${nodeOf(write.process)} had already acknowledged ${show(write.input)}`;
  return { verdict, detail, isStale: true };
}
