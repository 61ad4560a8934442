import {
  hasWebRtc,
  NodeHandle,
  type PageMessages,
  Mesh,
  type KnownPeer,
  nullIfGone,
  type PageMesh,
  type HandleOptions,
} from '../../../tab/index.ts';
import type { Pairing } from '../pairing/pairing.ts';
import type { PageConfig } from '../../../shared/config/schema.ts';
import type { FaultRule } from '../../../shared/config/fault-rule.ts';
import type { LinkCounters, LinkTraffic, MemberStatus, NodeAction, TracePage } from '../../model/api.ts';
import type { LabNodeApi, LabStatus, StatesExcerpt, StoredChunks } from '../../node/contract.ts';
import { aboutHang } from '../../../harness/module/path.ts';
import { activityOf } from '../../node/idle.ts';
import { createIceServers } from '../../site/load-config.ts';
import { describeDevice } from '../persistence.ts';
import type { TabVisibility } from './visibility.ts';
import { FaultGossip, SavedFaults } from './fault-gossip.ts';
import { watchForHangs } from './hang-watch.ts';
import { LastSeen } from './last-seen.ts';
import { concerns } from '../../../instruments/proxy/rules.ts';
import { LiveFeed, type NodeFaults } from './live.ts';
import type { ClusterVerdicts, SharedViolation } from '../verdicts/cluster-verdicts.ts';
import type { OwnTrace } from './own-trace.ts';
import type { AnyPage, PageRequest } from './trace-pages.ts';
import type { ChunkUse } from '../../../instruments/trace/log/store.ts';
import { observedMembers } from './observed.ts';
import {
  isLabMessage,
  parseLabMessage,
  type CallResponse,
  type CallMethod,
  type TabDevice,
  type LabMessage,
} from './messages.ts';
import {
  linkCounters,
  RemoteNodes,
  type RemoteCallOutcome,
  type RemoteNodeReport,
  type RemoteMember,
} from './remote-nodes.ts';

export interface LabHandlers {
  readonly verdicts: ClusterVerdicts;
  /** Handles another tab's call to this page's `window.tabraft`. */
  onCall(method: CallMethod, args: readonly unknown[]): Promise<CallResponse>;
  /** The name of the test or lesson running in this page, or null. */
  runningTest(): string | null;
  /** Whether the page displays individual heartbeats or their counts. */
  showsHeartbeats(): boolean;
  /** This tab's visibility state. */
  sight(): TabVisibility;
  /** Called when a tab closes while running a test or lesson. */
  onTestAbandoned(): void;
  /** Whether this page can reload without losing its data. */
  canReload(): boolean;
  onReload(): void;
  onStartOver(secret: string): void;
}

type ReportedPaths = Pick<RemoteNodeReport, 'paths' | 'direct'>;

/** The timeout for polling this tab's worker. If it expires, the page keeps the previous report. */
const WATCH_TIMEOUT_MS = 1000;
const EXCERPT_TIMEOUT_MS = 5000;
const TRACE_TIMEOUT_MS = 10_000;
const EVIDENCE_TIMEOUT_MS = 5000;
const EVIDENCE: PageRequest = ['evidence'];
/** The minimum heartbeat interval for slow polling. More frequent heartbeats would not fit in the poll responses. */
const MIN_IDLE_HEARTBEAT_MS = 100;

const NO_RESPONSE = 'The node is not responding. Its worker is busy or stuck.';
export const NO_NODE = 'This tab has no running node.';
export const NO_TRACE =
  'This node keeps no trace: trace.enabled is false in config.json, or the address says trace=off.';

/**
 * Manages one run of a lab member. It also shares fault rules and node reports with the other pages, and forwards calls
 * between them.
 */
export class LabHandle extends NodeHandle<LabStatus, PageConfig, LabNodeApi> {
  /** The state and events of all nodes, while this page watches them. */
  readonly live: LiveFeed;
  /** The node was crashed on purpose. */
  hasCrashed = false;
  /** True if another tab took over the member after the crash. This page then only watches the cluster. */
  isTakenOver = false;
  protected override readonly messages = this.#createMessages();
  #hasVoted = false;
  #isWatching = false;
  /** Summarizes the state that this page learns without polling. A change triggers fast polling. */
  #newsKey = '';
  #gossip: FaultGossip | null = null;
  #remotes: RemoteNodes | null = null;
  #onMesh: (mesh: PageMesh | null) => void = () => undefined;
  /** Resolves when the mesh opens, or with null if the handle closes first. */
  readonly #opened = new Promise<PageMesh | null>((resolve) => (this.#onMesh = resolve));
  #pairing: Pairing | null = null;
  #trace: OwnTrace | null = null;

  constructor(
    options: Omit<HandleOptions<PageConfig>, 'network'>,
    signalingUrl: string,
    private readonly handlers: LabHandlers,
  ) {
    const { config } = options;
    const iceServers = createIceServers(config, (reason) => {
      options.onNotice({
        level: 'warning',
        text: `Could not refresh the STUN and TURN servers from config.json: ${reason}`,
      });
    });
    const { channel, signaling } = config;
    super({ ...options, network: { signalingUrl, channel, iceServers, reconnectMs: signaling.reconnectMs } });
    this.live = this.#createLive();
    if (config.algorithm !== undefined) this.#watchForHangs(config.algorithm);
  }

  /** A user's algorithm shares the node's worker, so an endless loop in it silences the node. */
  #watchForHangs(path: string): void {
    watchForHangs(
      () => this.node.answer(),
      () => this.options.onNotice({ level: 'error', text: aboutHang(path) }),
    );
  }

  /** Whether the member has been demoted from voter to learner while this page has been running it. */
  get isReplaced(): boolean {
    return this.#hasVoted && this.status?.role === 'learner';
  }

  /** The members according to the newest known log, which may be newer than this node's. */
  get members(): readonly MemberStatus[] {
    return this.status === null ? [] : observedMembers(this.status, this.live.reports);
  }

  /** The name of the member that this tab runs, or can restart. */
  get ownName(): string | null {
    return this.isTakenOver ? null : (this.status?.name ?? null);
  }

  #isOwn(memberId: string): boolean {
    return memberId === this.status?.memberId && !this.isTakenOver;
  }

  // ── Faults ────────────────────────────────────────────────────────────────────────────────────

  rules(): FaultRule[] {
    return this.#gossip?.rules() ?? [];
  }

  async setRules(rules: readonly FaultRule[]): Promise<void> {
    await this.#spreading().set(rules);
    this.options.onChange();
  }

  async clearRules(ids?: readonly string[]): Promise<string[]> {
    const cleared = await this.#spreading().clear(ids);
    this.options.onChange();
    return cleared;
  }

  /**
   * Returns the object that replicates the fault rules. Throws if this page has no mesh, because a rule change would
   * then apply only in this tab.
   */
  #spreading(): FaultGossip {
    if (this.#gossip === null || this.mesh === null) throw new Error(NO_NODE);
    return this.#gossip;
  }

  /** Kills the worker as if the process had died. The page stays, and can restart the node. */
  crash(): void {
    this.hasCrashed = true;
    this.terminate();
    this.markStopped('A crash was injected. Restart this node to recover.');
    this.#remotes?.tell();
    this.live.wake();
    this.options.onChange();
  }

  // ── Other tabs ────────────────────────────────────────────────────────────────────────────────

  /** The state of a member's node as its page last reported it, or null if there is no report. */
  stateOf(memberId: string): RemoteNodeReport['state'] | null {
    if (this.#isOwn(memberId)) return this.#state;
    return this.mesh === null ? null : (this.#remotes?.reportOf(memberId)?.state ?? null);
  }

  /** False before the node has started, and once this tab has closed its links. */
  get canHearOthers(): boolean {
    return this.mesh !== null;
  }

  /** The paths of the member's links, as far as its tab has reported them. */
  pathsOf(memberId: string): { paths: ReportedPaths['paths']; direct: ReportedPaths['direct'] | undefined } {
    if (this.#isOwn(memberId)) return this.#paths;
    const report = this.#remotes?.reportOf(memberId);
    return { paths: report?.paths ?? {}, direct: report?.direct };
  }

  /** Whether the member's tab appears to be frozen or discarded. */
  isAsleep(memberId: string): boolean {
    return this.#remotes?.isAsleep(memberId) ?? false;
  }

  /** The device of a member's page, as that page last reported it. */
  deviceOf(memberId: string): TabDevice | null {
    if (this.#isOwn(memberId)) return describeDevice(navigator);
    return this.#remotes?.reportOf(memberId)?.device ?? null;
  }

  links(): LinkCounters[] {
    const { status } = this;
    if (status === null) return [];
    const traffic = (memberId: string): readonly LinkTraffic[] =>
      this.#isOwn(memberId) ? status.traffic : (this.#remotes?.reportOf(memberId)?.traffic ?? []);
    return linkCounters(this.members, traffic);
  }

  async act(member: RemoteMember, action: NodeAction): Promise<void> {
    if (this.#remotes === null) throw new Error(NO_NODE);
    await this.#remotes.act(member, action);
  }

  async call(
    member: RemoteMember,
    method: CallMethod,
    args: readonly unknown[],
    timeoutMs: number,
  ): Promise<RemoteCallOutcome> {
    return this.#remotes?.call(member, method, args, timeoutMs) ?? { kind: 'unsent', reason: NO_NODE };
  }

  /** A voter through which this node can reach the named member. Null if they are expected to link directly. */
  between(name: string): RemoteMember | null {
    const { members = [], links = [] } = this.status ?? {};
    const id = members.find((member) => member.name === name)?.id;
    const isPeer = this.peers().some(({ memberId }) => memberId === id);
    if (isPeer || !this.#others().some(({ memberId }) => memberId === id)) return null;
    const voters = members.filter(({ kind, reachable }) => kind === 'voter' && reachable);
    return voters.find((voter) => links.some(({ memberId }) => memberId === voter.id)) ?? null;
  }

  /** A page of a member's stored trace, for checking the invariants. Null, or rejects, if it cannot be read. */
  async evidence(id: string, after: number): Promise<TracePage | null> {
    const page = await (this.#isOwn(id) ? this.tracePage(after, EVIDENCE) : this.#remoteEvidence(id, after));
    return page !== null && 'lines' in page ? page : null;
  }

  async #remoteEvidence(id: string, after: number): Promise<CallResponse> {
    const outcome = await this.call(
      { id, name: id },
      'trace.page',
      [after, ...EVIDENCE],
      EVIDENCE_TIMEOUT_MS,
    );
    return outcome.kind === 'answered' ? outcome.answer : null;
  }

  /**
   * A page of the trace of this tab's node, even if it has stopped. `request` is a `PageRequest`, or is ignored. Null if
   * the node keeps no trace.
   */
  async tracePage(after: number, request: readonly unknown[]): Promise<AnyPage | null> {
    const { OwnTrace } = await import('./own-trace.ts');
    const trace = (this.#trace ??= new OwnTrace());
    const { memberId, options } = this;
    if (memberId === null || this.isTakenOver) throw new Error(NO_NODE);
    return trace.page(after, request, (use) =>
      this.stoppedReason === null
        ? this.#chunksOfWorker(after, use)
        : trace.left(options.keys.clusterId, memberId, after, use),
    );
  }

  async #chunksOfWorker(after: number, use: ChunkUse): Promise<StoredChunks | null> {
    const asked = this.node.traceChunks(after, use).then((stored) => ({ stored }));
    const response = await this.within(TRACE_TIMEOUT_MS, asked);
    if (response === null) throw new Error(NO_RESPONSE);
    return response.stored;
  }

  #invoke(method: CallMethod, args: readonly unknown[]): Promise<CallResponse> {
    const [after, ...request] = args;
    if (method === 'trace.page' && typeof after === 'number' && typeof request[0] === 'string')
      return this.tracePage(after, request);
    return this.handlers.onCall(method, args);
  }

  /** The voters, and the learners whose tabs are connected. An absent learner leaves the stage. */
  get witnesses(): readonly MemberStatus[] {
    return this.members.filter(({ id, kind }) => kind === 'voter' || this.stateOf(id) !== null);
  }

  shareViolations(violations: readonly SharedViolation[], pages = this.mesh?.connectedPages() ?? []): void {
    if (violations.length === 0) return;
    for (const page of pages) this.mesh?.send(page, { type: 'violations', violations });
  }

  /** The members whose tabs run a consistency test or a lesson. */
  testers(): string[] {
    return this.#remotes?.testers() ?? [];
  }

  /** Sends this node's report to the other tabs at once. */
  tell(): void {
    this.#remotes?.tell();
  }

  reloadOthers(): void {
    for (const { page, memberId } of this.#findablePeers) {
      const canReload = memberId !== null && this.#remotes?.reportOf(memberId)?.canReload === true;
      if (canReload) this.mesh?.send(page, { type: 'reload' });
    }
  }

  /** Other devices stay in the old cluster while the signaling server is down, and so do sleeping tabs. */
  startOthersOver(secret: string): void {
    for (const { page } of this.#findablePeers) this.mesh?.send(page, { type: 'start-over', secret });
  }

  /** The tabs that would find this one again after a reload. Other devices need the signaling server for that. */
  get #findablePeers(): KnownPeer[] {
    return this.#knownPeers.filter(({ isLocal }) => isLocal || this.signaling.state === 'connected');
  }

  /** The page watches all nodes only while it is visible or a lesson is running. */
  setWatching(isWatching: boolean): void {
    this.#isWatching = isWatching;
    this.live.setWatching(isWatching);
    this.#remotes?.setWatching(isWatching);
    this.node.setSeen(isWatching).catch(nullIfGone);
  }

  /** Connects devices without a signaling server. */
  async pairing(): Promise<Pairing> {
    // Few pages connect without a signaling server, so that code is loaded on demand.
    const [mesh, { Pairing }] = await Promise.all([this.#opened, import('../pairing/pairing.ts')]);
    if (!(mesh instanceof Mesh) || this.stoppedReason !== null) throw new Error(NO_NODE);
    return (this.#pairing ??= new Pairing(this.options.keys, mesh));
  }

  /** Resolves once every other tab has sent a report or timed out. */
  async refreshOthers(): Promise<void> {
    await this.#remotes?.askNow();
  }

  /** A part of the state that this tab's node has applied. Throws if the node does not answer. */
  async excerpt(...query: Parameters<LabNodeApi['excerpt']>): Promise<StatesExcerpt> {
    if (this.stoppedReason !== null) throw new Error(NO_NODE);
    const asked = this.node.excerpt(...query);
    const excerpt = await this.within(EXCERPT_TIMEOUT_MS, asked);
    if (excerpt === null) throw new Error(NO_RESPONSE);
    return excerpt;
  }

  protected override onChange(): void {
    const { status } = this;
    this.#hasVoted ||=
      status?.members.some(({ id, kind }) => id === status.memberId && kind === 'voter') ?? false;
    if (status !== null) this.#remotes?.tellNews(this.#state);
    this.#wakeAtNews();
    this.options.onChange();
  }

  #wakeAtNews(): void {
    const { status } = this;
    if (status === null || !this.#isWatching) return;
    const { role, term, leader, members, detail } = status;
    const others = this.#drawn().map(({ memberId }) => memberId);
    const key = JSON.stringify([this.#state, role, term, leader, members, others, activityOf(detail)]);
    if (key !== this.#newsKey) this.live.wake();
    this.#newsKey = key;
  }

  /**
   * Whether this tab's node may miss changes in the cluster: it is not running, has no quorum, or faults are active.
   */
  get #isOutOfTouch(): boolean {
    return this.#state !== 'running' || this.status?.hasQuorum !== true || this.rules().length > 0;
  }

  #needsQuickPace(): boolean {
    const isWanted = this.handlers.showsHeartbeats() || this.handlers.runningTest() !== null;
    return this.#isOutOfTouch || isWanted || this.options.config.timing.heartbeatMs < MIN_IDLE_HEARTBEAT_MS;
  }

  #createMessages(): PageMessages {
    return {
      gatesLinks: true,
      onOpen: (mesh) => this.#open(mesh),
      onPeers: () => {
        this.#remotes?.onPages();
        this.#gossip?.onPages();
        const others = this.#others().map((other) => other.memberId);
        this.live.keep(others, this.isTakenOver ? null : this.memberId);
      },
      onConnected: (page) => {
        this.#gossip?.greet(page);
        this.#remotes?.greet(page);
        this.shareViolations(this.handlers.verdicts.shared, [page]);
      },
      onGreeted: (_page, memberId) => {
        if (this.hasCrashed && !this.isTakenOver && memberId === this.memberId) this.#giveMemberUp();
      },
      onMessage: (page, value, use) => {
        if (!isLabMessage(value)) return false;
        const message = parseLabMessage(value);
        if (message === null) this.connections.onRejected('control', `invalid control message from ${page}`);
        else this.#onMessage(page, message, use);
        return true;
      },
      onClose: () => {
        this.#onMesh(null);
        this.live.close();
        this.#remotes?.tellNews(this.#state);
        this.#remotes?.close();
      },
    };
  }

  #open(mesh: PageMesh): void {
    this.#onMesh(mesh);
    this.#remotes = new RemoteNodes({
      connectedPages: () => mesh.knownPeers().map(({ page }) => page),
      pageOf: (id) => mesh.knownPeers().find(({ memberId }) => memberId === id)?.page ?? null,
      send: (page, message) => mesh.send(page, message),
      refresh: () => this.refresh(),
      isIdle: () => this.live.isIdle,
      report: () => this.#report(),
      invoke: (method, args) => this.#invoke(method, args),
      onTestAbandoned: () => this.handlers.onTestAbandoned(),
    });
    this.#remotes.setWatching(this.#isWatching);
    const say = (page: string, message: LabMessage): boolean => mesh.send(page, message);
    this.#gossip = new FaultGossip(this.options.config.proxy.rules, {
      self: mesh.self,
      saved: new SavedFaults(this.options.platform.tabStorage, this.options.keys.clusterId),
      connectedPages: () => mesh.connectedPages(),
      allPages: () => mesh.knownPeers().map(({ page }) => page),
      send: (page, entries, token) => say(page, { type: 'rules', token, entries: [...entries] }),
      confirm: (page, token) => say(page, { type: 'rules-ack', token }),
      apply: async (rules) => {
        await this.node.setRules(rules).catch(nullIfGone); // the next run gets the rules
        this.live.wake();
        this.options.onChange();
      },
      onUnconfirmed: (pages) => {
        const text = `${pages.length} of the tabs did not confirm the fault rules: they may be frozen.`;
        this.options.onNotice({ level: 'warning', text });
      },
    });
    this.node.setRules(this.#gossip.rules()).catch(nullIfGone);
  }

  #onMessage(page: string, message: LabMessage, use: () => void): void {
    const memberId = this.#knownPeers.find((other) => other.page === page)?.memberId ?? null;
    switch (message.type) {
      case 'rules':
        // Apply the rules before using the link, so that no message crosses a partition.
        void this.#gossip?.receive(page, message.entries, message.token).then(use);
        return;
      case 'rules-ack':
        this.#gossip?.onConfirmed(page, message.token);
        return;
      case 'violations':
        this.handlers.verdicts.receive(message.violations);
        return;
      case 'reload':
        this.handlers.onReload();
        return;
      case 'start-over':
        this.handlers.onStartOver(message.secret);
        return;
      case 'ask':
        void this.#remotes?.onAsk(page);
        return;
      case 'report':
        if (memberId !== null) this.#onNodeReport(page, memberId, message);
        return;
      case 'call':
        void this.#remotes?.onCall(page, message);
        return;
      case 'answer':
        this.#remotes?.onResponse(message);
        return;
      case 'watch':
        void this.live.onWatch(page, message);
        return;
      case 'live':
        if (memberId !== null) this.live.onLive(memberId, message);
    }
  }

  #onNodeReport(page: string, memberId: string, report: RemoteNodeReport): void {
    const before = this.#remotes?.reportOf(memberId);
    this.#remotes?.onReport(page, memberId, report);
    if (!this.#isWatching || (before?.state === report.state && before.test === report.test)) return;
    this.live.wake();
    this.options.onChange();
  }

  /**
   * Releases a crashed member that a newly opened tab has taken over. This page reconnects with an id that belongs to
   * no member, because two pages would otherwise send conflicting reports for the same one.
   */
  #giveMemberUp(): void {
    this.markStopped(
      'A crash was injected, and another tab has taken over this member. Restart to join as another member.',
    );
    this.isTakenOver = true;
    this.connections.reopen(this.options.platform.createSecret());
    this.live.setWatching(this.#isWatching);
    this.options.onChange();
  }

  #createLive(): LiveFeed {
    return new LiveFeed({
      lastSeen: new LastSeen(this.options.platform.tabStorage, this.options.keys.clusterId),
      verdicts: this.handlers.verdicts,
      isOutOfTouch: () => this.#isOutOfTouch,
      snapshot: () => (this.stoppedReason === null ? this.status : null),
      watch: (after, limit, known) =>
        this.within(WATCH_TIMEOUT_MS, this.node.watchEvents(after, limit, known).catch(nullIfGone)),
      others: () => this.#drawn(),
      faultsOf: (memberId) => this.#faultsOf(memberId),
      needsQuickPace: () => this.#needsQuickPace(),
      send: (page, message) => this.mesh?.send(page, message) ?? false,
      onChange: () => this.options.onChange(),
      onRejected: (reason) => this.connections.onRejected('trace', reason),
    });
  }

  #faultsOf(memberId: string): NodeFaults {
    const name = this.members.find(({ id }) => id === memberId)?.name ?? null;
    const rules = this.rules().flatMap((rule) => (concerns(rule, name) ? rule.id : []));
    return { isPaused: this.stateOf(memberId) === 'paused', rules };
  }

  /** The members whose tabs are other tabs of this browser. */
  neighbours(): string[] {
    const local = this.#knownPeers.filter(({ isLocal }) => isLocal);
    return local.flatMap(({ memberId }) => memberId ?? []);
  }

  get #knownPeers(): readonly KnownPeer[] {
    return this.mesh?.knownPeers() ?? [];
  }

  /** The members whose pages are connected, directly or through others. */
  #others(): { page: string; memberId: string }[] {
    return this.#knownPeers.flatMap(({ page, memberId }) => (memberId === null ? [] : [{ page, memberId }]));
  }

  otherObservers(): number {
    return this.status?.isFull === true ? this.#others().length - this.#drawn().length : 0;
  }

  /** The other members in the diagram. Observers are only counted, because there may be hundreds. */
  #drawn(): { page: string; memberId: string }[] {
    const { isFull = false, members = [] } = this.status ?? {};
    const others = this.#others();
    if (!isFull) return others;
    const ids = new Set(members.map(({ id }) => id));
    return others.filter(({ memberId }) => ids.has(memberId));
  }

  #report(): RemoteNodeReport {
    const traffic = [...(this.status?.traffic ?? [])];
    const device = describeDevice(navigator);
    const test = this.handlers.runningTest();
    const sight = this.handlers.sight();
    const canReload = this.handlers.canReload();
    return {
      type: 'report',
      state: this.#state,
      traffic,
      test,
      device,
      sight,
      canReload,
      ...this.#paths,
    };
  }

  get #paths(): ReportedPaths {
    const paths: ReportedPaths['paths'] = {};
    const direct: string[] = [];
    for (const { memberId, link } of this.peers()) {
      if (memberId === null || link === null) continue;
      if (link.path === 'direct') direct.push(memberId);
      else paths[memberId] = link.path;
    }
    return { paths, direct: hasWebRtc() ? direct : null };
  }

  get #state(): RemoteNodeReport['state'] {
    if (this.stoppedReason !== null) return 'stopped';
    return this.status?.paused === true ? 'paused' : 'running';
  }
}
