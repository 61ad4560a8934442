import type { Clock } from '../../shared/base/clock.ts';
import type { StatesPage } from './contract.ts';

/** Limits the work for one page to a few milliseconds, so that a large state does not block the node. */
const PAGE_KEYS = 10_000;
const PAGE_CHARACTERS = 1_048_576;
/** A capture expires if its next page is not requested within this time. */
const EXPIRY_MS = 30_000;

interface Capture {
  readonly rest: Iterator<readonly [string, string]>;
  /** The next key-value pair. `at` is its position. */
  ahead: IteratorResult<readonly [string, string]>;
  at: number;
  /** Cancels the expiry timer. */
  cancel: () => void;
}

/** Point-in-time captures of the key-value state, which are read with pagination. */
export class CapturedStates {
  readonly #captures = new Map<number, Capture>();
  #last = 0;

  constructor(private readonly clock: Pick<Clock, 'after'>) {}

  /** Returns the capture's id. `states` is read lazily, so it must not change. */
  add(states: Iterable<readonly [string, string]>): number {
    const rest = states[Symbol.iterator]();
    this.#last += 1;
    const id = this.#last;
    this.#captures.set(id, { rest, ahead: rest.next(), at: 0, cancel: this.#expiry(id) });
    return id;
  }

  /** `from` must be the position at which the previous page ended. Reading the last page releases the capture. */
  page(id: number, from: number): StatesPage {
    const capture = this.#captures.get(id);
    if (capture?.at !== from) throw new Error('The node no longer holds these states. Read them again.');
    capture.cancel();
    const texts: string[] = [];
    let characters = 0;
    while (!capture.ahead.done && capture.at < from + PAGE_KEYS && characters < PAGE_CHARACTERS) {
      const [key, value] = capture.ahead.value;
      texts.push(key, value);
      characters += key.length + value.length;
      capture.ahead = capture.rest.next();
      capture.at += 1;
    }
    if (!capture.ahead.done) {
      capture.cancel = this.#expiry(id);
      return { texts, next: capture.at };
    }
    this.#captures.delete(id);
    return { texts, next: null };
  }

  #expiry(id: number): () => void {
    return this.clock.after(EXPIRY_MS, () => this.#captures.delete(id));
  }
}
