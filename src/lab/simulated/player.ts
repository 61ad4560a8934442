import type { OperationResponse } from '../../node/contract.ts';
import type { Failure } from '../../runtime/results.ts';
import { findMutant } from '../../sim/mutants.ts';
import { findNode } from '../../sim/steered/actor.ts';
import { scriptIn } from '../../sim/steered/link.ts';
import { MAX_ACTS, type Act, type Setup, type Step } from '../../sim/steered/script.ts';
import type { Milestone, SteeredRun } from '../../sim/steered/steered-run.ts';
import { Timeline } from '../../sim/steered/timeline.ts';
import { nextTask } from '../../storage/tasks.ts';
import type { SimulatedView } from './contract.ts';
import * as text from './texts/player.ts';

export const FIRST_SETUP = { kind: 'free', seed: 1, nodes: 3, load: 'none', mutant: null } as const;

/** Lessons look at the cluster this often, in virtual time, however fast it runs. */
const SLICE_MS = 50;
/** How far a jump looks ahead. */
const JUMP_MS = 30_000;
/** A long replay lets the page draw after this much real time. */
const YIELD_MS = 40;

export interface PlayerHooks {
  /** Another world has replaced the last one. */
  onRun(run: SteeredRun): void;
  /** The world has changed. */
  onSlice(): void;
  onChange(): void;
}

interface Pending {
  readonly isAlive: () => boolean;
  readonly resolve: (response: Failure) => void;
}

/** Moves a simulated cluster through time for a person. It does one thing at a time, in the order of the calls. */
export class Player {
  timeline: Timeline;
  speed = 1 / 4;
  isPaused = false;
  isSeeking = false;
  notice: SimulatedView['notice'] = null;
  #queue: Promise<unknown> = Promise.resolve();
  #queued = 0;
  /** Virtual time that is due, and less than a millisecond. */
  #dueMs = 0;
  #yieldsAt = 0;
  /** Where the person last wanted to go. A slider asks faster than a rewind can follow. */
  #wantedMs: number | null = null;
  readonly #pending = new Set<Pending>();
  readonly #timers = new Set<{ readonly atMs: number; readonly callback: () => void }>();

  constructor(private readonly hooks: PlayerHooks) {
    this.timeline = this.#create(FIRST_SETUP);
  }

  get run(): SteeredRun {
    return this.timeline.run;
  }

  get ms(): number {
    return this.run.position[1];
  }

  /** A timer in virtual time that is no event of the run. */
  after(delayMs: number, callback: () => void): () => void {
    const timer = { atMs: this.ms + delayMs, callback };
    this.#timers.add(timer);
    return () => void this.#timers.delete(timer);
  }

  /** Real time has passed. A player that is still busy skips it. */
  async onFrame(realMs: number): Promise<void> {
    if (this.isPaused || this.#queued > 0) return;
    this.#dueMs += realMs * this.speed;
    while (this.#dueMs >= 1 && this.#runs()) {
      const forMs = Math.min(SLICE_MS, Math.floor(this.#dueMs));
      this.#dueMs -= forMs;
      await this.#inTurn(() => this.timeline.advance({ ms: this.ms + forMs }));
    }
    this.#dueMs %= 1;
  }

  setPaused(isPaused: boolean): void {
    this.isPaused = isPaused || this.run.isOver;
    if (!this.isPaused) this.notice = null;
    this.hooks.onChange();
  }

  /** Stays where it is if the milestone does not come soon. */
  next(until: Milestone): Promise<void> {
    return this.#jump(async () => {
      const [events, ms] = this.run.position;
      if ((await this.timeline.advance({ ms: ms + JUMP_MS, until })) || this.run.isOver) return;
      await this.timeline.seek({ events, ms });
      this.timeline.forgetEnd();
      this.notice = { level: 'info', text: text.nothingComes[until] };
    });
  }

  async seek(ms: number): Promise<void> {
    const isPlanned = this.#wantedMs !== null;
    this.#wantedMs = ms;
    if (isPlanned) return;
    await this.#jump(async () => {
      const wanted = this.#wantedMs ?? ms;
      this.#wantedMs = null;
      await this.timeline.seek({ ms: wanted });
    });
  }

  start(setup: Setup): Promise<void> {
    return this.#jump(() => void (this.timeline = this.#create(setup))).then(() => this.setPaused(false));
  }

  /** Lets the run go on as fast as it can, until the condition holds. */
  skipUntil(holds: () => boolean): Promise<void> {
    return this.#inTurn(async () => {
      const endMs = this.ms + JUMP_MS;
      while (!holds() && this.ms < endMs && !this.run.isOver)
        await this.timeline.advance({ ms: this.ms + SLICE_MS });
    });
  }

  seekViolation(setup: Setup): Promise<void> {
    return this.#jump(() => (this.timeline = this.#create(setup)).seekViolation());
  }

  open(link: string): Promise<void> {
    return this.#jump(async () => {
      const script = scriptIn(link);
      if (typeof script === 'string') {
        this.#reject(script);
        return;
      }
      const { setup, steps, at, hash } = script;
      if (setup.mutant !== null && findMutant(setup.mutant) === null) {
        this.#reject('other-version');
        return;
      }
      this.timeline = this.#create(setup, steps);
      await this.timeline.seek({ events: at[0], ms: at[1] });
      const reached = this.timeline.script;
      if (reached.hash !== hash || String(reached.at) !== String(at)) this.#reject('other-version');
    });
  }

  /** Resolves once the act is done. A call of a client resolves with its answer, which takes virtual time. */
  async act(act: Act): Promise<OperationResponse | null> {
    const { answer } = await this.#inTurn(async () => {
      if (this.run.isOver || this.timeline.acts >= MAX_ACTS)
        throw new Error(this.run.isOver ? text.isOver : text.tooManyActs(MAX_ACTS));
      const { process } = (typeof act[1] === 'string' ? findNode(this.run.world, act[1]) : undefined) ?? {};
      let done: (response: OperationResponse | null) => void = () => undefined;
      const answered = new Promise<OperationResponse | null>((resolve) => (done = resolve));
      const pending = { isAlive: () => process?.isAlive !== false, resolve: done };
      this.#pending.add(pending);
      this.notice = null;
      await this.timeline.perform(act, (result) => {
        this.#pending.delete(pending);
        done(result);
      });
      return { answer: answered };
    });
    return answer;
  }

  #runs(): boolean {
    return !this.isPaused;
  }

  #reject(problem: keyof typeof text.badLink): void {
    this.timeline = this.#create(FIRST_SETUP);
    this.notice = { level: 'error', text: text.badLink[problem] };
  }

  /** The run is paused afterwards. */
  async #jump(work: () => unknown): Promise<void> {
    this.isPaused = true;
    await this.#inTurn(async () => {
      this.isSeeking = true;
      this.notice = null;
      try {
        await work();
      } finally {
        this.isSeeking = false;
      }
    });
  }

  /** Waits for a new task afterwards, so that what a lesson does next is queued before the next slice. */
  #inTurn<T>(work: () => Promise<T>): Promise<T> {
    this.#queued += 1;
    const result = this.#queue.then(work).finally(() => {
      this.#queued -= 1;
      this.isPaused ||= this.run.isOver;
      this.hooks.onChange();
    });
    this.#queue = result.catch(() => undefined).then(() => (this.#timers.size > 0 ? nextTask() : undefined));
    return result;
  }

  #create(setup: Setup, steps: readonly Step[] = []): Timeline {
    return new Timeline(setup, steps, {
      onRun: (run) => {
        this.#endPending(() => true, text.rewound);
        this.hooks.onRun(run);
      },
      onSlice: () => this.#onSlice(),
    });
  }

  #onSlice(): Promise<void> | undefined {
    this.#endPending(({ isAlive }) => !isAlive(), text.crashed);
    this.hooks.onSlice();
    for (const timer of this.#timers)
      if (timer.atMs <= this.ms && this.#timers.delete(timer)) timer.callback();
    if (!this.isSeeking || performance.now() < this.#yieldsAt) return undefined;
    this.#yieldsAt = performance.now() + YIELD_MS;
    return nextTask();
  }

  #endPending(ends: (pending: Pending) => boolean, reason: string): void {
    for (const pending of this.#pending)
      if (ends(pending) && this.#pending.delete(pending))
        pending.resolve({ outcome: 'unknown', code: 'not-running', reason });
  }
}
