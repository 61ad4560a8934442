import { AsyncLocalStorage } from 'node:async_hooks';
import type { Thread } from '../../../sim/threads/thread.ts';
import type { VirtualTime } from '../../../sim/threads/virtual-time.ts';
import type { RunningTime } from './running-time.ts';
import { replaceGlobals, type AppClock } from './virtual-globals.ts';

/** The date outside of the tabs at virtual time zero. The date of each device is up to an hour later. */
const EPOCH_MS = 1e12;

/** Gives app code the clock of the page that runs it, so that its timers pause and end with that page. */
export class AppTime {
  readonly #page = new AsyncLocalStorage<Thread | null>();
  #followsPages = false;
  #restore: (() => void) | null = null;

  constructor(
    private readonly time: VirtualTime,
    private readonly running: RunningTime,
  ) {}

  /** The page to which the running code belongs. Null: it belongs to the test. */
  get page(): Thread | null {
    return this.#page.getStore() ?? null;
  }

  replaceGlobals(): void {
    this.#restore = replaceGlobals(() => this.#clock());
    this.followPages();
  }

  /** Starts tracking which page runs the current code. This slows down all promises, so it is off until needed. */
  followPages(): void {
    this.#followsPages = true;
  }

  /** Runs `call` and its async continuations in the page's context. */
  inPage<T>(page: Thread, call: () => T): T {
    return this.#followsPages ? this.#page.run(page, call) : call();
  }

  /** Makes all of the page's tasks run in its context. */
  watch(page: Thread): void {
    page.enter = (task) => (this.#followsPages ? this.#page.run(page, task) : task());
  }

  /** The clock of the code that runs now. */
  #clock(): AppClock {
    const { time, running, page } = this;
    return {
      now: () => page?.now() ?? time.now,
      deviceNow: () => page?.deviceNow() ?? EPOCH_MS + time.now,
      after: (delayMs, callback, repeats) => {
        // Only the test's own one-shot timers count as progress, because page timers and intervals may repeat forever.
        if (page === null && !repeats) running.onProgress(delayMs);
        else running.onActivity(delayMs);
        return page?.after(delayMs, callback) ?? this.#afterInTest(delayMs, callback);
      },
    };
  }

  close(): void {
    this.#restore?.();
    this.#restore = null;
    this.#followsPages = false;
    this.#page.disable();
  }

  #afterInTest(delayMs: number, callback: () => void): () => void {
    let isCancelled = false;
    this.time.after(delayMs, () => {
      if (!isCancelled) this.#page.run(null, callback);
    });
    return () => {
      isCancelled = true;
    };
  }
}
