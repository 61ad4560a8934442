import {
  operationsOf,
  type HistoryEvent,
  type HistoryOperation,
} from '../../src/instruments/check/history/history.ts';
import {
  checkOperations,
  type CheckOptions,
  type CheckResult,
} from '../../src/instruments/check/linearizability.ts';

/** An event without its index and time. The process defaults to `p`, the key to `x`, and the value to null. */
export type Scripted = { readonly [Field in keyof HistoryEvent]?: unknown };

/** The two events of a call. `response` overrides fields of the second one, which is an `ok` by default. */
export const call = (request: Scripted, response: Scripted = {}): [Scripted, Scripted] => [
  { ...request, type: 'invoke' },
  { ...request, type: 'ok', ...response },
];
export const put = (value: string | null, more: Scripted = {}) => call({ f: 'put', value, ...more });
export const get = (value: string | null, more: Scripted = {}) => call({ f: 'get', ...more }, { value });
export const transact = (value: object, response: Scripted = {}) =>
  call({ f: 'transact', key: '', value: { if: [], then: [], else: [], ...value } }, response);
/** Changes the outcome of a call. */
export const ending = (type: 'info' | 'fail', [request]: readonly Scripted[]) =>
  call({ ...request }, { type });

/** The events are one millisecond apart. */
export function eventsOf(script: readonly Scripted[]): HistoryEvent[] {
  return script.map(
    (event, index) =>
      ({ index, time: index * 1e6, process: 'p', key: 'x', value: null, ...event }) as HistoryEvent,
  );
}

export function operationsIn(script: readonly Scripted[]): readonly HistoryOperation[] {
  const parsed = operationsOf(eventsOf(script));
  if (!parsed.ok) throw new Error(parsed.reason);
  return parsed.operations;
}

/** Checks a script. By default, the clock stands still. */
export function checked(script: readonly Scripted[], options: Partial<CheckOptions> = {}): CheckResult {
  return checkOperations(operationsIn(script), { timeLimitMs: 1e6, now: () => 0, ...options });
}
