import { hasWebRtc, missingPermission, phaseOf } from '../../tab/index.ts';
import type { PeerStatus, Status } from '../model/api.ts';
import { EXERCISE } from './exercise.ts';
import type { LabHandle } from './tabs/lab-handle.ts';
import type { LabStatus } from '../node/contract.ts';
import { observedLeader } from './tabs/observed.ts';
import {
  isAway,
  stateOf,
  stopped,
  type ClientCall,
  type LiveNode,
  type LiveNodesView,
  type PageView,
} from '../model/view.ts';

const NOTHING_LIVE: LiveNodesView = { nodes: [], events: [], skipped: 0, verdicts: [] };

/** The parts of the view that do not come from the member. */
export interface PageFacts extends Pick<
  PageView,
  | 'joinLink'
  | 'notices'
  | 'offline'
  | 'targetVoters'
  | 'algorithmFile'
  | 'test'
  | 'lesson'
  | 'isScripted'
  | 'canReloadAll'
  | 'keeping'
  | 'wasDiscarded'
> {
  readonly calls?: readonly ClientCall[];
  readonly clusterId: string;
  readonly signalingUrl: string;
}

/** Builds the page's view. `member` is null until one has been started. */
export function buildPageView(
  member: LabHandle | null,
  { clusterId, signalingUrl, calls = [], ...facts }: PageFacts,
): PageView {
  const nodes = nodesOf(member);
  const feed = member?.live.view ?? NOTHING_LIVE;
  const live = { ...feed, nodes: feed.nodes.map((report) => shownReport(report, member, nodes)), calls };
  const status = shownStatus(member, { status: statusOf(member, clusterId), nodes, live });
  const self = status.role === 'observer' ? status.memberId : null;
  const count = (member?.otherObservers() ?? 0) + (self === null ? 0 : 1);
  return {
    ...facts,
    ...phaseAndDetail(member),
    paused: member?.status?.paused ?? false,
    isSupplied: member?.status?.arriving !== undefined,
    isRefused: typeof member?.status?.joinRefusal === 'string' && member.status.parent === null,
    isTakenOver: member?.isTakenOver ?? false,
    isReplaced: member?.isReplaced ?? false,
    status,
    signaling: signalingView(member, signalingUrl),
    blockedBy: blockerOf(member),
    rules: member?.rules() ?? [],
    links: member?.links() ?? [],
    nodes,
    devices: devicesOf(member),
    live,
    ...(count > 0 && { observers: { count, self } }),
    ...(EXERCISE !== null && { exercise: EXERCISE }),
  };
}

/** A node's last report still has its former role after a crash. */
function shownReport(report: LiveNode, member: LabHandle | null, nodes: PageView['nodes']): LiveNode {
  const name = member?.members.find(({ id }) => id === report.memberId)?.name;
  return name !== undefined && isAway(stateOf(nodes, name)) ? stopped(report) : report;
}

/** The status to display. If this tab's node has crashed, the other nodes' reports override its stale status. */
function shownStatus(member: LabHandle | null, view: Pick<PageView, 'status' | 'nodes' | 'live'>): Status {
  if (member === null) return view.status;
  if (!member.hasCrashed) return { ...view.status, members: [...member.members] };
  const members = member.members.map((one) => ({
    ...one,
    reachable: !isAway(stateOf(view.nodes, one.name)),
  }));
  const status = { ...view.status, members, ...(member.isTakenOver && { memberId: '', name: null }) };
  return { ...status, ...observedLeader({ ...view, status }) };
}

/** The result of `window.tabraft.status`. */
export function statusOf(member: LabHandle | null, clusterId: string): Status {
  const snapshot = member?.status ?? null;
  const stoppedReason = member?.stoppedReason ?? null;
  const own = Object.fromEntries(member?.connections.counters ?? []);
  return {
    clusterId,
    memberId: snapshot?.memberId ?? '',
    name: snapshot?.name ?? null,
    role: stoppedReason !== null ? 'stopped' : (snapshot?.role ?? 'joining'),
    term: snapshot?.term ?? 0,
    leader: stoppedReason !== null ? null : (snapshot?.leader ?? null),
    commitIndex: snapshot?.commitIndex ?? 0,
    appliedIndex: snapshot?.appliedIndex ?? 0,
    lastIndex: snapshot?.lastIndex ?? 0,
    snapshotIndex: snapshot?.snapshotIndex ?? 0,
    members: (snapshot?.members ?? []).map((each) => ({ ...each })),
    peers: peersOf(member, snapshot),
    registers: snapshot?.registers ?? { epoch: 0, replicas: [], ready: [] },
    stoppedReason,
    ...(snapshot?.room !== undefined && { room: snapshot.room }),
    ...(snapshot?.fullMembers !== undefined && { fullMembers: [...snapshot.fullMembers] }),
    counters: { ...snapshot?.counters, ...own },
  };
}

function peersOf(member: LabHandle | null, snapshot: LabStatus | null): PeerStatus[] {
  return (member?.peers() ?? []).map(({ page, memberId, state, link }) => {
    const own = snapshot?.links.find((view) => view.link === link?.id);
    const linked = own?.memberId ?? null;
    const isOpen = linked !== null;
    const id = memberId ?? linked ?? page;
    return {
      id,
      name: snapshot?.members.find((each) => each.id === id)?.name ?? null,
      state: state === 'connected' && !isOpen ? 'connecting' : state,
      channel: isOpen ? (link?.channel ?? null) : null,
      path: isOpen ? (link?.path ?? null) : null,
      roundTripMs: own?.roundTripMs ?? null,
    };
  });
}

function phaseAndDetail(member: LabHandle | null): Pick<PageView, 'phase' | 'phaseDetail' | 'stopCode'> {
  const stoppedReason = member?.stoppedReason ?? null;
  if (member?.hasCrashed === true) return { phase: 'crashed', phaseDetail: stoppedReason };
  const snapshot = member?.status ?? null;
  const isLinked = peersOf(member, snapshot).some(({ state }) => state === 'connected');
  const { phase, detail } = phaseOf(snapshot, stoppedReason, isLinked, member?.isRestarting);
  const stopCode = member?.stopCode ?? null;
  return { phase, phaseDetail: detail, ...(stopCode !== null && { stopCode }) };
}

function signalingView(member: LabHandle | null, url: string): PageView['signaling'] {
  const signaling = member?.signaling ?? { state: 'connecting', detail: null };
  // The state `none` should not occur, because the lab always has a signaling server. Treat it as a lost connection.
  if (signaling.state === 'none') return { state: 'lost', url, detail: null };
  if (signaling.state === 'connected') return { state: 'connected', url, detail: null };
  const rejection = signaling.state === 'lost' ? signaling.refusal : null;
  const state = rejection === null ? signaling.state : rejection === 'full' ? 'full' : 'refused';
  return { state, url, detail: signaling.detail };
}

function blockerOf(member: LabHandle | null): PageView['blockedBy'] {
  if (hasWebRtc()) return missingPermission(member?.peers() ?? []);
  return member !== null && 'hasRelay' in member.signaling ? null : 'no-webrtc';
}

function nodesOf(member: LabHandle | null): PageView['nodes'] {
  const members = member?.members ?? [];
  return members.map(({ id, name, reachable: wasReached }) => {
    const reachable = wasReached && member?.stoppedReason === null;
    if (!reachable && member?.isAsleep(id) === true) return { name, state: 'asleep' };
    const told = member?.stateOf(id) ?? null;
    return { name, state: told ?? (reachable ? 'running' : 'gone'), ...member?.pathsOf(id) };
  });
}

function devicesOf(member: LabHandle | null): PageView['devices'] {
  const inThisBrowser = new Set(member?.neighbours());
  return (member?.members ?? []).map(({ id }) => {
    const device = member?.deviceOf(id) ?? null;
    const text = device === null ? null : `${device.browser} on ${device.system}`;
    return { memberId: id, text, isThisBrowser: inThisBrowser.has(id) };
  });
}

const PERIOD_MS = 100;

/**
 * Calls `refresh` after changes, throttled to a readable rate. A timer covers hidden pages, which get no animation
 * frames.
 */
export class Refresher {
  #isPending = false;
  #refreshedAt = Number.NEGATIVE_INFINITY;

  constructor(private readonly refresh: () => void) {}

  changed(): void {
    if (this.#isPending) return;
    this.#isPending = true;
    const waitMs = Math.max(0, this.#refreshedAt + PERIOD_MS - performance.now());
    setTimeout(() => this.#atNextFrame(), waitMs);
  }

  #atNextFrame(): void {
    let frame: number | undefined;
    const refresh = (): void => {
      // Cancel whichever of the frame and the timer has not fired, or it would refresh too early after the next change.
      clearTimeout(timer);
      if (frame !== undefined) cancelAnimationFrame(frame);
      this.#isPending = false;
      this.#refreshedAt = performance.now();
      this.refresh();
    };
    const timer = setTimeout(refresh, PERIOD_MS);
    if (document.visibilityState === 'visible') frame = requestAnimationFrame(refresh);
  }
}
