import type { StopCode } from '../../runtime/driver/stop-code.ts';
import type {
  FaultRule,
  LinkCounters,
  LogEntryView,
  Status,
  TestObstacle,
  TestReport,
  Algorithm,
} from './api.ts';
import { whyNotStartAnew } from '../../cluster/lab.ts';
import type { CheckResult } from '../../check/linearizability.ts';
import type { RunChart } from './run-chart.ts';
import type { OpenWrite } from './open-write.ts';
import type { TraceVerdict } from '../../check/traces/trace-invariants.ts';
import type { TraceEvent } from '../../trace/events/event.ts';
import type { SimulatedView } from './simulation.ts';
import { pageTime } from './page-time.ts';
import type { LiveRole } from '../node/live-role.ts';
import type { NodeDetail } from '../node/contract.ts';

/**
 * What the whole page says about this node, worst first:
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
  'starting' | 'joining' | 'alone' | 'ready' | 'no-quorum' | 'stopped' | 'crashed' | 'removed';

/** This tab reaches no majority of the voters. If they are gone for good, it can start anew from its data. */
export function canStartAnew({ phase, status }: PageView): boolean {
  return phase === 'no-quorum' && whyNotStartAnew({ ...status, hasQuorum: false, removed: false }) === null;
}

/** The time of the cluster that the page shows, in milliseconds since the epoch. */
export function timeOf({ simulated }: Pick<PageView, 'simulated'>): number {
  return simulated?.date ?? pageTime();
}

/** The node does nothing now. */
export function hasEnded(phase: PagePhase): boolean {
  return phase === 'stopped' || phase === 'crashed' || phase === 'removed';
}

/**
 * This node knows no leader, but reaches a majority: an election is in progress, or the leader's messages do not
 * arrive here. The others may well have a quorum.
 */
export function hearsNoLeader({ phase, status: { role, members, memberId } }: PageView): boolean {
  const voters = members.filter(({ kind }) => kind === 'voter');
  const { length: reached } = voters.filter(({ id, reachable }) => reachable || id === memberId);
  return phase === 'no-quorum' && role !== 'leader' && 2 * reached > voters.length;
}

export interface SignalingView {
  /** `refused`: the server answers, but does not let this page in. `full`: it takes no more tabs of this cluster. */
  state: 'connecting' | 'connected' | 'lost' | 'refused' | 'full';
  url: string;
  /** A sentence, if there is something to say: why the server was lost, or what it refused. */
  detail: string | null;
}

/** Whether this browser can open the page without its server. */
export interface OfflineView {
  state: 'preparing' | 'ready' | 'impossible';
  /** Why it is impossible. */
  detail: string | null;
  /** What the server has changed, and a reload takes over. */
  update: 'version' | 'configuration' | null;
}

/** One line for the person at the page: an election, a member that joined or left, an error. */
export interface Notice {
  id: number;
  /** Milliseconds since the epoch. */
  time: number;
  level: 'info' | 'warning' | 'error';
  text: string;
  /** It reports the start of a fault. */
  isFault?: boolean;
}

/** A consistency test of this page. It runs while `report` is null. */
export interface TestView {
  name: string;
  algorithm: Algorithm;
  seed: number;
  steps: readonly string[];
  /** `fraction` from 0 to 1. */
  progress: { readonly fraction: number; readonly text: string };
  isCancelling: boolean;
  /** The options of the nemesis. */
  durationMs: number;
  faults: readonly string[];
  /** The faults that are on now, and that the test has not caused. */
  obstacles: readonly TestObstacle[];
  report: TestReport | null;
  /** The reports of the runs before this one: the last for each test and algorithm. */
  earlier: readonly TestReport[];
  chart: RunChart | null;
  /** The checker's findings, for the picture. */
  check: CheckResult | null;
  /** When the clock of the test's history was at zero, by the page's clock. */
  historyBegin: number;
  /** The writes in the history that ended without an answer. */
  openWrites: readonly OpenWrite[];
}

/** The details that a story or a lesson talks about. The stage shows each of them without being asked. */
export interface StageDetails {
  /** Whom each member has voted for. */
  readonly votes?: boolean;
  /** Which members each one takes for the voters. */
  readonly voters?: boolean;
  /** The commit, match and next indexes. */
  readonly indexes?: boolean;
  readonly heartbeats?: boolean;
  readonly noOps?: boolean;
  /** The indexes of the entries that get a column, however old they are. */
  readonly entries?: readonly number[];
}

/** One step of a lesson: what the reader was told and, after it, what was seen. */
export interface LessonStepView {
  readonly tell: string;
  readonly seen: string | null;
  /** When it happened, in milliseconds since the epoch. Null: not yet. */
  readonly span: TimelineSpan | null;
  /** The cluster when the step was told, and when its result was seen. */
  readonly toldIn?: Picture;
  readonly seenIn?: Picture;
  /** The details of `tell`, and those of `seen`. */
  readonly shows?: StageDetails | undefined;
  readonly thenShows?: StageDetails | undefined;
}

/** A part of what the pictures can show again. */
export interface TimelineSpan {
  readonly from: number;
  readonly to: number;
}

export interface WrongAnswer {
  readonly option: number;
  /** Why it is wrong. */
  readonly text: string;
  readonly shows?: StageDetails | undefined;
}

/** What a lesson waits for. */
export type LessonMoment =
  /** The reader must start the newest step. */
  | { readonly kind: 'ready'; readonly button: string }
  | { readonly kind: 'busy'; readonly text: string }
  /** The reader must answer. `wrong`: the last answer. */
  | {
      readonly kind: 'asking';
      readonly options: readonly string[];
      readonly wrong: WrongAnswer | null;
    }
  /** `missed`: the lesson did not see what it is about. */
  | { readonly kind: 'over'; readonly end: 'done' | 'missed' | 'left'; readonly text: string };

/** A lesson of this page, running or over. */
export interface LessonView {
  readonly name: string;
  readonly steps: readonly LessonStepView[];
  readonly now: LessonMoment;
  /** The reader has given the right answer. */
  readonly isAnswered: boolean;
}

/** What the reader of a lesson does. */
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
  /** The number of the node's newest event that this state contains. */
  readonly seq: number;
  /** The members in the node's log. Absent: the page has not asked, or the node does not tell. */
  readonly members?: readonly Omit<Status['members'][number], 'reachable'>[] | undefined;
  /** The report is from before the tab's reload, or its node's restart. */
  readonly isRemembered?: true;
}

/** What remains of a node's last report once the node has stopped: its persistent state. */
export function stopped(node: LiveNode): LiveNode {
  const detail = { ...node.detail, timer: null, progress: [], campaign: undefined };
  return { ...node, role: 'stopped', leader: null, detail };
}

/** The node asks whether it would be elected. Its role is `candidate` then, although it is none yet. */
export function isInPreVote(node: LiveNode | null | undefined): boolean {
  return node?.detail.campaign?.isPreVote === true;
}

/**
 * `gone`: no tab reports about it. `asleep`: neither, since the browser has frozen the tab or has discarded it to save
 * memory. It wakes when somebody looks at it.
 */
export type ShownNodeState = 'running' | 'paused' | 'stopped' | 'asleep' | 'gone';

export type IndirectPath = 'turn' | 'server' | 'local';

export function stateOf(nodes: PageView['nodes'], name: string): ShownNodeState {
  return nodes.find((node) => node.name === name)?.state ?? 'gone';
}

/** The member has no running node. */
export function isAway(state: ShownNodeState): boolean {
  return state === 'stopped' || state === 'asleep' || state === 'gone';
}

/** What a client has asked a node, and what it was told. Times are in milliseconds since the epoch. */
export interface ClientCall {
  /** The name of the node. Null: it is not known. */
  readonly at: string | null;
  readonly algorithm: Algorithm;
  /** `local-read`: the node answers from its own copy. */
  readonly kind: 'write' | 'read' | 'local-read';
  readonly key: string;
  /** What a write stores, or what a read has returned. Null: the key is absent, or no read has returned. */
  readonly value: string | null;
  readonly askedAt: number;
  /** Null: the client still waits. */
  readonly answer: { readonly outcome: 'ok' | 'failed' | 'unknown'; readonly at: number } | null;
}

/** Takes a call when it is made. The returned function takes its result. */
export type FollowCall = (
  call: Omit<ClientCall, 'askedAt' | 'answer'>,
) => (result: { readonly outcome: 'ok' | 'failed' | 'unknown'; readonly value?: unknown }) => void;

/** What all nodes do, while this page watches them. */
export interface LiveNodesView {
  readonly nodes: readonly LiveNode[];
  /** The page knows only what running nodes report. Absent: it looks into a simulator. */
  readonly isObserved?: true;
  /** By time. The newest events replace the oldest. */
  readonly events: readonly TraceEvent[];
  /** How many events the page did not get, because there were too many. */
  readonly skipped: number;
  /** What these events prove about Raft's promises. */
  readonly verdicts: readonly TraceVerdict[];
  /** The newest entries of all members' logs. Index and term identify an entry in every log. */
  readonly entries?: readonly LogEntryView[];
  /** The newest calls of this page's client, oldest first. */
  readonly calls?: readonly ClientCall[];
  /** Absent: no invariant is violated. */
  readonly marks?: Marks;
}

/** What the diagram points out when an invariant is violated. */
export interface Marks {
  /** The names of the members that are involved. */
  readonly members: readonly string[];
  /** The index of the entry in question. Null: it is about no entry. */
  readonly index: number | null;
  /** The term whose votes are in question. Null: it is about no vote. */
  readonly term: number | null;
}

/** The page is a function of this object. Each change creates another one. */
export interface PageView {
  phase: PagePhase;
  /** The reason for the phase, in a sentence for people. Null: the phase says it all. */
  phaseDetail: string | null;
  /** The code of the reason why the node has stopped. Absent: it runs, or the reason has no code. */
  stopCode?: StopCode;
  paused: boolean;
  /** The leader does not add this tab. `phaseDetail` says why. */
  isRefused: boolean;
  /** This tab joins, and the leader is sending it the data. */
  isSupplied: boolean;
  /** This page has seen the learner as a voter. While it was away, another member took its vote. */
  isReplaced: boolean;
  /** This tab's node has crashed, and another tab runs its member. */
  isTakenOver?: boolean;
  /** That of this tab's node. What the node cannot know of the members and their leader comes from the others. */
  status: Status;
  signaling: SignalingView;
  offline: OfflineView;
  /** How the browser keeps this page from other devices: it still asks its user, was told to, or has no WebRTC. */
  blockedBy: 'prompt' | 'denied' | 'no-webrtc' | null;
  rules: FaultRule[];
  /** Every directed link between members. */
  links: LinkCounters[];
  /** The state of each member's node. */
  nodes: {
    name: string;
    state: ShownNodeState;
    /** The paths of its links that are not direct, by member id. */
    paths?: Readonly<Record<string, IndirectPath>>;
    /** The ids of the members to which it has a direct link. Null: its browser has no WebRTC. */
    direct?: readonly string[] | null | undefined;
  }[];
  /** The device of each member's page. `text` is what the page says itself; null: it has not said. */
  devices: { memberId: string; text: string | null; isThisBrowser: boolean }[];
  /** The page's address with the cluster's secret in its fragment. */
  joinLink: string;
  /** Newest last, at most 200. */
  notices: Notice[];
  /** How many voters the cluster wants. */
  targetVoters: number;
  /** The last test of this page. Null: there was none. */
  test: TestView | null;
  /** The last lesson of this page. Null: there was none. */
  lesson: LessonView | null;
  /** A test or a lesson runs, in any tab. Absent: the nodes are simulated. */
  isScripted?: boolean;
  /** This tab would come back from a reload with its data, and no test or lesson runs. */
  canReloadAll?: boolean;
  live: LiveNodesView;
  keeping: PersistenceView;
  /** The browser had discarded this tab, and the person has not been told yet. */
  wasDiscarded: boolean;
  /** The observers that this page knows, and its own id if it is one of them. Absent: there are none. */
  observers?: { readonly count: number; readonly self: string | null };
  /** Absent: the nodes are real tabs. */
  simulated?: SimulatedView;
}

/** What the picture of the cluster shows. */
export type Picture = Pick<
  PageView,
  'rules' | 'nodes' | 'live' | 'simulated' | 'observers' | 'canReloadAll'
> & {
  readonly status: Pick<Status, 'members' | 'leader'>;
};

/** A sentence of a lesson, and the cluster when it was said. Null: the sentence is about the present. */
export interface Said {
  readonly sentence: string;
  readonly shows?: StageDetails | undefined;
  readonly picture: Picture | null;
}

/** How long the browser keeps what it has stored for this page. */
export interface PersistenceView {
  /**
   * `unknown`: the browser has not said, or does not say. `evictable`: it may delete the data when space runs short.
   * `refused`: the same, though the person has asked it to keep the data. `kept`: only the person deletes it.
   */
  readonly state: 'unknown' | 'evictable' | 'refused' | 'kept';
  /** Safari deletes what a site has stored after seven days without a visit, except for installed pages. */
  readonly isDeletedUnused: boolean;
}
