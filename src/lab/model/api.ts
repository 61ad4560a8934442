/** The public types of `window.tabraft` (docs/lab-api.md). The package exports them as `tabraft/lab`. */

import type { LinkChannel, PathKind, Shared } from '../../tab/index.ts';
import type { HistoryEvent } from '../../instruments/check/history/history.ts';
import type { FaultCounters, FaultRule } from '../../shared/config/fault-rule.ts';
import type { Role } from '../../node/contract/contract.ts';
import type {
  Consistency,
  Failure,
  ReadResult,
  SessionResult,
  WriteResult,
} from '../../shared/base/results.ts';
import type { Span } from '../../instruments/trace/merging/export.ts';
import type { TracePage } from '../../instruments/trace/log/pages.ts';
import type { CustomStatus, LogEntryView, PingResult, RegisterStatus } from '../node/contract.ts';

export type { FaultKind, FaultRule } from '../../shared/config/fault-rule.ts';
export type { Role } from '../../node/contract/contract.ts';
export type {
  Consistency,
  Failure,
  ReadResult,
  SessionResult,
  WriteResult,
} from '../../shared/base/results.ts';
export type { HistoryEvent } from '../../instruments/check/history/history.ts';
export type { Span } from '../../instruments/trace/merging/export.ts';
export type { TracePage } from '../../instruments/trace/log/pages.ts';
/** @public */
export type { AlgorithmModule, AlgorithmNode, AlgorithmOperations } from '../../harness/module/module.ts';
export type {
  CustomStatus,
  LinkTraffic,
  LogEntryView,
  PingResult,
  RegisterStatus,
} from '../node/contract.ts';

declare global {
  interface Window {
    /** The lab's API. It is defined once the page has found its cluster. */
    tabraft: Tabraft;
  }
}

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

export interface TestFigure {
  what: string;
  count: number;
  perSecond: number;
  medianMs: number;
  p99Ms: number;
}

/**
 * A fault that a test encountered but did not inject. `rule`: any fault rule except an isolation. `replaced`: the
 * test's own tab became a different member. `too-few`: the test needs more tabs.
 */
export interface TestObstacle {
  kind: 'isolate' | 'rule' | 'pause' | 'crash' | 'asleep' | 'closed' | 'replaced' | 'too-few';
  member: string | null;
}

/** A safety property that a test has found violated. */
export interface TestViolation {
  property: string;
  /** The section of the Raft paper that states the property, or null if it is not from the paper. */
  section: string | null;
  detail: string;
}

/**
 * The result of a consistency test. `operations` counts all that ended, whatever their outcome. Both it and `completed`
 * exclude the library calls of the nemesis test.
 */
export interface TestReport {
  name: string;
  algorithm: string;
  passed: boolean;
  operations: number;
  durationMs: number;
  steps: string[];
  error?: string;
  /** The test was cancelled. */
  cancelled?: true;
  /** True if the test could not reach a verdict and found no violation. */
  inconclusive?: true;
  /** Faults that the test did not inject itself. Absent if there were none. */
  obstacles?: TestObstacle[];
  /** The number of operations checked, including library calls. Absent if none were checked. */
  checked?: number;
  /** The number of trace events checked against Raft's invariants, or 0 if tracing is off. */
  traceEvents?: number;
  /** Absent if the test found no violations. */
  violations?: TestViolation[];
  seed: number;
  /** The number of operations that succeeded. */
  completed: number;
  /** The checker's verdict on the history, or null if the test records no history. */
  verdict: 'linearizable' | 'not linearizable' | 'unknown' | null;
  /** How often each kind of fault occurred. */
  faults: Record<string, number>;
  figures: TestFigure[];
}

export interface TestRunOptions {
  algorithm?: Algorithm;
  seed?: number;
  /** How long the nemesis test injects faults. Defaults to 30,000. */
  durationMs?: number;
  /** The kinds of faults that the nemesis test injects. Defaults to all that a tab can cause. */
  faults?: string[];
}

/** The result of `check.finish`. */
export interface CheckReport {
  /** `unknown` if the search ran out of time or memory. */
  verdict: 'linearizable' | 'not linearizable' | 'unknown';
  /** The number of operations in the history, whatever their outcome. */
  operations: number;
  /** Lines that explain the verdict. Empty if the history is linearizable. */
  explanation: string[];
  /** The calls of all tabs, in the format of `tabraft check` (docs/testing/checker.md). */
  history: HistoryEvent[];
  /** A self-contained page that draws the history and the faults. */
  html: string;
}

/** An action on a node. `crash` terminates the worker abruptly, and the node stays down until `restart`. */
export type NodeAction = 'pause' | 'resume' | 'restart' | 'crash' | 'campaign' | 'wipe';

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

/**
 * `raft.log`, `raft.states` and `trace.recording` reject if this tab has no running node. So do the `node` methods for
 * this tab, except `restart` and `wipe`. The page holds the fault rules, so they can change after a crash.
 */
export interface Tabraft {
  ready(timeoutMs?: number): Promise<Status>;
  status(): Promise<Status>;
  /** The member link, which _Invite_ shows too. Unlike the page's address, it has the cluster's secret. */
  link(): string;
  /**
   * Creates a new cluster from this tab's data and leaves the old one, to recover from permanent quorum loss. Rejects
   * if this tab can reach a majority.
   */
  startAnew(): Promise<void>;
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
   * The library's API for keys, revisions, watches and locks (docs/library-reference.md). Failed calls throw. A watch
   * survives the node's restarts, but ends if the tab changes clusters.
   */
  cluster: Shared;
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
    get(key: string, o?: Timeout): Promise<ReadResult>;
    put(key: string, value: string | null, o?: Timeout): Promise<WriteResult>;
    cas(key: string, expected: string | null, value: string | null, o?: Timeout): Promise<WriteResult>;
    /** Waits until the module has started in this tab. Fails with the reason if it cannot. */
    status(o?: Timeout): Promise<CustomStatus | Failure>;
    /** For `ms`, the module's writes in this tab wait before they reach the disk, so a crash loses them. 0 ends that. */
    stallDisk(ms: number): Promise<{ outcome: 'ok' } | Failure>;
  };
  faults: {
    /**
     * Adds or replaces a rule, and resolves once every responsive tab applies it. Throws a `RangeError` beyond 256
     * rules.
     */
    set(rule: FaultRule): Promise<void>;
    /** Clears these rules, or all rules, and returns their ids. */
    clear(ids?: string[]): Promise<string[]>;
    list(): Promise<FaultRule[]>;
    /**
     * Applies a preset, and returns its rule ids. `swizzle` takes 500 ms per step and resolves at its end. If its tab
     * closes, the others clear its rules.
     */
    preset(name: string, ...names: string[]): Promise<string[]>;
    /**
     * Returns the message counts of every directed link. A node that takes over a second or two to respond has its
     * last known counts.
     */
    links(): Promise<LinkCounters[]>;
  };
  /**
   * Acts on this tab's node, or asks the named member's tab to do it. A call waits up to five seconds for that tab to
   * reconnect, and rejects if it fails or does not respond. For `restart` and `wipe`, a closed connection counts as
   * success. `campaign` rejects if the node cannot be elected, and `wipe` if another tab has taken over the member.
   */
  node: Record<NodeAction, (name?: string) => Promise<void>>;
  /** Is subject to fault rules. In large clusters, a voter relays the pings between learners. */
  ping(name: string): Promise<PingResult>;
  /**
   * What the nodes did, as typed events with vector clocks (docs/testing/traces.md). `export` and `page` reject if
   * tracing is off. They also read a crashed node's trace, unless it was only in memory.
   */
  trace: {
    /**
     * `scope` is `node` (default) for this tab's node, or `cluster` for all nodes whose tabs answer, merged by
     * causality. `span` selects events by this device's clock, in milliseconds since the epoch. Reading a whole trace
     * may take minutes.
     */
    export(format: 'jsonl' | 'shiviz' | 'text', scope?: 'node' | 'cluster', span?: Span): Promise<string>;
    /**
     * One page of this node's stored trace. Pass 0 as `after`, then each page's `next`. A running node keeps
     * recording, so stop when `next` is null or reaches the first page's `newest`.
     */
    page(after: number): Promise<TracePage>;
    /** The recorded inputs to this node's cores, for `npm run replay`. Rejects if recording is off. */
    recording(): Promise<string>;
  };
  /**
   * Checks your own workload for linearizability, one check at a time in each browser profile. Each recorded call
   * waits for two writes to IndexedDB, and rejects if one fails. A write whose tab reloads before the response is
   * `unknown`, and the retries of a session's write count as one. `states` appears as a `transact` without changes.
   * With several algorithms, the history names their keys as in `abd:stock`.
   *
   * A killed tab appears in the picture as a reload, when it opens again. The open writes of a member that was
   * removed before `start` are forgotten once its tab has closed, so use new keys for each check.
   */
  check: {
    /**
     * Resolves once every tab records its calls. Rejects if a check is running, a member has no tab in this browser
     * profile, a tab does not acknowledge within ten seconds, or this tab cannot read through Raft.
     */
    start(): Promise<void>;
    /**
     * Ends the check, from any tab. Rejects if no call succeeded, the history did not fit on the disk, or it may lack
     * a write. That includes a key that existed at the start, or had an earlier write in flight or `unknown`. After
     * 500 such writes' keys in one tab, start a new cluster. For ABD and your module, an existing key is reported
     * only if an earlier value would explain a violation.
     */
    finish(): Promise<CheckReport>;
  };
  /**
   * Consistency tests of this cluster, one at a time. They check only the trace events from their own start, so they
   * miss bugs that show only while the cluster forms, such as `own-write-not-awaited`. `tabraft client` catches those.
   */
  tests: {
    list(): { name: string; about: string; algorithms: Algorithm[] }[];
    /** Rejects if the test cannot begin. A failed test resolves with a report that says so. */
    run(name: string, o?: TestRunOptions): Promise<TestReport>;
    /** Ends the running test. Resolves once its faults are healed. */
    cancel(): Promise<void>;
    /** The requests and responses of the last test's clients. */
    history(): Promise<HistoryEvent[]>;
    /** Internal: lets a running test make calls in this tab. */
    agent(name: string, args: readonly unknown[], o: { timeoutMs: number }): Promise<ReadResult>;
  };
}
