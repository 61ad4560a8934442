/**
 * The seam is the internal interface between an open cluster or guest and an add-on such as `tabraft/actions`. An
 * add-on is a separate bundle, and gets these functions at run time so that an app does not ship their code twice.
 */

import type { DeviceClock, Moment } from '../../../shared/base/clock.ts';
import type { Instruction } from '../../../core/kv/instruction.ts';
import type { KeyRange } from '../../../core/kv/range.ts';
import type { WatchScope } from '../../../node/contract/contract.ts';
import type { ItemView } from '../../../node/contract/item-view.ts';
import type { KeyScope } from '../../../node/contract/key-scope.ts';
import type { ScopeIndex } from '../../../node/contract/scope-index.ts';
import type { WindowScope } from '../../../node/contract/windows.ts';
import type { ClusterError } from '../../../tab/api/cluster-error.ts';
import type { LiveOptions, ReadOptions, TransactionResult } from '../../../tab/api/types.ts';
import type { Claim } from '../../../tab/data/calls/claims.ts';
import type { OpenWrites } from '../../../tab/data/calls/open-writes.ts';
import type { Mirror, MirrorListener } from '../data/views/mirror.ts';
import type { ViewItems, WindowSource } from '../data/views/view-items.ts';
import type { ViewCache } from '../data/views/view-cache.ts';
import type { StartedView } from '../data/views/view-start.ts';
import type { Eraser } from '../data/views/view-store.ts';
import type { WriteOverlay, Source, Write } from '../data/transactions/write-overlay.ts';
import type { ReadSet } from '../data/transactions/read-set.ts';
import type { OpenScope, ScopeOptions } from '../data/transactions/transaction-scope.ts';
import type { PendingWrites } from '../../../tab/data/writes/pending-writes.ts';
import type { ActionsDiagnosis } from '../status/diagnosis.ts';
import type { PageLimits } from '../contract/page-limits.ts';
import type { StoredError } from './action-protocol.ts';

/**
 * The property of a cluster or a guest that holds its seam. Increment the number in the symbol's name after an
 * incompatible change to the interfaces below, so that an older add-on finds no seam instead of misusing it.
 */
export const SEAM: unique symbol = Symbol.for('tabraft/seam/2');
/**
 * Increment this when you add a property or method to the interfaces below. An add-on rejects a library whose value is
 * lower than its own, because that library may lack something that it needs.
 */
export const SEAM_ADDITIONS = 10;

export type Seam = MemberSeam | GuestSeam;

/** The part of the seam that members and guests share. */
export interface CommonSeam {
  /** The library's `SEAM_ADDITIONS`. */
  readonly additions: number;
  readonly clock: DeviceClock;
  readonly limits: PageLimits;
  /** Returns an estimate of the cluster time, or 0 if the time is not known yet. */
  clusterTime(): number;
  /** The error with which all calls now fail. Null while calls are served or queued. */
  failure(): ClusterError | null;
  /** Calls `eraser` when a sign-out empties the room's views. The reference to it is weak. */
  addEraser(eraser: Eraser): void;
  /** The current default action timeout, which adapts to the round-trip time. */
  defaultTimeoutMs(): number;
  /** Returns the monotonic time at which this tab's data transfers last made progress. Progress extends timeouts. */
  transferAdvancedAt(): number;
  /** Restarts the default timeouts that started at or after `since`, such as that of `close`. */
  extendTimeouts(since: number): void;
  /** The writes that `close` waits for. */
  readonly openWrites: Pick<OpenWrites, 'begin' | 'beginSeries' | 'untilIdle'>;
  /** Registers a wait for the executor, so that the status can report a long one. Call the result to end the wait. */
  beginWait(): () => void;
  /**
   * Reports the highest app version that any executor has had, and whether this page's version is lower. Returns advice
   * for the user, or null if the page is not outdated.
   */
  noteVersion(highest: number, isOutdated: boolean): string | null;
  /** Advice for a guest's user when the members run an older version. */
  remedyForMembers(): string;
  /** Set by the devtools while they are mounted. The app gets the returned promise in place of `result`. */
  observeAction?: (<R>(name: string, result: Promise<R>) => Promise<R>) | undefined;

  /** Returns this page's id, or null while it has no connections. */
  page(): string | null;
  /**
   * Sends a message to `page`, which may be this page. Messages may be lost or reordered. A guest ignores `page`, and
   * sends every message to the member that serves it.
   */
  send(page: string, topic: string, body: unknown): void;
  /** Sets the listener for a topic. Each topic can have only one. */
  listen(topic: string, listener: (body: never, page: string) => void): void;

  /**
   * Reads a list or range of keys at one revision, without decoding their values. Reserved keys can be read too. In a
   * guest, a list must contain exactly one key.
   */
  read(of: readonly string[] | KeyRange, options: ReadOptions): Promise<readonly ItemView[]>;
  /** Creates a mirror: an in-page copy of the keys in `scope`, which a watch keeps up to date. */
  mirror(scope: WatchScope, listener: MirrorListener): Mirror;
  /**
   * Resolves once this tab's views of `keys` (by default, all views) show the revision. It stops waiting shortly after
   * `deadline`, which is a monotonic time.
   */
  untilShown(revision: number, deadline?: number, keys?: readonly string[]): Promise<void>;
  /** Creates the components from which the add-on builds a live view. Throws if the scope is invalid. */
  createView(options: LiveOptions, source: WindowSource): ViewParts;
  /** Creates an empty index for looking up the views whose scope contains a given key. */
  createScopeIndex<T>(): ScopeIndex<T>;

  /** Returns a value as the key's schema parses it. Throws if the schema rejects it. */
  parse(key: string, value: unknown): unknown;
  /** Replaces the option `schemas`, after a hot reload. Throws a `TypeError` if it is invalid. */
  replaceSchemas(schemas: unknown): void;
  /** The listener is called when views must parse their entries again. */
  onSchemas(listener: () => void): void;

  /** Returns a source that reads from the uncommitted `writes` first, and from `below` for all other keys. */
  layer(below: Source, writes?: Map<string, Write>): WriteOverlay;
  /** Creates a `tx` object like the one that `runTransaction` provides, using the app's codec and schemas. */
  openScope(source: Source, options?: ScopeOptions): OpenScope<unknown>;
  /** Logs a warning, unless the same text has been logged before. */
  warnOnce(problem: string): void;
  /** Serializes a value. Throws if the value would not survive a round trip through JSON. */
  toJson(value: unknown): string;
  /** Returns why a string cannot be stored, or null if it can. `maxBytes` defaults to the size limit for values. */
  checkText(text: unknown, maxBytes?: number): string | null;
}

export interface ViewParts extends StartedView<unknown> {
  readonly scope: WindowScope;
  readonly items: ViewItems;
}

/** The seam of a member. Unlike a guest, a member can write, so it can also execute actions. */
export interface MemberSeam extends CommonSeam {
  readonly kind: 'member';
  readonly pendingWrites: Pick<PendingWrites, 'listen' | 'predict' | 'keysIn' | 'nextOrder'>;
  createId(): string;
  /** Returns false if the cluster time is not known yet, or may be behind because the device has just woken up. */
  isSureOfTime(): boolean;
  /** The listener is called after a change of the status or the connections. Returns a function that removes it. */
  onStatus(listener: () => void): () => void;
  /**
   * The listener is called when a page connects over a new path. Messages sent to it just before may have been lost.
   */
  onGreeted(listener: (page: string) => void): void;
  /** Whether this tab is connected to the page and can reach its node. */
  isReachable(page: string): boolean;
  /** The name of the page's member. Null if the page is unreachable or is not a member. */
  nameOf(page: string): string | null;
  /**
   * Returns how long to wait for a silent page before treating its main thread as blocked. If the page had crashed
   * instead, it would become unreachable within this time. Do not rename this method, because the add-ons of earlier
   * releases call it.
   */
  patienceMs(): number;

  /** Creates a `ReadSet`, which collects a transaction's reads as commit conditions. */
  readSet(copy: Source, inFlight: Map<string, Write>): ReadSet;
  /**
   * Commits a transaction, in order with the other commits through this method but not with the app's writes. If `place`
   * is `first`, it does not wait for other transactions' claims on its keys.
   */
  commit(instructions: readonly Instruction[], place: 'first' | 'last'): Promise<TransactionResult>;
  /** Makes the app's writes conditional on the room having no higher version than this page's. */
  fenceWrites(version: number, highest: number): void;
  /** Takes a claim, which gives a transaction priority after a conflict. */
  takeClaim(): Claim;
  /** Asks this tab's node to notify `page` of the latest commit now, instead of at the leader's next tick. */
  pushCommitTo(page: string): void;
  /**
   * Gives the worker a transaction to commit if this page becomes blocked, that is, if it does not call this method
   * again within two seconds. Pass null to cancel the transaction.
   */
  commitIfBlocked(instructions: readonly Instruction[] | null): void;

  /**
   * Returns the cluster time up to which this browser may have started due timers, or 0 if unknown. It is only a hint.
   */
  timersBegunUpTo(): number;
  /** Stores the time that `timersBegunUpTo` returns. The value persists even if the page blocks right afterwards. */
  noteTimersBegun(upTo: number): void;

  /**
   * Looks up a guest's `grant` in `source`. If `source` records its reads as commit conditions, a revocation of the
   * grant makes that commit fail.
   */
  readGrant(grant: unknown, source: Source): Promise<InvitationAt>;
  /** Routes this member's guest requests to the page that `executor` returns, instead of broadcasting them. */
  routeGuestCalls(executor: () => string | null): void;
  /** Asks the other members to check the executor, and to replace it if it does not respond. */
  askForExecutor(): void;
  /** Tells the other members that a guest has reported this higher version. */
  announceNewerGuest(version: number): void;
  /** Sets whether the status mentions a guest with a higher version. */
  setNewerGuest(hasNewerGuest: boolean): void;

  /** Reports the health of actions to the status and to this member's guests. */
  setHealth(health: ActionsHealth): void;
  /** Registers the function that supplies the `actions` part of `diagnose()`. */
  onDiagnose(diagnose: () => ActionsDiagnosis): void;
  /** Set by the devtools while they are mounted. The executor calls it when a guest's action has failed. */
  onGuestFailure?: ((call: GuestCall, error: StoredError) => void) | undefined;
}

/** An action that the executor has run for a guest. */
export interface GuestCall {
  /** Stays the same across retries. */
  readonly id: string;
  readonly action: string;
  /** The guest's `self.id`. */
  readonly guest: string;
}

/**
 * Whether this tab's actions are up to date.
 *
 * - `current`: no executor has had a higher app version than this tab.
 * - `outdated`: an executor has had a higher version.
 * - `no-executor`: this tab is outdated, and no open member has the higher version, so no action can run.
 */
export type ActionsHealth = 'current' | 'outdated' | 'no-executor';

/** The invitation that a guest used to join, as exposed to actions in `tx.invitation`. */
export interface CallerInvitation {
  readonly id: string;
  readonly label: string | null;
}

/** Returns a guest's invitation, or null if it is not valid at the given cluster time or does not allow `action`. */
export type InvitationAt = (now: number, action?: string) => CallerInvitation | null;

export interface GuestSeam extends CommonSeam {
  readonly kind: 'guest';
  /** The opening id that the member assigns to all of this tab's calls. */
  readonly opening: string;
  /** The guest's view cache, or null if caching is off. */
  readonly cache: ViewCache | null;
  /** Returns the guest's invitation, or null until a member first admits the guest. */
  invitation(): CallerInvitation | null;
  /** Returns a `forbidden` error, or null if the request is allowed or the guest's permissions are not yet known. */
  refusal(want: KeyScope | { readonly action: string }): ClusterError | null;
  /** Whether the serving member reports that all open members are too outdated to execute actions. */
  lacksExecutor(): boolean;
  /**
   * Registers a listener that is called whenever a member starts serving this guest. `isOtherOrigin` is true if the
   * guest has moved to or from a cluster that was restored from a backup. Receipts and revisions from the previous
   * cluster are meaningless in that case. `dialledOn` is when the guest asked to be admitted.
   */
  onWelcome(listener: (isOtherOrigin: boolean, dialledOn: Moment) => void): void;
}
