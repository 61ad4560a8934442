/** The types of `window.tabraft` that tests and lessons use to drive a cluster. */

import type { LinkChannel, PathKind } from '../../tab/index.ts';
import type { FaultCounters } from '../../shared/config/fault-rule.ts';
import type { Role } from '../../node/contract/contract.ts';
import type {
  Consistency,
  Failure,
  ReadResult,
  SessionResult,
  WriteResult,
} from '../../shared/base/results.ts';

/** `custom` is the module given with `--algorithm`. */
export type Algorithm = 'raft' | 'abd' | 'custom';

export interface MemberStatus {
  id: string;
  name: string;
  kind: 'voter' | 'learner';
  /**
   * True if a message from this member got through in the last three seconds. Always true for this node. In large
   * clusters, voters report this about learners to the other learners.
   */
  reachable: boolean;
}

export interface PeerStatus {
  /** The member's id. Until the member is known, the id of the connection. */
  id: string;
  name: string | null;
  state: 'connecting' | 'connected' | 'failed';
  /** The channel that carries consensus traffic. Null until the link is open. */
  channel: LinkChannel | null;
  /** The network path to the other tab. Null until the link is open. */
  path: PathKind | null;
  roundTripMs: number | null;
}

export interface Status {
  clusterId: string;
  memberId: string;
  name: string | null;
  role: Role;
  term: number;
  leader: string | null;
  commitIndex: number;
  appliedIndex: number;
  lastIndex: number;
  snapshotIndex: number;
  members: MemberStatus[];
  peers: PeerStatus[];
  registers: RegisterStatus;
  /** The reason why the node stopped, or null if it is running. */
  stoppedReason: string | null;
  /** How often something was refused or lost since this node started, by kind. */
  counters: Record<string, number>;
  /** The storage space left for this site. When it is `short`, writes that need more fail. Absent until known. */
  room?: 'ample' | 'low' | 'short';
  /** The other members that are out of storage, if any. Writes that add data fail while there are such members. */
  fullMembers?: string[];
  /** Set if `storage.kind` is `memory`, so that this node loses its data when it stops. */
  isInMemory?: true;
}

/**
 * A write's position in its client's session. Retries with the same position, at any node, are applied once and return
 * the same result.
 */
export interface SessionUse {
  id: number;
  /** The write's number within the session, starting at 1. */
  sequence: number;
  /** All writes with a lower sequence number have completed and will not be retried. */
  lowestPending: number;
}

export interface LabInstruction {
  op: 'ASSERT' | 'SET';
  key: string;
  /** The value to assert or set. Null asserts that the key is missing (ASSERT), or deletes the key (SET). */
  val: string | null;
}

/**
 * Message counts from one member to another since both nodes started. `delivered` can exceed `sent` because of
 * duplicates, and because real tabs report at different times and reset their counts when they restart.
 */
export interface LinkCounters extends FaultCounters {
  from: string;
  to: string;
  sent: number;
  delivered: number;
  /** Messages lost because there was no channel, or a queue was full. */
  lost: number;
}

export interface StatesResult {
  /** The values by key. A requested key that is missing has null. */
  states: Record<string, string | null>;
  commitIndex: number;
  lastIndex: number;
}

/** The state of a user's algorithm at one member. */
export interface CustomStatus {
  readonly outcome: 'ok';
  /** Identifies the module's text and the voters. Members share messages and values only within one instance. */
  readonly instance: string;
  /** The module's workload, such as `register`. Null until the module has started. */
  readonly workload: string | null;
  /** The workload's methods that the module has. */
  readonly methods: readonly string[];
  readonly hasCas: boolean;
  /** The types of messages that the module handles. */
  readonly types: readonly string[];
  /** The module's newest error since it started, with its file and line. */
  readonly error: string | null;
}

/**
 * A log entry. The kinds, with their `data`, are `transaction` (instructions, or a `malformed` reason),
 * `configuration` (members), `session` (`ttlMs`), `epoch` (a step of ABD's reconfiguration), `level` (the cluster
 * version) and `noop` (null).
 */
export interface LogEntryView {
  index: number;
  term: number;
  kind: string;
  data: unknown;
  /**
   * The node has applied this transaction, and none of its keys changed, for example because a condition failed. The
   * node knows this only within its last 4,096 changes, or fewer if the values are large.
   */
  changedNothing?: true | undefined;
}

export type PingResult = { ok: true; rttMs: number } | { ok: false; reason: string };

/** The quorum registers' replica set, according to this node's applied log. Uses the members' display names. */
export interface RegisterStatus {
  /** The version number of the replica set, or 0 if there is none yet. */
  epoch: number;
  replicas: string[];
  /** The replicas that have received all register data from earlier epochs. */
  ready: string[];
}

/** A call's deadline. It defaults to `timing.requestTimeoutMs`, and cannot exceed an hour. */
interface Timeout {
  timeoutMs?: number;
}
interface WriteOptions extends Timeout {
  /** The session that deduplicates retries. Defaults to the node's own, where each call counts as a new write. */
  session?: SessionUse;
}
interface ReadOptions extends Timeout {
  consistency?: Consistency;
}

/** The algorithms of a member, and its ping. */
export interface ClusterApi {
  raft: {
    get(key: string, o?: ReadOptions): Promise<ReadResult>;
    /**
     * A retried write's result has the retry's term. A forwarded write that the leader rejects with `overloaded`,
     * `too-large` or `not-a-member` is `unknown`, because a duplicate of its message could still succeed.
     */
    put(key: string, value: string | null, o?: WriteOptions): Promise<WriteResult>;
    cas(key: string, expected: string | null, value: string | null, o?: WriteOptions): Promise<WriteResult>;
    transact(instructions: LabInstruction[], o?: WriteOptions): Promise<WriteResult>;
    /** Opens a session for writes that may be repeated at other nodes. It ends after an hour without use. */
    openSession(o?: Timeout): Promise<SessionResult>;
    /** Reads these keys, or all keys, atomically. Rejects if the read fails. */
    states(keys?: string[], o?: { consistency?: Consistency }): Promise<StatesResult>;
    /**
     * Returns this node's entries within at most `limits.logPageEntries` indexes. `from` defaults to 1. Compacted
     * entries are omitted, so start from `snapshotIndex + 1` to avoid an empty first page.
     */
    log(o?: { from?: number; to?: number }): Promise<LogEntryView[]>;
    removeMember(name: string): Promise<WriteResult>;
    /** Makes a learner a voter. If that makes two voters, the promotion lasts until the leader changes. */
    promote(name: string): Promise<WriteResult>;
    /**
     * Makes a voter, or the cluster's second member, the leader, and returns its term. Any tab can call this, and new
     * operations wait meanwhile. If the target has not taken over within the minimum election timeout, the old leader
     * resumes. The outcome is then `failed`, or `unknown` if the target was already told to campaign. A transfer to a
     * learner fails at once, and one to the leader succeeds at once.
     */
    transferLeadership(name: string): Promise<WriteResult>;
    /** Compacts this node's log, waiting up to ten minutes. Rejects if the node is paused or its disk is full. */
    snapshot(): Promise<void>;
  };
  /**
   * The quorum register. It needs a majority of the replicas, and no leader. In a write's result, `index` is the
   * tag's counter and `term` is the epoch.
   *
   * Replicas that have moved to a later epoch ignore a member's calls until its Raft log has caught up with that epoch.
   */
  abd: {
    get(key: string, o?: Timeout): Promise<ReadResult>;
    put(key: string, value: string | null, o?: Timeout): Promise<WriteResult>;
  };
  /**
   * Your own algorithm, which the server was given with `--algorithm` (docs/own-algorithm.md). In a write's result,
   * `index` and `term` are 0.
   */
  custom: {
    /** Calls one of the methods of the module's workload. The arguments and the result are JSON values. */
    invoke(
      f: string,
      args: readonly unknown[],
      o?: Timeout,
    ): Promise<{ outcome: 'ok'; result: unknown } | Failure>;
    get(key: string, o?: Timeout): Promise<ReadResult>;
    put(key: string, value: string | null, o?: Timeout): Promise<WriteResult>;
    cas(key: string, expected: string | null, value: string | null, o?: Timeout): Promise<WriteResult>;
    /** Waits until the module has started in this tab. Fails with the reason if it cannot. */
    status(o?: Timeout): Promise<CustomStatus | Failure>;
    /** For `ms`, the module's writes in this tab wait before they reach the disk, so a crash loses them. 0 ends that. */
    stallDisk(ms: number): Promise<{ outcome: 'ok' } | Failure>;
  };
  /** Is subject to fault rules. In large clusters, a voter relays the pings between learners. */
  ping(name: string): Promise<PingResult>;
}
