import type { PageConfig } from '../../config/schema.ts';
import type { FaultRule } from '../../faults/rule.ts';
import type { NodeApi, NodeStatus } from '../../node/contract/contract.ts';
import type { Consistency, Failure, SessionResult, WriteResult } from '../../base/results.ts';
import type { TraceEvent } from '../../trace/events/event.ts';
import type { TracePage } from '../../trace/log/log.ts';
import type { ScriptRun } from '../../base/script-keys.ts';
import type { LiveRole } from './live-role.ts';

/** What the lab's page and its worker say to each other, besides what every node offers. */

/** A log without the contents of its entries. */
export interface LogSummary {
  /** The oldest entry in memory. `last + 1`: there is none. */
  readonly first: number;
  readonly last: number;
  readonly snapshotIndex: number;
  readonly commitIndex: number;
  /** The page has seen the entries up to this one committed. Absent: the node has forgotten no commit. */
  readonly seenCommitted?: number | undefined;
  readonly appliedIndex: number;
  /** Entries up to this one are on the node's disk. */
  readonly durableIndex: number;
  /**
   * `[index, term]`: entries from this index on have this term. Ascending; the oldest runs are left out if there are
   * too many.
   */
  readonly terms: readonly (readonly [number, number])[];
  /** The newest entries, in a simulated run that has violated an invariant. Index and term may not identify them then. */
  readonly entries?: readonly LogEntryView[];
}

/** What a leader knows of another member. */
export interface ProgressView {
  readonly name: string;
  readonly state: 'probe' | 'replicate' | 'snapshot';
  readonly matchIndex: number;
  readonly nextIndex: number;
}

/** The votes that a node has collected, its own first. */
export interface Campaign {
  /** The node only asks whether it would be elected. Its term and its vote have not changed. */
  readonly isPreVote: boolean;
  readonly granted: readonly string[];
}

/** A value of ABD with its tag. Long values are shortened. */
export interface Tagged {
  readonly value: string | null;
  readonly counter: number;
  readonly writer: string;
}

/** An operation of ABD, with the replicas that have answered in each phase. */
export interface Phases {
  readonly kind: 'read' | 'write';
  readonly key: string;
  readonly queried: readonly string[];
  /** What the second phase stores. Null: it has not begun, or a read has needed none. */
  readonly storing: Tagged | null;
  readonly stored: readonly string[];
  readonly outcome: 'ok' | 'failed' | 'unknown' | null;
}

export interface RegisterDetail {
  /** The registers that were written last, the newest last. */
  readonly held: readonly (Tagged & { readonly key: string })[];
  /** The replica has further registers. */
  readonly hasMore: boolean;
  /** The newest operation that this node has run. */
  readonly operation: Phases | null;
}

/** What a member's own state machine holds for one key. */
export interface Copy {
  readonly key: string;
  /** A long value is shortened, and ends with an ellipsis. Null: the member does not have the key. */
  readonly value: string | null;
}

/** What a node has read from its disk when it started. */
export interface Restored {
  /** Includes those that its snapshot covers. */
  readonly entries: number;
  readonly registers: number;
  /**
   * The last of these entries that changes the key of the node's `Copy`, while it is not applied. Without `value`, only
   * the state machine can tell the result.
   */
  readonly unapplied?: { readonly index: number; readonly value?: string | null | undefined } | undefined;
}

/** The names of the voters in a node's own configuration in force. */
export interface Voters {
  readonly current: readonly string[];
  /** Null: the configuration is not joint. */
  readonly outgoing: readonly string[] | null;
}

/**
 * The state of a server as the paper describes it. Members are named by their display names, or by their ids if they
 * have none.
 */
export interface NodeDetail {
  readonly votedFor: string | null;
  /** How long the node has heard from no leader, and when it campaigns. Null: it has no election timer now. */
  readonly timer: { readonly elapsedMs: number; readonly timeoutMs: number } | null;
  readonly log: LogSummary;
  /** Empty unless this node leads. */
  readonly progress: readonly ProgressView[];
  /** Absent: the node asks for no votes, or is of an earlier release. */
  readonly campaign?: Campaign | undefined;
  /** Absent: the node has no registers, or is of an earlier release. */
  readonly registers?: RegisterDetail | undefined;
  /** The node's value of the last key written. Absent: nothing was written yet, or the node does not tell. */
  readonly copy?: Copy | undefined;
  /** Absent: the node began with an empty disk, has applied a newer write since, or does not tell. */
  readonly restored?: Restored | undefined;
  /** Absent: the node is a real one. */
  readonly voters?: Voters | undefined;
}

/** A node as the lab shows it. */
export interface LabStatus extends NodeStatus {
  readonly traffic: readonly LinkTraffic[];
  readonly registers: RegisterStatus;
  readonly detail: NodeDetail;
}

/** The newest events after number `after`, up to `last`. `last` is 0 if the node keeps no trace. */
export interface WatchedEvents {
  readonly events: readonly TraceEvent[];
  readonly skipped: number;
  /** The requested number. It is higher if the requested events are gone. */
  readonly after: number;
  readonly last: number;
  /** The node's own time after these events. Null: it keeps no trace, or its page is of an earlier release. */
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

/** An entry with only as much content as a box of a log can show. */
export interface BriefEntry extends LogPosition {
  readonly kind: string;
  /** Null for all but short transactions. */
  readonly data: readonly BriefChange[] | null;
  /** The run that ends with this entry. Absent: there is none, or the node is of an earlier release. */
  readonly run?: ScriptRun | undefined;
}

/** The newest write of a user. */
export interface LastWrite extends LogPosition {
  /** Null: the key is too long to send with each report. */
  readonly key: string | null;
}

/** What a page knows already when it asks a node. */
export interface KnownContent {
  /** The last entry of this node's log in its previous report. Null: there was none. */
  readonly logEnd: LogPosition | null;
  /** In the logs of all members. Null: the page knows no write. */
  readonly lastWrite: LastWrite | null;
}

/** What a node tells of the content of its log. */
export interface Content {
  /** The newest entries after `KnownContent.logEnd`. */
  readonly entries: readonly BriefEntry[];
  /** Null: the node knows no write. */
  readonly lastWrite: LastWrite | null;
}

/** The state of the node after these events. */
export interface WatchedByPages extends WatchedEvents {
  /** Null: the page that asked, or the one that answered, is of an earlier release. */
  readonly content: Content | null;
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
  /** In the order of the keys. */
  readonly rows: readonly StatesRow[];
  /** How many keys contain the filter. */
  readonly matching: number;
  /** How many keys there are. */
  readonly total: number;
}

/** A piece of the key-value state. */
export interface StatesPage {
  /** Each key, followed by its value. */
  readonly texts: readonly string[];
  /** The number of the next piece's first key. Null: this piece is the last one. */
  readonly next: number | null;
}

/** The key-value state at one moment, which the node holds until the page has read all of it. */
export interface StatesCapture {
  readonly capture: number;
  readonly first: StatesPage;
  readonly commitIndex: number;
  readonly lastIndex: number;
}

export interface LabNodeApi extends NodeApi<LabStatus, PageConfig> {
  /** Whether somebody looks at the page. Otherwise the worker does not report that the log grows. */
  setSeen(isPageVisible: boolean): void;
  /** May be called before the node runs, so that the rules apply from its first message on. */
  setRules(rules: readonly FaultRule[]): void;

  openSession(timeoutMs: number): Promise<SessionResult>;
  log(from: number, to: number): LogEntryView[];
  /** The first `limit` keys that contain `filter`, each with the start of its value. It may be behind the leader. */
  excerpt(filter: string, limit: number, valueLength: number): Promise<StatesExcerpt>;
  captureStates(consistency: Consistency, timeoutMs: number): Promise<StatesCapture | Failure>;
  capturedStates(capture: number, from: number): StatesPage;
  change(kind: 'promote' | 'remove' | 'transfer', name: string, timeoutMs: number): Promise<WriteResult>;
  ping(name: string, timeoutMs: number): Promise<PingResult>;

  /**
   * About `limit` of this node's newest events after number `after`. Without `known`, the answer has no content and no
   * copy. Null: the node does not run yet.
   */
  watchEvents(after: number, limit: number, known: KnownContent | null): WatchedByPages | null;
  /**
   * One page of stored events. `after` is 0, then the `next` of the previous page. Null: the node keeps no trace.
   */
  tracePage(after: number): TracePage | null;
  /** The inputs of the node's cores, for a replay (JSON lines). Null: the node does not record them. */
  recording(): string | null;

  pause(): void;
  resume(): void;
  campaign(): WriteResult;
  /**
   * Null: a snapshot covers everything that was applied when this was called. A number: the node is still taking one. A
   * call with that number as `awaited` waits on.
   */
  takeSnapshot(timeoutMs: number, awaited: number | null): Promise<Failure | number | null>;
}

/**
 * Messages between this node and one member, named by its id. All counts but `received` are for messages to that
 * member.
 */
export interface LinkTraffic {
  peer: string;
  sent: number;
  received: number;
  dropped: number;
  delayed: number;
  held: number;
  duplicated: number;
  reordered: number;
  lost: number;
}

export interface LogEntryView {
  index: number;
  term: number;
  kind: string;
  data: unknown;
}

export type PingResult = { ok: true; rttMs: number } | { ok: false; reason: string };

/**
 * Where the quorum registers are, as far as this node has applied the log. Members are named by their display names.
 */
export interface RegisterStatus {
  /** 0: there are no registers yet. */
  epoch: number;
  replicas: string[];
  /** The replicas that hold everything from earlier epochs. */
  ready: string[];
}

export interface KnownEntry extends LogEntryView {
  readonly run?: ScriptRun | undefined;
}
