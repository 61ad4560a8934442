import type { Rollback } from '../rollbacks/rollbacks.ts';
import type { ClusterError } from '../../tab/api/cluster-error.ts';
import type { Json } from '../../tab/api/codec.ts';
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
} from '../../tab/api/types.ts';
import type { EntryKey, NoSchemas, Schemas, ValueAt, ValueUnder, Writable } from '../../tab/api/schemas.ts';
import type { Diagnosis } from '../status/diagnosis.ts';
import type { ClusterStatus } from '../status/status.ts';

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
   */
  readonly name?: string | undefined;
  /** If true, these options replace all options of the invitation with this `name`. Its link stays the same. */
  readonly update?: boolean | undefined;
  /** An app-defined label, visible to actions and to the guest. */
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

/** This tab's handle to a cluster. All calls throw a `ClusterError` if they do not succeed. */
export interface Cluster<V = string, S extends Schemas = NoSchemas> extends Shared<V, S>, EventTarget {
  /**
   * Reads a key, passes its value to `change`, and writes the result. Return null to delete the key. The call retries
   * after a conflicting write, so `change` must have no side effects. Throws `conflict` if the conflicts continue for
   * `timeoutMs`.
   */
  update<K extends string>(
    key: K,
    change: (value: ValueAt<V, S, K> | undefined) => MaybePromise<Writable<ValueAt<V, S, K>> | null>,
    options?: RetryOptions,
  ): Promise<Updated<ValueAt<V, S, K>>>;
  /**
   * Runs the callback as a serializable transaction over several keys, and resolves with its result. If the callback
   * throws, nothing is written. The callback runs again after a conflict, so it must have no side effects.
   */
  runTransaction<T>(callback: (tx: TransactionScope<V, S>) => T, options?: RetryOptions): Promise<Awaited<T>>;
  /**
   * Creates a live view with optimistic updates: this tab's `put`, `delete` and `update` calls appear in it
   * immediately. If a write fails, the view reverts it.
   */
  live<P extends string>(
    options: LiveOptions<P> & { readonly predict: true },
  ): PredictingView<ValueUnder<V, S, P>, EntryKey<S, P>>;
  /**
   * Creates a view of some keys that stays up to date until it is closed. This tab's writes appear in the view by the
   * time they resolve.
   */
  live<P extends string>(options: LiveOptions<P>): LiveView<ValueUnder<V, S, P>, EntryKey<S, P>>;
  /**
   * Returns a presence: one value per open tab, stored as ephemeral keys under `name/`. Calls with the same name return
   * the same object, which stays open until every caller has closed it.
   */
  presence<N extends string>(name: N): Presence<ValueUnder<V, S, `${N}/`>>;
  /** Sends JSON values of up to 4,096 bytes to the other open tabs. They are not stored, and may be lost. */
  channel<T = Json>(name: string): Channel<T>;
  /**
   * Milliseconds since 1970, nearly the same in all tabs. It never runs backwards within a page. It is 0 until this browser
   * has first reached the cluster, which `ready` waits for.
   */
  now(): number;
  /** This tab's identity in the cluster. */
  readonly self: {
    /** Names this browser in this cluster. It survives reloads, and differs between clusters. */
    readonly id: string;
    /** Whether `tabraft keep` or the `keeper` option opened the room. Apps should not count such a tab as a user. */
    readonly isKeeper: boolean;
    /** True if this tab opened the room with `openGuest`. */
    readonly isGuest: boolean;
  };
  /** Makes a guest's link, `#g=…`, with only these rights. Append it to your page's URL. `openGuest` opens it. */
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
   * Lists the last three rollbacks, newest first. A rollback is a backup of a replica that this browser discarded
   * during recovery although it had writes that the room lacks. `createCluster({ from })` restores one. This call needs
   * no quorum.
   */
  rollbacks(): Promise<Rollback[]>;
  /**
   * Waits for pending writes, hands this tab's vote to another member if the `quorum` policy allows it, and closes. The
   * wait for writes is limited to the default timeout of a `put`. The tab's data stays in the browser for the next time
   * that the cluster is opened.
   */
  close(): Promise<void>;
  /**
   * Gives up this tab's vote and membership, deletes its copy, and closes. The last member keeps its copy. If the
   * others cannot take over in time, it still closes, keeps the copy, and throws `not-handed-over`. If the browser does
   * not delete the copy, it throws `not-running`.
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
