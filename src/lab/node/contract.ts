import type { PageConfig } from '../../shared/config/schema.ts';
import type { FaultCounters, FaultRule } from '../../shared/config/fault-rule.ts';
import type { NodeApi, NodeStatus, Role } from '../../node/contract/contract.ts';
import type { Consistency, Failure, SessionResult, WriteResult } from '../../shared/base/results.ts';
import type { CustomStatus, LogEntryView, PingResult, RegisterStatus } from '../../harness/cluster/api.ts';
import type { CustomDetail } from '../../harness/module/host.ts';
import type { TraceEvent } from '../../instruments/trace/events/event.ts';
import type { ChunkUse, TraceChunk } from '../../instruments/trace/log/store.ts';
import type { ScriptRun } from '../../shared/base/script-keys.ts';

export type { CustomDetail };

/** The role that a node reports to pages. Observers report `learner`, because earlier releases lack their role. */
export type LiveRole = Exclude<Role, 'observer'>;

export function liveRole(role: Role): LiveRole {
  return role === 'observer' ? 'learner' : role;
}

/** The interface between the lab's page and its worker, which extends the standard node API. */

/** A log without the contents of its entries. */
export interface LogSummary {
  /** The index of the oldest entry in memory, or `last + 1` if there is none. */
  readonly first: number;
  readonly last: number;
  readonly snapshotIndex: number;
  readonly commitIndex: number;
  /**
   * The highest index of this log that the page has seen committed. Set only after a restart, when the node's own
   * commit index may be too low.
   */
  readonly seenCommitted?: number | undefined;
  readonly appliedIndex: number;
  /** Entries up to this one are on the node's disk. */
  readonly durableIndex: number;
  /** The terms, run-length encoded as ascending `[first index, term]` pairs. The oldest runs may be omitted. */
  readonly terms: readonly (readonly [number, number])[];
  /**
   * This log's newest entries. Present only in a simulation that has violated an invariant, where two logs may have
   * different entries with the same index and term.
   */
  readonly entries?: readonly LogEntryView[];
}

/** A leader's record of another member's replication progress. */
export interface ProgressView {
  readonly name: string;
  readonly state: 'probe' | 'replicate' | 'snapshot';
  readonly matchIndex: number;
  readonly nextIndex: number;
}

/** The votes that a node has collected, its own first. */
export interface Campaign {
  /** True during the pre-vote phase, in which the node has not changed its term or vote yet. */
  readonly isPreVote: boolean;
  readonly granted: readonly string[];
}

/** An ABD value and its tag. Long values are shortened. */
export interface Tagged {
  readonly value: string | null;
  readonly counter: number;
  readonly writer: string;
}

/** An ABD operation, and the replicas that have responded in each phase. */
export interface Phases {
  readonly kind: 'read' | 'write';
  readonly key: string;
  readonly queried: readonly string[];
  /** The value that the second phase stores. Null before that phase, or if a read skipped it. */
  readonly storing: Tagged | null;
  readonly stored: readonly string[];
  readonly outcome: 'ok' | 'failed' | 'unknown' | null;
}

export interface RegisterDetail {
  /** The most recently written registers, oldest first. */
  readonly held: readonly (Tagged & { readonly key: string })[];
  /** The replica has more registers than `held` lists. */
  readonly hasMore: boolean;
  /** The newest operation that this node has run. */
  readonly operation: Phases | null;
}

/** The value of one key in a member's local state machine. */
export interface Copy {
  readonly key: string;
  /** The value, truncated with an ellipsis if it is long. Null if the member does not have the key. */
  readonly value: string | null;
}

/** The state that a node loaded from disk at startup. */
export interface Restored {
  /** The number of log entries, including those in the snapshot. */
  readonly entries: number;
  readonly registers: number;
  /**
   * The last entry loaded from disk that changes the displayed key (`NodeDetail.copy`) but is not applied yet. `value`
   * is its result, if that can be computed without the state machine.
   */
  readonly unapplied?: { readonly index: number; readonly value?: string | null | undefined } | undefined;
}

/** The names of the voters in the node's active configuration. */
export interface Voters {
  readonly current: readonly string[];
  /** The old voters during joint consensus, or null otherwise. */
  readonly outgoing: readonly string[] | null;
}

/**
 * The state of a server as the paper describes it. Members are named by their display names, or by their ids if they
 * have none.
 */
export interface NodeDetail {
  readonly votedFor: string | null;
  /** The election timer. Null if it is not running. */
  readonly timer: { readonly elapsedMs: number; readonly timeoutMs: number } | null;
  readonly log: LogSummary;
  /** Empty unless this node leads. */
  readonly progress: readonly ProgressView[];
  /** Absent if the node is not campaigning. */
  readonly campaign?: Campaign | undefined;
  /** Absent if the node has no registers. */
  readonly registers?: RegisterDetail | undefined;
  /** Absent without a user's algorithm, and before the node has joined. */
  readonly custom?: CustomDetail | undefined;
  /** The node's value for the most recently written key. Absent before the first write, or if not reported. */
  readonly copy?: Copy | undefined;
  /** Absent if the node started with an empty disk, has since applied a newer write, or does not report this. */
  readonly restored?: Restored | undefined;
  /** Only simulated nodes report this. */
  readonly voters?: Voters | undefined;
}

/** A node as the lab shows it. */
export interface LabStatus extends NodeStatus {
  readonly traffic: readonly LinkTraffic[];
  readonly registers: RegisterStatus;
  readonly detail: NodeDetail;
}

/** The newest events with sequence numbers above `after` and up to `last`. `last` is 0 if tracing is off. */
export interface WatchedEvents {
  readonly events: readonly TraceEvent[];
  readonly skipped: number;
  /** The requested sequence number, or a higher one if the oldest requested events were discarded. */
  readonly after: number;
  readonly last: number;
  /** The node's clock after these events. Null if tracing is off. */
  readonly now: number | null;
}

export interface LogPosition {
  readonly index: number;
  readonly term: number;
}

export interface BriefChange {
  readonly op: string;
  readonly key: string;
  readonly val: string | null;
}

/** A log entry, shortened to fit a box in the log diagram. */
export interface BriefEntry extends LogEntryView {
  /** The entry's changes, or null if it is not a transaction or is too long to decode. */
  readonly data: readonly BriefChange[] | null;
  /** The run of test or lesson entries that ends here, if any. */
  readonly run?: ScriptRun | undefined;
}

/** The newest write of a user. */
export interface LastWrite extends LogPosition {
  /** The written key, or null if it is too long to send with each report. */
  readonly key: string | null;
}

/** The log content that a page already has when it polls a node. */
export interface KnownContent {
  /** The last applied entry in the node's previous report, or null. Later entries have no known effect yet. */
  readonly logEnd: LogPosition | null;
  /** The newest write that the page has seen in any member's log, or null. */
  readonly lastWrite: LastWrite | null;
}

/** The log content in a node's report. */
export interface Content {
  /** The newest entries after `KnownContent.logEnd`. */
  readonly entries: readonly BriefEntry[];
  /** The newest write that the node knows of, or null. */
  readonly lastWrite: LastWrite | null;
}

/** A node's recent events, and its state after them. */
export interface WatchedByPages extends WatchedEvents {
  readonly content: Content;
  readonly state: Pick<LabStatus, 'term' | 'leader' | 'detail'> & { readonly role: LiveRole };
}

export interface StatesRow {
  readonly key: string;
  /** The start of the value. */
  readonly begin: string;
  /** The length of the whole value, in UTF-16 code units. */
  readonly length: number;
}

/** A part of the key-value state as this node has applied it. */
export interface StatesExcerpt {
  /** Sorted by key. */
  readonly rows: readonly StatesRow[];
  /** How many keys contain the filter. */
  readonly matching: number;
  /** How many keys there are. */
  readonly total: number;
}

/** One page of the key-value state. */
export interface StatesPage {
  /** Each key, followed by its value. */
  readonly texts: readonly string[];
  /** The position of the next page's first key. Null on the last page. */
  readonly next: number | null;
}

/** The key-value state at one moment, which the node holds until the page has read all of it. */
export interface StatesCapture {
  readonly capture: number;
  readonly first: StatesPage;
  readonly commitIndex: number;
  readonly lastIndex: number;
}

/** A part of a node's stored trace. `newest` is the sequence number of the node's latest event. */
export interface StoredChunks {
  readonly chunks: readonly TraceChunk[];
  readonly newest: number;
}

export interface LabNodeApi extends NodeApi<LabStatus, PageConfig> {
  /** Tells the worker whether the page is visible. The worker does not report log growth to a hidden page. */
  setSeen(isPageVisible: boolean): void;
  /** Sets the fault rules. Call this before the node starts to apply them from its very first message. */
  setRules(rules: readonly FaultRule[]): void;

  openSession(timeoutMs: number): Promise<SessionResult>;
  log(from: number, to: number): LogEntryView[];
  /** The first `limit` keys that contain `filter`, with truncated values. This local read may be stale. */
  excerpt(filter: string, limit: number, valueLength: number, isOfModule?: boolean): Promise<StatesExcerpt>;
  captureStates(consistency: Consistency, timeoutMs: number): Promise<StatesCapture | Failure>;
  capturedStates(capture: number, from: number): StatesPage;
  change(kind: 'promote' | 'remove' | 'transfer', name: string, timeoutMs: number): Promise<WriteResult>;
  ping(name: string, timeoutMs: number): Promise<PingResult>;

  customStatus(timeoutMs: number): Promise<CustomStatus | Failure>;
  stallDisk(ms: number): { outcome: 'ok' };
  /** Returns unless the worker hangs. */
  answer(): void;

  /**
   * Returns up to about `limit` of the newest events with sequence numbers above `after`, or null if the node has not
   * started. If `known` is null, the response omits `content` and `detail.copy`.
   */
  watchEvents(after: number, limit: number, known: KnownContent): WatchedByPages | null;
  /** Returns the stored chunks for one page of the events after `after`, or null if tracing is off. */
  traceChunks(after: number, use: ChunkUse): StoredChunks | null;
  /** The recorded inputs to the node's cores as JSON lines, for replay. Null if recording is off. */
  recording(): string | null;

  pause(): void;
  resume(): void;
  campaign(): WriteResult;
  /**
   * Resolves with null once a snapshot covers all entries that were applied at the time of the call. If it is still in
   * progress at the timeout, resolves with an index; pass that as `awaited` to keep waiting.
   */
  takeSnapshot(timeoutMs: number, awaited: number | null): Promise<Failure | number | null>;
}

/** Message counts between this node and the member with id `peer`. All except `received` count outgoing messages. */
export interface LinkTraffic extends FaultCounters {
  peer: string;
  sent: number;
  received: number;
  lost: number;
}

export interface KnownEntry extends LogEntryView {
  readonly run?: ScriptRun | undefined;
}
