import type { HistoryEvent } from '../../instruments/check/history/history.ts';
import type { MemberId } from '../../core/common/ids.ts';
import { handoverQuorumOf, majorityOf, type Epoch } from '../../core/abd/epochs.ts';
import type { RegisterOptions } from '../../core/abd/interface.ts';
import { COPY_EPOCHS, type RegisterTransferResponse } from '../../core/abd/message.ts';
import { compareTags, type Tag } from '../../core/abd/register.ts';
import { isRaftMessage, MESSAGE_TYPES, type Message } from '../../core/message.ts';
import { findMember, voters as votersOf } from '../../core/raft/configuration.ts';
import type { RaftOptions } from '../../core/raft/interface.ts';
import type { Configuration, Member, Payload } from '../../core/raft/log-entry.ts';
import type { Operation, OperationResult } from '../../core/raft/message.ts';
import { PROFILES } from '../../core/raft/profiles.ts';
import { configurationInForce, configurationUpTo } from '../../core/raft/state.ts';
import { createRandom, drawOne, nextInteger, type Random } from '../../core/common/random.ts';
import type { DriverEvent } from '../../node/driver/driver.ts';
import { BurstClient } from '../nodes/burst-client.ts';
import { SimClient } from '../nodes/client.ts';
import { Coordination } from '../coordination/coordination.ts';
import { SimDisk } from '../disk/disk.ts';
import { Invariants } from '../invariants/invariants.ts';
import type { Mutant } from '../common/mutant.ts';
import { Nemesis } from '../nodes/nemesis.ts';
import { whyTooEarly } from '../invariants/version-invariants.ts';
import { ObserverInvariants } from '../invariants/observer-invariants.ts';
import { SimNetwork, type Parcel } from '../nodes/network.ts';
import { RegisterClient } from '../nodes/register-client.ts';
import { RoomVotes } from '../nodes/room-votes.ts';
import { SimNode, type SimObserver } from '../nodes/node.ts';
import type { ScheduledFault } from '../common/fault-kinds.ts';
import type { Mix } from '../common/schedule.ts';
import { Scheduler } from '../common/scheduler.ts';
import { SizeInvariants } from '../invariants/size-invariants.ts';
import type { Steering } from '../nodes/steering.ts';
import { TraceHash } from '../../instruments/trace/events/hash.ts';
import type { SimTraces } from '../common/traces.ts';
import { VoterLinks } from '../nodes/voter-links.ts';
import { oldLog } from './old-log.ts';

export interface WorldOptions {
  readonly seed: number;
  readonly mix: Mix;
  readonly faults: readonly ScheduledFault[];
  readonly mutant: Mutant | null;
  /** Collects what the nodes record. Null: they record nothing. */
  readonly traces: SimTraces | null;
  /** Receives a description of each event. Null: nothing is described, which is faster. */
  readonly narrate: ((line: string) => void) | null;
  /** Controls the run's pace. If omitted, the world runs without pausing. */
  readonly steering?: Steering;
  /** The run continues after a violated invariant, so that users can see the consequences. */
  readonly outlivesViolations?: true;
}

const TICK_MS = 50;
/** A number of ticks that exceeds any run, used to disable a timer. */
const NEVER_TICKS = 100_000;
/** How long until a removed member returns as a new one, like a reloaded tab. */
const REJOIN_MS = 2000;
/** How long a page may take to greet another one. */
const GREETING_MS = 500;
/** All tabs have the later release after this time. */
const RELOADED_MS = 50_000;
/** The maximum length of a chain of promises from a storage to its driver. */
const LONGEST_CHAIN = 16;
const TYPE_CODE = new Map<string, number>(MESSAGE_TYPES.map((type, code) => [type, code]));

/** A whole cluster in one process, with its clients and faults. Everything follows from one seed. */
export class World {
  readonly scheduler = new Scheduler();
  readonly network: SimNetwork;
  readonly nemesis: Nemesis;
  readonly invariants: Invariants;
  readonly clients: (SimClient | RegisterClient | BurstClient)[] = [];
  readonly history: HistoryEvent[] = [];
  readonly hash = new TraceHash();
  /** How often each kind of fault, and each event that counts for coverage, has happened. */
  readonly faults = new Map<string, number>();
  readonly coverage = new Map<string, number>();
  readonly #sizes: SizeInvariants;
  readonly #observers: ObserverInvariants;
  readonly #random: Random;
  /** Draws which release a node runs, and when it is reloaded. Also draws the delays of greetings. */
  readonly #releases: Random;
  /** The `coordination` workload, or null if the clients use no locks, ephemeral keys or watches. */
  readonly coordination: Coordination | null;
  readonly #bursts: BurstClient | null;
  readonly #nodes = new Map<MemberId, SimNode>();
  /** All members of the run, including those with wiped disks. */
  readonly #everyone = new Map<MemberId, SimNode>();
  readonly #rejoining = new Set<MemberId>();
  /** The partial topology of a large cluster, or null if all nodes are linked to each other. */
  readonly #voterLinks: VoterLinks | null;
  /** If set, the members that hold the registers instead of the voters. Production code always uses the voters. */
  #replicas: readonly MemberId[] | null = null;
  #openEpoch = 0;
  #hasSettledPromises = false;
  #nextMember = 0;

  constructor(private readonly options: WorldOptions) {
    const { seed, mix, faults } = options;
    this.#random = createRandom(seed);
    this.#releases = createRandom(seed ^ 0x1e7e1);
    this.invariants = new Invariants((id) => this.#everyone.get(id));
    this.#sizes = new SizeInvariants(mix.maxStateBytes, (...what) => this.invariants.violate(...what));
    this.#observers = new ObserverInvariants(
      (...what) => this.invariants.violate(...what),
      () => this.#count(this.coverage, 'parent found'),
    );
    this.network = new SimNetwork(
      this.scheduler,
      this.#random,
      { latencyMs: mix.networkMs, codec: mix.codec, isWatched: options.steering !== undefined },
      (parcel) => this.#deliver(parcel),
      (event, message) => {
        this.#count(this.faults, event);
        options.steering?.onNetworkFault?.(event, message);
      },
    );
    this.nemesis = new Nemesis(
      {
        scheduler: this.scheduler,
        network: this.network,
        members: () => this.members(),
        votes: mix.profile === 'room' ? new RoomVotes(this.scheduler, () => this.members()) : null,
        relink: () => this.#relink(),
        wipe: (node) => this.wipe(node),
        onResult: (operation, result) => this.#onResult(operation, result),
        moveRegisters: (pick) => this.moveRegisters(pick),
        canLoseReplicas: (gone) => this.canLoseReplicas(gone),
        canRemoveReplicas: (gone) => this.canRemoveReplicas(gone),
        onFault: (kind) => this.onFault(kind),
      },
      faults,
    );
    this.coordination = mix.algorithm === 'coordination' ? this.#coordinate() : null;
    this.#voterLinks = mix.learners === 0 ? null : this.#linkVoters();
    this.#create();
    for (let count = 1; count <= mix.clients; count += 1) this.addClient(`c${count}`);
    this.#bursts = mix.hasBursts ? this.#addBurstClient() : null;
  }

  get isPlain(): boolean {
    return this.options.mix.isPlain === true;
  }

  /** The members that still have their disks, oldest first. */
  members(): SimNode[] {
    return [...this.#nodes.values()];
  }

  /** Runs until this virtual time, or until an invariant is violated, unless the world outlives violations. */
  async runUntil(timeMs: number): Promise<void> {
    const { scheduler, invariants, options } = this;
    // Runs pending requests from outside first. Otherwise they would wait for the next event.
    await this.settle();
    while (invariants.violation === null || options.outlivesViolations === true) {
      const held =
        options.steering?.hold(Math.min(timeMs, scheduler.nextAt), scheduler.nextAt <= timeMs) ?? null;
      if (held !== null) await held;
      else if (!scheduler.step(timeMs)) return;
      else {
        if (this.#hasSettledPromises) await this.#drainPromises();
        if (this.coordination !== null) await this.coordination.idle();
      }
    }
  }

  /** Runs the immediate consequences of an action from outside. */
  async settle(): Promise<void> {
    this.scheduler.settle();
    await this.#drainPromises();
    if (this.coordination !== null) await this.coordination.idle();
  }

  narrate(line: string): void {
    this.options.narrate?.(`${(this.scheduler.now / 1000).toFixed(3)} s  ${withNames(line)}`);
  }

  /** Deletes the node's disk. Its tab returns as a new member. */
  wipe(node: SimNode): void {
    node.crash();
    this.#nodes.delete(node.id);
    this.narrate(`${nameOf(node.id)} loses its disk`);
    this.scheduler.at(this.scheduler.now + nextInteger(this.#random, 100, REJOIN_MS), () => {
      this.#addNode(null);
      this.#relink();
    });
  }

  // ── Set-up ────────────────────────────────────────────────────────────────────────────────────

  #coordinate(): Coordination {
    return new Coordination({
      seed: this.options.seed,
      history: this.history,
      scheduler: this.scheduler,
      isQuiet: this.options.mix.clients === 0,
      nodes: () => this.members().filter(({ isUp }) => isUp),
      count: (what) => this.#count(this.coverage, what),
      violate: (invariant, detail) => this.invariants.violate(invariant, detail),
    });
  }

  #linkVoters(): VoterLinks {
    return new VoterLinks({
      scheduler: this.scheduler,
      nodes: () => this.members(),
      onChange: () => this.#relink(),
    });
  }

  #create(): void {
    const { mix } = this.options;
    const members: Member[] = Array.from({ length: mix.nodes }, (_, position) => {
      return { id: memberId(position), name: nameOf(memberId(position)), kind: 'voter' };
    });
    for (let position = mix.nodes; position < mix.nodes + mix.learners; position += 1)
      members.push({ id: memberId(position), name: nameOf(memberId(position)), kind: 'learner' });
    const configuration: Configuration = { members, outgoing: null, namesAssigned: members.length };
    members.forEach(() => this.#addNode(configuration));
    for (let count = 0; count < mix.spares; count += 1) this.#addNode(null);
    if (this.#voterLinks === null) this.#relink();
    else this.#voterLinks.review();
  }

  #addNode(firstConfiguration: Configuration | null): void {
    const { mix, mutant } = this.options;
    const id = memberId(this.#nextMember);
    this.#nextMember += 1;
    const disk = new SimDisk(this.scheduler, this.#random, {
      latencyMs: mix.diskMs,
      seed: this.options.seed + this.#nextMember,
      log: mix.privateFiles
        ? { seed: this.options.seed + this.#nextMember, files: mutant?.files ?? ((files) => files) }
        : null,
      ...(mutant?.pieces && { createChunks: mutant.pieces }),
      onBreach: (error) => this.invariants.violate('contract of the store', String(error)),
    });
    if (firstConfiguration !== null) {
      const payloads: Payload[] = [
        { kind: 'configuration', configuration: firstConfiguration },
        ...(mix.storedLevel === undefined ? [] : oldLog(mix.storedLevel)),
      ];
      disk.bootstrap({
        hardState: { term: 1, votedFor: null, commitIndex: 0 },
        snapshot: null,
        compactTo: null,
        truncateFrom: null,
        entries: payloads.map((payload, at) => ({ index: at + 1, term: 1, payload })),
      });
    }
    const node = new SimNode({
      scheduler: this.scheduler,
      random: this.#random,
      options: raftOptions(id, mix, drawOne(this.#releases, mix.levels) ?? this.#newestLevel),
      laterLevel: mix.laterLevel ?? Infinity,
      disk,
      mutant,
      registers: () => (this.hasRegisters ? registerOptions(id, mix) : null),
      replicasFor: (voters) => this.#replicasFor(voters),
      nameOf: (other) => nameOf(other),
      send: (parcel) => this.#send(parcel),
      traces: this.options.traces,
      tracerOf: (process) =>
        this.options.steering?.tracerOf(process, id) ?? this.options.traces?.start(process, id) ?? null,
      onSettled: () => {
        this.#hasSettledPromises = true;
      },
      observer: this.#observer(),
    });
    this.#nodes.set(id, node);
    this.#everyone.set(id, node);
    if (!this.#mixesReleases) return;
    const reloadedAt = nextInteger(this.#releases, 0, RELOADED_MS);
    this.#reloadIn(node, Math.max(0, reloadedAt - this.scheduler.now));
  }

  #relink(): void {
    const nodes = [...this.#nodes.values()];
    for (const node of nodes) {
      const others = nodes.filter((other) => other !== node && this.#areLinked(node.id, other.id));
      node.process.run(() => node.driver.setLinks(others.map(({ id }) => id)));
      for (const other of others) this.#greetSoon(node, other);
    }
  }

  #areLinked(one: MemberId, other: MemberId): boolean {
    const { disconnected } = this.nemesis;
    if (disconnected.has(one) || disconnected.has(other)) return false;
    return this.#voterLinks?.areLinked(one, other) ?? true;
  }

  get #mixesReleases(): boolean {
    return this.options.mix.levels.length > 1;
  }

  get #newestLevel(): number {
    return Math.max(...this.options.mix.levels);
  }

  /**
   * The other page announces the cluster version that its node supports. Messages between the nodes may arrive earlier.
   */
  #greetSoon(node: SimNode, other: SimNode): void {
    this.scheduler.at(this.scheduler.now + nextInteger(this.#releases, 0, GREETING_MS), () => {
      if (node.isUp) node.process.run(() => node.driver.setMemberVersion(other.id, other.level));
    });
  }

  /** The node's tab is reloaded, and gets the later release. */
  #reloadIn(node: SimNode, ms: number): void {
    const newest = this.#newestLevel;
    this.scheduler.at(this.scheduler.now + ms, () => {
      const isOlder = node.level < newest;
      node.level = newest;
      if (isOlder && this.#nodes.has(node.id)) node.restart();
    });
  }

  #addBurstClient(): BurstClient {
    const client = new BurstClient({
      scheduler: this.scheduler,
      random: this.#random,
      nodes: () => this.members().filter(({ isUp }) => isUp),
      violate: (invariant, detail) => this.invariants.violate(invariant, detail),
    });
    this.clients.push(client);
    return client;
  }

  addClient(name: string): void {
    const { mix } = this.options;
    const common = {
      name,
      keys: mix.keys,
      thinkMs: mix.thinkMs,
      scheduler: this.scheduler,
      random: this.#random,
      history: this.history,
      nodes: () => this.members().filter(({ isUp }) => isUp),
    };
    if (mix.algorithm === 'abd') {
      const onAcknowledged = (key: string, tag: Tag, node: SimNode): void =>
        this.#onRegisterAcknowledged(key, tag, node);
      this.clients.push(new RegisterClient({ ...common, onAcknowledged }));
      return;
    }
    const client = new SimClient({
      ...common,
      sessionMs: mix.sessionMs,
      onExpired: () => this.#count(this.coverage, 'session expired'),
      onAcknowledged: (index, term) => this.invariants.onAcknowledged(index, term),
      committed: () => this.invariants.commitIndex,
      onRead: (node, committedBefore) => this.invariants.onRead(node, committedBefore),
      onFailed: (command) => this.invariants.machines.onFailed(command),
      onRetry: () => this.#count(this.coverage, 'client retry'),
      onFull: () => this.#count(this.coverage, 'no room in the state'),
    });
    this.clients.push(client);
  }

  // ── Registers ─────────────────────────────────────────────────────────────────────────────────

  get hasRegisters(): boolean {
    const { algorithm, isForPeople = false } = this.options.mix;
    return algorithm === 'abd' || isForPeople;
  }

  #watchEpoch({ machine }: SimNode): void {
    const { number, ready, replicas } = machine.epochs.epoch;
    if (number <= this.#openEpoch || ready.length < majorityOf(replicas)) return;
    this.#openEpoch = number;
    this.#count(this.coverage, 'epoch opened');
  }

  /** Moves the registers back to the voters. */
  settleRegisters(): void {
    this.#replicas = null;
  }

  moveRegisters(pick: number): void {
    const ids = this.members()
      .filter((node) => this.isMember(node) && !node.raft.membership.isRemoved)
      .map(({ id }) => id);
    const size = Math.min(ids.length, 2 + (pick % 3));
    this.#replicas = Array.from(
      { length: size },
      (_, at) => ids[((pick >> 4) + at) % ids.length] ?? first(ids),
    );
  }

  describeEpochs(): string {
    return this.members()
      .map(({ id, machine, disk }) => {
        const { number, replicas, ready } = machine.epochs.epoch;
        const { state } = disk.storedRegisters;
        return `${nameOf(id)} knows epoch ${number} of ${replicas.map(nameOf).join('')}, ready ${ready.map(nameOf).join('')}, and is ready for ${state.ready}`;
      })
      .join('; ');
  }

  /** The newest epoch that any member knows. */
  newestEpoch(): Epoch {
    const epochs = this.members().map(({ machine }) => machine.epochs.epoch);
    return epochs.reduce((newest, epoch) => (epoch.number > newest.number ? epoch : newest));
  }

  /** Whether a majority still holds the registers without these members. */
  canLoseReplicas(gone: ReadonlySet<MemberId>): boolean {
    if (!this.hasRegisters) return true;
    if (this.#replicas?.some((id) => gone.has(id)) === true) return false;
    const { replicas, ready } = this.newestEpoch();
    return ready.length >= majorityOf(replicas) && this.#readyWithout(gone) >= majorityOf(replicas);
  }

  /** Whether the registers can still move to other members once the cluster has removed these. */
  canRemoveReplicas(gone: ReadonlySet<MemberId>): boolean {
    if (!this.hasRegisters) return true;
    const next = this.#replicas ?? [];
    const left = next.filter((id) => this.#nodes.has(id) && !gone.has(id));
    if (next.length > 0 && left.length < handoverQuorumOf(next)) return false;
    return this.#readyWithout(gone) >= handoverQuorumOf(this.newestEpoch().replicas);
  }

  /** How many replicas of the newest epoch are ready, if these members are gone. */
  #readyWithout(gone: ReadonlySet<MemberId>): number {
    const { number, replicas } = this.newestEpoch();
    const isReady = (id: MemberId): boolean => (this.#nodes.get(id)?.disk.image.replica.ready ?? 0) >= number;
    return replicas.filter((id) => !gone.has(id) && isReady(id)).length;
  }

  /**
   * Chooses the members that should hold the registers: `#replicas` if all of them are still members, or else the
   * voters.
   */
  #replicasFor(voters: readonly MemberId[]): readonly MemberId[] {
    const { members } = this.configuration();
    const areThere = this.#replicas?.every((replica) => members.some(({ id }) => id === replica)) === true;
    return areThere && this.#replicas !== null ? this.#replicas : voters;
  }

  /** An acknowledged write must be on the disks of a majority of its epoch, or of a later one. */
  #onRegisterAcknowledged(key: string, tag: Tag, node: SimNode): void {
    const holds = (id: MemberId): boolean => {
      const held = this.#everyone.get(id)?.disk.image.registers.get(key);
      return held !== undefined && compareTags(held.tag, tag) >= 0;
    };
    const epochs = [node, ...this.members()].map(({ machine }) => machine.epochs.epoch);
    const isHeld = epochs.some(({ replicas }) => replicas.filter(holds).length >= majorityOf(replicas));
    if (!isHeld)
      this.invariants.violate(
        'an acknowledged write is durable on a majority',
        `${nameOf(node.id)} acknowledged ${JSON.stringify(tag)} of "${key}"`,
      );
  }

  /** A replica sends only what is durable. A handover needs a durable seal, and a copy needs durable readiness. */
  #checkHandover({ from, epoch, registers }: RegisterTransferResponse): void {
    const image = this.#everyone.get(from)?.disk.image;
    if (image === undefined) return;
    const isCopy = epoch > COPY_EPOCHS;
    if (isCopy) this.#count(this.coverage, 'registers copied');
    const maySend = isCopy ? image.replica.ready >= epoch - COPY_EPOCHS : image.replica.sealed >= epoch - 1;
    const isHeld = registers.every(({ key, tag }) => {
      const held = image.registers.get(key);
      return held !== undefined && compareTags(held.tag, tag) >= 0;
    });
    if (maySend && isHeld) return;
    const what = maySend ? 'registers that it does not have' : `without ${isCopy ? 'readiness' : 'a seal'}`;
    this.invariants.violate(
      'what is handed over is durable',
      `${nameOf(from)} hands over to epoch ${epoch} ${what} on disk`,
    );
  }

  // ── Messages and events ───────────────────────────────────────────────────────────────────────

  #send(parcel: Parcel): void {
    const { message } = parcel;
    if (isRaftMessage(message)) this.invariants.votes.onSend(message);
    else if (message.type === 'registerTransferResponse') this.#checkHandover(message);
    if (this.#areLinked(message.from, message.to)) this.network.send(parcel);
  }

  #deliver(parcel: Parcel): void {
    const { message, stamp } = parcel;
    const { hash } = this;
    hash.add(TYPE_CODE.get(message.type) ?? -1);
    hash.add(this.scheduler.now);
    hash.add('term' in message ? message.term : 'epoch' in message ? message.epoch : 0);
    hash.text(message.to.slice(-4));
    if (this.options.narrate !== null) this.narrate(describeMessage(message));
    this.#nodes.get(message.to)?.receive(message, stamp);
    this.options.steering?.onDelivered(parcel);
  }

  #observer(): SimObserver {
    const { invariants } = this;
    return {
      onStart: (node) => {
        invariants.onStart(node);
        this.options.steering?.onStart(node);
        if (node.incarnation > 0) this.#relink();
      },
      onTurn: (node) => {
        invariants.onTurn(node);
        this.#observers.onTurn(node);
        this.#watchEpoch(node);
      },
      onApply: (node, applied) => {
        invariants.machines.onApply(node, applied);
        this.coordination?.onApply(node);
        this.#bursts?.onApply(node, applied.index);
      },
      onState: (node, index, snapshot) => {
        invariants.machines.onState(node, index, snapshot);
        this.#sizes.onState(node, index, snapshot);
      },
      onAppend: (node, entry, prevTerm) => {
        invariants.onAppend(node, entry, prevTerm);
        invariants.time.onAppend(node, entry, this.scheduler.now);
        if (entry.payload.kind === 'level') this.#onUpgraded(node, entry.payload.level);
      },
      onTruncated: (node, from) => invariants.onTruncated(node, from),
      onReset: (node, index) => invariants.onReset(node, index),
      onEvent: (node, event) => this.#onEvent(node, event),
      onStop: (node, reason) => this.#onStop(node, reason),
      onAssembled: ({ id, incarnation }, parts) => {
        // The writes of a plain cluster use no session, so its log needs no entries that open one.
        if (this.isPlain) parts.node.session.prepare = () => undefined;
        this.coordination?.onAssembled(`${nameOf(id)}/${incarnation + 1}`, parts);
      },
    };
  }

  #onEvent(node: SimNode, event: DriverEvent): void {
    this.hash.text(event.kind);
    this.options.steering?.onEvent(node, event);
    this.#count(this.coverage, coverageOf(event));
    if (event.kind === 'truncate') this.invariants.onTruncate(node, event.from);
    if (event.kind === 'configuration' && event.configuration.outgoing !== null)
      this.#count(this.coverage, 'joint configuration');
    if (event.kind === 'configuration' && votersOf(event.configuration).length === 1)
      this.#count(this.coverage, 'sole voter');
    if (event.kind === 'removed') this.#rejoinLater(node);
    if (this.options.narrate !== null) this.narrate(`${nameOf(node.id)}: ${JSON.stringify(event)}`);
  }

  #onUpgraded(node: SimNode, clusterVersion: number): void {
    this.#count(this.coverage, 'level raised');
    const why =
      node.raft.role === 'leader' ? whyTooEarly(node, clusterVersion, (id) => this.#everyone.get(id)) : null;
    if (why !== null) this.invariants.violate('the level rises once every member reads it', why);
  }

  /** A failed disk stops its node, which is correct. Any other stop is a bug. */
  #onStop(node: SimNode, reason: string): void {
    this.narrate(`${nameOf(node.id)} stops: ${reason}`);
    const { stopCode } = node.driver;
    if (stopCode === 'no-space') this.#count(this.coverage, 'stopped by its disk');
    else if (stopCode === 'newer-version' && node.level < this.#newestLevel) {
      this.#count(this.coverage, 'told to reload');
      this.#reloadIn(node, REJOIN_MS);
    } else this.invariants.violate('no node stops by itself', `${nameOf(node.id)} stopped: ${reason}`);
  }

  /** The storage of a removed member is useless, so the member returns as a new one (docs/decisions/membership.md). */
  #rejoinLater(node: SimNode): void {
    if (this.#rejoining.has(node.id)) return;
    this.#rejoining.add(node.id);
    this.scheduler.at(this.scheduler.now + REJOIN_MS, () => {
      this.#rejoining.delete(node.id);
      if (!this.#nodes.has(node.id) || !node.raft.membership.isRemoved) return;
      this.#count(this.coverage, 'removed member rejoins');
      this.wipe(node);
    });
  }

  /** Handles results of requests that did not come from the clients. */
  #onResult(operation: Operation, result: OperationResult): void {
    if (result.outcome === 'ok' && operation.kind !== 'transfer' && operation.kind !== 'read')
      this.invariants.onAcknowledged(result.index, result.term);
    if (result.outcome === 'failed' && operation.kind === 'command')
      this.invariants.machines.onFailed(operation.command);
  }

  onFault(kind: string): void {
    this.hash.text(kind);
    this.#count(this.faults, kind);
    this.narrate(`fault: ${kind}`);
  }

  #count(counters: Map<string, number>, what: string): void {
    counters.set(what, (counters.get(what) ?? 0) + 1);
  }

  /**
   * Runs all pending promise handlers. Any left over would run whenever the simulation next pauses, which would make
   * the result depend on its pace.
   */
  async #drainPromises(): Promise<void> {
    while (this.#hasSettledPromises) {
      this.#hasSettledPromises = false;
      for (let link = 0; link < LONGEST_CHAIN; link += 1) await Promise.resolve();
      this.scheduler.settle();
    }
  }

  /** The newest configuration that any existing member has committed. */
  configuration(): Configuration {
    let newest = { index: 0, configuration: configurationInForce(first(this.members()).raft).configuration };
    for (const { raft } of this.members()) {
      const committed = configurationUpTo(raft, raft.commitIndex);
      if (committed.index > newest.index) newest = committed;
    }
    return newest.configuration;
  }

  /** Whether the node must have all data, and serve requests. In a run with observers, all nodes must. */
  isServed(node: SimNode): boolean {
    return this.options.mix.limits !== null || this.isMember(node);
  }

  isMember(node: SimNode): boolean {
    return findMember(this.configuration(), node.id) !== null;
  }
}

function first<T>(items: readonly T[]): T {
  const [item] = items;
  if (item === undefined) throw new Error('The world has no members.');
  return item;
}

export function memberId(position: number): MemberId {
  return `member-0000-${String(position).padStart(4, '0')}` as MemberId;
}

/** Names the members A, B, C, … by age. */
export function nameOf(id: MemberId): string {
  const position = Number(id.slice(-4));
  return position < 26 ? String.fromCharCode(65 + position) : `N${position + 1}`;
}

export const MEMBER_ID = /member-0000-\d{4}/g;

/** Replaces the ids of members in a string with their names. */
export function withNames(text: string): string {
  return text.replace(MEMBER_ID, (id) => nameOf(id as MemberId));
}

function raftOptions(id: MemberId, mix: Mix, clusterVersion: number): RaftOptions {
  return {
    id,
    seed: 0,
    tickMs: TICK_MS,
    electionTimeoutTicks: mix.isPlain === true ? [NEVER_TICKS, NEVER_TICKS] : [20, 40],
    heartbeatTicks: (mix.isForPeople ?? mix.isPlain) === true ? 6 : 2,
    ...(mix.profile === 'room' && { idleHeartbeatTicks: 8 }),
    joinTicks: 10,
    maxAppendBytes: mix.appendBytes,
    maxInflightAppends: 16,
    maxInflightBytes: 1_048_576,
    snapshotEntries: mix.snapshotEntries,
    snapshotBytes: 1_048_576,
    retainedEntries: mix.retainedEntries,
    maxPendingRequests: mix.pendingRequests,
    maxStateBytes: mix.maxStateBytes,
    targetVoters: mix.nodes,
    replaceVoterTicks: Math.round(mix.replaceVoterMs / TICK_MS),
    removeLearnerTicks: Math.round(mix.removeLearnerMs / TICK_MS),
    level: clusterVersion,
    ...PROFILES[mix.profile],
    memberNames: [],
    // Use tiny sizes to exercise chunks and packed entries, which in a browser occur only with large states.
    ...(mix.chunkBytes !== null && { chunkBytes: mix.chunkBytes, runEntries: 4 }),
    ...mix.limits,
  };
}

function registerOptions(id: MemberId, mix: Mix): RegisterOptions {
  const resendTicks = mix.isForPeople === true ? 12 : 4;
  return {
    id,
    maxOperations: 256,
    resendTicks,
    maxTransferBytes: mix.appendBytes,
  };
}

function coverageOf(event: DriverEvent): string {
  if (event.kind === 'role') return `becomes ${event.role}`;
  if (event.kind === 'snapshot') return `snapshot ${event.origin}`;
  if (event.kind === 'transfer') return `transfer ${event.outcome}`;
  return event.kind;
}

function describeMessage(message: Message): string {
  const { type, from, to, ...rest } = message;
  const when =
    'term' in message ? ` in term ${message.term}` : 'epoch' in message ? ` in epoch ${message.epoch}` : '';
  const fields = JSON.stringify({ ...rest, term: undefined, epoch: undefined }, (_, value: unknown) =>
    value instanceof Uint8Array ? `${value.length} bytes` : value,
  );
  return `${nameOf(from)} → ${nameOf(to)}  ${type}${when} ${withNames(fields).slice(0, 300)}`;
}
