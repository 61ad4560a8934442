import type { MemberId, RequestId } from '../common/ids.ts';
import type { Configuration, LogEntry, HardState, HeldSnapshot, SnapshotMetadata } from './log-entry.ts';
import type {
  CommandOperation,
  Operation,
  OperationResult,
  RaftMessage,
  SnapshotRequest,
} from './message.ts';

/**
 * An input from the driver to the core. Inputs are plain serialisable data. The same inputs in the same turns give the
 * same effects, byte for byte.
 */
export type Input =
  /** One tick of the driver's clock has passed. The driver never makes up for ticks that a sleeping tab missed. */
  | { readonly type: 'tick' }
  /** The tab woke from sleep. The leader may still be alive, so the election timer restarts. */
  | { readonly type: 'woke' }
  /**
   * Reports that `ms` milliseconds passed without ticks because the room was quiescent (`quiescence.ts`). A leader
   * measures from the start of the ping round, and a follower from its last response to a ping. The outcome is one of:
   *
   * - `complete`: all members have answered the leader's ping, and the room stays quiescent.
   * - `unanswered`: the next ping round is overdue.
   * - `woken`: quiescence has ended for another reason.
   */
  | { readonly type: 'rested'; readonly ms: number; readonly outcome: 'complete' | 'unanswered' | 'woken' }
  | { readonly type: 'message'; readonly message: RaftMessage }
  /** The `persist` effect with this sequence number, and all earlier ones, are durable. */
  | { readonly type: 'persisted'; readonly sequence: number }
  /**
   * The state machine has applied all entries up to `index`. `answers` holds its responses to the entries that the
   * `apply` effect listed as `wanted`. `stateBytes` is the new size of its state; if omitted, the size is unchanged.
   */
  | {
      readonly type: 'applied';
      readonly index: number;
      readonly answers: readonly CommandResponse[];
      readonly stateBytes?: number;
    }
  /** Reports a change in free disk space. `isShort` is true while the disk of any member is nearly full. */
  | { readonly type: 'disk'; readonly isShort: boolean }
  /** The state machine's snapshot at `index`, which a `snapshot` effect asked for. */
  | { readonly type: 'snapshotTaken'; readonly index: number; readonly data: Uint8Array }
  /**
   * Like `snapshotTaken`, but the data has already been written to storage in chunks. The previous snapshot stays in
   * effect until a `persist` effect refers to the new one.
   */
  | {
      readonly type: 'snapshotStaged';
      readonly index: number;
      readonly bytes: number;
      readonly checksum: number;
    }
  /** The storage has no space for the snapshot at `index`. */
  | { readonly type: 'snapshotFailed'; readonly index: number }
  /** The first `bytes` of an incoming snapshot are durable: a `stagePart` effect is done. */
  | { readonly type: 'partStaged'; readonly metadata: SnapshotMetadata; readonly bytes: number }
  /** A `loadState` effect is done. `level` is the snapshot's cluster version. */
  | { readonly type: 'stateLoaded'; readonly metadata: SnapshotMetadata; readonly level: number }
  /** Take a snapshot now, whatever the thresholds are. */
  | { readonly type: 'compact' }
  /**
   * A client of this node requests an operation. `request` must be new. With `reportsLoss`, the core emits a `lost`
   * effect instead of retrying, and the client is responsible for retries and for limiting its pending requests.
   */
  | {
      readonly type: 'request';
      readonly request: RequestId;
      readonly operation: Operation;
      readonly reportsLoss?: true;
    }
  /** The driver's response to an `admit` effect: the command may enter the log. */
  | { readonly type: 'admitted'; readonly request: RequestId }
  /**
   * The client's deadline has passed. The core replies with `failed` if the operation certainly cannot take effect, and
   * with `unknown` otherwise.
   */
  | { readonly type: 'expire'; readonly request: RequestId }
  /** Start an election, even if there is a leader. */
  | { readonly type: 'campaign' }
  /**
   * A hint to start an election without waiting for the timeout. `member` is the server that has left, or null if the
   * reason is that a voter has returned. A server that follows a leader other than `member` ignores the hint. At worst,
   * a wrong hint causes an unnecessary election.
   */
  | { readonly type: 'hurry'; readonly member: MemberId | null }
  /** This server's disk cannot be trusted, so from now on the server behaves as if it had been removed. */
  | { readonly type: 'withdraw' }
  /**
   * Reports that this server applied the given entry before it restarted, so the entry is committed. This lets the core
   * advance its commit index, whose stored value may be out of date.
   */
  | { readonly type: 'committed'; readonly index: number; readonly term: number }
  /** A hint to the leader to send `member` the committed entries now, because a client there is waiting for them. */
  | { readonly type: 'supply'; readonly member: MemberId }
  /** Messages to `member` are still on their way over a reliable link, so they must not be resent yet. */
  | { readonly type: 'delivering'; readonly member: MemberId }
  /** Reports the typical round-trip time to the slowest voter. The core adapts its election timeouts to it. */
  | { readonly type: 'roundTrip'; readonly ms: number }
  /**
   * Lists the servers to which a peer link is open. Safety does not depend on this list. The core uses it for joining,
   * and to send heartbeats and retries as soon as a link opens.
   */
  | { readonly type: 'links'; readonly linked: readonly MemberId[] }
  /** `member` has announced that it supports cluster versions up to `level`. */
  | { readonly type: 'level'; readonly member: MemberId; readonly level: number };

export interface CommandResponse {
  readonly index: number;
  readonly term: number;
  readonly value: Uint8Array;
}

/**
 * An action that the core asks its driver to perform. The driver carries out a turn's effects in order. The comment on
 * each variant states what the driver must wait for, if anything.
 */
export type Effect =
  /**
   * Write everything in one atomic batch, strictly after earlier batches, then report `persisted`. Needs no other
   * effect first. Driver and storage may merge consecutive batches.
   */
  | {
      readonly type: 'persist';
      readonly sequence: number;
      readonly hardState: HardState | null;
      /**
       * Replaces the stored snapshot, so the entries that it covers are no longer required. If `data` is null, the
       * storage already has the chunks.
       */
      readonly snapshot: HeldSnapshot | null;
      /** True if the stored log is complete without this snapshot, so the storage may skip it on a full disk. */
      readonly isSnapshotOptional?: true;
      /** The indexes of snapshots that are still being sent to other servers. Storage must keep their chunks. */
      readonly inTransfer?: readonly number[];
      /** Entries up to and including this one may be deleted. */
      readonly compactTo: number | null;
      /** Stored entries from this one on are deleted before `entries` are added. */
      readonly truncateFrom: number | null;
      readonly entries: readonly LogEntry[];
    }
  /**
   * Send the message once the `persist` effect whose `sequence` equals `awaits` is durable, or immediately if `awaits`
   * is 0. The message may get lost.
   */
  | { readonly type: 'send'; readonly message: RaftMessage; readonly awaits: number }
  /**
   * Like `send`, but first read `bytes` bytes of the stored snapshot at the message's offset, and attach them as
   * `part`. A slow read is safe, because Raft tolerates delayed messages.
   */
  | {
      readonly type: 'sendPart';
      readonly message: Omit<SnapshotRequest, 'part'>;
      readonly bytes: number;
      readonly awaits: number;
    }
  /**
   * Apply the entries to the state machine in order, then report `applied` with the responses to the `wanted` indexes.
   * The entries are committed, so they are durable on a majority. This node's own write of them may still be in
   * flight.
   */
  | { readonly type: 'apply'; readonly entries: readonly LogEntry[]; readonly wanted: readonly number[] }
  /**
   * Take a snapshot of the state machine as it is now, at `index`, and report `snapshotTaken`, `snapshotStaged` or
   * `snapshotFailed`. Needs no other effect first. Later effects may be carried out meanwhile. A `restore` effect
   * cancels the snapshot.
   */
  | { readonly type: 'snapshot'; readonly index: number }
  /**
   * Store a chunk of an incoming snapshot, without replacing the stored snapshot, and report `partStaged`. Offset 0
   * starts that snapshot anew. Chunks are stored in order. Later effects may be carried out meanwhile.
   */
  | {
      readonly type: 'stagePart';
      readonly metadata: SnapshotMetadata;
      readonly offset: number;
      readonly part: Uint8Array;
    }
  /**
   * All chunks of the snapshot are durable. Load it without replacing the state machine's current state, and report
   * `stateLoaded`. Later effects may be carried out meanwhile.
   */
  | { readonly type: 'loadState'; readonly metadata: SnapshotMetadata }
  /** Replace the state machine's state with `snapshot`. If `data` is null, use the result of the last `loadState`. */
  | { readonly type: 'restore'; readonly snapshot: HeldSnapshot }
  /** Respond to the client. For a read, take the value from the state machine as it is now. */
  | { readonly type: 'reply'; readonly request: RequestId; readonly result: OperationResult }
  /** Tell the client that it is time to retry. The request stays open, because a late reply may still come. */
  | { readonly type: 'lost'; readonly request: RequestId }
  /** Apply flow control to a command of the leader's own client, and then respond with `admitted`. */
  | { readonly type: 'admit'; readonly request: RequestId; readonly operation: CommandOperation }
  /** Report an event for tracing. The protocol does not depend on this effect. */
  | { readonly type: 'trace'; readonly event: RaftEvent };

export type RaftRole = 'follower' | 'preCandidate' | 'candidate' | 'leader';

export type RaftEvent =
  | { readonly kind: 'role'; readonly role: RaftRole; readonly term: number }
  | { readonly kind: 'leader'; readonly leader: MemberId | null; readonly term: number }
  | { readonly kind: 'vote'; readonly candidate: MemberId; readonly term: number; readonly preVote: boolean }
  | { readonly kind: 'configuration'; readonly index: number; readonly configuration: Configuration }
  | { readonly kind: 'truncate'; readonly from: number }
  | { readonly kind: 'snapshot'; readonly index: number; readonly origin: 'taken' | 'installed' }
  | { readonly kind: 'quorum-lost'; readonly term: number }
  | { readonly kind: 'transfer'; readonly to: MemberId; readonly outcome: 'begun' | 'done' | 'given-up' }
  | { readonly kind: 'removed'; readonly term: number }
  | { readonly kind: 'refused'; readonly what: string; readonly from: MemberId; readonly reason: string };

export interface RaftOptions {
  readonly id: MemberId;
  /** The seed of this node's random election timeouts. */
  readonly seed: number;
  /** The shortest and the longest election timeout. Each timeout is drawn anew from this range (§5.2). */
  readonly electionTimeoutTicks: readonly [number, number];
  /** How much log time one tick adds. */
  readonly tickMs: number;
  readonly heartbeatTicks: number;
  /**
   * The heartbeat interval of an idle leader. It must be less than half of the minimum election timeout. The default is
   * computed in `pace.ts`.
   */
  readonly idleHeartbeatTicks?: number;
  /** Ticks between two join requests of a server outside the configuration. */
  readonly joinTicks: number;
  /** The maximum total size of the entries in one append. An entry that exceeds the limit is sent on its own. */
  readonly maxAppendBytes: number;
  /** The limit of appends in flight to one member. */
  readonly maxInflightAppends: number;
  /** The leader stops sending appends to a member once at least this many bytes are unacknowledged. */
  readonly maxInflightBytes: number;
  /** The server takes a snapshot after this many entries or after `snapshotBytes`, whichever comes first. */
  readonly snapshotEntries: number;
  readonly snapshotBytes: number;
  /**
   * Snapshots larger than this are kept only in storage, in chunks of about this size. If this is omitted, because the
   * storage does not support chunks, all snapshots stay in memory.
   */
  readonly chunkBytes?: number;
  /**
   * If set, applied entries are packed (encoded as bytes, to save memory) as soon as this many have accumulated. By
   * default, the newest several thousand entries are not packed.
   */
  readonly runEntries?: number;
  /** How many entries covered by a snapshot stay in the log, for followers that lag a little. */
  readonly retainedEntries: number;
  /** The cluster rejects commands that would make the state larger than this. */
  readonly maxStateBytes: number;
  /** The maximum number of pending client operations on one node. Additional ones are rejected as `overloaded`. */
  readonly maxPendingRequests: number;
  /** The leader promotes caught-up learners while there are fewer voters than this (docs/decisions/membership.md). */
  readonly targetVoters: number;
  /**
   * The leader promotes and demotes members only on request, because the driver chooses the voters
   * (`src/core/session/placement.ts`).
   */
  readonly driverPlacesVotes?: true;
  /** A sole voter changes the voters in one step, and sends and commits nothing until that entry is durable. */
  readonly soleVoterSkipsJoint?: true;
  /** The leader sends a joint configuration to idle learners at once, and leaves it without waiting for a tick. */
  readonly hurriesVoterChanges?: true;
  /**
   * The leader gives up its vote only once a majority of the remaining voters has its whole log. This has no effect
   * without `driverAdmitsWrites`.
   */
  readonly successorsNeedLog?: true;
  /** A leader that has lost its vote tells the voter with the longest log to campaign. */
  readonly handsOverOnStepDown?: true;
  /** A voter that knows no leader sends join requests, as a learner does, and so finds out if it has been removed. */
  readonly votersAskToRejoin?: true;
  /** A server outside the configuration forgets a leader that has been silent for an election timeout. */
  readonly forgetsSilentLeader?: true;
  /** The leader appends its own client's command only after an `admit` effect, because the driver applies flow control. */
  readonly driverAdmitsWrites?: true;
  /** Voters also get commit offers for other members' commands, and use them to complete reads sooner. */
  readonly offersToAll?: true;
  /**
   * If set, the leader also uses commit offers to announce entries that are already committed. This helps members that
   * get no ordinary offers, because they and the leader alone are not a quorum.
   */
  readonly offersCommitted?: true;
  /** Of two servers that ask for pre-votes at the same time, only one campaigns (docs/decisions/network.md). */
  readonly yieldsToRival?: true;
  /** A voter that is silent for longer than this is replaced by a caught-up learner. Null disables replacement. */
  readonly replaceVoterTicks: number | null;
  /** The leader removes a learner that has been silent for longer than this. Null disables removal. */
  readonly removeLearnerTicks: number | null;
  /** The highest cluster version that this server supports (`core/common/cluster-version.ts`). */
  readonly level: number;
  /** The display names of the first members. */
  readonly memberNames: readonly string[];
  /** Tests can lower the member limit with `maxMembers`, and the limit of observers per parent with `maxChildren`. */
  readonly maxMembers?: number;
  readonly maxChildren?: number;
}

/** The state that the node loads from storage at startup. */
export interface InitialState {
  readonly hardState: HardState | null;
  /** The stored snapshot. If its `data` is null, the state machine has already loaded it. */
  readonly snapshot: HeldSnapshot | null;
  /** The snapshot's cluster version, used when `snapshot.data` is null. Defaults to the first version. */
  readonly snapshotVersion?: number;
  /** The stored log, without gaps. It either starts directly after the snapshot or overlaps with it. */
  readonly entries: readonly LogEntry[];
}
