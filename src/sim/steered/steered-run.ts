import { broken } from '../../core/common/assert.ts';
import type { MemberId } from '../../core/common/ids.ts';
import { CLUSTER_VERSION, FIRST_CLUSTER_VERSION } from '../../core/common/cluster-version.ts';
import type { DriverEvent } from '../../node/driver/driver.ts';
import type { Violation } from '../invariants/invariants.ts';
import { findWorldMutant } from '../mutants/world-mutants.ts';
import type { NetworkEvent, Parcel } from '../nodes/network.ts';
import type { SimNode } from '../nodes/node.ts';
import type { Process } from '../common/scheduler.ts';
import type { Mix } from '../common/schedule.ts';
import type { Steering } from '../nodes/steering.ts';
import { dateOf } from '../common/traces.ts';
import { createWorld, playWorld } from '../world/world-run.ts';
import { World } from '../world/world.ts';
import { Actor, findNode, type Done } from './actor.ts';
import { Calls } from './calls.ts';
import { MAX_RUN_MS, MAX_TEXT_BYTES, type Act, type Position, type Setup } from './script.ts';
import { TracedRun, type Goal } from './traced-run.ts';
import type { HistoryVerdict } from './verdict.ts';
import type { WatchedTracer } from './watched-tracer.ts';

/**
 * The size limit of an append. An entry with the longest allowed value exceeds it and is therefore sent alone, which
 * the Figure 8 lesson relies on.
 */
export const APPEND_BYTES = MAX_TEXT_BYTES - 8;

/** The latency is a tenth of an election timeout, so that a person can see the messages. */
const CALM: Omit<Mix, 'algorithm' | 'nodes' | 'clients'> = {
  profile: 'lab',
  learners: 0,
  spares: 0,
  limits: null,
  hasBursts: false,
  keys: 3,
  thinkMs: 300,
  networkMs: [70, 110],
  diskMs: [5, 15],
  snapshotEntries: 500,
  retainedEntries: 100,
  appendBytes: APPEND_BYTES,
  replaceVoterMs: 30_000,
  removeLearnerMs: 3_600_000,
  sessionMs: 3_600_000,
  pendingRequests: 256,
  maxStateBytes: 1_000_000,
  chunkBytes: null,
  codec: false,
  privateFiles: false,
  levels: [CLUSTER_VERSION],
};
const BUSY_CLIENTS = 4;
/** Matches the keys of the background clients. */
const BUSY_KEY = new RegExp(`^k[1-${CALM.keys}]$`);

/**
 * Maps network faults to the proxy's counter names. A seed's faults bypass the proxy, but a link's counters include
 * them.
 */
const COUNTED_AS = {
  cut: 'dropped',
  loss: 'dropped',
  duplicate: 'duplicated',
  reorder: 'reordered',
  hold: 'held',
} as const;
const PLAIN_NETWORK_MS = 100;
/** In free play, the invariants remember between this many committed entries and twice as many. */
export const KEPT_ENTRIES = 500;

function mixOf(setup: Exclude<Setup, { kind: 'seed' | 'module' }>): Mix {
  const { nodes } = setup;
  if (setup.kind === 'free') {
    const { load } = setup;
    const clients = load === 'none' ? 0 : BUSY_CLIENTS;
    return { ...CALM, isForPeople: true, nodes, algorithm: load === 'abd' ? load : 'raft', clients };
  }
  const { learners, diskMs, appendBytes } = setup;
  return {
    ...CALM,
    isPlain: true,
    algorithm: 'raft',
    nodes,
    learners,
    clients: 0,
    networkMs: [PLAIN_NETWORK_MS, PLAIN_NETWORK_MS],
    diskMs: [diskMs, diskMs],
    appendBytes,
    replaceVoterMs: 2 * MAX_RUN_MS,
    // Stay at the first cluster version. Otherwise a sole voter would upgrade it, which adds a log entry.
    levels: [FIRST_CLUSTER_VERSION],
  };
}

/** These invariants hold only with the faults and clients of a seed. */
const OF_THE_SEED = [
  'liveness',
  'stable leader',
  'stable terms',
  'linearizability',
  'what a tab owns goes with it',
  'every call settles',
];

/** A run of the built-in algorithms. */
export class SteeredRun extends TracedRun implements Steering {
  readonly actor = new Actor();
  readonly calls = new Calls(
    () => this.world.scheduler.now,
    () => this.#checkHistory(),
  );
  /**
   * The checker's verdict on the user's calls, and the time at which it last ran. Null before the first response. A
   * seed's own history is checked at its end, and appears here only if it is not linearizable.
   */
  history: (HistoryVerdict & { readonly at: number }) | null = null;
  readonly world: World;
  /** Called after each event and each act, whatever the pace. It may be called again in the same state. */
  onStep: () => void = () => undefined;
  #violation: Violation | null = null;
  #violatedAt: Position | null = null;
  /** The nodes that ask for votes. */
  readonly #candidates = new Set<MemberId>();
  #isOver = false;
  #goal: Goal = { ms: 0, events: 0 };
  #committedAtStart = 0;
  #hasReached = false;
  #release: () => void = () => undefined;
  #onHeld: () => void = () => undefined;
  #onFailure: (error: unknown) => void = () => undefined;
  #clock: Pick<Process, 'now'> | null = null;

  constructor(
    readonly setup: Setup,
    traceFromMs = 0,
  ) {
    super(traceFromMs);
    if (setup.kind === 'module') broken('a module runs in a ModuleRun');
    const { seed } = setup;
    const mutant = setup.mutant === null ? null : findWorldMutant(setup.mutant);
    const quiet = { seed, faults: [], mutant, narrate: null, traces: null };
    this.world =
      setup.kind === 'seed'
        ? createWorld({ ...setup, mutant }, this)
        : new World({ ...quiet, mix: mixOf(setup), steering: this, outlivesViolations: true });
    // The first advance starts the world.
    this.#release = () => void this.#play().catch((error: unknown) => this.#onFailure(error));
  }

  get position(): Position {
    return [this.world.scheduler.steps, this.world.scheduler.now];
  }

  get violation(): Violation | null {
    return this.world.invariants.violation ?? this.#violation;
  }

  /**
   * The position of the run's first invariant violation, or null. Always null for stories and challenges, which expect
   * violations.
   */
  get violatedAt(): Position | null {
    if (this.setup.kind === 'plain') return null;
    return this.#violatedAt ?? (this.violation === null ? null : this.position);
  }

  /** The run has reached its time limit, or a seed of the `sim` command has violated an invariant. */
  get isOver(): boolean {
    return this.#isOver || (this.setup.kind === 'seed' && this.violation !== null);
  }

  async advance(goal: Goal): Promise<boolean> {
    this.#hasReached = false;
    if (this.isOver) return false;
    this.#goal = goal;
    this.#committedAtStart = this.world.invariants.commitIndex;
    await new Promise<void>((resolve, reject) => {
      this.#onHeld = resolve;
      this.#onFailure = reject;
      this.#release();
    });
    return this.#hasReached;
  }

  async perform(act: Act, done: Done = () => undefined): Promise<void> {
    if (this.setup.kind === 'seed')
      for (const invariant of OF_THE_SEED) this.world.invariants.excused.add(invariant);
    const node = typeof act[1] === 'string' ? findNode(this.world, act[1]) : undefined;
    this.actor.perform(this.world, act, this.calls.follow(act, node?.process, done));
    await this.world.settle();
    this.#afterStep();
  }

  get hash(): string {
    return this.world.hash.digest();
  }

  // ── Called by the world ───────────────────────────────────────────────────────────────────────

  hold(nextMs: number, isEvent: boolean): Promise<void> | null {
    const { scheduler, invariants } = this.world;
    this.#afterStep();
    if (this.#goal.stopsAtViolation === true && this.violatedAt !== null) this.#reach();
    if (this.#goal.until === 'commit' && invariants.commitIndex > this.#committedAtStart) this.#reach();
    const { ms, events = Infinity } = this.#goal;
    if (nextMs <= ms && !(isEvent && scheduler.steps >= events)) return null;
    scheduler.now = Math.max(scheduler.now, Math.min(ms, nextMs));
    this.#onHeld();
    return new Promise((resolve) => (this.#release = resolve));
  }

  tracerOf(process: Process, node: MemberId): WatchedTracer {
    this.#clock = process;
    return this.startTrace(node);
  }

  onStart(node: SimNode): void {
    this.#candidates.delete(node.id);
    this.actor.onStart(node);
  }

  onEvent(node: SimNode, event: DriverEvent): void {
    if (event.kind === 'role') {
      const hasAsked = this.#candidates.delete(node.id);
      if (event.role !== 'follower' && event.role !== 'leader') this.#candidates.add(node.id);
      if ((hasAsked || event.role !== 'follower') && this.#goal.until === 'election') this.#reach();
    }
  }

  onDelivered(): void {
    if (this.#goal.until === 'message') this.#reach();
  }

  onNetworkFault(event: NetworkEvent, { from, to }: Parcel['message']): void {
    if (event !== 'late-delivery') this.count(COUNTED_AS[event], from, to);
  }

  now(): number {
    return dateOf(this.#clock ?? { now: () => 0 });
  }

  isMuted(): boolean {
    return (this.#clock?.now() ?? 0) < this.traceFromMs;
  }

  /** Runs at every response, so that the position of a violation does not depend on the pace. */
  #checkHistory(): void {
    const { setup, calls, world } = this;
    if (setup.kind === 'seed' || this.history?.verdict === 'not linearizable') return;
    const verdictOn = (algorithm: 'raft' | 'abd'): HistoryVerdict => {
      // The background clients' calls are not kept, so their keys are left to the check of each read's index.
      const isLoaded = setup.kind === 'free' && setup.load === algorithm;
      return calls.verdict(
        (call, key) =>
          call.algorithm === algorithm && call.kind !== 'local-read' && !(isLoaded && BUSY_KEY.test(key)),
        (name) => findNode(world, name)?.id ?? name,
      );
    };
    const raft = verdictOn('raft');
    const history = raft.verdict === 'linearizable' ? verdictOn('abd') : raft;
    this.history = { ...history, at: this.now() };
    if (history.verdict === 'not linearizable') world.invariants.violate('linearizability', history.detail);
  }

  #afterStep(): void {
    this.calls.endCrashed();
    this.#violatedAt = this.violatedAt;
    if (this.setup.kind === 'free') this.#forgetOld();
    this.onStep();
  }

  /**
   * Discards old records to bound memory. This does not affect the run, because only the checks read them, and the
   * background clients' history is not checked.
   */
  #forgetOld(): void {
    const { invariants, history } = this.world;
    if (history.length > 0) history.length = 0;
    if (invariants.commitIndex >= invariants.firstKept + 2 * KEPT_ENTRIES)
      invariants.forgetBefore(invariants.commitIndex - KEPT_ENTRIES);
  }

  #reach(): void {
    const [events, ms] = this.position;
    this.#goal = { ms, events };
    this.#hasReached = true;
  }

  async #play(): Promise<void> {
    const { world, setup } = this;
    if (setup.kind === 'seed') {
      const { violation } = await playWorld(world, setup.seed);
      if (violation !== null && !world.invariants.excused.has(violation.invariant))
        this.#violation = violation;
      if (this.#violation?.invariant === 'linearizability')
        this.history = {
          verdict: 'not linearizable',
          detail: this.#violation.detail,
          isStale: false,
          at: this.now(),
        };
    }
    if (this.violation === null) await world.runUntil(MAX_RUN_MS);
    this.#isOver = true;
    this.#onHeld();
  }
}
