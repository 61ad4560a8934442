import type { Done } from './actor.ts';
import { isBefore, type Act, type Position, type Script, type Setup, type Step } from './script.ts';
import { SteeredRun } from './steered-run.ts';
import type { Goal, TracedRun } from './traced-run.ts';

/** A rewind traces this much time before its target. */
const TRACED_MS = 10_000;
/** The virtual time between two reports of a long advance, with and without tracing. */
const SLICE_MS = { traced: 500, muted: 5000 };

export interface TimelineHooks<Run> {
  /** Creates the run, at first and for each rewind. Defaults to a `SteeredRun`. */
  readonly create?: (traceFromMs: number) => Run;
  /** Called when a new run replaces the old one, as after a rewind. */
  onRun?(run: Run): void;
  /** Called between two slices of an advance, and after an act. The hook may yield to the event loop. */
  onSlice?(): Promise<void> | undefined;
}

/**
 * A run that can be rewound. It keeps all acts. Those after the current position stay until the user performs a new
 * one.
 */
export class SteeredTimeline<Run extends TracedRun = SteeredRun> {
  run!: Run;
  #steps: readonly Step[];
  /** How many of the steps the run has done. */
  #done = 0;
  /** The latest position that the run has reached with these steps. */
  #end: Position = [0, 0];
  /** The callers that still wait for the result of their act. A replay of the act can give it. */
  readonly #waiting = new WeakMap<Step, Done>();

  constructor(
    readonly setup: Setup,
    steps: readonly Step[] = [],
    private readonly hooks: TimelineHooks<Run> = {},
  ) {
    this.#steps = steps;
    this.#restart(0);
  }

  get end(): Position {
    return this.#end;
  }

  /** All acts, including those after the current position. */
  get steps(): readonly Step[] {
    return this.#steps;
  }

  /** The run has been rewound, and has not caught up yet. */
  get isInPast(): boolean {
    return isBefore(this.run.position, this.#end) || this.#done < this.#steps.length;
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
      hash: run.hash,
    };
  }

  /** Advances, and replays the recorded acts on the way. Resolves with whether the goal's milestone was reached. */
  async advance(goal: Goal): Promise<boolean> {
    const { run } = this;
    const limit: Position = [goal.events ?? Infinity, goal.ms];
    for (;;) {
      const step = this.#steps[this.#done];
      const at = step?.[0] ?? null;
      const isDue = at !== null && at[0] <= limit[0] && at[1] <= limit[1];
      const [events, ms] = isDue ? at : limit;
      const sliceEnd = run.position[1] + (run.isMuted() ? SLICE_MS.muted : SLICE_MS.traced);
      const hasReached = await run.advance({ ...goal, events, ms: Math.min(ms, sliceEnd) });
      // A run that differs from its script may stop before the slice has ended.
      const isThere = ms <= sliceEnd || run.position[1] < sliceEnd;
      const acts = isDue && isThere && !hasReached && !run.isOver && step !== undefined;
      if (acts) await this.#perform(step);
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

  /** Tells whether an advance would reach its milestone. It tries that in another world, which costs a replay. */
  async wouldReach(goal: Goal): Promise<boolean> {
    const [events, ms] = this.run.position;
    const trial = new SteeredTimeline(this.setup, this.#steps);
    trial.run.traceFromMs = Infinity;
    await trial.advance({ events, ms });
    return trial.advance(goal);
  }

  /** Restores a saved run's future: its acts after the current position, and its end position. */
  extend({ steps, at }: Pick<Script, 'steps' | 'at'>): void {
    this.#steps = [...this.#steps.slice(0, this.#done), ...steps.slice(this.#done)];
    if (isBefore(this.#end, at)) this.#end = at;
  }

  /** Resets the end to the present, or to the last kept act if that is later. */
  forgetEnd(): void {
    const { position } = this.run;
    const [last = position] = this.#steps.at(-1) ?? [];
    this.#end = isBefore(position, last) ? last : position;
  }

  /** Performs an act, and drops the acts after the present. */
  async perform(act: Act, done?: Done): Promise<void> {
    const step: Step = [this.run.position, act];
    this.#end = step[0];
    this.#steps = [...this.#steps.slice(0, this.#done), step];
    if (done !== undefined) this.#waiting.set(step, done);
    await this.#perform(step);
    await this.hooks.onSlice?.();
  }

  #perform(step: Step): Promise<void> {
    this.#done += 1;
    return this.run.perform(step[1], (response) => {
      const done = this.#waiting.get(step);
      this.#waiting.delete(step);
      done?.(response);
    });
  }

  #restart(traceFromMs: number): void {
    this.run =
      this.hooks.create?.(traceFromMs) ?? (new SteeredRun(this.setup, traceFromMs) as TracedRun as Run);
    this.#done = 0;
    this.hooks.onRun?.(this.run);
  }
}
