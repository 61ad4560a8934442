import type { NodeConfig } from '../../config/node-config.ts';
import { ANCESTORS_KEY, GUEST_KEYS_KEY } from '../../core/kv/reserved.ts';
import type { MemberId } from '../../core/common/ids.ts';
import { FULL_DISK_VERSION } from '../../core/common/cluster-version.ts';
import type { Message } from '../../core/message.ts';
import { allMembers, findMember } from '../../core/raft/configuration.ts';
import { joinRejection } from '../../core/raft/membership.ts';
import { versionInForce, versionOf } from '../../core/raft/cluster-versions.ts';
import { timeoutsFor } from '../../core/raft/pace.ts';
import { hearsQuorum } from '../../core/raft/replication.ts';
import { configurationInForce, isFull, snapshotIndex, type Raft } from '../../core/raft/state.ts';
import { createRandom } from '../../core/common/random.ts';
import type { DriverEvent } from '../../runtime/driver/driver.ts';
import { Comeback } from '../../runtime/driver/comeback.ts';
import { FullDisks } from '../../runtime/driver/full-disks.ts';
import type { createRest, Rest } from '../../runtime/rest/rest.ts';
import { Pinger } from '../../runtime/round-trips/pinger.ts';
import { slowestRoundTripMs, writeRoundTripMs } from '../../runtime/round-trips/round-trips.ts';
import type { Storage, StorageError } from '../../storage/common/storage.ts';
import { WITHOUT_STAMPS, type LinkStamps } from '../../transport/stamps.ts';
import type { CopyCalls, NodeApi, NodeNotice, NodeStatus, Role } from '../contract/contract.ts';
import { createCopyCalls } from '../copies/copy-calls.ts';
import { CopyGuard } from '../copies/copy-guard.ts';
import { firstEntryOf } from '../copies/marks.ts';
import { StoredCopies } from '../copies/stored-copies.ts';
import { Departures } from './departures.ts';
import {
  createReplica,
  createState,
  type Replica,
  type CreateMachine,
  type NodeHooks,
  type NodeParts,
} from '../replica/replica.ts';
import { Download } from './download.ts';
import { LinkTable } from './links.ts';
import { loadState, type Loaded } from '../replica/load-state.ts';
import { NodeOperations } from '../operations/node-operations.ts';
import type { Follow } from '../operations/page-write.ts';
import { raftOptions } from '../replica/options.ts';
import { takeBootstrapState, type BootstrapState } from '../replica/bootstrap-state.ts';
import type { QuotaState } from '../space/space.ts';
import type { WorkerPlatform } from '../platform/platform.ts';
import { roleOf } from '../contract/role.ts';
import { Subscriptions } from '../operations/subscriptions.ts';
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
  /** As in `StartOptions`. */
  readonly shownIndex?: number;
  /** Absent: this node never becomes quiescent. The lab's worker leaves that code out. */
  readonly createRest?: typeof createRest;
  /** Something in `status` may have changed. */
  onChange(): void;
  onNotice?(notice: NodeNotice): void;
}

/**
 * Extends the lab's nodes with faults, traces and registers. An app's node has no extension, so nothing outside it
 * can disturb or read it. `S` is the type of the stamp on each message.
 */
export interface NodeExtension<S> extends Pick<NodeParts, 'registers' | 'rules'> {
  readonly createMachine?: CreateMachine;
  /** The seed of the core's randomness. Each member mixes its own id into it. */
  readonly seed: number;
  readonly createStamps: () => LinkStamps<S>;
  /** Called once the core exists. `deliver` puts a message on its link. It returns false if it cannot. */
  observe(raft: Raft, deliver: (message: Message, stamp: S | null) => boolean): NodeHooks;
  readonly follow: Follow | null;
  /** Receives every message that the node sends, and is responsible for its delivery. */
  send(message: Message): void;
  onReceived(message: Message, stamp: S | null): void;
  onLinks(linked: readonly MemberId[]): void;
  /** A frame or message from another tab was dropped. `isFirst`: it is the first of its kind. */
  onRejected(what: 'frames' | 'messages', reason: string, isFirst: boolean): void;
}

/** A node with real links, and its status. */
export class NetworkedReplica<S = never> {
  readonly core: Replica;
  readonly operations: NodeOperations;
  readonly subscriptions: Subscriptions;
  readonly pinger: Pinger;
  readonly #links: LinkTable<S>;
  readonly #admission: WriteAdmission;
  readonly #transfers: TransferMonitor;
  readonly #download: Download;
  readonly #fullDisks: FullDisks;
  readonly #comeback: Comeback;
  /** Null: this node treats its members as servers. */
  readonly #departures: Departures | null = null;
  /** Null whenever `#departures` is null. */
  readonly copyCalls: CopyCalls | null = null;
  readonly #rest: Rest | undefined;
  readonly #copies: StoredCopies | null = null;
  readonly #counters = new Map<string, number>();
  /** When a leader was last heard from (`deviceNow`). */
  #ledAt: number;
  #wasAway = false;
  /** What was committed when a parent first sent entries. An observer has joined once it has applied that. */
  #joinedAt: number | null = null;
  #quota: QuotaState | null = null;

  static async start<S = never>(
    parts: RunningParts,
    extension: NodeExtension<S> | null = null,
  ): Promise<NetworkedReplica<S>> {
    const { limits, inShortTasks } = parts.platform;
    const state = createState(extension?.createMachine, limits.historyChanges);
    return new NetworkedReplica(parts, await loadState(parts.storage, state, inShortTasks), extension);
  }

  private constructor(
    private readonly parts: RunningParts,
    loaded: Loaded,
    private readonly extension: NodeExtension<S> | null,
  ) {
    const { memberId, clusterId, config, platform } = parts;
    const { clock } = platform;
    this.#ledAt = clock.deviceNow();
    this.#links = this.#createLinks();
    const send = (message: Message): void => {
      if (extension === null) this.#links.send(message, null);
      else extension.send(message);
    };
    const run = platform.randomSeed();
    this.core = this.#createCore(loaded, run, send);
    this.#comeback = new Comeback(this.core.raft, this.core.driver);
    this.#fullDisks = new FullDisks({
      clock,
      readsReports: (member) => versionOf(this.core.raft, member) >= FULL_DISK_VERSION,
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
      isAdmitting: () => !this.#admission.isIdle,
      onProgress: () => this.subscriptions.onProgress(),
    });
    this.#download = new Download(clock, core.raft);
    this.pinger.onEstimate = () => this.#followRoundTrips();
    if (config.voting !== undefined) {
      const guard = new CopyGuard({ ...core, clock, run, onChange: () => this.#links.review() });
      const copies = new StoredCopies(platform, clusterId, config.storage.kind);
      this.#copies = copies;
      this.#links.guard = guard;
      this.copyCalls = createCopyCalls(this, guard, copies, platform);
      this.#departures = new Departures({ ...parts, core, pinger, copies, history: guard.own });
      this.#rest = parts.createRest?.({
        ...core,
        clock,
        pinger,
        send,
        canRest: (member) => this.#links.capabilitiesOf(member)?.rests === true,
        isNeeded: () =>
          !this.#transfers.isIdle ||
          !this.#admission.isIdle ||
          this.#fullDisks.isAnyFull ||
          this.#departures?.isFlaky === true,
      });
    }
    const isBehind = (): boolean => core.raft.appliedIndex < (parts.shownIndex ?? 0);
    this.operations = new NodeOperations({
      ...this.core,
      clock,
      follow: extension?.follow ?? null,
      isBehind,
    });
    this.subscriptions = new Subscriptions(
      this.core,
      clock,
      () => this.#role() === 'joining' || isBehind(),
      (revision) => this.#links.guard?.own.runAt(revision),
    );
  }

  #createCore(loaded: Loaded, run: number, send: (message: Message) => void): Replica {
    const { extension } = this;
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
      options: { ...raftOptions(memberId, config, extension?.seed ?? 1), maxMembers, maxChildren },
      limits,
      random: createRandom(run),
      ...(extension?.registers && { registers: extension.registers }),
      rules: (raft) => ({
        ...(config.voting !== undefined && { firstEntry: () => firstEntryOf(raft(), run) }),
        allowedAbsenceTicks: (usual) => this.#departures?.keepers.allowedAbsenceTicks(usual) ?? usual,
        ...extension?.rules?.(raft),
      }),
      observe: (raft) =>
        this.#observe(extension?.observe(raft, (...sent) => this.#links.send(...sent)) ?? {}),
    });
  }

  #createLinks(): LinkTable<S> {
    const { extension } = this;
    const { platform, clusterId, memberId, links } = this.parts;
    // A stamp of type `never` cannot exist, so a node without an extension never writes or reads one.
    const createStamps = extension?.createStamps ?? ((): LinkStamps<S> => WITHOUT_STAMPS);
    return new LinkTable<S>(platform, clusterId, memberId, links, createStamps, {
      onMessage: (message, stamp) => this.#onMessage(message, stamp),
      onLinks: (linked) => {
        this.#rest?.wake();
        this.pinger.setLinks(linked);
        this.core.driver.setLinks(linked);
        this.#departures?.onLinks(linked);
        extension?.onLinks(linked);
      },
      onFrame: (bytes) => this.#download.onFrame(bytes),
      onTransfer: () => {
        this.#transfers.start();
        if (!this.#admission.isIdle) platform.clock.soon(() => this.#admission.review());
      },
      onHint: (hint) => {
        this.#rest?.wake();
        this.#departures?.onHint(hint);
      },
      onSeen: (member, write) => {
        if (member === memberId) this.#links.guard?.own.setSeen(write);
        else this.#copies?.seen.set(member, write);
      },
      onCapabilities: (member, { level, observers = false, batches }) =>
        this.core.driver.setMemberVersion(member, level, observers, batches),
      onProbe: (member) => {
        this.#rest?.wake();
        void this.pinger.ping(member, SILENCE_MS);
      },
      roundTripMs: (member) => this.pinger.typicalMs(member),
      onRejected: (reason) => this.#rejected('frames', reason),
    });
  }

  /**
   * Changes when the role, leader, members, links or state of the node change. The page hears of such a change at
   * once.
   */
  get urgentStatusKey(): string {
    const { raft, driver } = this.core;
    const { role, leader } = raft;
    const removed = raft.membership.isRemoved;
    const { parent } = raft.observers;
    const { index } = configurationInForce(raft);
    const { isPaused, stoppedReason } = driver;
    return `${role} ${leader} ${parent?.id} ${parent?.route.leader} ${removed} ${index} ${this.#links.openCount} ${isPaused} ${stoppedReason === null} ${this.#departures?.version}${this.#hasGuestKeys ? ' door' : ''}`;
  }

  get #hasGuestKeys(): boolean {
    return this.core.values.item(GUEST_KEYS_KEY) !== null;
  }

  status(): NodeStatus {
    const { raft, driver } = this.core;
    const { memberId } = this.parts;
    const members = allMembers(configurationInForce(raft).configuration);
    const fullMembers = this.#fullDisks.others.flatMap((id) => this.nameOf(id) ?? []);
    const copies = this.#links.guard?.status ?? null;
    const ancestors = this.core.values.get(ANCESTORS_KEY);
    // Raft treats a node with an abandoned replica as removed, although the cluster has not removed it.
    const removed = raft.membership.isRemoved && copies?.isOutdated !== true;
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
      // With a voting policy, the cluster removes members automatically, and users cannot.
      removedWhileAway: removed && (this.#wasAway || this.#departures !== null),
      joinRefusal: joinRejection(raft),
      ...this.#arrival(),
      isFull: isFull(raft),
      parent: raft.observers.parent?.id ?? null,
      stoppedReason: driver.stoppedReason ?? (removed ? REMOVED : null),
      ...(driver.stopCode !== null && { stopCode: driver.stopCode }),
      canRestart: driver.canRestart && !removed,
      ...(this.#quota !== null && { room: this.#quota }),
      ...(fullMembers.length > 0 && { fullMembers }),
      ...(this.#departures !== null && { voting: this.#departures.status() }),
      ...(this.extension === null && { stateBytes: this.stateBytes, resent: this.core.session.resent }),
      ...(copies !== null && { copies }),
      ...this.#departures?.partedSiblings,
      ...(ancestors !== null && { ancestors }),
      ...(this.#links.guard?.own.hasLostWrite === true && { hasLostWrite: true }),
      ...(this.#hasGuestKeys && { hasGuestKeys: true }),
      level: versionInForce(raft),
      counters: Object.fromEntries(this.#counters),
    };
  }

  bootstrapState(): BootstrapState | null {
    return takeBootstrapState(this.core);
  }

  readonly handOver: NodeApi['handOver'] = async (...given) => this.#departures?.handOver(...given) ?? null;

  nameOf(id: MemberId): string | null {
    return findMember(configurationInForce(this.core.raft).configuration, id)?.name ?? null;
  }

  /** The size of the replicated state. */
  get stateBytes(): number {
    return this.core.machine.bytes;
  }

  /** Returns the new count. */
  count(what: string): number {
    const count = (this.#counters.get(what) ?? 0) + 1;
    this.#counters.set(what, count);
    return count;
  }

  /** Stops the node, because the browser has closed its storage. */
  fail(error: StorageError): void {
    this.core.driver.fail(error);
  }

  /** Called repeatedly while the quota is short. A snapshot then frees the space of deleted keys. */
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
    this.#rest?.close();
    this.#departures?.close();
    this.pinger.close();
    this.#fullDisks.close();
    this.#links.close();
    this.#transfers.close();
    this.subscriptions.close();
    this.core.lease.close();
    // Without its commit index, this copy would let a restored leader overwrite its last writes.
    if (this.#departures !== null) await this.core.driver.flush();
    await this.core.driver.close('The tab has ended this node.');
  }

  #onMessage(message: Message, stamp: S | null): void {
    this.extension?.onReceived(message, stamp);
    if (this.#rest?.receive(message) === true) return;
    if (message.type === 'ping' || message.type === 'pong') {
      this.pinger.receive(message);
      // The full disk of an observer, or of a tab that waits to be added, blocks no writes.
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
   * The leader removes learners that stay away. A node that slept that long was not removed by a user, so it returns as
   * a new member. Sleep stops the ticks, so this compares the device's clock times.
   */
  #noteAbsence({ type }: Message): void {
    const now = this.parts.platform.clock.deviceNow();
    const { removeLearnerMs } = this.parts.config.timing;
    if (type === 'removedNotice' && !this.core.raft.membership.isRemoved)
      this.#wasAway = removeLearnerMs !== null && now - this.#ledAt >= removeLearnerMs;
    else if (type === 'heartbeat' || type === 'appendRequest') this.#ledAt = now;
  }

  /** Adds this node's own handlers to the extension's hooks. */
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
        const write = this.#links.guard?.own.takeNewWrite();
        if (write) this.subscriptions.postSeen(write);
        this.#admission.onTurn();
        this.#departures?.onTurn();
        this.#rest?.onTurn();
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

  /** Counts every rejection. The extension reports only the first, because a broken peer would flood the notices. */
  #rejected(what: 'frames' | 'messages', reason: string): void {
    const isFirst = this.count(`refused-${what}`) === 1;
    this.extension?.onRejected(what, reason, isFirst);
    this.parts.onChange();
  }

  /** An observer forwards its operations to its parent, which has told it who leads. */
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
    if (this.#links.guard?.isAbandoned === true) return 'joining';
    const role = driver.stoppedReason === null ? roleOf(raft) : 'stopped';
    if (role === 'stopped' || raft.role !== 'follower' || raft.observers.parent === null) return role;
    return raft.appliedIndex >= (this.#joinedAt ?? Infinity) ? 'observer' : 'joining';
  }
}

const REMOVED =
  'This member was removed from the cluster. Wipe its storage to rejoin as a new member, or close the tab.';
