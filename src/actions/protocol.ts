/** The keys and messages of actions (docs/decisions/0061). All values are JSON. */

import { RESERVED, TRANSIENT } from '../cluster/extend.ts';

/** The keys that a backup has. */
export const KEPT = `${RESERVED}actions/`;
/** The highest version that has executed. */
export const VERSION_KEY = `${KEPT}version`;
/** A `StoredTimer` for each id. */
export const TIMERS = `${KEPT}timers/`;

export const PASSING = `${TRANSIENT}actions/`;
/** An `ExecutorRecord`. Each commit of actions has its revision as a condition. */
export const EXECUTOR_KEY = `${PASSING}executor`;
/** The last `Failure`s of timers. */
export const FAILURES_KEY = `${PASSING}failures`;
/** A `Receipt` for each opening that has called an action. */
export const RECEIPTS = `${PASSING}receipts/`;

/** The topic of a `Request`, and the topic of its `Response`. */
export const REQUEST = 'actions';
export const RESPONSE = 'executor';

/** The most calls that a tab may have pending. */
export const MAX_PENDING = 1024;

/** An action's name, and its arguments as JSON. */
export type Invocation = readonly [name: string, args: string];

export interface StoredTimer {
  readonly run: Invocation;
  readonly at: number;
  readonly caller: string;
}

export interface ExecutorRecord {
  readonly page: string;
  /** The highest revision of a receipt that was deleted. */
  readonly collected: number;
  /** The previous executor's page was blocked, perhaps by an action. */
  readonly wasBlocked: boolean;
}

/** The fields of an error. */
export interface StoredError {
  readonly name: string;
  readonly message: string;
  readonly code?: unknown;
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

export interface Request {
  /** The id of the caller's opening, and its `self.id`. */
  readonly opening: string;
  readonly caller: string;
  readonly version: number;
  /** The number of the oldest pending call. The executor must not start a call with a lower number. */
  readonly first: number;
  /** The revision that the caller had when it first sent that call. */
  readonly since: number;
  readonly calls: readonly (readonly [number: number, run: Invocation])[];
  readonly wantsResponse: boolean;
}

/** Shows that the executor's page works. With an error: the cluster rejects the commit of the calls up to `last`. */
export interface Response {
  readonly last?: number;
  readonly error?: StoredError;
}
