import type { Timeout } from '../../shared/base/deadline.ts';
import type { NodeConfig } from '../../shared/config/node-config.ts';
import type { StoredChange } from '../../core/kv/history.ts';
import type { Instruction } from '../../core/kv/instruction.ts';
import type { LockRequest } from '../../core/kv/locks.ts';
import type { KeyRange } from '../../core/kv/range.ts';
import type { SessionPlace } from '../../core/session/client.ts';
import type { Consistency, Failure, ReadResult, WriteResult } from '../../shared/base/results.ts';
import type { MemberId } from '../../core/common/ids.ts';
import type { ItemView } from './item-view.ts';
import type { KeyFilter } from './key-filter.ts';
import type { KeyScope } from './key-scope.ts';
import type { BootstrapState } from '../replica/bootstrap-state.ts';
import type { StopCode } from '../driver/stop-code.ts';
import type { QuotaState } from '../space/space.ts';
import type { LockMessage, RequestOptions } from '../calls/held-locks.ts';
import type { LeaseTerm } from '../session/lease.ts';

/**
 * The messages between a page and its node's worker. Both directions carry plain data. Expected failures are values,
 * and only bugs are exceptions.
 */

export type StorageKind = NodeConfig['storage']['kind'];

export interface ClaimOptions {
  readonly clusterId: string;
  /** The member that this tab ran before. The worker claims it if it is free. */
  readonly preferredMember: string | null;
  /** The member of this browser that led last. The worker claims it next. */
  readonly lastLeader: string | null;
  /** The worker claims only the preferred member. */
  readonly isSameMember: boolean;
  /** The worker claims the preferred member only if it is free now, and no other. */
  readonly isStandIn?: boolean;
  /**
   * Despite `isSameMember`, the worker claims another member if the preferred one was removed, or runs in another tab.
   */
  readonly isReplaceable?: boolean;
  /** The worker claims none of these stored members, which the cluster has removed. */
  readonly removedMembers?: readonly string[];
  readonly storage: StorageKind;
}

/** A file to restore, which must be a backup of this app. */
export interface Backup {
  readonly file: Blob;
  readonly app: string;
}

export interface StartOptions<C extends NodeConfig = NodeConfig> {
  /** Creates the cluster: the member becomes its first and only voter. */
  readonly bootstrap: boolean;
  /** The initial state of the new cluster. Null: it is empty. */
  readonly initialState: BootstrapState | Backup | null;
  /**
   * The tab has shown the log up to here, perhaps from another copy. Local reads wait until this copy has reached this
   * index.
   */
  readonly shownIndex?: number;
  readonly config: C;
}

export type StartResult =
  /**
   * `storage`: where the member is stored, which may differ from the configuration. `isFirstStored`: the browser had no
   * member of the cluster.
   */
  | { readonly outcome: 'started'; readonly storage: StorageKind; readonly isFirstStored?: boolean }
  /** The node cannot run. `reason` is shown to the user. */
  | {
      readonly outcome: 'stopped';
      readonly reason: string;
      readonly canRestart: boolean;
      readonly code?: StopCode;
    }
  /** The backup cannot be restored. Nothing was stored. */
  | { readonly outcome: 'bad-backup'; readonly reason: string };

export interface LinkView {
  readonly link: string;
  /** Null until the link is open. */
  readonly memberId: string | null;
  readonly roundTripMs: number | null;
}

export interface MemberView {
  readonly id: string;
  readonly name: string;
  readonly kind: 'voter' | 'learner';
  /** A message from this member has arrived recently. Always true for this node. */
  readonly reachable: boolean;
}

/** `observer`: the cluster is full, so this node follows it without being a member. */
export type Role = 'follower' | 'candidate' | 'leader' | 'learner' | 'observer' | 'joining' | 'stopped';

/** The state of a node. `leader` and `name` are display names. */
export interface NodeStatus {
  readonly memberId: string;
  readonly name: string | null;
  readonly role: Role;
  readonly term: number;
  readonly leader: string | null;
  /** For a leader: a majority has responded recently. For any other member: it knows a leader. */
  readonly hasQuorum: boolean;
  readonly commitIndex: number;
  readonly appliedIndex: number;
  readonly lastIndex: number;
  readonly snapshotIndex: number;
  readonly members: readonly MemberView[];
  readonly links: readonly LinkView[];
  readonly paused: boolean;
  /** The cluster has removed this member. */
  readonly removed: boolean;
  /** The cluster removed this member because it was away for longer than a learner may be. */
  readonly removedWhileAway: boolean;
  /** Why the leader does not add this node. Null: it is a member, or has not been rejected. */
  readonly joinRefusal: string | null;
  /**
   * The node is joining, or has lagged for a while, and gets data from its leader. `entries`: the amount is not known.
   */
  readonly arriving?: 'entries' | DownloadProgress;
  /** The cluster has as many members as it can have. */
  readonly isFull: boolean;
  /** The node from which an observer gets the log. Null: this node is not an observer. */
  readonly parent: string | null;
  readonly stoppedReason: string | null;
  /** Absent: the node runs, or its reason to stop has no code. */
  readonly stopCode?: StopCode;
  /** The node has stopped for a transient reason. The next node on the same storage has all durable data. */
  readonly canRestart: boolean;
  /** The space that the browser has left for this site. Absent: not known yet. */
  readonly room?: QuotaState;
  /** The names of other members whose browsers have no space left. Absent: there are none. */
  readonly fullMembers?: readonly string[];
  /** The cluster version in force. */
  readonly level: number;
  /** The size of the replicated state. Absent: the node is the lab's. */
  readonly stateBytes?: number;
  /** How many times the node has resent a command to a leader. Absent in the lab. */
  readonly resent?: number;
  /** How many inputs were rejected or lost since the node started, by kind. */
  readonly counters: Readonly<Record<string, number>>;
}

/** The entry of the last write that a member has applied. Its page may have acknowledged or shown that write. */
export interface SeenWrite {
  readonly index: number;
  readonly term: number;
}

/** An event, described for the user. */
export interface NodeNotice {
  readonly level: 'info' | 'warning' | 'error';
  readonly text: string;
}

/** Sent after changes: the newest status, and the notices since the last report. */
export interface NodeReport<S extends NodeStatus> {
  /** A later report has a higher number. */
  readonly number: number;
  readonly status: S;
  readonly notices: readonly NodeNotice[];
}

/**
 * A node's capabilities. It reads the log up to cluster version `level` (`core/common/cluster-version.ts`), and frames
 * up to version `frames`. `observers`: it supplies observers, so it reads their messages. Earlier releases omit
 * `observers`.
 */
export interface Capabilities {
  readonly level: number;
  readonly frames: number;
  readonly observers?: boolean;
  /** True if the node can decode forwarded batches. */
  readonly batches?: boolean;
  /** True if the node exchanges log summaries to compare replicas. */
  readonly copies?: boolean;
  /** The node supports quiescence, so it understands an idle room's pings. */
  readonly rests?: boolean;
}

/**
 * Links have a separate port, for three reasons: a channel must be transferred in the task that created it, a failed
 * transfer must throw at once, and commands must keep their order. A message of any other type is a hint for the
 * node's extension.
 */
export type LinkCommand =
  | { readonly type: 'add'; readonly link: string; readonly carrier: RTCDataChannel | MessagePort }
  /** A link within this browser, between the pages `self` and `page`. */
  | { readonly type: 'add-local'; readonly link: string; readonly self: string; readonly page: string }
  /** Starts to use the link. Messages that have already arrived are delivered first. */
  | { readonly type: 'use'; readonly link: string }
  /** The page at the other end has announced its node's capabilities. */
  | { readonly type: 'reads'; readonly link: string; readonly reads: Capabilities }
  /** Pings the member, because ICE gets no response from it. */
  | { readonly type: 'probe'; readonly link: string }
  | { readonly type: 'remove'; readonly link: string };

/** The worker has taken over the link or has closed it, or a probe of the link brought no message in time. */
export interface LinkEvent {
  readonly type: 'taken' | 'closed' | 'silent';
  readonly link: string;
}

/**
 * Operations have a separate port, because thousands may be in flight. One message carries many of them
 * (`operation-codec.ts`). Locks and watches start on the same port, so the node gets all calls in their order.
 */
export type OperationCall =
  | {
      readonly method: 'items';
      readonly of: readonly string[] | KeyRange;
      readonly consistency: Consistency;
      /** The read need not see this tab's writes in flight, so it does not wait for them. */
      readonly isUnordered?: boolean;
    }
  | {
      readonly method: 'transact';
      /** An encoded transaction. */
      readonly command: Uint8Array;
      /** The transaction's position in a client session. If null, the node uses its own session. */
      readonly session: SessionPlace | null;
      /** True if the transaction sets an ephemeral key. */
      readonly needsOwner?: boolean;
      /** True if the transaction refers to a revision or a token. Only the page reads this field. */
      readonly comparesRevisions?: boolean;
    }
  /** A read that captures the whole state. Its result names that state for `takeCapture`. */
  | { readonly method: 'capture'; readonly consistency: Consistency }
  /** Reads the queues of all locks. */
  | { readonly method: 'locks' }
  /** Releases this tab's ephemeral keys and locks, so that other tabs need not wait for the end of its lease. */
  | { readonly method: 'leave' }
  /**
   * Stops the node, because a new member replaces it. Earlier writes that no leader has received end as `failed` first.
   */
  | { readonly method: 'retire' }
  | { readonly method: 'readRegister'; readonly key: string }
  | { readonly method: 'writeRegister'; readonly key: string; readonly value: string | null };

/** Keys that exist, all at one revision. */
export type ItemsResult =
  | {
      readonly outcome: 'ok';
      readonly commitIndex: number;
      readonly lastIndex: number;
      readonly items: readonly ItemView[];
    }
  | Failure;

export type LocksResult =
  | { readonly outcome: 'ok'; readonly queues: readonly (readonly [string, readonly LockRequest[]])[] }
  | Failure;

interface Results {
  readonly items: ItemsResult;
  readonly capture: { readonly outcome: 'ok'; readonly value: string } | Failure;
  readonly locks: LocksResult;
  readonly leave: ReadResult;
  readonly retire: ReadResult;
  readonly transact: WriteResult;
  readonly readRegister: ReadResult;
  readonly writeRegister: WriteResult;
}

export type OperationName = OperationCall['method'];
export type CallOf<M extends OperationName> = OperationCall & { readonly method: M };
export type OperationResultOf<M extends OperationName> = Results[M];
export type OperationResponse = Results[OperationName];
/** Sends the result of the call with this id to the page. */
export type Respond<R> = (id: number, result: R) => void;
/** Each handler responds exactly once. A write gets no closure of its own, because thousands may be in flight. */
export type OperationHandlers = {
  readonly [M in Exclude<OperationName, 'transact'>]: (
    done: (result: OperationResultOf<M>) => void,
    call: CallOf<M>,
    timeout: Timeout,
  ) => void;
} & {
  transact(respond: Respond<WriteResult>, id: number, call: CallOf<'transact'>, timeout: Timeout): void;
};

/**
 * How far a view can trust the node's replica (docs/decisions/views.md). `early`: the node is still waiting for a
 * majority, so a plain watch would have no message yet. `unconfirmed`: that wait timed out. `confirmed`: a majority has
 * responded. The standing only advances in this order.
 */
export type CopyStanding = 'early' | 'unconfirmed' | 'confirmed';

/**
 * The keys that a watch covers: one key, or all that start with `prefix`. `from`: the revision of the first change that
 * it reports. Absent: it reports the state first.
 */
export type WatchScope = KeyScope & {
  readonly from?: number;
  /** The `mark` of the message before `from`. */
  readonly mark?: number | undefined;
  /** Additional scopes. The first message has their state. */
  readonly also?: readonly KeyScope[];
  /** The watch leaves out the keys that its reader may not see. */
  readonly filter?: KeyFilter;
  /** The lowest standing that the reader accepts. It is notified when the standing rises. Absent: not tracked. */
  readonly standing?: CopyStanding;
  /** The reader can continue from a state at any time, so it gets no messages that only advance its revision. */
  readonly takesState?: true;
  /** The reader wants `changedKeys`. */
  readonly listsKeys?: true;
};

/** A message from a watch to its page. The worker waits for a response before it sends the next one. */
export type WatchMessage =
  /** The complete state of the watched keys. Changes before it may have been missed. */
  (
    | { readonly type: 'state'; readonly revision: number; readonly items: readonly ItemView[] }
    /** All changes since the last message and up to `revision`, in the order of the log. There may be none. */
    | { readonly type: 'changes'; readonly revision: number; readonly changes: readonly StoredChange[] }
  ) & {
    /** Identifies the history up to `revision`. Absent: it has no marks, or the node runs 0.4.0 or older. */
    readonly mark?: number;
    /** The reader's earlier messages were from another history, so the revision may go back. */
    readonly isOtherHistory?: true;
    /** Absent: the copy is confirmed, or the reader did not ask, or the node runs 0.4.0 or older. */
    readonly standing?: CopyStanding;
    /** All keys that have changed since the last message, also outside the scopes. Absent: they are not known. */
    readonly changedKeys?: readonly string[];
    /** `also` has the keys of all additional scopes, and `changes` may lack theirs. */
    readonly replacesAlso?: true;
    /** The additional scopes from now on, if they have changed, and the keys of the new ones at `revision`. */
    readonly also?: { readonly scopes: readonly KeyScope[]; readonly items: readonly ItemView[] };
  };

/** The other messages of the page on the operation port. */
export type PageRequest =
  /** Keeps the node awake while the page waits for another page, which may be the leader's. */
  | { readonly type: 'wake' }
  /** Asks the node to send its committed entries to `member`, whose tab is waiting for them. */
  | { readonly type: 'supply'; readonly member: MemberId }
  /** The worker commits this transaction unless another such request follows soon. Null cancels it. */
  | { readonly type: 'watchdog'; readonly instructions: readonly Instruction[] | null }
  /** `port` carries `WatchMessage` and `WatchResponse`. `isResumed`: an earlier node has already fed this watch. */
  | {
      readonly type: 'watch';
      readonly scope: WatchScope;
      readonly port: MessagePort;
      readonly isResumed: boolean;
    }
  | {
      readonly type: 'lock';
      readonly id: number;
      readonly name: string;
      readonly wish: RequestOptions;
      readonly timeoutMs: number;
    }
  /** Asks for the worker's date. `askedOn` is the page's date, which the response repeats. */
  | { readonly type: 'date'; readonly askedOn: number }
  /** The holder of the request with the id `lock` has read its signal for the first time. */
  | { readonly type: 'polled'; readonly lock: number; readonly name: string }
  /** The page has received a lease term with `needsReceipt`, so it is not blocked. */
  | { readonly type: 'receipt' }
  /** The page sends this once for each `lock`, whatever its outcome was. */
  | { readonly type: 'release'; readonly id: number };

/** The other messages of the worker on the operation port. */
export type NodeEvent =
  | ((LockMessage | { readonly type: 'released' }) & { readonly id: number })
  | { readonly type: 'date'; readonly askedOn: number; readonly date: number }
  /** A transfer that the tab's calls may be waiting for has advanced. */
  | { readonly type: 'progress' }
  | {
      readonly type: 'lease';
      readonly session: number;
      readonly term: LeaseTerm;
      readonly needsReceipt?: true;
    };

/**
 * The page's response: it is ready for the next message, or it ends the watch. `now` asks for a message even if no
 * watched key has changed. A number asks for that after that many milliseconds, and a list replaces the additional
 * scopes. `reach` means `now`, unless a message with that revision or a later one has been sent.
 */
export type WatchResponse =
  'more' | 'end' | 'now' | number | { readonly reach: number } | readonly KeyScope[];

/** Only a snapshot has a size that is known in advance. */
export type DownloadProgress =
  { readonly bytes: number; readonly percent: number } | { readonly receivedBytes: number };

/**
 * All other calls, through comlink. `S` and `C` are the types of status and configuration. The lab and the library
 * extend both.
 */
export interface NodeApi<S extends NodeStatus = NodeStatus, C extends NodeConfig = NodeConfig> {
  /**
   * Called first, and once. `links` carries `LinkCommand` and `LinkEvent`. Its messages wait until the node runs.
   * `reports` carries `NodeReport`.
   */
  connect(links: MessagePort, operations: MessagePort, reports: MessagePort): void;
  /**
   * Called second, and once. Claims a member for this worker and returns its id. Null: `start` reports why there is
   * none.
   */
  claim(options: ClaimOptions): Promise<string | null>;
  /**
   * Called last, and once. The caller need not wait for the other two. Loads what the member has stored and runs its
   * node.
   */
  start(options: StartOptions<C>): Promise<StartResult>;
  /** The status now, without notices. Null: the node has not started. */
  report(): NodeReport<S> | null;
  /** This node's data, as the initial state of a new cluster. Null: it has none. */
  bootstrapState(): BootstrapState | null;
  /** Releases the member: its storage, its links and its lock. */
  stop(): Promise<void>;
  /**
   * Stops the node and deletes the member's storage. It also deletes the `former` members, unless a worker runs them.
   */
  wipe(former?: readonly string[]): Promise<void>;
}
