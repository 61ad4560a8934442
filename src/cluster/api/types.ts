import type { Consistency } from '../../base/results.ts';
import type { LockMode } from '../../core/kv/lock-mode.ts';
import type { Rollback } from '../../node/platform/rollbacks.ts';
import type { ClusterError } from './cluster-error.ts';
import type { Json } from './codec.ts';
import type { EntryKey, NoSchemas, Schemas, ValueAt, ValueUnder, Writable } from './schemas.ts';
import type { Diagnosis } from '../status/diagnosis.ts';
import type { ClusterStatus } from '../status/status.ts';

/** A key with its value. */
export interface Entry<V, K extends string = string> {
  readonly key: K;
  readonly value: V;
  /** The revision of the newest change. */
  readonly revision: number;
  /** The revision at which the key was created. */
  readonly createdRevision: number;
  /** How many times the key has been set since its creation. Writes that share a commit count once. */
  readonly version: number;
}

export type Condition<V> =
  /** Holds if the key has this value. Null: if the key does not exist. */
  | { readonly key: string; readonly value: V | null }
  /** Holds if this was the key's newest change. 0: if the key does not exist. */
  | { readonly key: string; readonly revision: number }
  /** Holds if the key was set exactly this many times. 0: if it does not exist. */
  | { readonly key: string; readonly version: number }
  /** Holds as long as the lock is held with this token. */
  | { readonly lock: string; readonly token: number };

export type Change<V> =
  | { readonly put: string; readonly value: V; readonly ephemeral?: boolean; readonly delete?: never }
  | { readonly delete: string; readonly put?: never }
  /** Deletes all keys that start with this. */
  | { readonly deletePrefix: string; readonly put?: never; readonly delete?: never };

export interface Transaction<V> {
  /** The conditions, which must all hold. */
  readonly if?: readonly Condition<V>[];
  /** The changes to apply if all conditions hold. */
  readonly then?: readonly Change<V>[];
  /** The changes that are made instead if a condition does not hold. */
  readonly else?: readonly Change<V>[];
}

/** `revision` is a position in the cluster's log: of two changes, the later one has the higher revision. */
export interface Written {
  readonly revision: number;
}

export interface TransactionResult extends Written {
  /** False: a condition did not hold. Then only the changes in `else` were made. */
  readonly applied: boolean;
}

/** A change of a key. A null value means that the key does not exist. */
export interface KeyChange<V, K extends string = string> {
  readonly key: K;
  readonly value: V | null;
  readonly revision: number;
  /** The previous value, if the watch has the option `previous`. */
  readonly previous?: V | null;
}

/** A range of keys, in the order in which `sort` puts them. */
export interface Range<P extends string = string> {
  /** All keys that start with this. */
  readonly prefix?: P;
  /** The first key, inclusive. */
  readonly from?: string;
  /** The end, exclusive. */
  readonly to?: string;
  /** The maximum number of entries to return. */
  readonly limit?: number;
  /** Begins with the last key. */
  readonly reverse?: boolean;
}

export interface CallOptions {
  /** How long the call may take. Default: 5000, or 20 round trips if that is longer. A write that times out may still happen: see the error's `outcome`. */
  readonly timeoutMs?: number;
}

export interface ReadOptions extends CallOptions {
  /**
   * `linearizable`, the default: a majority confirms that the value is the newest. `local`: this tab's own copy, at
   * once and even without a majority. It may be stale.
   */
  readonly consistency?: Consistency;
}

export interface ExportOptions extends ReadOptions {
  /** True: the guests' links work in the restored cluster too. The backup is then a password. Default: false. */
  readonly invitations?: boolean | undefined;
}

export interface PutOptions extends CallOptions {
  /** The key is deleted when this tab closes or reloads, or ten seconds after it is killed or cut off. */
  readonly ephemeral?: boolean;
}

/** The keys to watch. With `from`, the watch skips the initial state and reports changes from that revision on. */
export type Watched<P extends string = string> = LiveScope<P> & { readonly from?: number };

/** One key, or all keys that start with `prefix`. */
export type LiveScope<P extends string = string> = { readonly key: P } | { readonly prefix: P };

/** The keys of a view. With `predict`, it also shows this tab's pending calls of `put`, `delete` and `update`. */
export type LiveOptions<P extends string = string> = LiveScope<P> & {
  readonly predict?: boolean | undefined;
};

export interface WatchOptions {
  /** Ends the watch when it aborts. */
  readonly signal?: AbortSignal;
  /** Also reports the value before each change. */
  readonly previous?: boolean;
  /**
   * Called if the reader was too slow, or asked for changes that the cluster no longer has. The next changes lead to
   * the state at `revision`. `keys` are the watched keys that exist at that revision. All others are gone.
   */
  readonly onMissed?: (revision: number, keys: readonly string[]) => void;
}

/** What a watch with `batch: true` yields. After each batch, a mirror has the state at `revision`. */
export interface WatchBatch<V, K extends string = string> {
  /**
   * `state`: `changes` has all watched keys that exist, and replaces what the reader knew. `changes`: it has the
   * changes of one transaction.
   */
  readonly type: 'state' | 'changes';
  readonly revision: number;
  readonly changes: readonly KeyChange<V, K>[];
}

/** A lock that this tab holds. */
export interface Lock {
  readonly name: string;
  readonly mode: LockMode;
  /**
   * A fencing token: each later holder of the lock gets a higher one. A resource that remembers the highest token it
   * has seen can reject a former holder, and so can a transaction with the condition `{ lock, token }`.
   */
  readonly token: number;
  /** Aborts when the lock is lost. Except after a `steal`, that happens before another tab gets it. */
  readonly signal: AbortSignal;
}

export interface LockOptions {
  /** `exclusive`, the default: the lock has no other holder. `shared`: others may share it. */
  readonly mode?: LockMode;
  /** The callback gets null if the lock is not free. */
  readonly ifAvailable?: boolean;
  /** Takes the lock from its holder. */
  readonly steal?: boolean;
  /** Ends the wait for the lock when it aborts. */
  readonly signal?: AbortSignal;
}

export interface LockInfo {
  readonly name: string;
  readonly mode: LockMode;
  /** An id that all locks of one tab share. */
  readonly clientId: string;
}

/** Locks across browsers and devices, with the signature and meaning of `navigator.locks`. */
export interface LockManager {
  /** Runs the callback while this tab holds the lock. It has no timeout. It rejects with an `AbortError` if the lock is lost. */
  request<T>(name: string, callback: (lock: Lock) => T): Promise<Awaited<T>>;
  request<T>(
    name: string,
    options: LockOptions & { readonly ifAvailable?: false },
    callback: (lock: Lock) => T,
  ): Promise<Awaited<T>>;
  /** With `ifAvailable`, it does not wait for the lock: the callback gets null if the lock is not free. */
  request<T>(name: string, options: LockOptions, callback: (lock: Lock | null) => T): Promise<Awaited<T>>;
  /** Lists the held and the requested locks of all tabs. */
  query(): Promise<{ readonly held: readonly LockInfo[]; readonly pending: readonly LockInfo[] }>;
}

export interface RetryOptions {
  /** How long all attempts together may take. Default: 30,000, or 40 round trips if that is longer. */
  readonly timeoutMs?: number;
  /** Ends the call with the signal's reason, unless its commit is already in flight. */
  readonly signal?: AbortSignal;
}

export interface Updated<V> extends Written {
  /** What the callback returned. Null: the key was deleted. */
  readonly value: V | null;
}

/** The reads and writes of one attempt of `runTransaction`. Reads see the attempt's own writes, with revision 0. */
export interface TransactionScope<V = string, S extends Schemas = NoSchemas> {
  /** Reads a key. Null: there is no such key. */
  get<K extends string>(key: K): Promise<Entry<ValueAt<V, S, K>> | null>;
  /** Reads a range. The transaction also conflicts with a key that appears in the range meanwhile. */
  entries<P extends string = ''>(range?: Range<P>): Promise<Entry<ValueUnder<V, S, P>, EntryKey<S, P>>[]>;
  /** Writes a key when the transaction commits. */
  put<K extends string>(
    key: K,
    value: Writable<ValueAt<V, S, K>>,
    options?: { readonly ephemeral?: boolean },
  ): void;
  /** Deletes a key when the transaction commits. */
  delete(key: string): void;
}

/** A view's entries at one revision. The snapshot and its plain values are frozen. */
export interface Snapshot<V, K extends string = string> {
  /** False: the first state has not arrived yet, so there may be keys that `entries` lacks. */
  readonly loaded: boolean;
  /**
   * The entries come from a copy that no majority has confirmed since the view opened. A view shows this tab's own copy even
   * before it is `loaded`.
   */
  readonly stale: boolean;
  readonly revision: number;
  /** In the order of their keys. An entry that has not changed is the same object as in the previous snapshot. */
  readonly entries: readonly Entry<V, K>[];
  /** Set if an entry was omitted as `undecodable`, or if the view has ended because the node stopped. */
  readonly error: ClusterError | null;
}

/** A store for React's `useSyncExternalStore`, Svelte and others. Its functions need no `this`. */
export interface LiveView<V, K extends string = string> {
  /** Returns the same object until a key, `loaded`, `stale` or `error` changes. */
  readonly getSnapshot: () => Snapshot<V, K>;
  /** Calls the listener now and after each change. Returns a function that unsubscribes. */
  readonly subscribe: (listener: (snapshot: Snapshot<V, K>) => void) => () => void;
  /** Stops the updates. They also stop when the cluster closes. */
  readonly close: () => void;
}

export interface PredictedEntry<V, K extends string = string> extends Entry<V, K> {
  /** The entry is predicted. Its revisions and its version are 0. */
  readonly pending?: true;
}

export interface PredictedSnapshot<V, K extends string = string> extends Snapshot<V, K> {
  readonly entries: readonly PredictedEntry<V, K>[];
  /** A pending call of this tab sets or deletes a key of this view. */
  readonly pending: boolean;
}

/** A live view that also shows this tab's pending calls. Its functions need no `this`. */
export interface PredictingView<V, K extends string = string> {
  /** Returns the same object until a key or a flag changes. */
  readonly getSnapshot: () => PredictedSnapshot<V, K>;
  /** Calls the listener now and after each change. Returns a function that unsubscribes. */
  readonly subscribe: (listener: (snapshot: PredictedSnapshot<V, K>) => void) => () => void;
  /** Stops the updates. */
  readonly close: () => void;
}

/** A view with one entry for each open tab that has set a value. */
export interface Presence<V> extends LiveView<V> {
  /** The key of this tab's entry. A member's key survives reloads. A guest's starts with `name/` and its `self.id`. */
  readonly key: string;
  /**
   * Sets this tab's value, or removes it for null. The library retries until it is stored, and sets it again if it is
   * lost. Resolves once this value or a later one is stored, or when the cluster closes or stops.
   */
  readonly set: (value: Writable<V> | null) => Promise<void>;
  /** Call it once for each call of `presence`. The last one removes this tab's entry, and stops the updates. */
  readonly close: () => void;
}

export interface ChannelMessage<T> {
  /** The `self.id` of the sender's browser. */
  readonly from: string;
  /** Differs between the tabs of one browser. A reload changes it. */
  readonly tab: string;
  readonly value: T;
}

/** Carries small JSON values to the other tabs that are present. Nothing is stored. Its functions need no `this`. */
export interface Channel<T> {
  /** False: the value was dropped, because this tab exceeds its rate, or its node does not run. True does not mean that it arrives. */
  readonly send: (value: Writable<T>) => boolean;
  /** Returns a function that unsubscribes. */
  readonly subscribe: (listener: (message: ChannelMessage<T>) => void) => () => void;
  /** Ends the subscriptions of this object. */
  readonly close: () => void;
}

/** The keys and locks that all tabs of a cluster share. Calls throw a `ClusterError` if they do not succeed. */
export interface Shared<V = string, S extends Schemas = NoSchemas> {
  /** Reads a key, and sees every write that has succeeded before. Null: there is no such key. */
  get<K extends string>(key: K, options?: ReadOptions): Promise<Entry<ValueAt<V, S, K>> | null>;
  /** Reads a range of keys, in key order and at one revision. */
  entries<P extends string = ''>(
    range?: Range<P>,
    options?: ReadOptions,
  ): Promise<Entry<ValueUnder<V, S, P>, EntryKey<S, P>>[]>;
  /** Writes a key, whatever its value was. Resolves once a majority has stored it. */
  put<K extends string>(key: K, value: Writable<ValueAt<V, S, K>>, options?: PutOptions): Promise<Written>;
  /** Deletes one key, or atomically all keys with a prefix. Succeeds even if there is none. */
  delete(key: string | { readonly prefix: string }, options?: CallOptions): Promise<Written>;
  /** Atomically makes the changes in `then` if all conditions in `if` hold, and otherwise those in `else`. At most 128 in all. */
  transact(
    transaction: Transaction<Writable<ValueAt<V, S, string>>>,
    options?: CallOptions,
  ): Promise<TransactionResult>;
  /** Yields whole states and whole transactions, in place of single changes. */
  watch<P extends string>(
    scope: Watched<P>,
    options: WatchOptions & { readonly batch: true },
  ): AsyncIterableIterator<WatchBatch<ValueUnder<V, S, P>, EntryKey<S, P>>>;
  /**
   * Watches one key, or all keys that start with `prefix`. It yields their current state first, and then each change in
   * the order of the log. The loop ends when `signal` aborts, or when the cluster is closed.
   */
  watch<P extends string>(
    scope: Watched<P>,
    options?: WatchOptions,
  ): AsyncIterableIterator<KeyChange<ValueUnder<V, S, P>, EntryKey<S, P>>>;
  /** Locks across browsers and devices, like `navigator.locks`. */
  readonly locks: LockManager;
}

export interface StartAnewOptions {
  /**
   * What to do if another tab has already called `startAnew`, or if the room has forked. `join`, the default, joins the
   * successor or the other side, and throws `newer-copy` if that would discard this browser's writes. `force` joins it
   * regardless. `ignore` creates another cluster. Once the other side of a fork has closed, `ignore` only dismisses the
   * fork, as `dismissFork` does.
   */
  readonly successor?: 'join' | 'force' | 'ignore';
}

export interface JoinOptions {
  /** The tab joins even if the other side lacks writes of this browser. `rollbacks()` then has them. The default is false. */
  readonly dropWrites?: boolean;
}

/** What a guest may do. Everything else is `forbidden`. */
export interface Rights {
  /** The key prefixes that the guest may read and watch. `lot` also covers `lottery`, so end a prefix with `/`. */
  readonly read: readonly string[];
  /** The guest may read and watch keys that start with one of these prefixes followed by its own `self.id`. */
  readonly readOwn?: readonly string[];
  /** The names of the actions that it may run. */
  readonly actions: readonly string[];
  /** The names of the channels on which it may send and listen. */
  readonly channels: readonly string[];
  /** The names of the presences that it may see and join. */
  readonly presence: readonly string[];
}

export interface InviteOptions extends Partial<Rights>, CallOptions {
  /**
   * Inviting again with the same name and terms returns the same link, until it is revoked or expires. Different terms
   * throw `invalid`. The guest can see the name.
   */
  readonly name?: string | undefined;
  /** For your own use. Actions and the guest see it. */
  readonly label?: string | undefined;
  /** The expiry time, on the clock of the cluster's `now()`. By default, the invitation lasts until it is revoked. */
  readonly expiresAt?: number | undefined;
}

export interface InvitationTerms extends Rights {
  /** Identifies the invitation. It is not secret and grants no access. */
  readonly id: string;
  readonly name: string | null;
  readonly readOwn: readonly string[];
  readonly label: string | null;
  readonly expiresAt: number | null;
}

export interface Invitation extends InvitationTerms {
  /** The guest's link, as `invite` has returned it. */
  readonly link: string;
  /** The connected guests that this tab knows of, each with its `self.id` and its number of open tabs. */
  readonly guests: readonly { readonly id: string; readonly tabs: number }[];
  /** The ids of the guests that were removed from this invitation. */
  readonly removed: readonly string[];
}

export interface InvitationsSnapshot {
  /** False: the view has not read this tab's copy yet. */
  readonly loaded: boolean;
  /** The invitations that are neither revoked nor expired, oldest first. */
  readonly invitations: readonly Invitation[];
  /** Why the view has ended. */
  readonly error: ClusterError | null;
}

/** A live view of the invitations and their guests. Its functions need no `this`. */
export interface InvitationsView {
  /** The same object until something changes. */
  readonly getSnapshot: () => InvitationsSnapshot;
  /** Calls the listener at once, and after each change. Returns a function that removes it. */
  readonly subscribe: (listener: (snapshot: InvitationsSnapshot) => void) => () => void;
  /** Stops the updates. */
  readonly close: () => void;
}

export interface RevokeOptions extends CallOptions {
  /** Removes only the guest with this `self.id`. The link keeps working for others. */
  readonly guest?: string;
}

/** The events of a cluster. */
export interface ClusterEventMap {
  /** `status` has changed. */
  change: Event & { readonly status: ClusterStatus };
}

/** This tab's handle to a cluster. All calls throw a `ClusterError` if they do not succeed. */
export interface Cluster<V = string, S extends Schemas = NoSchemas> extends Shared<V, S>, EventTarget {
  /**
   * Reads a key, calls `change`, and writes what it returns. Null deletes the key. If another write came in between, it
   * starts over, so `change` must have no side effects. Throws `conflict` after `timeoutMs`.
   */
  update<K extends string>(
    key: K,
    change: (value: ValueAt<V, S, K> | undefined) => MaybePromise<Writable<ValueAt<V, S, K>> | null>,
    options?: RetryOptions,
  ): Promise<Updated<ValueAt<V, S, K>>>;
  /**
   * Like `update`, for several keys. It is serializable. Resolves with what the callback returns. If it throws, nothing
   * is written. It starts over after a conflict, so the callback must have no side effects.
   */
  runTransaction<T>(callback: (tx: TransactionScope<V, S>) => T, options?: RetryOptions): Promise<Awaited<T>>;
  /** Mirrors keys, and shows this tab's `put`, `delete` and `update` before the call returns. A write that fails is withdrawn. */
  live<P extends string>(
    options: LiveScope<P> & { readonly predict: true },
  ): PredictingView<ValueUnder<V, S, P>, EntryKey<S, P>>;
  /** Mirrors keys until the view is closed. Once a write of this tab has resolved, the view shows it. */
  live<P extends string>(options: LiveOptions<P>): LiveView<ValueUnder<V, S, P>, EntryKey<S, P>>;
  /**
   * The tabs that are present. The entries are ephemeral keys under `name/`. Each call with one name returns the same
   * object, which stays open until each caller has closed it.
   */
  presence<N extends string>(name: N): Presence<ValueUnder<V, S, `${N}/`>>;
  /** Sends JSON values of up to 4,096 bytes to the other open tabs. They are not stored, and may be lost. */
  channel<T = Json>(name: string): Channel<T>;
  /**
   * Milliseconds since 1970, nearly the same in all tabs. It never runs backwards within a page. It is 0 until this browser
   * has first reached the cluster, which `ready` waits for.
   */
  now(): number;
  /** Who this tab is in the cluster. */
  readonly self: {
    /** Names this browser in this cluster. It survives reloads, and differs between clusters. */
    readonly id: string;
    /** Whether `tabraft keep` or the `keeper` option opened the room. Apps should not count such a tab as a user. */
    readonly isKeeper: boolean;
    /** `openGuest` has opened the room in this tab. */
    readonly isGuest: boolean;
  };
  /** Makes a guest's link, `#g=…`, with only these rights. Append it to your page's URL. `openGuest` opens it. */
  invite(options: InviteOptions): Promise<string>;
  /** Lists the guests' links that are neither revoked nor expired, oldest first. The member's link is `invitation`. */
  invitations(options?: ReadOptions): Promise<Invitation[]>;
  /** Follows the guests' links and who is connected, until the view is closed. */
  liveInvitations(): InvitationsView;
  /**
   * Revokes an invitation, given its link or its `id`. Once this resolves, no later write reaches its guests, and none
   * of their actions takes effect. Resolves to false if there was no such invitation.
   */
  revoke(invitation: string, options?: RevokeOptions): Promise<boolean>;
  /** Makes a backup for `createCluster({ from })`: all keys and timers, without ephemeral keys. It is not encrypted. */
  export(options?: ExportOptions): Promise<Blob>;
  /**
   * Resolves once this tab can write. It has no timeout. Rejects if the cluster is closed or stopped first, or with the signal's reason.
   */
  ready(options?: { readonly signal?: AbortSignal }): Promise<void>;
  /** `change` fires with each new `status`. */
  addEventListener<K extends keyof ClusterEventMap>(
    type: K,
    listener: (event: ClusterEventMap[K]) => void,
    options?: boolean | AddEventListenerOptions,
  ): void;
  addEventListener(...given: Parameters<EventTarget['addEventListener']>): void;
  removeEventListener<K extends keyof ClusterEventMap>(
    type: K,
    listener: (event: ClusterEventMap[K]) => void,
    options?: boolean | EventListenerOptions,
  ): void;
  removeEventListener(...given: Parameters<EventTarget['removeEventListener']>): void;
  /**
   * The member's link, `#c=…`. It grants full, permanent access and cannot be revoked. For a guest's link with limited
   * permissions, call `invite`.
   */
  readonly invitation: string;
  /**
   * Identifies the room. It is not secret, so it can appear in URLs. `openCluster` accepts it in a browser that already
   * stores the room.
   */
  readonly roomId: string;
  /** This tab's current state. The event `change` reports each new one. Show its `message` to your users. */
  readonly status: ClusterStatus;
  /** This tab's state for a bug report. It takes at most a second and never rejects, even after `close`. */
  diagnose(): Promise<Diagnosis>;
  /**
   * Recovers from the permanent loss of the majority. If another tab has already created a successor
   * (`status.hasSuccessor`), this tab joins it. Otherwise it creates a cluster from the newest reachable replica, which
   * may lack the last writes. It creates none while a majority or another side of a fork is reachable, and waits a few
   * seconds to be sure.
   *
   * Resolves once this tab has the new cluster's data. `invitation` then refers to that cluster. If the call throws,
   * the tab keeps its replica.
   */
  startAnew(options?: StartAnewOptions): Promise<void>;
  /**
   * Moves this tab to a successor, or to the other side of a fork. It never creates a room. It throws `newer-copy` if
   * joining would discard this browser's writes. If the call throws, the tab keeps its replica.
   */
  joinOtherSide(options?: JoinOptions): Promise<void>;
  /**
   * Stops reporting a fork in the whole room. Any member can call it. It creates no room, moves no tab and deletes no
   * replica. It throws `invalid` while the other side is open.
   */
  dismissFork(): Promise<void>;
  /**
   * The last three replicas that this browser has discarded during recovery with writes of their own, newest first. Each is
   * a backup, which `createCluster({ from })` restores. The call needs no quorum.
   */
  rollbacks(): Promise<Rollback[]>;
  /**
   * Hands this tab's vote over where the cluster's `quorum` allows it, and closes. The tab's data stays in the browser, for
   * the next time that the cluster is opened. It first waits for pending writes, at most for the default timeout of a `put`.
   */
  close(): Promise<void>;
  /**
   * Gives up this tab's vote and membership, deletes its copy, and closes. The last member keeps its copy. If the
   * others cannot take over in time, it still closes, keeps the copy, and throws `not-handed-over`.
   */
  leave(): Promise<void>;
  /** Like `close`, for `await using`. Browsers that lack the symbol have no such method. */
  [Symbol.asyncDispose](): Promise<void>;
}

export type MaybePromise<T> = T | Promise<T>;

/** A cluster that this browser knows. */
export interface KnownCluster {
  /** Its member's link. */
  readonly invitation: string;
  readonly roomId: string;
  /** When a tab of this browser last opened it, in milliseconds since 1970. */
  readonly openedAt: number;
}
