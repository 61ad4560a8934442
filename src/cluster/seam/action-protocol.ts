/** The keys and messages of actions that a member needs to serve guests. `actions/protocol.ts` has the others. */

import { RESERVED, TRANSIENT } from '../../core/kv/reserved.ts';
import type { Grant } from '../guests/protocol/grants.ts';

/** The keys that a backup has. */
export const BACKED_UP_PREFIX = `${RESERVED}actions/`;
/** The highest version that has executed. */
export const VERSION_KEY = `${BACKED_UP_PREFIX}version`;

export const TRANSIENT_PREFIX = `${TRANSIENT}actions/`;
/** An `ExecutorRecord`. Each commit of actions has its revision as a condition. */
export const EXECUTOR_KEY = `${TRANSIENT_PREFIX}executor`;
/** A `Receipt` for each opening that has called an action. */
export const RECEIPTS = `${TRANSIENT_PREFIX}receipts/`;

/** The topic of a `Request`, and the topic of its `Response`. */
export const REQUEST = 'actions';
export const RESPONSE = 'executor';
/** The topic of a `Response` for a guest, to the member that serves it. */
export const GUEST_RESPONSE = 'guest-response';
/** A member tells all others that its guests wait for the executor. Guests cannot take over by themselves. */
export const GUESTS_WAIT = 'guests-wait';

/** The most calls that a guest may have pending. */
export const MAX_GUEST_CALLS = 100;

/** An action's name, and its arguments as JSON. */
export type Invocation = readonly [name: string, args: string];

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

export interface Request {
  /** The id of the caller's opening, and its `self.id`. For a guest, its member sets these two, and `grant`. */
  readonly opening: string;
  readonly caller: string;
  readonly grant?: Grant;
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
  readonly opening: string;
  readonly last?: number;
  readonly error?: StoredError;
}
