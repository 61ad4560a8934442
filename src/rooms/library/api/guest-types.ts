import type { Advice } from '../status/advice.ts';
import type { NoSchemas, Schemas } from '../../../tab/api/schemas.ts';
import type { PathKind } from '../../../tab/net/path.ts';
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

/**
 * The cause of a guest's `status.message`. The codes are stable, but later releases may add more.
 *
 * In a fork, both sides accept guests' links and calls, and guests get `forked` once the sides have detected each
 * other. Disable your controls if a conflicting write is worse than downtime. The side that should move redirects its
 * guests, unless the other side lacks their link, is offline, has no majority, or came from a copied browser or a
 * backup. A guest that changes sides can lose its actions, or one can take effect on both sides.
 * During a fork, guests are not rebalanced among members.
 *
 * After `startAnew`, guests also reveal a fork whose sides are open only in turns. The browser keeps proof of the last
 * side that served it, even without `cache`, and the next side reports the fork before the guest's views change. In
 * these cases, a view loses entries without `forked`, although watches report the gap:
 *
 * - The successor started from a copy that lacked those writes, and the old room has not run since.
 * - Members have dismissed or resolved a fork since the guest's last visit to the other side. A dismissal covers all
 *   earlier visits, even to a third side.
 * - The guest comes from an earlier room, and its member joined the successor after that visit, or does not know when
 *   the successor started. A member does not know if its `localStorage` was cleared, and may not if it joined more than
 *   a week later.
 * - The sides come from a copied browser or a backup, and have not been open together.
 *
 * With `older-tabs`, the advice is `wait` until the member's advice is `ask-owner`. If the member has not called
 * `withActions`, the guest's calls throw `older-tabs`, but its status does not show it.
 */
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
  /**
   * How this guest is connected to the member that serves it, or null if no member serves it.
   *
   * A remote guest starts on `server`, the relay, and stays there if WebRTC does not connect within 15 seconds. With
   * `direct` or `turn`, it needs the signaling server only to switch members, and with `local` not at all. A member
   * accepts 128 WebRTC connections from guests. After the first 128, it starts two per second, and waiting guests use
   * the relay.
   */
  readonly path: PathKind | null;
  /** This guest's permissions. Null until a member or the cache provides them. */
  readonly invitation: InvitationTerms | null;
}

export interface GuestEventMap {
  /** `status` has changed. */
  change: Event & { readonly status: GuestStatus };
}

/**
 * A cluster client with the permissions of its invitation. Calls outside them fail with the code `forbidden`.
 *
 * A key, prefix or range must lie within one `read` entry or the guest's own keys. Local reads use the serving member's
 * copy. A read that starts in the `ready` or `joining` phase gets ten seconds added to its default timeout, so that it
 * survives a move to another member.
 *
 * A guest tab is throttled at its rate limits, and disconnected if it ignores a limit. All its calls share these
 * limits, even after they time out, so a large or busy view can make small reads time out. Keys that the guest cannot
 * read do not count. For the rates, 1 KB is 1,024 UTF-16 code units.
 *
 * - For the upload rate, an action costs an extra 4 KB, and a range read, a new watch or a presence value an extra 8
 *   KB. Closing a view before it loads costs a quarter of its size.
 * - Running actions takes one of the 100 slots for watches, views and presences. Views beyond the limit report
 *   `overloaded` until they are closed. A new action view stays `stale` until a slot is free.
 * - A tab's latest action results are kept for at least two hours, unless the invitation is deleted or the guest is
 *   removed. A call whose result does not fit has no effect, and throws `overloaded` with the outcome `unknown`.
 * - Unread watch events are buffered for five seconds. The watch then resumes from the room's history or the current
 *   state.
 */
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
  /**
   * Signs out: closes the app's guests in all tabs of the browser, empties their views, and erases their ids and
   * caches.
   *
   * It also erases the record of their last visit, and works after `close` or a revocation.
   */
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
