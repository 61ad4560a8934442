import { assert } from '../../core/common/assert.ts';
import type { Picture } from '../model/view.ts';
import type { Flight } from './flights.ts';

/** The reading time per character, which corresponds to about 170 words a minute. */
const MS_PER_CHARACTER = 60;
/** The minimum pause at the end of a step. */
const LEAST_HOLD_MS = 2000;

export interface Frame {
  readonly picture: Picture;
  readonly flights: readonly Flight[];
}

/** One recorded step of a story or a counterexample. */
export interface Clip {
  /** The text that is shown throughout the step. */
  readonly sentence: string;
  /** The text that appears once the animation has finished. Empty if there is none. */
  readonly captions: string;
  /** The time before the animation begins, and its duration. */
  readonly leadMs: number;
  readonly movesMs: number;
  /** Returns a frame for each run that is shown. `share` goes from 0 to 1 during the animation. */
  framesAt(share: number): Frame[];
}

export interface ShowOptions {
  /** A narrated show starts playing by itself, and *Next* finishes a step before it leaves it. */
  readonly isNarrated: boolean;
  /** With reduced motion, steps show only their end state. */
  readonly isCalm: boolean;
}

/** Plays recorded steps in real time. Each has a lead-in, an animation and a pause for reading. */
export class Show {
  step = 0;
  /** `playing` continues to the next step automatically. `stepping` stops at the end of the current step. */
  #mode: 'playing' | 'stepping' | 'paused';
  #elapsedMs = 0;

  constructor(
    readonly clips: readonly Clip[],
    private readonly options: ShowOptions,
  ) {
    this.#mode = options.isNarrated ? 'playing' : 'paused';
  }

  get clip(): Clip {
    const clip = this.clips[this.step];
    assert(clip !== undefined, 'a show stays within its clips');
    return clip;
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
    return this.hasSettled && this.step === this.clips.length - 1;
  }

  frames(): Frame[] {
    const { clip } = this;
    return clip.framesAt(this.hasSettled ? 1 : Math.max(0, this.#elapsedMs - clip.leadMs) / clip.movesMs);
  }

  pass(ms: number): void {
    if (!this.isRunning) return;
    this.#elapsedMs += ms;
    if (this.isOver || (this.hasSettled && !this.isPlaying)) this.#mode = 'paused';
    else if (this.#elapsedMs >= this.#endsMs) this.#begin(this.step + 1);
  }

  next(): void {
    const isLast = this.step === this.clips.length - 1;
    if (isLast || (this.options.isNarrated && !this.hasSettled)) this.#elapsedMs = this.#settlesMs;
    else this.#begin(this.step + 1);
    if (!this.isPlaying) this.#mode = 'stepping';
    this.pass(0);
  }

  /** Pauses at the end of a step. Before the first step, it pauses at the start. */
  goTo(step: number): void {
    this.#begin(Math.max(0, Math.min(this.clips.length - 1, step)));
    if (step >= 0) this.#elapsedMs = this.#settlesMs;
    this.#mode = 'paused';
  }

  /** Pauses or plays. A show that is over begins again. */
  toggle(): void {
    if (this.isOver) this.#begin(0);
    this.#mode = this.isPlaying ? 'paused' : 'playing';
  }

  #begin(step: number): void {
    this.step = step;
    this.#elapsedMs = 0;
  }

  get #settlesMs(): number {
    return this.options.isCalm ? 0 : this.clip.leadMs + this.clip.movesMs;
  }

  get #endsMs(): number {
    const { sentence, captions } = this.clip;
    const toldMs = Math.max(this.#settlesMs, sentence.length * MS_PER_CHARACTER);
    return toldMs + Math.max(LEAST_HOLD_MS, captions.length * MS_PER_CHARACTER);
  }
}
