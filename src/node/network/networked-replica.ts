import type { NodeConfig } from '../../shared/config/node-config.ts';
import type { MemberId } from '../../core/common/ids.ts';
import type { Message } from '../../core/message.ts';
import { allMembers, findMember } from '../../core/raft/configuration.ts';
import { joinRejection } from '../../core/raft/membership.ts';
import { versionInForce } from '../../core/raft/cluster-versions.ts';
import { timeoutsFor } from '../../core/raft/pace.ts';
import { hearsQuorum } from '../../core/raft/replication.ts';
import { configurationInForce, isFull, snapshotIndex } from '../../core/raft/state.ts';
import { createRandom } from '../../core/common/random.ts';
import type { DriverEvent } from '../driver/driver.ts';
import { Comeback } from '../driver/comeback.ts';
import { FullDisks } from '../driver/full-disks.ts';
import { Pinger } from '../round-trips/pinger.ts';
import { slowestRoundTripMs, writeRoundTripMs } from '../round-trips/round-trips.ts';
import type { Storage, StorageError } from '../storage/storage.ts';
import { WITHOUT_STAMPS, type LinkStamps } from '../transport/stamps.ts';
import type { NodeNotice, NodeStatus, Role } from '../contract/contract.ts';
import { createReplica, createState, type Replica, type NodeHooks } from '../replica/replica.ts';
import { Download } from './download.ts';
import type { ExtensionHooks, Instrumentation, NodeExtension } from './extensions.ts';
import { LinkTable } from './links.ts';
import { loadState, type Loaded } from '../replica/load-state.ts';
import { LocalReads, type NewerData } from '../operations/local-reads.ts';
import { NodeOperations } from '../operations/node-operations.ts';
import { raftOptions } from '../replica/options.ts';
import { takeBootstrapState, type BootstrapState } from '../replica/bootstrap-state.ts';
import type { QuotaState } from '../space/space.ts';
import type { WorkerPlatform } from '../platform/platform.ts';
import { roleOf } from '../contract/role.ts';
import { Subscriptions } from '../operations/subscriptions.ts';
import type { MarkAt } from '../operations/watches.ts';
import { TransferMonitor } from './transfer-monitor.ts';
import { WriteAdmission } from './write-admission.ts';

const PING_PERIOD_MS = 1000;
const SILENCE_MS = 3000;
const MAX_PAUSED_MESSAGES = 10_000;

export interface RunningParts {
  readonly platform: WorkerPlatform;
  readonly clusterId: string;
  readonly memberId: MemberId;
  readonly config: NodeConfig;
  readonly storage: Storage;
  readonly links: MessagePort;
  /** The log index up to which the tab has shown data. Local reads do not use this replica until it reaches it. */
  readonly shownIndex?: number;
  /** Something in `status` may have changed. */
  onChange(): void;
  onNotice?(notice: NodeNotice): void;
}

/** Connects a `Replica` to other nodes through peer links, and reports its status. */
export class NetworkedReplica<S = never> {
  readonly core: Replica;
  readonly operations: NodeOperations;
  readonly subscriptions: Subscriptions;
  readonly pinger: Pinger;
  readonly #links: LinkTable<S>;
  readonly #admission: WriteAdmission;
  readonly #transfers: TransferMonitor;
  readonly #download: Download;
  readonly #localReads: LocalReads;
  readonly #fullDisks: FullDisks;
  readonly #comeback: Comeback;
  readonly #hooks: ExtensionHooks | null = null;
  readonly #counters = new Map<string, number>();
  /** The device time (`deviceNow`) of the last heartbeat or append from a leader. */
  #ledAt: number;
  #wasAway = false;
  /** The commit index when a parent first sent entries. An observer has joined once it has applied that index. */
  #joinedAt: number | null = null;
  #quota: QuotaState | null = null;

  static async start<S = never>(
    parts: RunningParts,
    instruments: Instrumentation<S> | null = null,
    extension: NodeExtension | null = null,
  ): Promise<NetworkedReplica<S>> {
    const { limits, inShortTasks } = parts.platform;
    const state = createState(instruments?.createMachine, limits.historyChanges);
    const loaded = await loadState(parts.storage, state, inShortTasks);
    const newer = extension && (await extension.findNewerData(loaded.stored));
    return new NetworkedReplica(parts, loaded, newer, instruments, extension);
  }

  private constructor(
    private readonly parts: RunningParts,
    loaded: Loaded,
    newer: NewerData | null,
    private readonly instruments: Instrumentation<S> | null,
    private readonly extension: NodeExtension | null,
  ) {
    const { memberId, platform } = parts;
    const { clock } = platform;
    this.#ledAt = clock.deviceNow();
    this.#links = this.#createLinks();
    const send = (message: Message): void => {
      if (instruments === null) this.#links.send(message, null);
      else instruments.send(message);
    };
    const run = platform.randomSeed();
    this.core = this.#createCore(loaded, run, send);
    this.#comeback = new Comeback(this.core.raft, this.core.driver);
    this.#fullDisks = new FullDisks({
      clock,
      pingAll: () => this.pinger.pingAll(),
      onChange: () => this.#onFullDisks(),
    });
    this.pinger = new Pinger(
      { id: memberId, periodMs: PING_PERIOD_MS, silenceMs: SILENCE_MS },
      clock,
      (ping) => send(this.#fullDisks.marked(ping)),
    );
    const { core, pinger } = this;
    const flow = { ...core, clock, pinger, linkTo: (member: MemberId) => this.#links.linkTo(member) };
    this.#admission = new WriteAdmission(flow);
    this.#transfers = new TransferMonitor({
      ...flow,
      sessions: [core.session, core.sideSession],
      admission: this.#admission,
      onMemberProgress: (member, since) => this.#hooks?.onProgress(member, since) === true,
      onProgress: (since) => this.subscriptions.onProgress(since),
    });
    this.#download = new Download(clock, core.raft);
    this.pinger.onEstimate = () => this.#followRoundTrips();
    this.#hooks = extension && this.#attach(extension, run, send);
    const isJoining = (): boolean => this.#role() === 'joining';
    const markAt: MarkAt = (revision) => this.#hooks?.markAt(revision);
    const localReads = new LocalReads(
      {
        ...core,
        clock,
        shownIndex: parts.shownIndex ?? 0,
        markAt,
        isJoining,
        onChange: () => parts.onChange(),
      },
      newer,
    );
    this.#localReads = localReads;
    this.operations = new NodeOperations({
      ...this.core,
      clock,
      follow: instruments?.follow ?? null,
      invoke: instruments?.invoke,
      localReads,
    });
    this.subscriptions = new Subscriptions(
      this.core,
      clock,
      () => isJoining() || localReads.isBehind,
      markAt,
      () => localReads.fallback,
      (ms) => this.#links.hasNewLink(ms),
    );
  }

  #attach(extension: NodeExtension, run: number, send: (message: Message) => void): ExtensionHooks {
    const { core, pinger } = this;
    const admission = this.#admission;
    const isBusy = (): boolean => !this.#transfers.isIdle || !admission.isIdle || this.#fullDisks.isAnyFull;
    const hooks = extension.attach({ core, pinger, links: this.#links, admission, run, send, isBusy });
    this.#links.guard = hooks.guard;
    return hooks;
  }

  #createCore(loaded: Loaded, run: number, send: (message: Message) => void): Replica {
    const { instruments, extension } = this;
    const { memberId, config, storage, platform } = this.parts;
    const { clock, limits } = platform;
    const { maxMembers, maxChildren } = limits;
    return createReplica({
      ...loaded,
      storage,
      send,
      clock,
      offerWrite: (...write) => this.#admission.offer(...write),
      inShortTasks: platform.inShortTasks,
      maxPausedMessages: MAX_PAUSED_MESSAGES,
      roundTripMs: () => writeRoundTripMs(this.core.raft, this.pinger),
      provenRoundTripMs: () => writeRoundTripMs(this.core.raft, this.pinger, 'provenMs'),
      options: {
        ...raftOptions(memberId, config, instruments?.seed ?? 1, extension?.profile),
        maxMembers,
        maxChildren,
      },
      limits,
      random: createRandom(run),
      ...(instruments?.registers && { registers: instruments.registers }),
      rules: (raft) => ({ ...extension?.rules(raft, run), ...instruments?.rules?.(raft) }),
      observe: (raft) =>
        this.#observe(instruments?.observe(raft, (...sent) => this.#links.send(...sent)) ?? {}),
    });
  }

  #createLinks(): LinkTable<S> {
    const { instruments } = this;
    const { platform, clusterId, memberId, links } = this.parts;
    // Without instruments, `S` is `never`: messages have no stamps, so `WITHOUT_STAMPS` is sufficient.
    const createStamps = instruments?.createStamps ?? ((): LinkStamps<S> => WITHOUT_STAMPS);
    return new LinkTable<S>(platform, clusterId, memberId, links, createStamps, {
      onMessage: (message, stamp) => this.#onMessage(message, stamp),
      onLinks: (linked) => {
        this.#hooks?.onNetworkChange();
        this.pinger.setLinks(linked);
        this.core.driver.setLinks(linked);
        this.#hooks?.onLinks(linked);
        instruments?.onLinks(linked);
      },
      onFrame: (bytes) => this.#download.onFrame(bytes),
      onTransfer: () => {
        this.#transfers.start();
        if (!this.#admission.isIdle) platform.clock.soon(() => this.#admission.review());
      },
      onHint: (hint) => this.#hooks?.onHint(hint),
      onCapabilities: (member, { level }) => this.core.driver.setMemberVersion(member, level),
      onProbe: (member) => {
        this.#hooks?.onNetworkChange();
        void this.pinger.ping(member, SILENCE_MS);
      },
      hasLeases: () => this.core.machine.nextEndMs !== null,
      roundTripMs: (member) => this.pinger.typicalMs(member),
      onRejected: (reason) => this.#rejected('frames', reason),
    });
  }

  /**
   * A string that changes with the node's role, leader, members, links or running state. When it changes, the worker
   * reports the status to the page immediately.
   */
  get urgentStatusKey(): string {
    const { raft, driver } = this.core;
    const { role, leader } = raft;
    const removed = raft.membership.isRemoved;
    const { parent } = raft.observers;
    const { index } = configurationInForce(raft);
    const { isPaused, stoppedReason } = driver;
    return `${role} ${leader} ${parent?.id} ${parent?.route.leader} ${removed} ${index} ${this.#links.openCount} ${isPaused} ${stoppedReason === null} ${this.#localReads.fallback === null}`;
  }

  status(): NodeStatus {
    const { raft, driver, session, sideSession } = this.core;
    const { memberId } = this.parts;
    const members = allMembers(configurationInForce(raft).configuration);
    const fullMembers = this.#fullDisks.others.flatMap((id) => this.nameOf(id) ?? []);
    const removed = raft.membership.isRemoved && this.#hooks?.isOutdated !== true;
    return {
      memberId,
      name: this.nameOf(memberId),
      role: this.#role(),
      term: raft.term,
      leader: this.#leader(),
      hasQuorum: raft.leadership === null ? raft.leader !== null : hearsQuorum(raft, raft.leadership),
      commitIndex: raft.commitIndex,
      appliedIndex: raft.appliedIndex,
      lastIndex: raft.log.lastIndex,
      snapshotIndex: snapshotIndex(raft),
      members: members.map((member) => ({
        ...member,
        reachable: member.id === memberId || this.pinger.isReachable(member.id),
      })),
      links: this.#links.views((member) => this.pinger.roundTripMs(member)),
      paused: driver.isPaused,
      removed,
      removedWhileAway: removed && this.#wasAway,
      joinRefusal: joinRejection(raft),
      ...this.#arrival(),
      ...(this.#localReads.fallback !== null && { usesFallback: true }),
      isFull: isFull(raft),
      parent: raft.observers.parent?.id ?? null,
      stoppedReason: driver.stoppedReason ?? (removed ? REMOVED : null),
      ...(driver.stopCode !== null && { stopCode: driver.stopCode }),
      canRestart: driver.canRestart && !removed,
      ...(this.#quota !== null && { room: this.#quota }),
      ...(fullMembers.length > 0 && { fullMembers }),
      ...(this.instruments === null && {
        stateBytes: this.stateBytes,
        resent: session.resent + sideSession.resent,
      }),
      level: versionInForce(raft),
      counters: Object.fromEntries(this.#counters),
    };
  }

  bootstrapState(): BootstrapState | null {
    return takeBootstrapState(this.core);
  }

  nameOf(id: MemberId): string | null {
    return findMember(configurationInForce(this.core.raft).configuration, id)?.name ?? null;
  }

  /** The size of the replicated state. */
  get stateBytes(): number {
    return this.core.machine.bytes;
  }

  /** Increments a counter and returns its new value. */
  count(what: string): number {
    const count = (this.#counters.get(what) ?? 0) + 1;
    this.#counters.set(what, count);
    return count;
  }

  /** Stops the node, because the browser has closed its storage. */
  fail(error: StorageError): void {
    this.core.driver.fail(error);
  }

  /**
   * Records the state of the storage quota. While it is `short`, this is called repeatedly, and each call requests a
   * snapshot to free the space of deleted keys.
   */
  setQuota(quota: QuotaState): void {
    this.#quota = quota;
    this.#fullDisks.setOwn(quota === 'short');
    if (quota === 'short') this.core.driver.compact();
    this.parts.onChange();
  }

  #onFullDisks(): void {
    const { isAnyFull } = this.#fullDisks;
    this.core.driver.setDiskShort(isAnyFull);
    this.core.registers?.setDiskShort(isAnyFull);
    this.parts.onChange();
  }

  /** Resolves once links and storage are released. */
  async close(): Promise<void> {
    this.#hooks?.close();
    this.pinger.close();
    this.#fullDisks.close();
    this.#links.close();
    this.#transfers.close();
    this.subscriptions.close();
    this.core.lease.close();
    if (this.extension?.flushesOnClose === true) await this.core.driver.flush();
    await this.core.driver.close('The tab has ended this node.');
  }

  #onMessage(message: Message, stamp: S | null): void {
    this.instruments?.onReceived(message, stamp);
    if (this.#hooks?.intercept(message) === true) return;
    if (message.type === 'ping' || message.type === 'pong') {
      this.pinger.receive(message);
      // Accept full-disk reports only from members, so that an observer or a joining tab cannot block writes.
      if (this.nameOf(message.from) !== null) this.#fullDisks.receive(message);
      return;
    }
    this.pinger.heard(message.from);
    this.#noteAbsence(message);
    if (message.type === 'appendRequest' && message.route) this.#joinedAt ??= message.commitIndex;
    this.#download.onMessage(message);
    this.core.receive(message);
    this.#comeback.onMessage(message);
  }

  #followRoundTrips(): void {
    const { raft, driver } = this.core;
    const ms = Math.round(slowestRoundTripMs(raft, this.pinger));
    if (timeoutsFor(raft.options, ms)[0] !== raft.election.timeoutRange[0]) driver.setRoundTrip(ms);
  }

  /**
   * Detects whether this node was removed for being absent too long, rather than by a user. If so, it rejoins as a new
   * member. Absence is measured by the device's clock, because ticks stop during sleep.
   */
  #noteAbsence({ type }: Message): void {
    const now = this.parts.platform.clock.deviceNow();
    const { removeLearnerMs } = this.parts.config.timing;
    if (type === 'removedNotice' && !this.core.raft.membership.isRemoved)
      this.#wasAway = removeLearnerMs !== null && now - this.#ledAt >= removeLearnerMs;
    else if (type === 'heartbeat' || type === 'appendRequest') this.#ledAt = now;
  }

  /** Adds this node's own handlers to the hooks of the instruments. */
  #observe(hooks: NodeHooks): NodeHooks {
    return {
      storage: (storage) => hooks.storage?.(storage) ?? storage,
      ...(hooks.onStep && { onStep: (inputs, effects) => hooks.onStep?.(inputs, effects) }),
      ...(hooks.onRegisterStep && { onRegisterStep: hooks.onRegisterStep }),
      onEvent: (event) => {
        hooks.onEvent?.(event);
        this.#onEvent(event);
      },
      onTurn: () => {
        const write = this.#hooks?.takeNewWrite();
        if (write) this.subscriptions.postSeen(write);
        this.#admission.onTurn();
        this.#hooks?.onTurn();
        this.#localReads.onTurn();
        this.subscriptions.showEarlyCopy();
        this.parts.onChange();
      },
      onStop: (reason) => {
        hooks.onStop?.(reason);
        this.parts.onChange();
      },
    };
  }

  #onEvent(event: DriverEvent): void {
    if (event.kind === 'refused') this.#rejected('messages', `${event.what}: ${event.reason}`);
    if (event.kind === 'quorum-lost') this.#comeback.onQuorumLost(event.term);
    if (event.kind === 'overflow') this.count('overflows');
  }

  /** Counts every rejection. The instruments report only the first, because a broken peer would flood the notices. */
  #rejected(what: 'frames' | 'messages', reason: string): void {
    const isFirst = this.count(`refused-${what}`) === 1;
    this.instruments?.onRejected(what, reason, isFirst);
    this.parts.onChange();
  }

  /** The leader's name. An observer learns the leader from its parent, to which it forwards its operations. */
  #leader(): string | null {
    const { leader } = this.core.raft;
    const { parent } = this.core.raft.observers;
    const id = parent === null ? leader : parent.route.leader;
    return id === null ? null : this.nameOf(id);
  }

  #arrival(): Pick<NodeStatus, 'arriving'> {
    const { leader } = this.core.raft;
    if (leader === null || !this.pinger.isReachable(leader)) return {};
    const { progress, isLong } = this.#download;
    if (this.#role() === 'joining') return { arriving: progress ?? 'entries' };
    return progress !== null && isLong ? { arriving: progress } : {};
  }

  #role(): Role {
    const { raft, driver } = this.core;
    if (this.#hooks?.isAbandoned === true) return 'joining';
    const role = driver.stoppedReason === null ? roleOf(raft) : 'stopped';
    if (role === 'stopped' || raft.role !== 'follower' || raft.observers.parent === null) return role;
    return raft.appliedIndex >= (this.#joinedAt ?? Infinity) ? 'observer' : 'joining';
  }
}

const REMOVED =
  'This member was removed from the cluster. Wipe its storage to rejoin as a new member, or close the tab.';
