import type { MemberId, RequestId } from '../common/ids.ts';
import type { LogEntry, SnapshotMetadata } from './log-entry.ts';

/** What happens to one member in a configuration change. */
export interface ConfigurationChange {
  readonly kind: (typeof CHANGE_KINDS)[number];
  readonly id: MemberId;
}
export const CHANGE_KINDS = ['add-learner', 'promote', 'demote', 'remove'] as const;

/** A command is opaque to Raft: only the state machine reads it. */
export interface CommandOperation {
  readonly kind: 'command';
  readonly command: Uint8Array;
  /** True if the command is safe to retry, because the state machine deduplicates it (dissertation §6.3). */
  readonly repeatable: boolean;
  /** For a batch, the commands that follow `command` (`batch.ts`). A batch is always repeatable. */
  readonly more?: readonly Uint8Array[];
  /**
   * How many bytes the command adds to the state, as measured by the local driver. This field is not sent to other
   * servers. If it is absent, the command's length is used as an upper bound.
   */
  readonly growth?: number;
}

/** An operation that only the leader can perform. Other servers forward it. */
export type LeaderOperation =
  | CommandOperation
  /** Makes all changes at once, through a joint configuration if necessary (dissertation §4.3). */
  | { readonly kind: 'change'; readonly changes: readonly ConfigurationChange[] }
  /** Leadership transfer (dissertation §3.10). */
  | { readonly kind: 'transfer'; readonly to: MemberId };

export type Operation = LeaderOperation | { readonly kind: 'read' };

export const FAILURE_CODES = [
  'no-leader',
  'not-a-member',
  'lost-leadership',
  'change-refused',
  'transfer-failed',
  'session-expired',
  'too-large',
  'overloaded',
  'timed-out',
  'not-running',
  'unreadable',
] as const;
export type FailureCode = (typeof FAILURE_CODES)[number];

/**
 * The outcome of a client's operation.
 *
 * - `ok`: it happened. A command's `index` and `term` are those of its entry, and `value` is the state machine's
 *   response. A read's `index` is the read index, which the state machine of the client's node has reached. A transfer
 *   is `ok` once the target leads. A change is `ok` once its configuration is committed, even if that is joint.
 * - `failed`: it did not and will not happen.
 * - `unknown`: it may have happened, or may still happen.
 */
export type OperationResult =
  | { readonly outcome: 'ok'; readonly index: number; readonly term: number; readonly value: Uint8Array }
  | { readonly outcome: 'failed' | 'unknown'; readonly code: FailureCode; readonly reason: string };

interface Envelope {
  readonly from: MemberId;
  readonly to: MemberId;
  /** The sender's current term. Pre-vote messages use it differently. */
  readonly term: number;
}

/**
 * Asks whether the receiver would vote for the sender in `term` (dissertation §9.6). `term` is the sender's current
 * term plus one.
 */
export interface PreVoteRequest extends Envelope {
  readonly type: 'preVoteRequest';
  readonly lastIndex: number;
  readonly lastTerm: number;
}

/** If the pre-vote is granted, `term` repeats the term of the request. Otherwise it is the voter's current term. */
export interface PreVoteResponse extends Envelope {
  readonly type: 'preVoteResponse';
  readonly granted: boolean;
}

/**
 * RequestVote (Figure 2). With `force`, voters consider it even if they hear from a live leader (dissertation §3.10,
 * §4.2.3).
 */
export interface VoteRequest extends Envelope {
  readonly type: 'voteRequest';
  readonly lastIndex: number;
  readonly lastTerm: number;
  readonly force: boolean;
}

export interface VoteResponse extends Envelope {
  readonly type: 'voteResponse';
  readonly granted: boolean;
}

/**
 * Describes how an observer's parent is connected to the leader (docs/decisions/membership.md). `leader` is null if
 * the parent knows no leader. `ancestors` lists the observers through which the log reaches the receiver, starting with
 * the parent. It is empty if the parent is a member.
 */
export interface Route {
  readonly leader: MemberId | null;
  readonly ancestors: readonly MemberId[];
}

/**
 * AppendEntries (Figure 2). `entries` are contiguous and start at `prevIndex + 1`. With a `route`, the receiver is an
 * observer, the sender is its parent, and all entries are committed. An observer ignores `prevIndex` if `entries` is
 * empty.
 */
export interface AppendRequest extends Envelope {
  readonly type: 'appendRequest';
  readonly route?: Route;
  readonly prevIndex: number;
  readonly prevTerm: number;
  readonly entries: readonly LogEntry[];
  readonly commitIndex: number;
}

/**
 * The follower's response to an append.
 *
 * - `accepted`: the follower's durable log equals the leader's up to `matchIndex`.
 * - `rejected`: the follower has no entry (`prevIndex`, `prevTerm`). It has (`hintIndex`, `hintTerm`), the newest
 *   entry that could still agree with the leader's log (§5.3, fast backtracking).
 */
export type AppendResult =
  | { readonly kind: 'accepted'; readonly matchIndex: number }
  | {
      readonly kind: 'rejected';
      readonly prevIndex: number;
      readonly hintIndex: number;
      readonly hintTerm: number;
    };

export interface AppendResponse extends Envelope {
  readonly type: 'appendResponse';
  readonly result: AppendResult;
}

/**
 * Tells a follower who leads and what is committed, without entries. `commitIndex` never exceeds what the receiver is
 * known to store. `readRound` is the leader's newest ReadIndex round (dissertation §6.4).
 */
export interface Heartbeat extends Envelope {
  readonly type: 'heartbeat';
  readonly commitIndex: number;
  readonly readRound: number;
}

export interface HeartbeatResponse extends Envelope {
  readonly type: 'heartbeatResponse';
  readonly readRound: number;
}

/** A chunk of a snapshot (§7). The leader keeps several in flight. `route` is set if the receiver is an observer. */
export interface SnapshotRequest extends Envelope {
  readonly type: 'snapshotRequest';
  readonly route?: Route;
  readonly metadata: SnapshotMetadata;
  readonly offset: number;
  readonly part: Uint8Array;
}

/**
 * The receiver has the first `receivedBytes` of the snapshot at `index` and wants the next chunk. It acknowledges an
 * installed snapshot by an `appendResponse`, once the snapshot is durable.
 */
export interface SnapshotResponse extends Envelope {
  readonly type: 'snapshotResponse';
  readonly index: number;
  readonly receivedBytes: number;
}

/**
 * A client's operation that a node forwards to the leader (dissertation §6.2). `attempt` counts how often the node
 * handed it to a leader. The response repeats `attempt`, so that the node recognises a late response to an earlier
 * attempt.
 */
export interface ForwardRequest extends Envelope {
  readonly type: 'forwardRequest';
  readonly request: RequestId;
  readonly attempt: number;
  readonly operation: LeaderOperation;
}

/**
 * A reserved request id that marks a `forwardResponse` as the rejection of a `joinRequest`. No client request has this
 * id.
 */
export const JOIN_REQUEST: RequestId = 0;

export interface ForwardResponse extends Envelope {
  readonly type: 'forwardResponse';
  readonly request: RequestId;
  readonly attempt: number;
  readonly result: OperationResult;
}

/** The log index of a forwarded command, or of the last command in a forwarded batch. */
export interface Placement {
  readonly request: RequestId;
  readonly attempt: number;
  readonly index: number;
}

export const MAX_PLACEMENTS = 1024;

/**
 * Allows the receiver to commit the entries up to `storedIndex` as soon as it has stored them, and then to respond to
 * its own clients. This is safe because the leader has stored the entries and forms a quorum with the receiver, or
 * because they are already committed (docs/decisions/consensus.md).
 */
export interface CommitOffer extends Envelope {
  readonly type: 'commitOffer';
  readonly storedIndex: number;
  /** The log positions of commands that the receiver forwarded. None is after `storedIndex`. */
  readonly placements: readonly Placement[];
}

/** Asks for one read index for all reads that the sender had when it sent this message (dissertation §6.4). */
export interface ReadIndexRequest extends Envelope {
  readonly type: 'readIndexRequest';
  readonly batch: number;
}

/**
 * A null `readIndex` means that the sender cannot confirm the reads: it does not lead, or the asker is not a member.
 */
export interface ReadIndexResponse extends Envelope {
  readonly type: 'readIndexResponse';
  readonly batch: number;
  readonly readIndex: number | null;
}

/** Tells the receiver, whose log is up to date, to campaign at once (dissertation §3.10). */
export interface TimeoutNow extends Envelope {
  readonly type: 'timeoutNow';
}

/**
 * Asks for `joiner` to be added to the configuration. Followers forward the request to the leader. `memberAt` is the
 * index of the joiner's latest committed configuration if the joiner is a member of it, and 0 otherwise.
 *
 * If `after` is set and the cluster is full, the joiner also wants to be the receiver's observer, and to get the
 * committed entries after that index. Observers poll their parents with this message. A forwarded request keeps `after`
 * only if the leader supports observers.
 */
export interface JoinRequest extends Envelope {
  readonly type: 'joinRequest';
  readonly after?: number;
  readonly joiner: MemberId;
  readonly memberAt: number;
}

/**
 * Tells a server that the committed configuration at `configurationIndex` does not name it (dissertation §4.2.3). A
 * server that knows a later configuration ignores the notice.
 */
export interface RemovedNotice extends Envelope {
  readonly type: 'removedNotice';
  readonly configurationIndex: number;
}

export type RaftMessage =
  | PreVoteRequest
  | PreVoteResponse
  | VoteRequest
  | VoteResponse
  | AppendRequest
  | AppendResponse
  | Heartbeat
  | HeartbeatResponse
  | SnapshotRequest
  | SnapshotResponse
  | ForwardRequest
  | ForwardResponse
  | CommitOffer
  | ReadIndexRequest
  | ReadIndexResponse
  | TimeoutNow
  | JoinRequest
  | RemovedNotice;
