import {
  operationsOf,
  type HistoryEvent,
  type HistoryOperation,
} from '../../src/instruments/check/history/history.ts';
import type {
  RequestedChange,
  StoreCondition,
  StoreItem,
  StoreLockParameters,
} from '../../src/instruments/check/history/store-request.ts';

/** A request and its response. Each call comes from its own client. */
export interface Call {
  readonly f: HistoryEvent['f'];
  readonly key: string;
  readonly value: HistoryEvent['value'];
  readonly response: Partial<Pick<HistoryEvent, 'type' | 'value' | 'applied' | 'revision'>>;
}

export interface TimedCall extends Call {
  readonly from: number;
  readonly to: number;
}

/** One call, or several that all overlap. */
export type Step = Call | Call[];

export function put(key: string, value: string | null): Call {
  return { f: 'put', key, value, response: {} };
}

export function get(key: string, value: string | null): Call {
  return { f: 'get', key, value: null, response: { value } };
}

export function append(key: string, value: string): Call {
  return { f: 'append', key, value, response: {} };
}

export function cas(key: string, expected: string | null, next: string | null): Call {
  return { f: 'cas', key, value: [expected, next], response: {} };
}

export function transact(
  conditions: StoreCondition[],
  then: RequestedChange[] = [],
  otherwise: RequestedChange[] = [],
): Call {
  return { f: 'transact', key: '', value: { if: conditions, then, else: otherwise }, response: {} };
}

export function entries(prefix: string, ...items: StoreItem[]): Call {
  return { f: 'entries', key: prefix, value: null, response: { value: items } };
}

export function acquire(key: string, token: number | null, options?: Partial<StoreLockParameters>): Call {
  const value = options && { mode: 'exclusive' as const, ifAvailable: false, steal: false, ...options };
  return { f: 'acquire', key, value: value ?? null, response: { value: token } };
}

export function release(key: string, token: number, f: 'release' | 'lose' = 'release'): Call {
  return { f, key, value: token, response: {} };
}

export function rejected(call: Call): Call {
  return { ...call, response: { ...call.response, applied: false } };
}

export function atRevision(revision: number, call: Call): Call {
  return { ...call, response: { ...call.response, revision } };
}

export function unknown(call: Call): Call {
  return { ...call, response: { type: 'info' } };
}

export function failed(call: Call): Call {
  return { ...call, response: { type: 'fail' } };
}

export function times<T>(count: number, make: (at: number) => T): T[] {
  return Array.from({ length: count }, (_, at) => make(at));
}

/** Each step returns before the next one begins. Step `n` runs at time `n`. */
export function timed(steps: readonly Step[]): TimedCall[] {
  return steps.flatMap((step, at) => [step].flat().map((call) => ({ ...call, from: at, to: at + 0.5 })));
}

export function historyOf(calls: readonly TimedCall[]): readonly HistoryOperation[] {
  const events = calls.flatMap(({ f, key, value, response, from, to }, process) => [
    { index: 0, time: from, process: `c${process}`, type: 'invoke', f, key, value },
    { index: 0, time: to, process: `c${process}`, type: 'ok', f, key, value: null, ...response },
  ]);
  const parsed = operationsOf(events.sort((one, other) => one.time - other.time) as HistoryEvent[]);
  if (!parsed.ok) throw new Error(parsed.reason);
  return parsed.operations;
}

/**
 * Adds operations on `key` that cannot change the verdict: `count` of unknown outcome, and `count` reads that overlap
 * everything. They are called first, so the search's bit sets hold the original operations in later words.
 */
export function crowded(calls: readonly TimedCall[], key: string, count: number): TimedCall[] {
  const end = Math.max(...calls.map(({ to }) => to)) + 1;
  const start = Math.min(...calls.map(({ from }) => from)) - 1;
  const crowd = [
    ...times(count, (at) => unknown(cas(key, `never ${at}`, 'never'))),
    ...times(count, () => get(key, 'the end')),
  ];
  return [
    ...crowd.map((call) => ({ ...call, from: start, to: end + 2 })),
    ...calls,
    { ...put(key, 'the end'), from: end, to: end + 1 },
  ];
}
