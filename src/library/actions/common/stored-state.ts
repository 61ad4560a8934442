/** What the reserved keys of actions contain (docs/decisions/actions.md). All values are JSON. */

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
} from '../../addon.ts';

/** A timer is under this prefix and its id. */
export const TIMERS_PREFIX = `${BACKED_UP_PREFIX}timers/`;
/** The last failures of timers. */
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
  /** The highest revision of a receipt that was deleted. It never falls. */
  readonly collected: number;
  /** The previous executor's page was blocked and had no watchdog, so any of its calls may be the cause. */
  readonly wasBlocked: boolean;
  /** This executor records a blocking call in `BLOCKS_KEY`. Absent in 0.6.0 and older. */
  readonly hasWatchdog?: true;
  /** The cluster time of the takeover. Absent if the executor runs 0.5.0 or older. */
  readonly since?: number;
}

/** `running`: the action's code has the thread. `waiting`: it awaits something, so other code can block the page. */
export type CallPhase = 'running' | 'waiting';

export interface BlockRecord {
  readonly runId: string;
  readonly page: string;
  readonly phase: CallPhase;
}

/** How a call has ended. It has neither field if the action has returned nothing. */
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
  /** The cluster's time of that call. */
  readonly at: number;
  /** The outcomes that the caller may still need, by number. A call that has returned nothing is left out. */
  readonly outcomes: Readonly<Record<number, CallOutcome>>;
}

export interface ScheduledTimer {
  readonly invocation: Invocation;
  readonly at: number;
  readonly caller: string;
  /** Null: a member has set the timer. */
  readonly invitation: CallerInvitation | null;
}

export interface FailedTimer {
  /** Failures are numbered, so that a tab reports each once. */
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
}

type EncodedFailure = readonly [number: number, timer: string, action: string, error: StoredError];

const NO_RECEIPT: Receipt = { last: 0, at: 0, outcomes: {} };

/** Caches parsed values. An item keeps its identity until its key is written again. */
const parsed = new WeakMap<ItemView, unknown>();

function parse(item: ItemView): unknown {
  if (!parsed.has(item)) parsed.set(item, JSON.parse(item.value));
  return parsed.get(item);
}

/** Null: no page has executed yet. */
export function executorIn(item: ItemView | undefined): ExecutorRecord | null {
  return item === undefined ? null : (parse(item) as ExecutorRecord);
}

/** -1: no version has executed yet. */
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
  const { run, at, caller, invitation = null } = parse(item) as EncodedTimer;
  return { invocation: decodeInvocation(run), at, caller, invitation };
}

export function timeOfTimer(item: ItemView): number {
  return (parse(item) as EncodedTimer).at;
}

/** The time of the timer that a write sets. Null: the write deletes its timer. */
export function timeSetBy({ val }: Write): number | null {
  return val === null ? null : (JSON.parse(val) as EncodedTimer).at;
}

/** Returns the stored timer failures, oldest first. */
export function failuresIn(item: ItemView | undefined): FailedTimer[] {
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

export function writeOfTimer(id: string, { invocation, at, caller, invitation }: ScheduledTimer): Write {
  const encoded: EncodedTimer = {
    run: encodeInvocation(invocation),
    at,
    caller,
    invitation: invitation ?? undefined,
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
