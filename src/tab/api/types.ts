import type { Consistency } from '../../shared/base/results.ts';
import type { LockMode } from '../../core/kv/lock-mode.ts';
import type { ClusterError } from './cluster-error.ts';
import type { EntryKey, NoSchemas, Schemas, ValueAt, ValueUnder, Writable } from './schemas.ts';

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
  /**
   * Holds if the key has this value. Use null to require that the key does not exist. The JSON codec ignores the order
   * of properties, up to 500 levels of nesting. Other codecs compare the encoded strings.
   */
  | { readonly key: string; readonly value: V | null }
  /** Holds if the key was last changed at this revision. Use 0 to require that the key does not exist. */
  | { readonly key: string; readonly revision: number }
  /** Holds if the key was set exactly this many times. Use 0 to require that the key does not exist. */
  | { readonly key: string; readonly version: number }
  /** Holds as long as the lock is held with this token. */
  | { readonly lock: string; readonly token: number };

export type Change<V> =
  | { readonly put: string; readonly value: V; readonly ephemeral?: boolean; readonly delete?: never }
  | { readonly delete: string; readonly put?: never }
  /** Deletes all keys that start with this prefix. */
  | { readonly deletePrefix: string; readonly put?: never; readonly delete?: never };

export interface Transaction<V> {
  /** The conditions, which must all hold. */
  readonly if?: readonly Condition<V>[];
  /** The changes to apply if all conditions hold. */
  readonly then?: readonly Change<V>[];
  /** The changes that are made instead if a condition does not hold. */
  readonly else?: readonly Change<V>[];
}

/** The result of a write. `revision` is its position in the cluster's log, so later writes have higher revisions. */
export interface Written {
  readonly revision: number;
}

export interface TransactionResult extends Written {
  /** True if all conditions held and `then` was applied. If false, only the changes in `else` were applied. */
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

/** A range of keys. Keys are ordered by UTF-16 code units, as in `Array.prototype.sort`. */
export interface Range<P extends string = string> {
  /** Limits the range to keys that start with this prefix. */
  readonly prefix?: P;
  /** The first key, inclusive. */
  readonly from?: string;
  /** The end, exclusive. */
  readonly to?: string;
  /** The maximum number of entries to return. */
  readonly limit?: number;
  /** If true, entries are returned in descending key order. */
  readonly reverse?: boolean;
}

export interface CallOptions {
  /**
   * How long the call may take. Default: 5000, or 20 round trips if that is longer. A write that times out may still
   * happen: see the error's `outcome`.
   *
   * The default follows the round trip that is known when the call starts, so a call before `ready` may get only the
   * minimum. It restarts whenever data that the call waits for arrives, but not for unrelated uploads or a transfer
   * that has been attempted four times. An observer's timeouts do not follow the leader's transfers, so pass this
   * option for its large writes.
   *
   * An explicit timeout is never adjusted. It can be up to an hour, and can fire about 0.1 s late, or 2.5 s late if the
   * worker hangs.
   */
  readonly timeoutMs?: number;
}

export interface ReadOptions extends CallOptions {
  /**
   * `linearizable`, the default: a majority confirms that the value is the newest. `local`: this tab's own copy, at
   * once and even without a majority. It may be stale.
   *
   * If a starting tab finds a closed tab's newer copy, local reads use that one until the tab has caught up. If the
   * browser's newer copies are in use by other tabs or cannot be read, local reads and new views wait for a leader, or
   * until a reload.
   */
  readonly consistency?: Consistency;
}

export interface ExportOptions extends ReadOptions {
  /**
   * If true, the backup includes invitations, so guest links also work in the restored cluster. Keep such a backup as
   * secret as a password. Default: false.
   */
  readonly invitations?: boolean | undefined;
}

export interface PutOptions extends CallOptions {
  /**
   * If true, the key is deleted when this tab closes or reloads, or ten seconds after it is killed or cut off.
   *
   * `update` keeps a key ephemeral and leaves it with its tab, even if another tab calls it. Every other write sets the
   * lifetime anew: with this option, the key belongs to the writing tab, and without it, the key becomes persistent.
   * That includes `transact`, `tx.put` and fields without a `path`.
   */
  readonly ephemeral?: boolean;
}

/**
 * The keys to watch. With `from`, the watch skips the initial state and reports changes from that revision on.
 *
 * `from: 1` replays a new room from its start. A revision also works after a reload, but only in the room that it came
 * from. After a fork, the watch may skip writes without noticing, if the browser has no record of where it saw the
 * number:
 *
 * - The number comes from another browser, or from release 0.7.0 or earlier.
 * - `localStorage` was full or cleared.
 * - The browser has deleted or left the app's last room. Delete saved revisions when you call `deleteCluster` or
 *   `leave`.
 * - A guest has met both sides of a copied browser.
 */
export type Watched<P extends string = string> = LiveScope<P> & { readonly from?: number };

/** One key, or all keys that start with `prefix`. */
export type LiveScope<P extends string = string> = { readonly key: P } | { readonly prefix: P };

/** One key, or a range as in `entries`. A range needs a prefix, a bound or a limit. */
export type LiveRange<P extends string = string> =
  | { readonly key: P }
  | (Range<P> &
      (
        | { readonly prefix: P }
        | { readonly from: string }
        | { readonly to: string }
        | { readonly limit: number }
      ));

/** The keys of a view. With `predict`, it also shows this tab's pending calls of `put`, `delete` and `update`. */
export type LiveOptions<P extends string = string> = LiveRange<P> & {
  readonly predict?: boolean | undefined;
  /**
   * A view to close. If it has the same `key` or `prefix`, the new view shows its entries until it has loaded its own.
   * Use this to change a list's range without emptying the list.
   *
   * Raise one view's `limit` instead of joining several views, whose bounds move separately and would drop or repeat
   * rows. The whole new range is loaded again, so for thousands of rows, move `from` or `to` instead.
   *
   * - The old view must be of the same room, and may already be closed. Unchanged entries keep their identity.
   * - The old entries are `stale`, and may lie outside the new range. If the new view is `forbidden`, it drops them.
   * - An entry never goes back to an older value than in the last 32 ranges that the list has shown, unless the room
   *   itself does, as after a restore.
   * - A guest starts with its cached entries for the new range, unless they would undo a change that a replaced view
   *   has shown. A cached range can have a lower `revision` than the previous one.
   * - With `predict`, a write that you make while the view loads appears only when the worker has delivered the new
   *   range, usually within milliseconds.
   */
  readonly replaces?: LiveView<unknown> | undefined;
};

/**
 * Lets `watch` accept a variable of the type `LiveOptions`, which may hold only a key or a prefix. The compiler still
 * rejects an object literal with a range, because of its excess properties.
 */
export type DeclaredScope<P extends string> = Readonly<Partial<Record<'key' | 'prefix', P>>>;

export interface WatchOptions {
  /** Ends the watch when it aborts. */
  readonly signal?: AbortSignal;
  /** Also reports the value before each change. */
  readonly previous?: boolean;
  /**
   * Called if changes were skipped, because the reader was too slow or the cluster no longer has them. The next changes
   * bring the reader to the state at `revision`. `keys` lists all watched keys that exist at that revision. Without
   * this callback or `batch`, the watch throws instead.
   *
   * A watch must skip changes in these cases:
   *
   * - It needs changes older than the room's history of 4,096 changes or 262,144 characters. This can happen with an
   *   old `from`, a node restart, a lagging tab or a disconnected guest.
   * - The room was restored or has moved, or `from` is in the future or may be from another side of a fork.
   * - A guest's link did not yet cover the keys when they changed, or covers them only as a presence. The error is then
   *   `forbidden`.
   * - Your loop has fallen over 32 million characters behind.
   */
  readonly onMissed?: (revision: number, keys: readonly string[]) => void;
}

/**
 * An item yielded by a watch with `batch: true`. Applying it brings a local copy of the keys to `revision`.
 *
 * Without `from`, the first batch is a `state`, even if it is empty. To resume, pass `revision + 1` as `from`.
 */
export interface WatchBatch<V, K extends string = string> {
  /**
   * For `state`, the `changes` array lists all existing watched keys, and replaces the reader's state. For `changes`,
   * it lists the changes of one transaction.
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
   *
   * The token is the revision at which the lock was granted. Tokens are not comparable across a fork, or between two
   * restores of one room. After `startAnew` or a restore they keep increasing, unless the replica or backup was over 16
   * million log entries behind.
   */
  readonly token: number;
  /**
   * Aborts when the lock is lost. Except after a `steal`, `aborted` is true before another tab gets the lock. A page
   * that is frozen or blocked by a dialog receives the `abort` event only afterward.
   *
   * The lock is lost if the node stops, the tab freezes, or it has no contact for six to nine seconds. A relayed tab
   * has no contact while its page is blocked. Any sleep or clock change of over a second ends the lock too: `aborted`
   * is true at once, and the event follows within half a second, or two seconds in a hidden tab.
   *
   * Check `aborted` after `confirm()` or a long task, or use `<dialog>`, which does not block. A blocked page loses its
   * lock in two cases:
   *
   * - The callback has accessed this property, as `({ signal }) => …` does, and another tab is queued. That tab gets
   *   the lock after about twelve seconds.
   * - The page checks the signal right after blocking for longer than the lease, when it cannot yet tell whether the
   *   lease was renewed.
   *
   * The signal aborts too late if the open profile was copied, because the duplicate assumes that the tab has crashed.
   * It is up to nine seconds late if the clock was set back by the duration of a sleep, to within a second. Guard
   * critical writes with `token`.
   */
  readonly signal: AbortSignal;
}

export interface LockOptions {
  /** `exclusive`, the default: the lock has no other holder. `shared`: others may share it. */
  readonly mode?: LockMode;
  /**
   * If true, the request does not wait: the callback receives null if the lock is not free.
   *
   * Such a request times out after five seconds, or later on a slow network.
   */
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

/**
 * Locks across browsers and devices, with the signature and meaning of `navigator.locks`.
 *
 * It differs from Web Locks in these details:
 *
 * - Invalid arguments throw `invalid` instead of a `TypeError` or `NotSupportedError`, except for a `signal` that is
 *   not an `AbortSignal`.
 * - It accepts a name that starts with `-`, `signal: null`, options that are not an object, and extra arguments. It
 *   rejects a name of over 65,536 characters.
 * - Shared requests behind an aborted request proceed at once. Chromium makes them wait for the next release.
 * - `clientId` can change while the tab holds no lock.
 */
export interface LockManager {
  /**
   * Runs the callback while this tab holds the lock. It has no timeout. It rejects with an `AbortError` if the lock is
   * lost.
   *
   * Locks are granted in request order, and requests wait even without a leader. A request moves to the back of the
   * queue if its tab loses contact or its node restarts. Later writes can then overtake it, so put dependent writes
   * inside the callback. The promise resolves up to five seconds after the callback, once the room has confirmed the
   * release.
   *
   * A dead tab keeps its locks until its lease expires, after ten seconds, or ten round trips if that is longer.
   */
  request<T>(name: string, callback: (lock: Lock) => T): Promise<Awaited<T>>;
  request<T>(
    name: string,
    options: LockOptions & { readonly ifAvailable?: false },
    callback: (lock: Lock) => T,
  ): Promise<Awaited<T>>;
  /** Requests the lock. With `ifAvailable`, the callback receives null instead of waiting if the lock is not free. */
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
  /** The value that the callback returned, or null if the key was deleted. */
  readonly value: V | null;
}

/** The reads and writes of one attempt of `runTransaction`. Reads see the attempt's own writes, with revision 0. */
export interface TransactionScope<V = string, S extends Schemas = NoSchemas> {
  /** Reads a key. Resolves with null if the key does not exist. */
  get<K extends string>(key: K): Promise<Entry<ValueAt<V, S, K>> | null>;
  /** Reads a range of keys. A key that another write adds to the range before the commit also causes a conflict. */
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
  /** True once the initial state has arrived. Until then, `entries` may be incomplete. */
  readonly loaded: boolean;
  /**
   * True if the entries may be out of date, because no majority has confirmed them since the view opened. A view shows
   * the entries from this tab's replica even before `loaded` is true.
   */
  readonly stale: boolean;
  readonly revision: number;
  /** The entries by key, descending with `reverse`. An unchanged entry is the same object as in the last snapshot. */
  readonly entries: readonly Entry<V, K>[];
  /** Set if an entry was omitted as `undecodable`, or if the view has ended because the node stopped. */
  readonly error: ClusterError | null;
}

/** A store for React's `useSyncExternalStore`, Svelte and others. Its methods can be called without binding. */
export interface LiveView<V, K extends string = string> {
  /** Returns the same object until a key, `loaded`, `stale` or `error` changes. */
  readonly getSnapshot: () => Snapshot<V, K>;
  /** Calls the listener now and after each change. Returns a function that unsubscribes. */
  readonly subscribe: (listener: (snapshot: Snapshot<V, K>) => void) => () => void;
  /** Stops the updates. They also stop when the cluster closes. */
  readonly close: () => void;
}

export interface PredictedEntry<V, K extends string = string> extends Entry<V, K> {
  /**
   * True if the entry is predicted from a pending write. Its `revision`, `createdRevision` and `version` are then 0.
   */
  readonly pending?: true;
}

export interface PredictedSnapshot<V, K extends string = string> extends Snapshot<V, K> {
  readonly entries: readonly PredictedEntry<V, K>[];
  /** True if a pending call in this tab sets or deletes a key of this view. */
  readonly pending: boolean;
}

/** A live view that also shows this tab's pending writes. Its methods can be called without binding. */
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
  /**
   * The key of this tab's entry. A member's key survives reloads. A guest's key starts with `name/` and its `self.id`.
   * Its suffix changes on reload.
   */
  readonly key: string;
  /**
   * Sets this tab's value, or removes it for null. The library retries until it is stored, and sets it again if it is
   * lost. Resolves once this value or a later one is stored, or when the cluster closes or stops.
   *
   * It has no timeout. Only the newest value is queued, so you can call it on every pointer move.
   */
  readonly set: (value: Writable<V> | null) => Promise<void>;
  /**
   * Closes the view. Call `close` once for each call of `presence`. The last `close` removes this tab's entry and stops
   * the updates.
   */
  readonly close: () => void;
}

export interface ChannelMessage<T> {
  /** The `self.id` of the sender's browser. */
  readonly from: string;
  /** Identifies the sending tab within its browser. It changes on reload. */
  readonly tab: string;
  readonly value: T;
}

/** Sends small JSON values to the other open tabs, without storing them. Its methods can be called without binding. */
export interface Channel<T> {
  /**
   * Sends a value, without guaranteeing delivery. Returns false if it was dropped because this tab exceeded its rate
   * limit or its node is not running.
   */
  readonly send: (value: Writable<T>) => boolean;
  /** Calls the listener for each incoming message. Returns a function that unsubscribes. */
  readonly subscribe: (listener: (message: ChannelMessage<T>) => void) => () => void;
  /** Ends the subscriptions of this object. */
  readonly close: () => void;
}

/** The keys and locks that all tabs of a cluster share. Calls throw a `ClusterError` if they do not succeed. */
export interface Shared<V = string, S extends Schemas = NoSchemas> {
  /**
   * Reads a key, or resolves with null if it does not exist. By default, the read sees all earlier successful writes.
   *
   * It also reads the library's reserved keys, which ranges and watches skip.
   */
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
  /**
   * Atomically applies `then` if all conditions in `if` hold, and otherwise `else`. A transaction may have at most 128
   * conditions and changes in total.
   *
   * An empty transaction throws `invalid`.
   *
   * For bulk writes, several concurrent transactions that are filled to the limit are faster than individual `put`
   * calls. A follower must upload a whole transaction before the leader can replicate it, so on a slow uplink, keep
   * each to about 100 KB.
   */
  transact(
    transaction: Transaction<Writable<ValueAt<V, S, string>>>,
    options?: CallOptions,
  ): Promise<TransactionResult>;
  /** Watches keys in batches. Each batch is either the full state or all changes from one transaction. */
  watch<P extends string>(
    scope: Watched<P> | DeclaredScope<P>,
    options: WatchOptions & { readonly batch: true },
  ): AsyncIterableIterator<WatchBatch<ValueUnder<V, S, P>, EntryKey<S, P>>>;
  /**
   * Watches one key, or all keys that start with `prefix`. It yields their current state first, and then each change in
   * the order of the log. The loop ends when `signal` aborts, or when the cluster is closed.
   *
   * It waits for a majority to confirm the first values, so use `live` offline. Watching a missing key yields null
   * first. The iterator throws if the node stops permanently or a value cannot be decoded.
   */
  watch<P extends string>(
    scope: Watched<P> | DeclaredScope<P>,
    options?: WatchOptions,
  ): AsyncIterableIterator<KeyChange<ValueUnder<V, S, P>, EntryKey<S, P>>>;
  /* oxlint-disable typescript/unified-signatures -- wrappers, such as `Parameters`, see only the last overloads, and need to know that a key or a prefix is present */
  /** Watches keys in batches. Each batch is either the full state or all changes from one transaction. */
  watch<P extends string>(
    scope: Watched<P>,
    options: WatchOptions & { readonly batch: true },
  ): AsyncIterableIterator<WatchBatch<ValueUnder<V, S, P>, EntryKey<S, P>>>;
  /**
   * Watches one key, or all keys that start with `prefix`. It yields their current state first, and then each change in
   * the order of the log. The loop ends when `signal` aborts, or when the cluster is closed.
   *
   * It waits for a majority to confirm the first values, so use `live` offline. Watching a missing key yields null
   * first. The iterator throws if the node stops permanently or a value cannot be decoded.
   */
  watch<P extends string>(
    scope: Watched<P>,
    options?: WatchOptions,
  ): AsyncIterableIterator<KeyChange<ValueUnder<V, S, P>, EntryKey<S, P>>>;
  /* oxlint-enable typescript/unified-signatures */
  /** Locks across browsers and devices, like `navigator.locks`. */
  readonly locks: LockManager;
}

export type MaybePromise<T> = T | Promise<T>;
