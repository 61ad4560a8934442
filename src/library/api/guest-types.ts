import type { Advice } from '../status/advice.ts';
import type { NoSchemas, Schemas } from '../../tab/api/schemas.ts';
import type { PathKind } from '../../tab/net/path.ts';
import type { ClusterOptions } from './options.ts';
import type { Cluster, InvitationTerms } from './types.ts';

/**
 * The options of `openGuest`. Member-only options are accepted and ignored, so that an app can pass the same object to
 * `openCluster`.
 */
export interface GuestOptions<V = string, S extends Schemas = NoSchemas> extends ClusterOptions<V, S> {
  /** A guest's link: the result of `takeLink` or `invite`, or a URL that ends with it. */
  readonly invitation: string;
}

/**
 * `joining`: the guest is looking for a member. `waiting`: no member is open, or none can accept more guests.
 * `no-quorum`: too few members are open. `revoked`: the invitation was revoked or has expired, or this guest was
 * removed. Revocation is permanent.
 */
export type GuestPhase = 'joining' | 'waiting' | 'no-quorum' | 'ready' | 'revoked' | 'closed';

/** The cause of a guest's `status.message`. The codes are stable, but later releases may add more. */
export type GuestCode =
  | 'offline'
  | 'no-host'
  | 'host-silent'
  | 'no-quorum'
  | 'full'
  | 'no-path'
  | 'version'
  | 'other-copy'
  | 'forked'
  | 'older-tabs'
  | 'slow'
  | 'revoked'
  | 'removed';

export interface GuestStatus {
  readonly phase: GuestPhase;
  /** The cause of `message`, for apps that write their own messages. Null if there is no problem. */
  readonly code: GuestCode | null;
  /** A message for the user. Null: there is no problem. */
  readonly message: string | null;
  /**
   * The recommended response to `message`, or null if there is no problem. Guests are never advised to call a recovery
   * method.
   */
  readonly advice: Advice | null;
  /** True if `phase` is `ready`. */
  readonly hasQuorum: boolean;
  readonly signaling: 'connecting' | 'connected' | 'lost' | 'none';
  /** How this guest is connected to the member that serves it, or null if no member serves it. */
  readonly path: PathKind | null;
  /** This guest's permissions. Null until a member or the cache provides them. */
  readonly invitation: InvitationTerms | null;
}

export interface GuestEventMap {
  /** `status` has changed. */
  change: Event & { readonly status: GuestStatus };
}

/** A cluster client with the permissions of its invitation. Calls outside them fail with the code `forbidden`. */
export interface Guest<V = string, S extends Schemas = NoSchemas>
  extends
    Pick<Cluster<V, S>, 'get' | 'entries' | 'watch' | 'live' | 'presence' | 'channel' | 'now' | 'self'>,
    EventTarget {
  /** This guest's current state. The event `change` reports each new one. Show its `message` to your users. */
  readonly status: GuestStatus;
  /** Resolves once a member serves this guest. Rejects if it is revoked or closed first, or with the signal's reason. */
  ready(options?: { readonly signal?: AbortSignal }): Promise<void>;
  /** Waits for pending actions as a member's `close` does, and then ends the guest's presences, views and calls. */
  close(): Promise<void>;
  /** Signs out: closes the app's guests in all tabs of the browser, empties their views, and erases their ids and caches. */
  forget(): Promise<void>;
  /** Like `close`, for `await using`. Browsers that lack the symbol have no such method. */
  [Symbol.asyncDispose](): Promise<void>;
  /** `change` fires with each new `status`. */
  addEventListener<K extends keyof GuestEventMap>(
    type: K,
    listener: (event: GuestEventMap[K]) => void,
    options?: boolean | AddEventListenerOptions,
  ): void;
  addEventListener(...given: Parameters<EventTarget['addEventListener']>): void;
  removeEventListener<K extends keyof GuestEventMap>(
    type: K,
    listener: (event: GuestEventMap[K]) => void,
    options?: boolean | EventListenerOptions,
  ): void;
  removeEventListener(...given: Parameters<EventTarget['removeEventListener']>): void;
}

/**
 * A `Cluster` or a `Guest` with any codec and schemas, for code that only handles the status. The recovery methods are
 * optional, because guests do not have them.
 */
export interface AnyRoom
  extends
    Pick<Cluster, 'self' | 'ready' | 'close'>,
    Partial<Pick<Cluster, 'startAnew' | 'joinOtherSide' | 'dismissFork'>> {
  /** The current state. The event `change` reports each new one. */
  readonly status: Cluster['status'] | GuestStatus;
  /** `change` fires with each new `status`. */
  addEventListener(
    type: 'change',
    listener: (event: Event & Pick<AnyRoom, 'status'>) => void,
    options?: boolean | AddEventListenerOptions,
  ): void;
  removeEventListener(
    type: 'change',
    listener: (event: Event & Pick<AnyRoom, 'status'>) => void,
    options?: boolean | EventListenerOptions,
  ): void;
}
