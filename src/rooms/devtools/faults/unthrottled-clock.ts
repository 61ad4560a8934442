import type { Clock } from '../../../shared/base/clock.ts';

const TIMER_SCRIPT = 'onmessage = ({ data }) => setTimeout(() => postMessage(data.id), data.delayMs);';

/**
 * Browsers run a hidden page's timers only once a second, which would distort a delay as soon as the developer looks at
 * another tab. While the page is hidden, each timer therefore also runs in a worker, and the earlier one fires. If a
 * Content Security Policy blocks that worker, the page's timer remains.
 */
export class UnthrottledClock implements Clock {
  #worker: Worker | 'not-started' | 'blocked' = 'not-started';
  readonly #timers = new Map<number, () => void>();
  #lastId = 0;

  constructor(private readonly page: Clock) {}

  now(): number {
    return this.page.now();
  }

  soon(callback: () => void): void {
    this.page.soon(callback);
  }

  after(delayMs: number, callback: () => void): () => void {
    const id = (this.#lastId += 1);
    this.#timers.set(id, callback);
    this.page.after(delayMs, () => this.#fire(id));
    if (document.hidden) {
      if (this.#worker === 'not-started') this.#worker = this.#startWorker();
      if (this.#worker !== 'blocked') this.#worker.postMessage({ id, delayMs });
    }
    return () => void this.#timers.delete(id);
  }

  /** Ends the worker. Pending timers still fire. */
  stopWorker(): void {
    if (typeof this.#worker === 'object') this.#worker.terminate();
    this.#worker = 'not-started';
  }

  #fire(id: number): void {
    const callback = this.#timers.get(id);
    this.#timers.delete(id);
    callback?.();
  }

  #startWorker(): Worker | 'blocked' {
    try {
      const worker = new Worker(`data:text/javascript,${encodeURIComponent(TIMER_SCRIPT)}`);
      worker.onmessage = ({ data }: MessageEvent<number>) => this.#fire(data);
      return worker;
    } catch {
      return 'blocked';
    }
  }
}
