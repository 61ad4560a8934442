import type { Frame, Take } from './record.ts';
import type { Story, StoryWords } from './common/story.ts';

/** A message then takes half a second. */
const SLOWNESS = 5;
/** The reader begins with the sentence before anything moves. */
const LEAD_MS = 1200;
/** About 170 words a minute. */
const MS_PER_CHARACTER = 60;
/** The end of a step stays at least this long. */
const LEAST_HOLD_MS = 2000;

/** What one side shows now. */
export interface StoryScene {
  readonly frame: Frame;
  /** The simulated time, which may be between two frames. */
  readonly at: number;
  readonly take: Take;
}

/** Plays a recorded story by the reader's clock. Each step has a lead, a movement and a time to read. */
export class Show {
  step = 0;
  /** `playing`: one step follows the other. `stepping`: it stops at the end of this step. */
  #mode: 'playing' | 'stepping' | 'paused' = 'playing';
  #elapsedMs = 0;

  /** `sides`: a take for each step, on each side. `isCalm`: a step shows only its end. */
  constructor(
    readonly story: Story,
    private readonly sides: readonly (readonly Take[])[],
    private readonly isCalm: boolean,
  ) {}

  get words(): StoryWords {
    return (this.story[this.step] ?? this.story[0]).words;
  }

  get isPlaying(): boolean {
    return this.#mode === 'playing';
  }

  /** Time changes something. */
  get isRunning(): boolean {
    return this.#mode !== 'paused';
  }

  /** The step has moved to its end, so its captions are true. */
  get hasSettled(): boolean {
    return this.#elapsedMs >= this.#settlesMs;
  }

  get isOver(): boolean {
    return this.hasSettled && this.step === this.story.length - 1;
  }

  scenes(): StoryScene[] {
    const movedMs = this.hasSettled ? Infinity : Math.max(0, this.#elapsedMs - LEAD_MS) / SLOWNESS;
    return this.sides.flatMap((takes) => {
      const take = takes[this.step];
      const at = (take?.frames[0]?.at ?? 0) + movedMs;
      const frame = take?.frames.findLast((one) => one.at <= at);
      return take === undefined || frame === undefined ? [] : { frame, at, take };
    });
  }

  pass(ms: number): void {
    if (!this.isRunning) return;
    this.#elapsedMs += ms;
    if (this.isOver || (this.hasSettled && !this.isPlaying)) this.#mode = 'paused';
    else if (this.#elapsedMs >= this.#endsMs) this.#begin(this.step + 1);
  }

  /** Finishes the step's movement, or else begins the next step. */
  next(): void {
    if (!this.hasSettled) this.#elapsedMs = this.#settlesMs;
    else if (!this.isOver) this.#begin(this.step + 1);
    if (!this.isPlaying) this.#mode = 'stepping';
    this.pass(0);
  }

  /** Stops at the end of the previous step. The first step goes back to its beginning. */
  back(): void {
    const isFirst = this.step === 0;
    this.#begin(Math.max(0, this.step - 1));
    if (!isFirst) this.#elapsedMs = this.#settlesMs;
    this.#mode = 'paused';
  }

  /** Pauses or plays. A story that is over begins again. */
  toggle(): void {
    if (this.isOver) this.#begin(0);
    this.#mode = this.isPlaying ? 'paused' : 'playing';
  }

  #begin(step: number): void {
    this.step = step;
    this.#elapsedMs = 0;
  }

  get #settlesMs(): number {
    const frames = this.sides[0]?.[this.step]?.frames ?? [];
    return this.isCalm ? 0 : LEAD_MS + SLOWNESS * ((frames.at(-1)?.at ?? 0) - (frames[0]?.at ?? 0));
  }

  get #endsMs(): number {
    const { tell, on = '', off = '' } = this.words;
    const toldMs = Math.max(this.#settlesMs, tell.length * MS_PER_CHARACTER);
    return toldMs + Math.max(LEAST_HOLD_MS, (on.length + off.length) * MS_PER_CHARACTER);
  }
}
