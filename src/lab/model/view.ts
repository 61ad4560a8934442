import type { SteeredRun } from '../../sim/steered/steered-run.ts';
import type { StopCode } from '../../node/driver/stop-code.ts';
import type {
  FaultRule,
  LinkCounters,
  LogEntryView,
  Status,
  TestObstacle,
  TestReport,
  Algorithm,
} from './api.ts';
import { whyNotStartAnew } from '../../tab/index.ts';
import type { HistoryEvent } from '../../instruments/check/history/history.ts';
import type { CheckResult } from '../../instruments/check/linearizability.ts';
import type { RunChart } from '../../harness/engine/run-chart.ts';
import type { OpenWrite } from '../../harness/engine/open-write.ts';
import type { TraceVerdict } from '../../instruments/check/traces/trace-invariants.ts';
import type { ModuleState, TraceEvent } from '../../instruments/trace/events/event.ts';
import type { SimulatedView } from './simulation.ts';
import { pageTime } from './page-time.ts';
import type { LiveRole, NodeDetail } from '../node/contract.ts';

/**
 * The overall state of this tab's node, from most to least severe:
 *
 * - `removed`: the cluster continues without it.
 * - `stopped`: it cannot continue.
 * - `crashed`: it was stopped on purpose.
 * - `starting`: its storage is being opened.
 * - `joining`: it looks for the cluster or waits to be added.
 * - `no-quorum`: it is a member, but no leader can commit.
 * - `alone`: it is a cluster of one.
 * - `ready`: a leader is known.
 */
export type PagePhase =
  | 'starting'
  | 'joining'
  | 'alone'
  | 'ready'
  | 'no-quorum'
  | 'stopped'
  | 'crashed'
  | 'removed';

/** Whether this tab cannot reach a quorum, and may therefore force recovery from its own data. */
export function canStartAnew({ phase, status }: PageView): boolean {
  return phase === 'no-quorum' && whyNotStartAnew({ ...status, hasQuorum: false, removed: false }) === null;
}

/** The time of the cluster that the page shows, in milliseconds since the epoch. */
export function timeOf({ simulated }: Pick<PageView, 'simulated'>): number {
  return simulated?.date ?? pageTime();
}

/** Whether the node is no longer running. */
export function hasEnded(phase: PagePhase): boolean {
  return phase === 'stopped' || phase === 'crashed' || phase === 'removed';
}

/**
 * Whether this node can reach a majority but knows no leader. Either an election is in progress or the leader's
 * messages are not arriving here, so the rest of the cluster may still be working.
 */
export function hearsNoLeader({ phase, status: { role, members, memberId } }: PageView): boolean {
  const voters = members.filter(({ kind }) => kind === 'voter');
  const { length: reached } = voters.filter(({ id, reachable }) => reachable || id === memberId);
  return phase === 'no-quorum' && role !== 'leader' && 2 * reached > voters.length;
}

export interface SignalingView {
  /** `refused`: the server rejected this page. `full`: it accepts no more tabs for this cluster. */
  state: 'connecting' | 'connected' | 'lost' | 'refused' | 'full';
  url: string;
  /** Explains why the connection was lost or what the server rejected, if known. */
  detail: string | null;
}

/** Whether this browser can open the page without its server. */
export interface OfflineView {
  state: 'preparing' | 'ready' | 'impossible';
  /** Why offline use is impossible. */
  detail: string | null;
  /** An update on the server that takes effect on reload. */
  update: 'version' | 'configuration' | null;
}

/** A one-line message for the user, for example about an election, a membership change or an error. */
export interface Notice {
  id: number;
  /** Milliseconds since the epoch. */
  time: number;
  level: 'info' | 'warning' | 'error';
  text: string;
  /** True if the notice reports the start of a fault. */
  isFault?: boolean;
}

/** A consistency test started by this page. `report` is null while the test is running. */
export interface TestView {
  name: string;
  algorithm: Algorithm;
  seed: number;
  steps: readonly string[];
  /** The test's progress. `fraction` ranges from 0 to 1. */
  progress: { readonly fraction: number; readonly text: string };
  isCancelling: boolean;
  /** `durationMs` and `faults` apply only to the nemesis test. */
  durationMs: number;
  faults: readonly string[];
  /** The active faults that the test did not inject. */
  obstacles: readonly TestObstacle[];
  report: TestReport | null;
  /** The runs before this one, oldest first: the last for each test and algorithm. Their own `earlier` is empty. */
  earlier: readonly TestView[];
  /** The run ended before the page was reloaded, so `history`, `check` and `openWrites` are gone. */
  isRestored?: true;
  history: readonly HistoryEvent[];
  chart: RunChart | null;
  /** The linearizability checker's result, used to draw the history. */
  check: CheckResult | null;
  /** The page time at which the test history's clock started. */
  historyBegin: number;
  /** The writes in the history that ended without an answer. */
  openWrites: readonly OpenWrite[];
}

/**
 * The details that a story or lesson mentions, which the stage shows automatically.
 *
 * They are declared as data, because searching the captions would fail in other languages.
 */
export interface StageDetails {
  /** Whom each member has voted for. */
  readonly votes?: boolean;
  /** The voters in each member's configuration. */
  readonly voters?: boolean;
  /** The commit, match and next indexes. */
  readonly indexes?: boolean;
  readonly heartbeats?: boolean;
  readonly noOps?: boolean;
  /** Whether ABD's tags end with the writer's operation, as in a counterexample. */
  readonly wholeTags?: boolean;
  /** The indexes of the entries that get a column, however old they are. */
  readonly entries?: readonly number[];
}

/** One step of a lesson: its introduction (`tell`) and its observed result (`seen`). */
export interface LessonStepView {
  readonly tell: string;
  readonly seen: string | null;
  /** The time range in which the step ran, in milliseconds since the epoch. Null if it has not run yet. */
  readonly span: TimelineSpan | null;
  /** The cluster's state when the step was introduced (`toldIn`) and when its result was observed (`seenIn`). */
  readonly toldIn?: Picture;
  readonly seenIn?: Picture;
  /** The details to show with `tell`. `thenShows` has those for `seen`. */
  readonly shows?: StageDetails | undefined;
  readonly thenShows?: StageDetails | undefined;
}

/** A time range that the diagrams can replay. */
export interface TimelineSpan {
  readonly from: number;
  readonly to: number;
}

export interface WrongAnswer {
  readonly option: number;
  /** Explains why the answer is wrong. */
  readonly text: string;
  readonly shows?: StageDetails | undefined;
}

/** The current state of a lesson. */
export type LessonMoment =
  /** The reader must start the newest step. */
  | { readonly kind: 'ready'; readonly button: string }
  | { readonly kind: 'busy'; readonly text: string }
  /** The user must answer a question. `wrong` is their last incorrect answer, if any. */
  | {
      readonly kind: 'asking';
      readonly options: readonly string[];
      readonly wrong: WrongAnswer | null;
    }
  /** `missed`: the behavior that the lesson demonstrates did not occur. */
  | { readonly kind: 'over'; readonly end: 'done' | 'missed' | 'left'; readonly text: string };

/** A running or finished lesson on this page. */
export interface LessonView {
  readonly name: string;
  readonly steps: readonly LessonStepView[];
  readonly now: LessonMoment;
}

/** A user action in a lesson. */
export type LessonAct =
  | { readonly do: 'begin'; readonly name: string }
  | { readonly do: 'go-on' | 'leave' }
  | { readonly do: 'answer'; readonly option: number };

/** The state of a node, as it last reported it. */
export interface LiveNode {
  readonly memberId: string;
  readonly role: LiveRole;
  readonly term: number;
  readonly leader: string | null;
  readonly detail: NodeDetail;
  /** When the report came, in milliseconds since the epoch. */
  readonly at: number;
  /** The sequence number of the newest trace event that this state reflects. */
  readonly seq: number;
  /** The members according to the node's log. Absent if not requested or not reported. */
  readonly members?: readonly Omit<Status['members'][number], 'reachable'>[] | undefined;
  /** True if the report was saved before this tab reloaded or restarted its node. */
  readonly isRemembered?: true;
  /** The page stopped polling after this report, so the node's state may have changed. */
  readonly isStale?: true;
}

/** A period in which the page missed a node's events, and the node's state at the end of it. */
export interface EventGap extends TimelineSpan {
  readonly memberId: string;
  /** The sequence number of the newest trace event that this state reflects. */
  readonly seq: number;
  readonly role: LiveRole;
  readonly isPaused: boolean;
  /** The ids of the fault rules that affect the node. */
  readonly rules: readonly string[];
  /** The state of the user's module, if there is one. */
  readonly state?: ModuleState | undefined;
}

/** Converts a node's last report to that of a stopped node, clearing its leader, timer, progress and campaign. */
export function stopped(node: LiveNode): LiveNode {
  const detail = { ...node.detail, timer: null, progress: [], campaign: undefined };
  return { ...node, role: 'stopped', leader: null, detail };
}

/** Whether the node is in the pre-vote phase. Its reported role is already `candidate` during that phase. */
export function isInPreVote(node: LiveNode | null | undefined): boolean {
  return node?.detail.campaign?.isPreVote === true;
}

/**
 * `gone`: no tab reports on the node. `asleep`: the browser froze the tab or discarded it to save memory, and it wakes
 * when it becomes visible.
 */
export type ShownNodeState = 'running' | 'paused' | 'stopped' | 'asleep' | 'gone';

export type IndirectPath = 'turn' | 'server' | 'local';

export function stateOf(nodes: PageView['nodes'], name: string): ShownNodeState {
  return nodes.find((node) => node.name === name)?.state ?? 'gone';
}

/** Whether this tab knows of a leader whose node has not stopped. */
export function hasLeader({ status: { leader }, nodes }: Pick<PageView, 'status' | 'nodes'>): boolean {
  return leader !== null && !isAway(stateOf(nodes, leader));
}

/** Whether a member in this state has no running node. */
export function isAway(state: ShownNodeState): boolean {
  return state === 'stopped' || state === 'asleep' || state === 'gone';
}

/** A client's request to a node, and the response. Times are in milliseconds since the epoch. */
export interface ClientCall {
  /** The name of the node that received the call, or null if it is unknown. */
  readonly at: string | null;
  readonly algorithm: Algorithm;
  /** `local-read`: the node answers from its own replica. `invoke`: `key` is a whole call, and `value` its result. */
  readonly kind: 'write' | 'read' | 'local-read' | 'invoke';
  readonly key: string;
  /** The value written or read. Null if the key is absent, or if the read has not returned yet. */
  readonly value: string | null;
  readonly askedAt: number;
  /** Null while the call is in flight. */
  readonly answer: { readonly outcome: 'ok' | 'failed' | 'unknown'; readonly at: number } | null;
  /** When the lesson that made the call ended and deleted its keys. From then on, the call is not shown. */
  readonly outdatedAt?: number;
}

/** Records the start of a call, and returns a function that records its result. */
export type FollowCall = (
  call: Omit<ClientCall, 'askedAt' | 'answer'>,
) => (result: { readonly outcome: 'ok' | 'failed' | 'unknown'; readonly value?: unknown }) => void;

/** The state and activity of all nodes while this page watches them. */
export interface LiveNodesView {
  readonly nodes: readonly LiveNode[];
  /** True for real tabs, where the page knows only what running nodes report. A simulation is read directly. */
  readonly isObserved?: true;
  /** True for a counterexample, in which nothing happens except for its steps. */
  readonly isRecorded?: true;
  /** The name of the member whose rule goes wrong in this step of a counterexample. */
  readonly mistakeBy?: string | null;
  /** The most recent events, sorted by time. */
  readonly events: readonly TraceEvent[];
  /** The periods in which events were missed, oldest first. A node's first report adds a gap of zero length. */
  readonly gaps?: readonly EventGap[];
  /** How many events the page did not get, because there were too many. */
  readonly skipped: number;
  /** The results of checking Raft's invariants. */
  readonly verdicts: readonly TraceVerdict[];
  /** In a simulation, the checker's verdict on the user's calls, or null if it has none yet. */
  readonly history?: SteeredRun['history'];
  /** In a simulation, the first violation. The simulator also checks invariants that traces do not show. */
  readonly firstViolation?: Pick<Required<Marks>, 'invariant' | 'detail' | 'at'>;
  /** The names of the members with events that were not checked. If there are any, no verdict is `holds`. */
  readonly unchecked?: readonly string[];
  /** The newest entries of all members' logs. Index and term identify an entry in every log. */
  readonly entries?: readonly LogEntryView[];
  /** The newest calls of this page's client, oldest first. */
  readonly calls?: readonly ClientCall[];
  /** The items to highlight for an invariant violation, if there is one. */
  readonly marks?: Marks;
}

/** A violated invariant, and the items that the diagram highlights for it. */
export interface Marks {
  readonly invariant: string;
  /** What happened, as a clause without a full stop. */
  readonly detail: string;
  /** Replaces the usual sentence about an invariant. */
  readonly sentence?: string;
  /** The names of the members that are involved. */
  readonly members: readonly string[];
  /** The index of the entry involved, if any. */
  readonly index: number | null;
  /** The term whose votes are involved, if any. */
  readonly term: number | null;
  /** When it happened, in milliseconds since the epoch. Absent in a picture that cannot be rewound. */
  readonly at?: number;
}

/** The rules from `npm run exercise` that the nodes run. */
export interface ExerciseView {
  /** How many rules are the student's. The others are built in. */
  readonly written: number;
  /** The names of the rules that fail the exercise's check. */
  readonly wrong: readonly string[];
  /** The consistency tests that target the wrong rules. */
  readonly scenarios: readonly string[];
}

/** The immutable state from which the page is rendered. Every change creates a new object. */
export interface PageView {
  phase: PagePhase;
  /** Explains the phase to the user. Null if no explanation is needed. */
  phaseDetail: string | null;
  /** Why the node stopped. Absent if it is running, or if the reason has no code. */
  stopCode?: StopCode;
  paused: boolean;
  /** The leader refuses to add this tab. `phaseDetail` says why. */
  isRefused: boolean;
  /** True while the leader is sending the cluster's data to this joining tab. */
  isSupplied: boolean;
  /** This member was a voter, but another member was promoted to replace it while it was away. */
  isReplaced: boolean;
  /** This tab's node has crashed, and another tab runs its member. */
  isTakenOver?: boolean;
  /** The status of this tab's node, supplemented with the other nodes' reports about the members and the leader. */
  status: Status;
  signaling: SignalingView;
  offline: OfflineView;
  /** Why the browser blocks connections to other devices: permission is pending or denied, or WebRTC is missing. */
  blockedBy: 'prompt' | 'denied' | 'no-webrtc' | null;
  rules: FaultRule[];
  /** Every directed link between members. */
  links: LinkCounters[];
  /** The state of each member's node. */
  nodes: {
    name: string;
    state: ShownNodeState;
    /** The paths of this node's indirect links, keyed by the other member's id. */
    paths?: Readonly<Record<string, IndirectPath>>;
    /** The ids of the members with a direct link to this node, or null if its browser has no WebRTC. */
    direct?: readonly string[] | null | undefined;
  }[];
  /** Each member's device. `text` is the description that its page has reported, if any. */
  devices: { memberId: string; text: string | null; isThisBrowser: boolean }[];
  /** The page's address with the cluster's secret in its fragment. */
  joinLink: string;
  /** Newest last, at most 200. */
  notices: Notice[];
  /** The cluster's target number of voters. */
  targetVoters: number;
  /** This page's most recent test, or null if none has started. */
  test: TestView | null;
  /** This page's most recent lesson, or null if none has started. */
  lesson: LessonView | null;
  /** True if a test or lesson is running in any tab. Absent for a simulated cluster. */
  isScripted?: boolean;
  /** This tab's data would survive a reload, and no test or lesson is running. */
  canReloadAll?: boolean;
  live: LiveNodesView;
  keeping: PersistenceView;
  /** The browser discarded this tab, and the user has not dismissed the notice yet. */
  wasDiscarded: boolean;
  /** The number of known observers, and this tab's id if it is one of them. Absent if there are no observers. */
  observers?: { readonly count: number; readonly self: string | null };
  /** The simulation's state. Absent for real tabs. */
  simulated?: SimulatedView;
  /** Absent unless the nodes run a student's rules. */
  exercise?: ExerciseView;
  /** The file name of the user's module. Absent unless the server was started with `--algorithm`. */
  algorithmFile?: string;
}

/** The data for the cluster diagram. */
export type Picture = Pick<
  PageView,
  'rules' | 'nodes' | 'live' | 'simulated' | 'observers' | 'algorithmFile'
> & {
  readonly status: Pick<Status, 'members' | 'leader'>;
};

/** A lesson's sentence and the cluster state that it describes. `picture` is null for the current state. */
export interface Said {
  readonly sentence: string;
  readonly shows?: StageDetails | undefined;
  readonly picture: Picture | null;
}

/** How long the browser keeps what it has stored for this page. */
export interface PersistenceView {
  /**
   * - `unknown`: the browser has not reported the state.
   * - `evictable`: the browser may delete the data when space runs low.
   * - `refused`: the data is evictable because the browser denied the request for persistent storage.
   * - `kept`: only the user can delete the data.
   */
  readonly state: 'unknown' | 'evictable' | 'refused' | 'kept';
  /**
   * True if the browser deletes the site's data after seven days without a visit, as Safari does unless the page is
   * installed.
   */
  readonly isDeletedUnused: boolean;
}
