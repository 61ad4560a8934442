import type { Frame, Take } from './record.ts';
import type { Story, StoryWords } from './common/story.ts';

/** The slow-motion factor, at which a message takes half a second. */
const SLOWNESS = 5;
/** Time to start reading the sentence before the animation begins. */
const LEAD_MS = 1200;
/** The reading time per character, which corresponds to about 170 words a minute. */
const MS_PER_CHARACTER = 60;
/** The minimum pause at the end of a step. */
const LEAST_HOLD_MS = 2000;

/** The current frame of one side of a story (with the rule on or off). */
export interface StoryScene {
  readonly frame: Frame;
  /** The simulated time, which may be between two frames. */
  readonly at: number;
  readonly take: Take;
}

/** Plays a recorded story in real time. Each step has a lead-in, an animation and a pause for reading. */
export class Show {
  step = 0;
  /** `playing` continues to the next step automatically. `stepping` stops at the end of the current step. */
  #mode: 'playing' | 'stepping' | 'paused' = 'playing';
  #elapsedMs = 0;

  /** `sides` has one take per step for each side. With `isCalm` (reduced motion), steps show only their end state. */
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

  /** Whether the playback clock is advancing. */
  get isRunning(): boolean {
    return this.#mode !== 'paused';
  }

  /** Whether the step's animation has finished, so that its captions apply. */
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

  /** Skips to the end of the step's animation, or starts the next step if it has already finished. */
  next(): void {
    if (!this.hasSettled) this.#elapsedMs = this.#settlesMs;
    else if (!this.isOver) this.#begin(this.step + 1);
    if (!this.isPlaying) this.#mode = 'stepping';
    this.pass(0);
  }

  /** Pauses at the end of the previous step, or at the start of the story if this is the first step. */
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
