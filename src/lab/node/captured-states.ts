import type { Clock } from '../../base/clock.ts';
import type { StatesPage } from './contract.ts';

/** One page of a large state takes some milliseconds, so the node does its other work in between. */
const PAGE_KEYS = 10_000;
const PAGE_CHARACTERS = 1_048_576;
/** How long a capture waits for its page to ask for more. */
const PATIENCE_MS = 30_000;

interface Capture {
  readonly rest: Iterator<readonly [string, string]>;
  /** The next key with its value, and the number of that key. */
  ahead: IteratorResult<readonly [string, string]>;
  at: number;
  /** Ends the wait for the page that reads the capture. */
  cancel: () => void;
}

/** States as they were at one moment, for pages that read them piece by piece. */
export class CapturedStates {
  readonly #captures = new Map<number, Capture>();
  #last = 0;

  constructor(private readonly clock: Pick<Clock, 'after'>) {}

  /** Returns the number of the capture. `states` is read page by page, and must not change. */
  add(states: Iterable<readonly [string, string]>): number {
    const rest = states[Symbol.iterator]();
    this.#last += 1;
    const id = this.#last;
    this.#captures.set(id, { rest, ahead: rest.next(), at: 0, cancel: this.#expiry(id) });
    return id;
  }

  /** The texts from key number `from` on, where the page before has ended. The last page ends the capture. */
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
    return this.clock.after(PATIENCE_MS, () => this.#captures.delete(id));
  }
}
