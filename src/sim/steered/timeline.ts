import { SAFETY_MS } from '../schedule.ts';
import type { Done } from './actor.ts';
import { isBefore, type Act, type Position, type Script, type Setup, type Step } from './script.ts';
import { SteeredRun, type Goal } from './steered-run.ts';

/** A rewind traces this much time before its target. */
const TRACED_MS = 10_000;
/** The virtual time between two reports of a long advance, with and without tracing. */
const SLICE_MS = { traced: 500, muted: 5000 };

export interface TimelineHooks {
  /** A new world has replaced the old one. */
  onRun?(run: SteeredRun): void;
  /** Called between two slices of an advance, and after an act. The hook may yield to the event loop. */
  onSlice?(): Promise<void> | undefined;
}

/** A run that can be rewound. It keeps all acts. Those after the present stay until a person acts differently. */
export class Timeline {
  run: SteeredRun;
  #steps: readonly Step[];
  /** How many of the steps the run has done. */
  #done = 0;
  /** The latest position that the run has reached with these steps. */
  #end: Position = [0, 0];

  constructor(
    readonly setup: Setup,
    steps: readonly Step[] = [],
    private readonly hooks: TimelineHooks = {},
  ) {
    this.#steps = steps;
    this.run = new SteeredRun(setup);
    hooks.onRun?.(this.run);
  }

  get end(): Position {
    return this.#end;
  }

  /** The number of acts up to the present. */
  get acts(): number {
    return this.#done;
  }

  /** The script that leads to the present. */
  get script(): Script {
    const { setup, run } = this;
    return {
      setup,
      steps: this.#steps.slice(0, this.#done),
      at: run.position,
      hash: run.world.hash.digest(),
    };
  }

  /** Advances, and repeats the kept acts on the way. Resolves with whether the goal's milestone was reached. */
  async advance(goal: Goal): Promise<boolean> {
    const { run } = this;
    const limit: Position = [goal.events ?? Infinity, goal.ms];
    for (;;) {
      const [at = null, act = null] = this.#steps[this.#done] ?? [];
      const isDue = at !== null && at[0] <= limit[0] && at[1] <= limit[1];
      const [events, ms] = isDue ? at : limit;
      const sliceEnd = run.position[1] + (run.isMuted() ? SLICE_MS.muted : SLICE_MS.traced);
      const hasReached = await run.advance({ ...goal, events, ms: Math.min(ms, sliceEnd) });
      // A run that differs from its script may stop before the slice has ended.
      const isThere = ms <= sliceEnd || run.position[1] < sliceEnd;
      const acts = isDue && isThere && !hasReached && !run.isOver && act !== null;
      if (acts) {
        this.#done += 1;
        await run.perform(act);
      }
      if (isBefore(this.#end, run.position)) this.#end = run.position;
      await this.hooks.onSlice?.();
      if (hasReached || run.isOver || (isThere && !acts)) return hasReached;
    }
  }

  /** Goes to any moment, forward or back. */
  async seek(goal: Goal): Promise<void> {
    const [events, ms] = this.run.position;
    const isBack = goal.ms < ms || (goal.events ?? Infinity) < events;
    if (isBack || goal.ms - ms > 2 * TRACED_MS) this.#restart(goal.ms - TRACED_MS);
    await this.advance(goal);
  }

  /** Runs a seed to its violation. Its events are traced only in a second run, because the time is not known before. */
  async seekViolation(): Promise<void> {
    this.#restart(Infinity);
    await this.advance({ ms: 3 * SAFETY_MS });
    const [events, ms] = this.run.position;
    this.#restart(ms - TRACED_MS);
    await this.advance({ events, ms });
  }

  /** Resets the end to the present, or to the last kept act if that is later. */
  forgetEnd(): void {
    const { position } = this.run;
    const [last = position] = this.#steps.at(-1) ?? [];
    this.#end = isBefore(position, last) ? last : position;
  }

  /** Performs an act, and drops the acts after the present. */
  async perform(act: Act, done?: Done): Promise<void> {
    const { run } = this;
    this.#end = run.position;
    this.#steps = [...this.#steps.slice(0, this.#done), [run.position, act]];
    this.#done += 1;
    await run.perform(act, done);
    await this.hooks.onSlice?.();
  }

  #restart(traceFromMs: number): void {
    this.run = new SteeredRun(this.setup, traceFromMs);
    this.#done = 0;
    this.hooks.onRun?.(this.run);
  }
}
