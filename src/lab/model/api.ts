/** The public types of `window.tabraft` (docs/lab-api.md). The package exports them as `tabraft/lab`. */

import type { Shared } from '../../tab/index.ts';
import type { HistoryEvent } from '../../instruments/check/history/history.ts';
import type { FaultRule } from '../../shared/config/fault-rule.ts';
import type { ReadResult } from '../../shared/base/results.ts';
import type { Span } from '../../instruments/trace/merging/export.ts';
import type { TracePage } from '../../instruments/trace/log/pages.ts';
import type { Algorithm, ClusterApi, LinkCounters, Status } from '../../harness/cluster/api.ts';
import type { TestReport } from '../../harness/engine/report.ts';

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
export type {
  AlgorithmModule,
  AlgorithmNode,
  AlgorithmOperations,
  TransactionStep,
  WorkloadName,
} from '../../harness/module/module.ts';
export type { LinkTraffic } from '../node/contract.ts';
export type {
  Algorithm,
  CustomStatus,
  LabInstruction,
  LinkCounters,
  LogEntryView,
  MemberStatus,
  PeerStatus,
  PingResult,
  RegisterStatus,
  SessionUse,
  StatesResult,
  Status,
} from '../../harness/cluster/api.ts';
export type { TestFigure, TestObstacle, TestReport, TestViolation } from '../../harness/engine/report.ts';

declare global {
  interface Window {
    /** The lab's API. It is defined once the page has found its cluster. */
    tabraft: Tabraft;
    /** The same API at your node of the simulated cluster, once that has been shown. Calls end only while it runs. */
    readonly tabraftSimulated: Tabraft;
  }
}

export interface TestRunOptions {
  algorithm?: Algorithm;
  /** Defaults to a random one. For `simulation` it is the first of its seeds, and defaults to 1. */
  seed?: number;
  /** How long the nemesis test injects faults. Defaults to 30,000. */
  durationMs?: number;
  /** The kinds of faults that the nemesis test injects. Defaults to all that a tab can cause. */
  faults?: string[];
  /** How long your module may take wherever it must make progress. Defaults to 60,000. */
  progressLimitMs?: number;
  /** Called as the test advances. `fraction` ranges from 0 to 1. */
  onProgress?(progress: { fraction: number; text: string }): void;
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

/**
 * `raft.log`, `raft.states` and `trace.recording` reject if this tab has no running node. So do the `node` methods for
 * this tab, except `restart` and `wipe`. The page holds the fault rules, so they can change after a crash.
 */
export interface Tabraft extends ClusterApi {
  ready(timeoutMs?: number): Promise<Status>;
  status(): Promise<Status>;
  /** The member link, which _Invite_ shows too. Unlike the page's address, it has the cluster's secret. */
  link(): string;
  /**
   * Creates a new cluster from this tab's data and leaves the old one, to recover from permanent quorum loss. Rejects
   * if this tab can reach a majority.
   */
  startAnew(): Promise<void>;
  /**
   * The library's API for keys, revisions, watches and locks (docs/library-reference.md). Failed calls throw. A watch
   * survives the node's restarts, but ends if the tab changes clusters.
   */
  cluster: Shared;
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
