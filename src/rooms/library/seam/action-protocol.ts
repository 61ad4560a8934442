/**
 * The keys and messages that the library shares with the actions add-on, so that a member can check and relay its
 * guests' calls. Only the add-on interprets the keys' values (`src/rooms/library/actions/stored-state.ts`).
 */

import { ACTIONS_VERSION_KEY, RESERVED, TRANSIENT } from '../../../core/kv/reserved.ts';

/** The prefix of the action keys that backups include. */
export const BACKED_UP_PREFIX = `${RESERVED}actions/`;
/** The prefix of the action keys that are meaningful only in their own cluster. */
export const TRANSIENT_PREFIX = `${TRANSIENT}actions/`;

/** The key that stores the highest app version that any executor has had. Every guest may read it. */
export const VERSION_KEY = ACTIONS_VERSION_KEY;
/** The key that stores which page is the executor. Every guest may read it. */
export const EXECUTOR_KEY = `${TRANSIENT_PREFIX}executor`;
/** The key of a caller's receipt is this prefix followed by its opening id. A guest may read only its own receipt. */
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
/**
 * The topic on which a member reports that its guests are waiting for the executor. Guests cannot replace an
 * unresponsive executor, so the members that receive this message monitor it for them.
 */
export const GUESTS_WAIT_TOPIC = 'guests-wait';
/** The topic on which the executor passes on the higher app version that a guest has reported. */
export const NEWER_GUEST_TOPIC = 'newer-guest';

/** The most calls that a guest may have pending. */
export const MAX_GUEST_CALLS = 100;

/** An action with its arguments. */
export interface Invocation {
  readonly action: string;
  /** The argument array, as JSON. */
  readonly args: string;
}

export interface NumberedCall extends Invocation {
  /** The call's sequence number. Each opening numbers its calls from 1, without gaps. */
  readonly number: number;
}

/** The caller's identity and state, sent with each request. */
export interface RequestHeader {
  /** The id of the caller's opening. For a guest, its member sets this. */
  readonly opening: string;
  /** The caller's `self.id`. For a guest, its member sets this. */
  readonly caller: string;
  /**
   * The grant of a calling guest, set by the member that serves it. The add-on only passes it to
   * `MemberSeam.readGrant`. Absent if the caller is a member.
   */
  readonly grant?: unknown;
  /** The version of the caller's app. */
  readonly version: number;
  /** The `epochOf` the caller's mirror. If absent, the request is valid in any epoch. */
  readonly epoch?: number | undefined;
  /** The number of the oldest pending call. The executor must not start a call with a lower number. */
  readonly first: number;
  /**
   * The latest revision that the caller knew when it first sent call number `first`, or 0 if there is none. The
   * executor uses it to tell whether that call's receipt may have been deleted.
   */
  readonly since: number;
  readonly wantsResponse: boolean;
}

/** A request as it travels between pages. */
export interface CallRequest extends RequestHeader {
  readonly calls: readonly EncodedCall[];
}

/** A message from the executor to a caller. Even without optional fields, it shows that the executor is responsive. */
export interface ExecutorResponse {
  readonly opening: string;
  /** If present, the caller must reject its pending calls up to number `last` with this error instead of retrying. */
  readonly error?: StoredError;
  /** The number of the last call to which `error` applies. If absent, the error applies to all pending calls. */
  readonly last?: number;
  /** The number of the caller's oldest pending call, if the executor has that call. */
  readonly received?: number;
  /** May accompany `received`. True if the executor's commits wait for a transfer that is making progress. */
  readonly isTransferring?: boolean;
}

/** The fields of an error that reach its caller. */
export interface StoredError {
  readonly name: string;
  readonly message: string;
  readonly code?: unknown;
}

// The tuple format used in messages and stored timers. Only the functions below depend on the element order.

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
