import type { Clock } from '../../../shared/base/clock.ts';
import { MAX_WAITING_CHARS } from './lossy-queue.ts';

/** How long a buffered message may wait for the other page's greeting before it is dropped as stale. */
const MAX_AGE_MS = 15_000;

/**
 * Buffers lossy (best-effort) messages for a page whose greeting has not arrived. An app can send as soon as its tab
 * reaches the leader, which may be before it connects to the other tabs. When full, the buffer drops the oldest.
 */
export class EarlyMessages {
  readonly #waiting: { readonly text: string; readonly at: number }[] = [];
  #chars = 0;

  constructor(private readonly clock: Clock) {}

  add(text: string): void {
    this.#waiting.push({ text, at: this.clock.now() });
    this.#chars += text.length;
    while (this.#chars > MAX_WAITING_CHARS) this.#chars -= this.#waiting.shift()?.text.length ?? 0;
  }

  take(): string[] {
    const oldest = this.clock.now() - MAX_AGE_MS;
    this.#chars = 0;
    return this.#waiting.splice(0).flatMap(({ text, at }) => (at < oldest ? [] : text));
  }
}
