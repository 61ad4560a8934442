import type { Clock } from '../../../shared/base/clock.ts';
import { MAX_WAITING_CHARS } from './lossy-queue.ts';

/** Older messages are dropped as stale. A page that takes this long to send its greeting has no open path yet. */
const MAX_AGE_MS = 15_000;

/**
 * The lossy messages for a page that has not greeted yet. Two tabs are ready once each reaches the leader, which may be before
 * they reach each other. If too many messages wait, the oldest are dropped.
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
