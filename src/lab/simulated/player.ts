import * as text from '../texts/simulated.ts';
import type { OperationResponse } from '../../node/contract/contract.ts';
import { findWorldMutant } from '../../sim/mutants/world-mutants.ts';
import type { Done } from '../../sim/steered/actor.ts';
import { scriptIn } from '../../sim/steered/link.ts';
import type { ModuleRun } from '../../sim/steered/module-run.ts';
import {
  MAX_ACTS,
  type Act,
  type ModuleSetup,
  type Script,
  type Setup,
  type Step,
} from '../../sim/steered/script.ts';
import { SteeredRun } from '../../sim/steered/steered-run.ts';
import type { Goal, Milestone } from '../../sim/steered/traced-run.ts';
import { SteeredTimeline } from '../../sim/steered/timeline.ts';
import { nextTask } from '../../node/storage/tasks.ts';
import type { SimulatedView } from '../model/simulation.ts';
import type { ModuleView } from './module-view.ts';

export const FIRST_SETUP = { kind: 'free', seed: 1, nodes: 3, load: 'none', mutant: null } as const;
/** The latency is long enough to see a message, and within the range that sweeps use. */
export const FIRST_MODULE_SETUP: ModuleSetup = {
  kind: 'module',
  seed: 1,
  nodes: 3,
  latencyMs: 50,
  hasFaults: false,
  progressLimitMs: 0,
  plan: null,
  mutant: null,
};

/** How often lessons inspect the cluster, in virtual time, regardless of the playback speed. */
const SLICE_MS = 50;
/** The maximum virtual time that a jump advances while searching for its target. */
const JUMP_MS = 30_000;
/** A long replay yields after this much real time, so that the page can render. */
const YIELD_MS = 40;

export type Run = SteeredRun | ModuleRun;

/** The user's module, with the code that simulates it. Both are loaded on demand. */
export interface ModuleKit {
  readonly path: string;
  createRun(setup: ModuleSetup, traceFromMs: number): ModuleRun;
  createView(run: ModuleRun): ModuleView;
}

/** Resolves with the reason if there is no module that can run. Unless `insists`, that includes one that has hung. */
export type LoadModule = (insists: boolean) => Promise<ModuleKit | string>;

export interface PlayerHooks {
  readonly loadModule: LoadModule;
  /** Called when a new run replaces the current one. */
  onRun(run: Run): void;
  /** Called after the simulation has advanced or changed. */
  onSlice(): void;
  onChange(): void;
  /** Called just before the run is rewound from its latest position. */
  onRewind(): void;
  /** Whether the lesson is waiting for the cluster or for the user. Null if no lesson is running. */
  lessonAwaits(): 'cluster' | 'reader' | null;
}

/**
 * Plays, pauses and rewinds a simulated cluster. Calls run one at a time, in order. Lesson scripts cannot be rewound,
 * so during a lesson the past is read-only, and every action first returns to the latest position.
 */
export class Player {
  timeline: SteeredTimeline<Run>;
  kit: ModuleKit | null = null;
  /** The present run only replaces one whose module could not be loaded. */
  isStandIn = false;
  speed = 1 / 4;
  isPaused = false;
  isSeeking = false;
  notice: SimulatedView['notice'] = null;
  #queue: Promise<unknown> = Promise.resolve();
  #queued = 0;
  /** The fraction of a virtual millisecond that carries over to the next frame. */
  #dueMs = 0;
  #yieldsAt = 0;
  /** The latest seek target. Seeks are coalesced, because a slider moves faster than the run can rewind. */
  #wantedMs: number | null = null;
  /** Counts play, pause and jump commands, so that a newer one can cancel a jump in progress. */
  #wishes = 0;
  readonly #pending = new Set<Done>();
  readonly #timers = new Set<{ readonly atMs: number; readonly callback: () => void }>();

  constructor(private readonly hooks: PlayerHooks) {
    this.timeline = this.#create(FIRST_SETUP);
  }

  get run(): Run {
    return this.timeline.run;
  }

  get ms(): number {
    return this.run.position[1];
  }

  /** The latest time that the run has reached. A rewind does not change it. */
  get endMs(): number {
    return this.timeline.end[1];
  }

  /** Sets a timer relative to `endMs`, without adding an event to the run. */
  after(delayMs: number, callback: () => void): () => void {
    const timer = { atMs: this.endMs + delayMs, callback };
    this.#timers.add(timer);
    return () => void this.#timers.delete(timer);
  }

  /** Advances the run by one animation frame. The frame is skipped if the player is still busy. */
  async onFrame(realMs: number): Promise<void> {
    if (this.isPaused || this.#queued > 0) return;
    this.#dueMs += realMs * this.speed;
    while (this.#dueMs >= 1 && this.#runs()) {
      const forMs = Math.min(SLICE_MS, Math.floor(this.#dueMs));
      this.#dueMs -= forMs;
      await this.#inTurn(() => this.timeline.advance(this.#goalIn(forMs)));
    }
    this.#dueMs %= 1;
  }

  setPaused(isPaused: boolean): void {
    this.#wishes += 1;
    this.isPaused = isPaused || this.run.isOver;
    if (!this.isPaused) this.notice = null;
    this.hooks.onChange();
  }

  /** Jumps to the next milestone, or stays in place if there is none within `JUMP_MS`. */
  next(until: Milestone): Promise<void> {
    if (this.#isInLesson) return this.#nextInLesson(until);
    return this.#jump(async () => {
      const [events, ms] = this.run.position;
      if ((await this.timeline.advance(this.#goalIn(JUMP_MS, until))) || this.run.isOver) return;
      await this.timeline.seek({ events, ms });
      this.timeline.forgetEnd();
      this.#tellNothingComes(until);
    });
  }

  /**
   * Advances to the milestone in time slices, so that the lesson can act between them. The lesson must never see events
   * that a rewind then undoes.
   */
  async #nextInLesson(until: Milestone): Promise<void> {
    const paused = this.#jump(() => this.ms + JUMP_MS);
    const wish = this.#wishes;
    const lastMs = await paused;
    let isComing = false;
    const slice = async (): Promise<boolean> => {
      if (wish !== this.#wishes || this.run.isOver) return false;
      if (!isComing && this.hooks.lessonAwaits() !== 'cluster') {
        isComing = await this.timeline.wouldReach(this.#goalIn(JUMP_MS, until));
        if (!isComing) this.#tellNothingComes(until);
        return isComing;
      }
      return !(await this.timeline.advance(this.#goalIn(SLICE_MS, until))) && (isComing || this.ms < lastMs);
    };
    for (let slices = 0; slices <= (2 * JUMP_MS) / SLICE_MS; slices += 1)
      if (!(await this.#inTurn(slice))) return;
  }

  async seek(ms: number): Promise<void> {
    const isPlanned = this.#wantedMs !== null;
    this.#wantedMs = ms;
    if (isPlanned) return;
    await this.#jump(async () => {
      const wanted = this.#wantedMs ?? ms;
      this.#wantedMs = null;
      if (!this.timeline.isInPast) this.hooks.onRewind();
      if (this.#isInLesson && wanted >= this.endMs) await this.#toEnd();
      else await this.timeline.seek({ ms: wanted });
    });
  }

  /** Returns to the latest position. */
  catchUp(): Promise<void> {
    return this.#inTurn(() => this.#toEnd());
  }

  async start(setup: Setup, insists = true): Promise<void> {
    if (await this.#jump(() => this.#enter(setup, [], insists))) this.setPaused(false);
  }

  /** Fast-forwards until the condition holds. */
  skipUntil(holds: () => boolean): Promise<void> {
    return this.#inTurn(async () => {
      const endMs = this.ms + JUMP_MS;
      while (!holds() && this.ms < endMs && !this.run.isOver)
        await this.timeline.advance({ ms: this.ms + SLICE_MS });
    });
  }

  /** Opens a link, and resolves with whether it was valid. If the run was rewound, `whole` is its full script. */
  open(link: string, whole: Script | null = null): Promise<boolean> {
    return this.#jump(async () => {
      const script = scriptIn(link);
      if (typeof script === 'string') return this.#reject(script);
      const { setup, steps, at, hash } = script;
      if (setup.mutant !== null && findWorldMutant(setup.mutant) === null)
        return this.#reject('other-version');
      if (!(await this.#enter(setup, steps, false))) return false;
      await this.timeline.seek({ events: at[0], ms: at[1] });
      const reached = this.timeline.script;
      // The same faults and calls are still worth seeing with an edited module, because they test the edit.
      if (setup.kind === 'module')
        this.notice = reached.hash === hash ? null : { level: 'error', text: text.moduleChanged };
      else if (reached.hash !== hash || String(reached.at) !== String(at))
        return this.#reject('other-version');
      if (whole !== null) this.timeline.extend(whole);
      return true;
    });
  }

  /** Resolves once the action is complete. A client call resolves with its response, which takes virtual time. */
  async act(act: Act): Promise<OperationResponse | null> {
    const { answer } = await this.#inTurn(async () => {
      if (this.#isInLesson) await this.#toEnd();
      if (this.run.isOver || this.timeline.acts >= MAX_ACTS)
        throw new Error(this.run.isOver ? text.isOver : text.tooManyActs(MAX_ACTS));
      let done: Done = () => undefined;
      const answered = new Promise<OperationResponse | null>((resolve) => (done = resolve));
      this.#pending.add(done);
      this.notice = null;
      await this.timeline.perform(act, (result) => {
        this.#pending.delete(done);
        this.hooks.onChange();
        done(result);
      });
      return { answer: answered };
    });
    return answer;
  }

  #runs(): boolean {
    return !this.isPaused;
  }

  get #isInLesson(): boolean {
    return this.hooks.lessonAwaits() !== null;
  }

  #goalIn(forMs: number, until?: Milestone): Goal {
    return { ms: this.ms + forMs, stopsAtViolation: this.run.violation === null, ...(until && { until }) };
  }

  async #toEnd(): Promise<void> {
    const [events, ms] = this.timeline.end;
    if (this.timeline.isInPast) await this.timeline.seek({ events, ms });
  }

  #tellNothingComes(until: Milestone): void {
    this.notice = { level: 'info', text: whyNothingComes(until, this.run) };
  }

  /** Begins a run. Resolves with false, and a notice, if it needs a module that cannot be loaded. */
  async #enter(setup: Setup, steps: readonly Step[], insists: boolean): Promise<boolean> {
    const kit = setup.kind === 'module' ? (this.kit ?? (await this.hooks.loadModule(insists))) : this.kit;
    this.isStandIn = typeof kit === 'string';
    if (typeof kit === 'string') this.notice = { level: 'error', text: text.notSimulated(kit) };
    else this.kit = kit;
    this.timeline = this.isStandIn ? this.#create(FIRST_SETUP) : this.#create(setup, steps);
    return !this.isStandIn;
  }

  #reject(problem: keyof typeof text.badLink): false {
    this.timeline = this.#create(FIRST_SETUP);
    this.notice = { level: 'error', text: text.badLink[problem] };
    return false;
  }

  /** Pauses playback and queues `work`, with `isSeeking` set while it runs. Playback stays paused afterwards. */
  #jump<T>(work: () => T | Promise<T>): Promise<T> {
    this.#wishes += 1;
    this.isPaused = true;
    return this.#inTurn(async () => {
      this.isSeeking = true;
      this.notice = null;
      try {
        return await work();
      } finally {
        this.isSeeking = false;
      }
    });
  }

  /** Queues `work`. Afterwards, yields to the event loop so that a lesson can act before the next time slice. */
  #inTurn<T>(work: () => Promise<T>): Promise<T> {
    this.#queued += 1;
    const result = this.#queue.then(async () => {
      const before = this.run.violatedAt;
      try {
        return await work();
      } finally {
        this.#queued -= 1;
        this.isPaused ||= this.run.isOver || (before === null && this.run.violatedAt !== null);
        this.hooks.onChange();
      }
    });
    this.#queue = result.catch(() => undefined).then(() => (this.#timers.size > 0 ? nextTask() : undefined));
    return result;
  }

  #create(setup: Setup, steps: readonly Step[] = []): SteeredTimeline<Run> {
    return new SteeredTimeline<Run>(setup, steps, {
      create: (fromMs) =>
        (setup.kind === 'module' ? this.kit?.createRun(setup, fromMs) : null) ??
        new SteeredRun(setup, fromMs),
      onRun: (run) => {
        if (!this.#isInLesson) this.#endPending();
        this.hooks.onRun(run);
      },
      onSlice: () => this.#onSlice(),
    });
  }

  #onSlice(): Promise<void> | undefined {
    this.hooks.onSlice();
    for (const timer of this.#timers)
      if (timer.atMs <= this.ms && !this.timeline.isInPast && this.#timers.delete(timer)) timer.callback();
    if (!this.isSeeking || performance.now() < this.#yieldsAt) return undefined;
    this.#yieldsAt = performance.now() + YIELD_MS;
    return nextTask();
  }

  #endPending(): void {
    for (const done of this.#pending) done({ outcome: 'unknown', code: 'not-running', reason: text.rewound });
    this.#pending.clear();
  }
}

/** Explains why the milestone will not be reached soon, and what the user can do to reach it. */
function whyNothingComes(until: Milestone, run: Run): string {
  if (until === 'state') return text.nothingComes.state;
  if (until === 'message' || !(run instanceof SteeredRun)) return text.nothingComes.message;
  const { world } = run;
  const [leader] = world
    .members()
    .filter(({ isUp, driver, raft }) => isUp && !driver.isPaused && raft.role === 'leader')
    .sort((one, other) => other.raft.term - one.raft.term);
  if (until === 'election') {
    if (world.isPlain) return text.noElection.withoutTimers;
    return leader === undefined ? text.noElection.withoutMajority : text.nothingComes.election;
  }
  if (leader === undefined) return world.isPlain ? text.noCommit.withoutTimers : text.noCommit.withoutLeader;
  if (leader.raft.log.lastIndex > world.invariants.commitIndex) return text.noCommit.withoutMajority;
  return world.isPlain ? text.noCommit.withoutWrite : text.nothingComes.commit;
}
