/** The keys and messages of actions (docs/decisions/0061). All values are JSON. */

import { BACKED_UP_PREFIX, TRANSIENT_PREFIX, type Invocation, type StoredError } from '../../cluster/extend.ts';
import type { ActionScope } from './types.ts';

export {
  EXECUTOR_KEY,
  GUEST_RESPONSE,
  GUESTS_WAIT,
  BACKED_UP_PREFIX,
  TRANSIENT_PREFIX,
  RECEIPTS,
  REQUEST,
  RESPONSE,
  VERSION_KEY,
} from '../../cluster/extend.ts';
export type { ExecutorRecord, Invocation, Request, Response, StoredError } from '../../cluster/extend.ts';

/** A `StoredTimer` for each id. */
export const TIMERS = `${BACKED_UP_PREFIX}timers/`;
/** The last `Failure`s of timers. */
export const FAILURES_KEY = `${TRANSIENT_PREFIX}failures`;

/** The most calls that a tab may have pending. */
export const MAX_PENDING = 1024;

export interface StoredTimer {
  readonly run: Invocation;
  readonly at: number;
  readonly caller: string;
  /** Absent: a member has set the timer. */
  readonly invitation?: ActionScope['invitation'] | undefined;
}

export interface Outcome {
  readonly value?: unknown;
  readonly error?: StoredError;
}

/** It is written together with the writes of the calls. So each call takes effect once, and its result survives the executor. */
export interface Receipt {
  /** The number of the last call that was executed. */
  readonly last: number;
  readonly at: number;
  /** The outcomes that the caller may still need, by number. A call that has returned nothing is left out. */
  readonly outcomes: Record<number, Outcome>;
}

export type Failure = readonly [number: number, timer: string, action: string, error: StoredError];
