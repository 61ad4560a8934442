/**
 * The keys and messages that the library shares with the actions add-on, so that a member can check and relay its
 * guests' calls. Only the add-on interprets the keys' values (`src/library/actions/common/stored-state.ts`).
 */

import { ACTIONS_VERSION_KEY, RESERVED, TRANSIENT } from '../../core/kv/reserved.ts';

/** The prefix of the action keys that backups include. */
export const BACKED_UP_PREFIX = `${RESERVED}actions/`;
/** The prefix of the action keys that are meaningful only in their own cluster. */
export const TRANSIENT_PREFIX = `${TRANSIENT}actions/`;

/** The highest version of the app that has executed. Every guest may read it. */
export const VERSION_KEY = ACTIONS_VERSION_KEY;
/** Names the executor. Every guest may read it. */
export const EXECUTOR_KEY = `${TRANSIENT_PREFIX}executor`;
/** An opening's receipt is under this prefix and the opening's id. A guest may read only its own. */
export const RECEIPTS_PREFIX = `${TRANSIENT_PREFIX}receipts/`;

/** Extracts the invitation id from a guest's opening id (see `tabOf`). Returns null for a member's opening. */
export function invitationOfOpening(opening: string): string | null {
  return opening.split('.')[1] ?? null;
}

/** The topic of a `CallRequest`. */
export const REQUEST_TOPIC = 'actions';
/** The topic of an `ExecutorResponse` to a caller. */
export const RESPONSE_TOPIC = 'executor';
/** The topic of an `ExecutorResponse` for a guest, on its way to the member that serves the guest. */
export const GUEST_RESPONSE_TOPIC = 'guest-response';
/** The topic on which a member reports that its guests are waiting for the executor, which they cannot replace. */
export const GUESTS_WAIT_TOPIC = 'guests-wait';

/** The most calls that a guest may have pending. */
export const MAX_GUEST_CALLS = 100;

/** An action with its arguments. */
export interface Invocation {
  readonly action: string;
  /** The argument array, as JSON. */
  readonly args: string;
}

export interface NumberedCall extends Invocation {
  /** An opening numbers its calls from 1, without gaps. */
  readonly number: number;
}

/** The caller's identity and state, sent with each request. */
export interface RequestHeader {
  /** The id of the caller's opening. For a guest, its member sets this. */
  readonly opening: string;
  /** The caller's `self.id`. For a guest, its member sets this. */
  readonly caller: string;
  /** A guest's grant, set by its member. It is opaque except to the seam's `readGrant`. Absent for a member's calls. */
  readonly grant?: unknown;
  /** The version of the caller's app. */
  readonly version: number;
  /** The number of the oldest pending call. The executor must not start a call with a lower number. */
  readonly first: number;
  /** The caller's revision when it first sent call `first`. 0 if the call is unsent or there is no revision. */
  readonly since: number;
  readonly wantsResponse: boolean;
}

/** A request as it travels between pages. */
export interface CallRequest extends RequestHeader {
  readonly calls: readonly EncodedCall[];
}

/** Any response also shows that the executor's page is alive. */
export interface ExecutorResponse {
  readonly opening: string;
  /** Present: the cluster has rejected the commit of the calls up to `last`, and would do so again. */
  readonly error?: StoredError;
  /** Absent: the error is for all pending calls. */
  readonly last?: number;
  /** The number of the caller's oldest pending call, if the executor has that call. Releases before 0.7.0 omit it. */
  readonly received?: number;
}

/** The fields of an error that reach its caller. */
export interface StoredError {
  readonly name: string;
  readonly message: string;
  readonly code?: unknown;
}

// Messages and stored timers have these tuples. Only the functions below read or write their positions.

export type EncodedInvocation = readonly [action: string, args: string];
export type EncodedCall = readonly [number: number, invocation: EncodedInvocation];

export function encodeInvocation({ action, args }: Invocation): EncodedInvocation {
  return [action, args];
}

export function decodeInvocation([action, args]: EncodedInvocation): Invocation {
  return { action, args };
}

export function encodeCall(call: NumberedCall): EncodedCall {
  return [call.number, encodeInvocation(call)];
}

export function decodeCall([number, invocation]: EncodedCall): NumberedCall {
  return { number, ...decodeInvocation(invocation) };
}
