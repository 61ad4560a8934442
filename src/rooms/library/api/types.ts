import type { Rollback } from '../rollbacks/rollbacks.ts';
import type { ClusterError } from '../../../tab/api/cluster-error.ts';
import type { Json } from '../../../tab/api/codec.ts';
import type {
  CallOptions,
  Channel,
  ExportOptions,
  LiveOptions,
  LiveView,
  MaybePromise,
  PredictingView,
  Presence,
  ReadOptions,
  RetryOptions,
  Shared,
  TransactionScope,
  Updated,
} from '../../../tab/api/types.ts';
import type {
  EntryKey,
  NoSchemas,
  Schemas,
  ValueAt,
  ValueUnder,
  Writable,
} from '../../../tab/api/schemas.ts';
import type { Diagnosis } from '../status/diagnosis.ts';
import type { ClusterStatus } from '../status/status.ts';

export interface StartAnewOptions {
  /**
   * What to do if another tab has already called `startAnew`, or if the room has forked. `join`, the default, joins the
   * successor or the other side, and throws `newer-copy` if that would discard this browser's writes. `force` joins it
   * regardless. `ignore` creates another cluster. Once the other side of a fork has closed, `ignore` only dismisses the
   * fork, as `dismissFork` does.
   *
   * Three cases differ:
   *
   * - With `force`, a tab that is already in the successor stays there if that room has a majority. Both sides of a
   *   fork can therefore make the same call without swapping places.
   * - With `join`, a tab without a majority creates a room for the other side to join, if an earlier attempt showed
   *   that only this side has new writes.
   * - When `ignore` dismisses a fork, a closed tab of this browser that was on the other side becomes a rollback.
   */
  readonly successor?: 'join' | 'force' | 'ignore';
}

export interface JoinOptions {
  /**
   * If true, the tab joins even if the other side lacks some of this browser's writes, which remain available from
   * `rollbacks()`. The default is false.
   */
  readonly dropWrites?: boolean;
}

/** What a guest may do. Everything else is `forbidden`. */
export interface Rights {
  /**
   * The keys that the guest may read and watch. An entry that ends in a letter or digit, such as `lot`, covers that key
   * and those under `lot/`. Any other entry is a prefix.
   */
  readonly read: readonly string[];
  /** The guest may read and watch keys that start with one of these prefixes followed by its own `self.id`. */
  readonly readOwn?: readonly string[];
  /** The names of the actions that the guest may run. */
  readonly actions: readonly string[];
  /** The names of the channels on which the guest may send and listen. */
  readonly channels: readonly string[];
  /** The names of the presences that the guest may see and join. */
  readonly presence: readonly string[];
}

export interface InviteOptions extends Partial<Rights>, CallOptions {
  /**
   * A name for the invitation, which guests can see. Inviting again with the same name and options returns the same
   * link, until it is revoked or expires. Reusing the name with different options throws `invalid` without `update`.
   *
   * Members that invite concurrently get the same link. The order of lists is ignored, but `expiresAt` must be the
   * same, so use a fixed time. A revoked or expired name gets a new link.
   */
  readonly name?: string | undefined;
  /**
   * If true, these options replace all options of the invitation with this `name`. Its link stays the same.
   *
   * The last call wins, unless its page is outdated. Update when a user asks, never on page load.
   *
   * - Omitted options are reset. Within seconds, a guest's `status.invitation` shows the new rights.
   * - Removed rights end as in a revocation: the affected views and pending calls fail with `forbidden`, and their
   *   cached entries are erased. Close and reopen failed views. React hooks do so automatically.
   * - Guests never see a value that was overwritten before their link covered its key.
   * - Once an update resolves, an earlier one that ended as `unknown` can no longer take effect.
   * - A browser records the latest few hundred updates, but does not find them in rollbacks. If recovery or a restore
   *   loses an update, the link keeps only the rights that both versions grant, until you update it again.
   */
  readonly update?: boolean | undefined;
  /** An app-defined label, visible to actions and to the guest. */
  readonly label?: string | undefined;
  /**
   * The expiry time, on the clock of the cluster's `now()`, and only as precise as that clock. By default, the
   * invitation lasts until it is revoked.
   */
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
  /**
   * The connected guests that this tab knows of, each with its `self.id` and its number of open tabs.
   *
   * The list can lag by a second, and omits the guests of unreachable members.
   */
  readonly guests: readonly { readonly id: string; readonly tabs: number }[];
  /** The ids of the guests that were removed from this invitation. */
  readonly removed: readonly string[];
}

export interface InvitationsSnapshot {
  /** False until the view has read the invitations from this tab's replica. */
  readonly loaded: boolean;
  /** The invitations that are neither revoked nor expired, oldest first. */
  readonly invitations: readonly Invitation[];
  /** The error that ended the view, or null. */
  readonly error: ClusterError | null;
}

/** A live view of the invitations and their guests. Its functions need no `this`. */
export interface InvitationsView {
  /** Returns the current snapshot, which is the same object until something changes. */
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

/**
 * This tab's handle to a cluster. All calls throw a `ClusterError` if they do not succeed.
 *
 * A tab's reads and writes take effect in call order, although their promises can settle in another order. There are
 * three limits to this:
 *
 * - An `unknown` write takes effect before the tab's next successful write, or never. Await another write before you
 *   read, and after an `unknown` action, await another action.
 * - Local reads and exports do not wait for earlier calls, although they never see later ones.
 * - A write from before a reload or a node restart may still be in flight, and overwrite a later one. To prevent that,
 *   make it conditional on the key's `revision`.
 */
export interface Cluster<V = string, S extends Schemas = NoSchemas> extends Shared<V, S>, EventTarget {
  /**
   * Reads a key, passes its value to `change`, and writes the result. Return null to delete the key. The call retries
   * after a conflicting write, so `change` must have no side effects. Throws `conflict` if the conflicts continue for
   * `timeoutMs`.
   *
   * The callback receives `undefined` for a missing key. Updates of one key run in call order. Queued updates share one
   * commit and revision, so a watch sees only the last value, but each call has its own result, error and timeout.
   */
  update<K extends string>(
    key: K,
    change: (value: ValueAt<V, S, K> | undefined) => MaybePromise<Writable<ValueAt<V, S, K>> | null>,
    options?: RetryOptions,
  ): Promise<Updated<ValueAt<V, S, K>>>;
  /**
   * Runs the callback as a serializable transaction over several keys, and resolves with its result. If the callback
   * throws, nothing is written. The callback runs again after a conflict, so it must have no side effects.
   *
   * The first attempt reads the local copy, so a transaction without conflicts takes one round trip. A discarded
   * attempt may see stale or inconsistent data. After a conflict, the transaction claims the keys that it has read. All
   * tabs then delay their writes to those keys, usually for a few round trips and at most for half of their
   * `timeoutMs`.
   *
   * A timeout throws `conflict`, or during an outage, `no-leader` or `timed-out`. Any other error ends the call at
   * once, so a commit with an `unknown` outcome is never repeated. If a transaction always conflicts, its callback
   * outlasts the claim (five seconds plus six round trips), or competing writes have a `timeoutMs` below 15 round
   * trips.
   *
   * Await every function that uses `tx`. The lint rule `no-floating-promises` finds those that you have missed.
   *
   * - If unawaited code still waits for a read when the callback returns, as the loser of a `Promise.race` may, or
   *   writes afterward, the call throws `invalid` and writes nothing. A read whose promise you never use is harmless,
   *   even if it fails.
   * - If it has already thrown, JavaScript reports only an unhandled rejection, which cannot stop the commit. For an
   *   action in a browser, the executor logs a warning that names it.
   * - If it waits for something else, such as a timer, it misses the commit. Its late calls throw an error that names
   *   the missing `await`.
   */
  runTransaction<T>(callback: (tx: TransactionScope<V, S>) => T, options?: RetryOptions): Promise<Awaited<T>>;
  /**
   * Creates a live view with optimistic updates: this tab's `put`, `delete` and `update` calls appear in it
   * immediately. If a write fails, the view reverts it.
   *
   * Predictions are applied synchronously, in call order. `transact` and `runTransaction` are not predicted.
   *
   * - The committed write replaces its prediction in a single snapshot. If the call throws, the prediction is removed
   *   first, although an `unknown` write may appear later.
   * - Until the call settles, its prediction hides later writes from other tabs.
   * - An `update` callback runs again when the key changes or the commit conflicts. An async callback's result appears
   *   only after the key has been read.
   * - A later `put` or `delete` can commit before an `update`, whose callback should therefore handle `undefined`.
   * - In a burst, the first four writes notify subscribers synchronously, and the rest share one notification in a
   *   microtask. `getSnapshot` is always current.
   * - With `limit`, the view also loads that many spare keys, and at least 32. If pending calls delete more, it shows
   *   the committed entries and stays `pending`.
   */
  live<P extends string>(
    options: LiveOptions<P> & { readonly predict: true },
  ): PredictingView<ValueUnder<V, S, P>, EntryKey<S, P>>;
  /**
   * Creates a view of some keys that stays up to date until it is closed. This tab's writes appear in the view by the
   * time they resolve.
   *
   * A view of a range loads only those keys, and a deletion and its replacement arrive in one snapshot. Undecodable
   * entries are omitted, with one warning per schema, but count towards `limit`.
   *
   * An open view never goes backward. However, a tab that stopped within a second of the room's last activity can start
   * with older data, until it reaches a leader. A resolved write can also be missing if it did not reach this replica
   * within `timeoutMs`, or before the node stopped. A view that is opened after an action can lag while it is `stale`.
   * Use `get` if you must be sure.
   */
  live<P extends string>(options: LiveOptions<P>): LiveView<ValueUnder<V, S, P>, EntryKey<S, P>>;
  /**
   * Returns a presence: one value per open tab, stored as ephemeral keys under `name/`. Calls with the same name return
   * the same object, which stays open until every caller has closed it.
   *
   * Without a majority, the view shows only reachable members, with their last stored values. Ordinary views of the
   * prefix still show every stored key. A reloaded member replaces its own entry.
   *
   * A guest's view keeps its entries while it is disconnected. A guest's value is written at most ten times per second.
   * If the room is full, its `set` throws `too-large`, and the value is written once there is space. `set(null)` needs
   * no space.
   *
   * A guest's first value can reappear briefly if a stalled member resumes after the guest has left, has lost its next
   * member too, or has removed its entry in a full room.
   */
  presence<N extends string>(name: N): Presence<ValueUnder<V, S, `${N}/`>>;
  /**
   * Sends JSON values of up to 4,096 bytes to the other open tabs. They are not stored, and may be lost.
   *
   * A value needs no majority, and arrives at most once. Values are not ordered relative to writes.
   *
   * - A tab misses values while it is disconnected, restarting or not yet subscribed. A sender holds values for up to
   *   15 seconds while it connects. After the invitations change, a guest misses values if its member takes more than
   *   ten seconds to catch up.
   * - If the network is slow or the receiving page is blocked, the sender drops the oldest values beyond 64 KB. On a
   *   connection that is known to be slow, at most about 4 KB of values queue ahead of a write.
   * - Values between members arrive in order unless their route changes. A value from or to a guest is dropped if a
   *   newer one on the same channel has overtaken it.
   * - With more than nine members, values between non-voters pass through a voter, which doubles their latency.
   *   Observers exchange values only with tabs that they reach directly or through one intermediary.
   * - For a guest, `send` and `subscribe` throw `forbidden` once it knows that it lacks the permission, and `send`
   *   returns false while it is disconnected. Its message counts towards the rate limit once per ten permitted
   *   listeners among its member's guests.
   */
  channel<T = Json>(name: string): Channel<T>;
  /**
   * Milliseconds since 1970, nearly the same in all tabs. It never runs backwards within a page. It is 0 until this
   * browser has first reached the cluster, which `ready` waits for.
   *
   * The clock starts from the creator's device clock. Tabs agree on it to within half a round trip, whatever their own
   * clocks say. A guest's clock is 0 until its page first reaches a member.
   *
   * - A tab that reaches no others treats a forward change of its system clock as sleep.
   * - After opening or waking, a tab uses the system clock until it reaches a tab that kept running. If it leads for 20
   *   seconds without reaching one, its clock sets the room time. A sole voter may fire timers by its own clock in the
   *   meantime.
   * - A clock that was ahead runs at half speed until the others catch up or the page reloads. After sleep, it lags for
   *   a second while the tab asks the others.
   * - Setting the system clock back has no effect, nor does undoing that within a day. However, a correction that
   *   undoes less than half of the remaining error is mistaken for sleep. For example, if you set the clock back by an
   *   hour and then forward by ten minutes, the room time can jump ten minutes ahead.
   * - A tab that reaches no others misses a sleep during which its clock was set back.
   */
  now(): number;
  /** This tab's identity in the cluster. */
  readonly self: {
    /**
     * Names this browser in this cluster. It survives reloads, and differs between clusters.
     *
     * The browser's tabs share it, and it survives `startAnew`. A member's id lasts until the room is deleted from the
     * browser. It is not secret, and any member could forge it. If a copied profile has given two devices the same id,
     * resolve any fork, make a backup, call `deleteCluster` on one device, and open the link there again.
     *
     * A guest's id starts with `guest-`, and is the same for all invitations to the room. It is derived from a secret
     * in `localStorage`. If that is full or blocked, the id changes on reload, and a warning is logged.
     */
    readonly id: string;
    /**
     * Whether `tabraft keep` or the `keeper` option opened the room. Apps should not count such a tab as a user.
     *
     * It is available immediately and never changes. It is false for guests, and in a tab that a person opens in the
     * keeper's browser without the option, although that tab shares the keeper's `id` and votes as that keeper.
     */
    readonly isKeeper: boolean;
    /** True if this tab opened the room with `openGuest`. */
    readonly isGuest: boolean;
  };
  /**
   * Makes a guest's link, `#g=…`, with only these rights. Append it to your page's URL. `openGuest` opens it.
   *
   * Invitations survive reloads, failovers and `startAnew`.
   */
  invite(options: InviteOptions): Promise<string>;
  /**
   * Lists the guest invitations that are neither revoked nor expired, oldest first. For the member link, see the
   * `invitation` property.
   */
  invitations(options?: ReadOptions): Promise<Invitation[]>;
  /** Creates a view of the invitations and their connected guests, which stays up to date until it is closed. */
  liveInvitations(): InvitationsView;
  /**
   * Revokes an invitation, given its link or its `id`. Once this resolves, no later write reaches its guests, and none
   * of their actions takes effect. Resolves to false if there was no such invitation.
   *
   * For an expired invitation, the result can be true or false.
   *
   * Except during a fork, a guest's phase becomes `revoked` as soon as it reaches a member that has a majority. Its
   * calls then throw `forbidden`, and an action in flight becomes `unknown` but has no effect. Loaded views report
   * `forbidden` and keep their last entries. Channel values that this tab sends afterward do not reach the guest, but
   * those of other tabs can, until its member learns of the revocation.
   *
   * A browser records up to 1,000 revocations and guest removals per room that its tabs made or saw, including
   * deletions of expired links. It applies them to any backup that it restores, and repeats them, along with those in
   * its rollbacks, when it enters the surviving side of a fork. A revoked link works again in these cases:
   *
   * - No browser that knows of the revocation has entered the surviving side yet.
   * - The restoring browser has no record. It was closed or far behind at the time, ran release 0.7.0 or earlier, has
   *   left or deleted the room, or its `localStorage` was full or cleared. Browsers that join a restored room later do
   *   not add their records.
   * - A browser changes sides with neither a record nor a usable rollback. The rollback was not saved, comes from a
   *   release before 1.0.0, or is more than 512 elections behind.
   */
  revoke(invitation: string, options?: RevokeOptions): Promise<boolean>;
  /**
   * Makes a backup for `createCluster({ from })`: all keys and timers, without ephemeral keys. It is not encrypted.
   *
   * The backup shows a single revision, and has no locks and no member link. With `consistency: 'local'`, it needs no
   * majority. With `invitations`, it has format version 2, and a checksum in its last line covers the invitations, so
   * do not edit them.
   */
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
   *
   * The link can share the fragment with a hash router, as in `#/board/7#c=…`, `#/board?c=…` or `#c=…#token=abc`. Of
   * several links, the last one is used, and unrelated parameters such as `?c=shoes` are ignored. Prefer the `#c=`
   * form, which throws `bad-invitation` if it is damaged. A damaged `?c=` is mistaken for a route parameter.
   */
  readonly invitation: string;
  /**
   * Identifies the room. It is not secret, so it can appear in URLs. `openCluster` accepts it in a browser that already
   * stores the room.
   *
   * It has eight characters. `startAnew` changes it, but the old id opens the successor in browsers that have moved
   * there.
   */
  readonly roomId: string;
  /**
   * This tab's current state. The event `change` reports each new one. Show its `message` to your users.
   *
   * The event fires up to 200 ms after the change, so a call can succeed before the status is `ready`. No event fires
   * for the initial status.
   *
   * A room becomes idle after five seconds without reads or writes. Its status then reports quorum loss or an
   * unreachable member within seven seconds, plus up to three round trips. Guests' statuses, timers and promotions can
   * be up to three seconds later than in an active room. If the leader has hung meanwhile, the next call waits for an
   * election. A leader that closes or crashes is replaced as quickly as in an active room.
   */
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
   *
   * The call waits until the majority has been missing for five seconds, and throws `invalid` if this tab or a
   * connected one can reach a majority. Tabs that call it concurrently end up in the same room only if they can reach
   * each other. Otherwise, each creates its own successor, and the room forks.
   */
  startAnew(options?: StartAnewOptions): Promise<void>;
  /**
   * Moves this tab to a successor, or to the other side of a fork. It never creates a room. It throws `newer-copy` if
   * joining would discard this browser's writes. If the call throws, the tab keeps its replica.
   *
   * Resolves once the tab has that side's data and `invitation`, which takes about 15 round trips plus the download.
   * Calling it again within five seconds does nothing.
   *
   * - For `newer-copy`, changes to keys, timers and invitations count as writes, but locks and ephemeral keys do not.
   * - It throws `invalid` if no other side is known.
   * - It throws `no-leader` if it finds no open tab of the other side within 15 seconds, or receives no data for two
   *   minutes.
   *
   * A move loses the tab's locks, restarts its transactions, and makes its watches skip changes. Calls in flight may
   * throw `not-running`, and so do queued writes with a condition on a revision, a version or a fencing token. Discard
   * such numbers, because they mean nothing on the other side.
   *
   * The old link and `roomId` then open the new room, once no other tab of this browser can write to the old one. If
   * the browser has an unreadable replica of the old room, or later writes to it, both rooms stay listed, and only the
   * tab that has moved is redirected. To return, open the old link in a new tab, or pass the old `roomId` after the old
   * link has opened the new room.
   */
  joinOtherSide(options?: JoinOptions): Promise<void>;
  /**
   * Stops reporting a fork in the whole room. Any member can call it. It creates no room, moves no tab and deletes no
   * replica. It throws `invalid` while the other side is open. The outcome is `unknown` if the browser cannot store the
   * dismissal.
   *
   * It needs no majority, and does nothing if no fork is reported. Offline members learn of it when they reconnect to a
   * member that knows. The report returns if the other side does, if a guest has used that side since, or if a new tab
   * opens one of its replicas. Guests whose link exists only on the other side are told that it is revoked, until they
   * reload.
   */
  dismissFork(): Promise<void>;
  /**
   * Lists the last three rollbacks, newest first. A rollback is a backup of a replica that this browser discarded
   * during recovery although it had writes that the room lacks. `createCluster({ from })` restores one. This call needs
   * no quorum.
   *
   * A browser keeps its rollbacks when it changes sides, but drops one if another contains all its writes.
   * `deleteCluster` erases them, and so does a `leave` that removes the browser's last replica. If the browser lists
   * both sides of a fork, a rollback that they share stays until both are deleted.
   *
   * - If you open a successor by its link, and it lacks writes that this browser has in an earlier room or another
   *   successor, the tab saves a rollback and logs a warning. It only warns if the browser has no space or already has
   *   three rollbacks. The earlier room stays listed. If another tab has it open, the comparison waits until that tab
   *   closes.
   * - If a rollback does not fit, the recovery call throws `too-large` and keeps the replica. If `status.advice`
   *   recommended that call, the status explains the failure. Only `dropWrites` and `force` proceed anyway, with a
   *   warning, and the dropped writes are then lost.
   * - If the other side's data does not fit either, the call throws `not-running`, and the tab keeps its replica.
   */
  rollbacks(): Promise<Rollback[]>;
  /**
   * Waits for pending writes, hands this tab's vote to another member if the `quorum` policy allows it, and closes. The
   * wait for writes is limited to the default timeout of a `put`. The tab's data stays in the browser for the next time
   * that the cluster is opened.
   *
   * Like `leave`, it waits for transactions, actions and fields too. Calls that do not finish in time throw `closed`,
   * and so do new writes, unless a field is still saving. The handover takes at most about three seconds, or 20 round
   * trips on a slow network. Both waits restart while data that they need is being transferred.
   */
  close(): Promise<void>;
  /**
   * Gives up this tab's vote and membership, deletes its copy, and closes. The last member keeps its copy. If the
   * others cannot take over in time, it still closes, keeps the copy, and throws `not-handed-over`. If the browser does
   * not delete the copy, it throws `not-running`.
   *
   * The others have five seconds after connecting, or longer on a slow network. If several members leave together, the
   * last one keeps its copy, and members that were offline cannot continue until it returns.
   *
   * The call also deletes this browser's damaged copies, unless the room may need their votes, or this tab is an
   * observer or cannot catch up with the leader in time.
   */
  leave(): Promise<void>;
  /** Like `close`, for `await using`. Browsers that lack the symbol have no such method. */
  [Symbol.asyncDispose](): Promise<void>;
}

/** A cluster that this browser knows. */
export interface KnownCluster {
  /** The cluster's member link. */
  readonly invitation: string;
  readonly roomId: string;
  /** When a tab of this browser last opened it, in milliseconds since 1970. */
  readonly openedAt: number;
}
