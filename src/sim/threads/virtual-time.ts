import { createRandom, nextInteger, type Random } from '../../core/common/random.ts';
import { toBase64Url } from '../../shared/base/base64url.ts';
import { Scheduler } from '../common/scheduler.ts';
import { batchedImmediates } from './immediates.ts';

export type DurationRange = readonly [minMs: number, maxMs: number];

/** How much virtual time `until` and `run` allow by default. */
const LIMIT_MS = 120_000;

/** The event loop of all simulated pages and workers. Each event is one task, followed by all its microtasks. */
export class VirtualTime {
  readonly random: Random;
  /** Whether threads keep their counter readers. Off by default, because a reader keeps its closed object in memory. */
  watchesCounters = false;
  readonly #uncaught: unknown[] = [];
  readonly #realWork: Promise<unknown>[] = [];

  /** `nextTask` calls back in a new task of the real event loop. */
  constructor(
    seed: number,
    private readonly nextTask: (callback: () => void) => unknown = batchedImmediates(),
    readonly scheduler = new Scheduler(),
  ) {
    this.random = createRandom(seed);
  }

  get now(): number {
    return this.scheduler.now;
  }

  draw([min, max]: DurationRange): number {
    return nextInteger(this.random, min, max);
  }

  /** An id or secret in the format of the real ones. */
  createId(): string {
    return toBase64Url(Uint8Array.from({ length: 16 }, () => nextInteger(this.random, 0, 255)));
  }

  after(delayMs: number, task: () => void): void {
    this.scheduler.at(this.now + delayMs, task);
  }

  /** Resolves after virtual time has passed. It does not move time itself, so use it inside `run`. */
  sleep(delayMs: number): Promise<void> {
    return new Promise((resolve) => this.after(delayMs, resolve));
  }

  /**
   * Pauses virtual time during work that takes real time, such as reading a `Blob`, so that the run stays
   * deterministic.
   */
  holdFor<T>(work: Promise<T>): Promise<T> {
    this.#realWork.push(work);
    return work;
  }

  /** Reports an uncaught error from a page or worker. The running `advance` call rejects with it. */
  fail(error: unknown): void {
    this.#uncaught.push(error);
  }

  /** Runs tasks for this long, or until `isDone` holds. Returns whether it holds. */
  async advance(forMs: number, isDone = (): boolean => false): Promise<boolean> {
    const end = this.now + forMs;
    do {
      do {
        if (this.#realWork.length > 0) await Promise.allSettled(this.#realWork.splice(0));
        await new Promise<void>((resolve) => this.nextTask(resolve));
      } while (this.#realWork.length > 0);
      if (this.#uncaught.length > 0) throw this.#uncaught.shift();
      if (isDone()) return true;
    } while (this.scheduler.step(end));
    return false;
  }

  async until(isDone: () => boolean, limitMs = LIMIT_MS): Promise<void> {
    if (!(await this.advance(limitMs, isDone)))
      throw new Error(`Still waiting after ${limitMs} ms of virtual time.`);
  }

  /** Runs tasks until the promise has settled. */
  async run<T>(work: Promise<T>, limitMs = LIMIT_MS): Promise<T> {
    let isSettled = false;
    const settle = (): void => {
      isSettled = true;
    };
    work.then(settle, settle);
    await this.until(() => isSettled, limitMs);
    return work;
  }
}
