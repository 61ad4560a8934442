import type { MemberId, RequestId } from '../common/ids.ts';
import type { Configuration, LogEntry, HardState, HeldSnapshot, SnapshotMetadata } from './log-entry.ts';
import type { Operation, OperationResult, RaftMessage, SnapshotRequest } from './message.ts';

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
   * The room was quiescent, so this server got no ticks (`quiescence.ts`). A leader counts `ms` from the round's start,
   * and a follower from its last response. `complete`: all members have responded to the leader's round, and quiescence
   * continues. `unanswered`: the next round is overdue.
   */
  | { readonly type: 'rested'; readonly ms: number; readonly outcome: 'complete' | 'unanswered' | 'woken' }
  | { readonly type: 'message'; readonly message: RaftMessage }
  /** The `persist` effect with this sequence number, and all earlier ones, are durable. */
  | { readonly type: 'persisted'; readonly sequence: number }
  /**
   * The state machine has applied all entries up to `index`. `answers` are its responses to the `wanted` entries.
   * `stateBytes` is the size of its state now. Absent: as before.
   */
  | {
      readonly type: 'applied';
      readonly index: number;
      readonly answers: readonly CommandResponse[];
      readonly stateBytes?: number;
    }
  /** The disk of this server or another member has hardly any space left, or all have enough again. */
  | { readonly type: 'disk'; readonly isShort: boolean }
  /** The state machine's snapshot at `index`, which a `snapshot` effect asked for. */
  | { readonly type: 'snapshotTaken'; readonly index: number; readonly data: Uint8Array }
  /**
   * Like `snapshotTaken`, but the storage already has the data, in chunks. The snapshot replaces the stored snapshot
   * with the `persist` effect that names it.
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
  /** The client's deadline has passed. The core replies with `failed` if that is certain, or else `unknown`. */
  | { readonly type: 'expire'; readonly request: RequestId }
  /** Start an election, even if there is a leader. */
  | { readonly type: 'campaign' }
  /**
   * A hint to start an election before the timeout: `member` has left, or (null) a voter has just come back. It has no
   * effect on a server that follows another leader. A wrong hint costs at most an election.
   */
  | { readonly type: 'hurry'; readonly member: MemberId | null }
  /** This server's disk cannot be trusted, so from now on the server behaves as if it had been removed. */
  | { readonly type: 'withdraw' }
  /** This server applied the given entry before it restarted. The commit index on its disk may be lower. */
  | { readonly type: 'committed'; readonly index: number; readonly term: number }
  /** A hint to the leader to send `member` the committed entries now, because a client there is waiting for them. */
  | { readonly type: 'supply'; readonly member: MemberId }
  /** Messages to `member` are still on their way over a reliable link, so they must not be resent yet. */
  | { readonly type: 'delivering'; readonly member: MemberId }
  /** The longest typical round trip to a voter. The election timeouts follow it. */
  | { readonly type: 'roundTrip'; readonly ms: number }
  /**
   * The servers to which a link is open. They matter only for joining, for how soon a member hears from its leader,
   * and for how soon it repeats a request.
   */
  | { readonly type: 'links'; readonly linked: readonly MemberId[] }
  /**
   * `member` has announced that it reads cluster versions up to `level`. `observers`: whether it supplies observers.
   * Absent: its release does not know observers.
   */
  | {
      readonly type: 'level';
      readonly member: MemberId;
      readonly level: number;
      readonly observers?: boolean;
      /** The member can decode forwarded batches. */
      readonly batches?: true;
    };

export interface CommandResponse {
  readonly index: number;
  readonly term: number;
  readonly value: Uint8Array;
}

/**
 * An action that the core asks its driver to perform. The driver carries out the effects of a turn in order, each under
 * the condition in its own comment.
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
      /** Older snapshots that members are still getting. The storage keeps their chunks. Absent: none. */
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
   * Like `send`, with a chunk of `bytes` from the stored snapshot, at the message's offset. The storage may be slow,
   * because the network may delay any message.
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
   * Ticks between two heartbeats of an idle leader. It must be less than half of the shortest election timeout. Absent:
   * see `pace.ts`.
   */
  readonly idleHeartbeatTicks?: number;
  /** Ticks between two join requests of a server outside the configuration. */
  readonly joinTicks: number;
  /** Bytes of the entries in one append. A single larger entry is still sent. */
  readonly maxAppendBytes: number;
  /** The limit of appends in flight to one member. */
  readonly maxInflightAppends: number;
  /** Bytes of the appends in flight to one member. The last append may exceed the limit. */
  readonly maxInflightBytes: number;
  /** The server takes a snapshot after this many entries or after `snapshotBytes`, whichever comes first. */
  readonly snapshotEntries: number;
  readonly snapshotBytes: number;
  /**
   * A larger snapshot is kept only in the storage, in chunks of about this size. Absent: the storage has no chunks, so
   * all snapshots stay in memory.
   */
  readonly chunkBytes?: number;
  /**
   * If set, applied entries are packed into bytes as soon as this many have accumulated. By default, the newest several
   * thousand stay unpacked.
   */
  readonly runEntries?: number;
  /** How many entries covered by a snapshot stay in the log, for followers that lag a little. */
  readonly retainedEntries: number;
  /** The cluster rejects commands that would make the state larger than this. */
  readonly maxStateBytes: number;
  /** Client operations in flight on one node. The node rejects more as `overloaded`. */
  readonly maxPendingRequests: number;
  /** The leader promotes caught-up learners while there are fewer voters than this (docs/decisions/membership.md). */
  readonly targetVoters: number;
  /**
   * The leader promotes and demotes members only on request, because the driver chooses the voters
   * (`library/worker/voters/placement.ts`).
   */
  readonly driverPlacesVotes?: true;
  /** A follower learns from the response to its command that the entry is committed (docs/decisions/commits.md). */
  readonly commitsOnResponses?: true;
  /** A leader lets a follower commit the commands that it has forwarded (`offers.ts`). */
  readonly offersCommit?: true;
  /** Voters also get commit offers for other members' commands, and use them to complete reads sooner. */
  readonly offersToAll?: true;
  /** Members that cannot form a two-server quorum with the leader get commit offers for already committed entries. */
  readonly offersCommitted?: true;
  /** Of two servers that ask for pre-votes at the same time, only one campaigns (docs/decisions/slow-networks.md). */
  readonly yieldsToRival?: true;
  /** A server repeats its commands and reads as soon as a link to their leader opens. Earlier releases wait for a timeout. */
  readonly repeatsOnNewLink?: true;
  /**
   * A newcomer sends its first commands immediately after its join request. This saves a round trip if the receiver is
   * the leader.
   */
  readonly forwardsWithJoin?: true;
  /** A leader's snapshot spares the entries that a member in a slow transfer still needs. */
  readonly retainsForTransfers?: true;
  /** A caught-up learner replaces a voter that has been silent for longer than this. Null: never. */
  readonly replaceVoterTicks: number | null;
  /** The leader removes a learner that has been silent for longer than this. Null: never. */
  readonly removeLearnerTicks: number | null;
  /** The highest cluster version that this server reads (`core/common/cluster-version.ts`). */
  readonly level: number;
  /** The display names of the first members. */
  readonly memberNames: readonly string[];
  /** Lower limits for tests: the members of a cluster, and the observers that a server supplies. */
  readonly maxMembers?: number;
  readonly maxChildren?: number;
}

/** The state that the node loads from storage at startup. */
export interface InitialState {
  readonly hardState: HardState | null;
  /** The stored snapshot. If its `data` is null, the state machine has already loaded it. */
  readonly snapshot: HeldSnapshot | null;
  /** The cluster version of a snapshot without data. Absent: the first. */
  readonly snapshotVersion?: number;
  /** Contiguous. The first entry follows directly on the snapshot, or is covered by it. */
  readonly entries: readonly LogEntry[];
}
