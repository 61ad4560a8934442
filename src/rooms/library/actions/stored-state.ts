/** The formats of the reserved keys that actions use (docs/decisions/actions.md). All values are JSON. */

import {
  BACKED_UP_PREFIX,
  decodeInvocation,
  encodeInvocation,
  TRANSIENT_PREFIX,
  type CallerInvitation,
  type EncodedInvocation,
  type Invocation,
  type ItemView,
  type StoredError,
  type Write,
} from '../addon.ts';

/** The key of a timer is this prefix followed by the timer's id. */
export const TIMERS_PREFIX = `${BACKED_UP_PREFIX}timers/`;
/** The key that lists the most recent timer failures. */
export const FAILURES_KEY = `${TRANSIENT_PREFIX}failures`;
/** Lists the timers that an executor has started to run in isolation and has not finished. */
export const TRIALS_KEY = `${TRANSIENT_PREFIX}trials`;
/** Lists the last calls that were in progress when their executor's page became blocked. */
export const BLOCKS_KEY = `${TRANSIENT_PREFIX}blocks`;

/**
 * The value of `EXECUTOR_KEY`. Every batch commits only if this key's revision is unchanged, so a replaced executor
 * cannot commit.
 */
export interface ExecutorRecord {
  readonly page: string;
  /** The highest revision of any deleted receipt. It never decreases. */
  readonly collected: number;
  /**
   * True if the previous executor's page was blocked and had no `CallWatchdog` to identify the responsible call. Any
   * call sent to that executor may be the cause.
   */
  readonly wasBlocked: boolean;
  /** True if this executor records a call that blocks its page in `BLOCKS_KEY`. Absent in records of 0.6.0. */
  readonly hasWatchdog?: true;
  /** The cluster time of the takeover. Absent in records of 0.5.0 and older. */
  readonly since?: number;
}

/**
 * The state of a call in progress. While it is `running`, the action's code occupies the main thread. While it is
 * `waiting`, the action awaits something, so a blocked page may be the fault of other code.
 */
export type CallPhase = 'running' | 'waiting';

export interface BlockRecord {
  readonly runId: string;
  readonly page: string;
  readonly phase: CallPhase;
}

/** The return value or error of a call. Both fields are absent if the action returned `undefined`. */
export interface CallOutcome {
  readonly value?: unknown;
  readonly error?: StoredError;
}

/**
 * Records a caller's executed calls. It is committed with their writes, so each call takes effect once and its result
 * survives an executor change.
 */
export interface Receipt {
  /** The number of the last call that was executed. No call up to it may run again. */
  readonly last: number;
  /** The cluster time at which the last call was executed. */
  readonly at: number;
  /** The outcomes that the caller may still need, by call number. Calls that returned `undefined` are omitted. */
  readonly outcomes: Readonly<Record<number, CallOutcome>>;
}

export interface ScheduledTimer {
  readonly invocation: Invocation;
  readonly at: number;
  readonly caller: string;
  /** The invitation of the guest whose action set the timer, or null if the caller was a member. */
  readonly invitation: CallerInvitation | null;
  /** Present after a failure. `at` is then the time of the next attempt, which is all that 1.0.0 and older read. */
  readonly retry?: TimerRetry | undefined;
}

export interface TimerRetry {
  /** The time for which the app set the timer. */
  readonly dueAt: number;
  /** The current backoff. */
  readonly delayMs: number;
  /** The app version under which the timer last failed. */
  readonly version: number;
  /** True if executors stopped during the last attempt. */
  readonly hasBlocked: boolean;
}

export interface FailedTimer {
  /** The failure's sequence number, which lets a tab report each failure only once. */
  readonly number: number;
  readonly timer: string;
  readonly action: string;
  readonly error: StoredError;
}

interface EncodedTimer {
  readonly run: EncodedInvocation;
  readonly at: number;
  readonly caller: string;
  readonly invitation?: CallerInvitation | undefined;
  readonly retry?: TimerRetry | undefined;
}

type EncodedFailure = readonly [number: number, timer: string, action: string, error: StoredError];

const NO_RECEIPT: Receipt = { last: 0, at: 0, outcomes: {} };

/** Caches parsed values by item object. A write to a key creates a new item, so entries never become stale. */
const parsed = new WeakMap<object, unknown>();

function parse(item: Pick<ItemView, 'value'>): unknown {
  if (!parsed.has(item)) parsed.set(item, JSON.parse(item.value));
  return parsed.get(item);
}

/** Parses the item at `EXECUTOR_KEY`. Returns null if there has been no executor yet. */
export function executorIn(item: ItemView | undefined): ExecutorRecord | null {
  return item === undefined ? null : (parse(item) as ExecutorRecord);
}

/** Parses the item at `VERSION_KEY`. Returns -1 if no version has been stored yet. */
export function versionIn(item: ItemView | undefined): number {
  return item === undefined ? -1 : Number(parse(item));
}

export function trialsIn(item: ItemView | undefined): readonly string[] {
  return item === undefined ? [] : (parse(item) as string[]);
}

export function blocksIn(item: ItemView | undefined): readonly BlockRecord[] {
  return item === undefined ? [] : (parse(item) as BlockRecord[]);
}

export function receiptIn(item: ItemView | undefined): Receipt {
  return item === undefined ? NO_RECEIPT : (parse(item) as Receipt);
}

export function timerIn(item: ItemView): ScheduledTimer {
  return decodeTimer(parse(item) as EncodedTimer);
}

/** Returns the timer that a write sets, or null if the write deletes the timer. */
export function timerSetBy({ val }: Write): ScheduledTimer | null {
  return val === null ? null : decodeTimer(JSON.parse(val) as EncodedTimer);
}

function decodeTimer({ run, at, caller, invitation, retry }: EncodedTimer): ScheduledTimer {
  return { invocation: decodeInvocation(run), at, caller, invitation: invitation ?? null, retry };
}

/** Returns the stored timer failures, oldest first. */
export function failuresIn(item: Pick<ItemView, 'value'> | undefined): FailedTimer[] {
  const encoded = item === undefined ? [] : (parse(item) as EncodedFailure[]);
  return encoded.map(([number, timer, action, error]) => ({ number, timer, action, error }));
}

export function writeOf(
  key: string,
  value: ExecutorRecord | Receipt | number | string[] | BlockRecord[],
): Write {
  return { op: 'SET', key, val: JSON.stringify(value) };
}

export function deletionOf(key: string): Write {
  return { op: 'SET', key, val: null };
}

export function writeOfTimer(
  id: string,
  { invocation, at, caller, invitation, retry }: ScheduledTimer,
): Write {
  const encoded: EncodedTimer = {
    run: encodeInvocation(invocation),
    at,
    caller,
    invitation: invitation ?? undefined,
    retry,
  };
  return { op: 'SET', key: TIMERS_PREFIX + id, val: JSON.stringify(encoded) };
}

export function writeOfFailures(failures: readonly FailedTimer[]): Write {
  const encoded = failures.map(({ number, timer, action, error }): EncodedFailure => [
    number,
    timer,
    action,
    error,
  ]);
  return { op: 'SET', key: FAILURES_KEY, val: JSON.stringify(encoded) };
}
