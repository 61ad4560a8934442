import { inMicrotask } from '../../../shared/base/microtask.ts';
import { firstKey } from '../../../core/kv/instruction.ts';
import type { TraceDetail } from './event.ts';
import { millis } from './fields.ts';

/** The response that a client gets. */
interface Answer {
  readonly outcome: string;
  readonly reason?: string;
}

/** The maximum number of keys listed in an event, which keeps it small however many operations it covers. */
const MAX_KEYS = 5;
/** A key with more characters than this is left out of an event, unless it is the event's first key. */
const MAX_SHARED_KEY = 64;

/**
 * An operation's key, or the encoded transaction that contains it. A transaction is decoded only if the event has room
 * for its key.
 */
export type Key = string | null | Uint8Array;

type Outcome = (TraceDetail & { kind: 'result' })['outcome'];

/** A batch of consecutively numbered operations that share one trace event. `keys` lists only the first few keys. */
interface Burst {
  readonly time: number;
  readonly first: number;
  operations: number;
  readonly f: string;
  readonly keys: string[];
}

interface Answered extends Burst {
  readonly outcome: Outcome;
  readonly reason: string | null;
  /** `firstAsked` and `lastAsked` are the earliest and latest start times of the batch's operations. */
  firstAsked: number;
  lastAsked: number;
}

/**
 * Records client operations in batches, to keep the trace small. Within one task, consecutive requests of the same kind
 * share an `invoke` event. Consecutive responses share a `result` event if their kind, outcome and reason match.
 */
export class OperationTrace {
  #last = 0;
  /** The bursts of requests and of responses that are not recorded yet. At most one of the two is non-null. */
  #asked: Burst | null = null;
  #answered: Answered | null = null;

  constructor(
    private readonly now: () => number,
    private readonly tell: (time: number, detail: TraceDetail) => void,
  ) {}

  /**
   * Records the start of an operation, and returns a callback for its result. The callback converts the result with
   * `responseOf`, records the response, and passes it to `done`.
   */
  follow<T, R extends Answer>(
    f: string,
    key: Key,
    responseOf: (result: T) => R,
    done: (response: R) => void,
  ): (result: T) => void {
    this.#last += 1;
    const number = this.#last;
    const { time } = this.#ask(f, key);
    return (result) => {
      const response = responseOf(result);
      this.#respond(number, f, key, time, response);
      done(response);
    };
  }

  /** Writes the pending batch to the trace. Call this before recording any other event, to keep the events in order. */
  settle(): void {
    const asked = this.#asked;
    const answered = this.#answered;
    this.#asked = null;
    this.#answered = null;
    if (asked !== null) {
      const { time, ...what } = asked;
      this.tell(time, { kind: 'invoke', ...what });
    }
    if (answered !== null) {
      const { time, firstAsked, lastAsked, ...what } = answered;
      const leastMs = millis(time - lastAsked);
      const mostMs = millis(time - firstAsked);
      this.tell(time, { kind: 'result', ...what, leastMs, mostMs });
    }
  }

  #ask(f: string, key: Key): Burst {
    let asked = this.#asked;
    if (asked?.f !== f) {
      this.#begin();
      asked = { time: this.now(), first: this.#last, operations: 0, f, keys: [] };
      this.#asked = asked;
    }
    count(asked, key);
    return asked;
  }

  /** Records an `ok`, `failed` or `unknown` response. Other outcomes, such as a local read's, are not traced. */
  #respond(number: number, f: string, key: Key, asked: number, response: Answer): void {
    const { outcome, reason = null } = response;
    if (outcome !== 'ok' && outcome !== 'failed' && outcome !== 'unknown') return;
    const open =
      this.#answeredLike(number, f, outcome, reason) ?? this.#respondAgain(number, f, outcome, reason, asked);
    count(open, key);
    if (asked < open.firstAsked) open.firstAsked = asked;
    if (asked > open.lastAsked) open.lastAsked = asked;
  }

  /** Returns the pending batch of responses if this response can join it, and otherwise null. */
  #answeredLike(number: number, f: string, outcome: Outcome, reason: string | null): Answered | null {
    const open = this.#answered;
    if (open === null || number !== open.first + open.operations) return null;
    return f === open.f && outcome === open.outcome && reason === open.reason ? open : null;
  }

  #respondAgain(first: number, f: string, outcome: Outcome, reason: string | null, asked: number): Answered {
    this.#begin();
    const burst = { time: this.now(), first, operations: 0, f, keys: [] };
    return (this.#answered = { ...burst, outcome, reason, firstAsked: asked, lastAsked: asked });
  }

  #begin(): void {
    this.settle();
    inMicrotask(() => this.settle());
  }
}

/** Adds one operation to the batch, and lists its key if there is room. */
function count(burst: Burst, key: Key): void {
  burst.operations += 1;
  const { keys } = burst;
  if (key === null || keys.length === MAX_KEYS) return;
  const text = typeof key === 'string' ? key : firstKey(key);
  if (text !== null && (keys.length === 0 || text.length <= MAX_SHARED_KEY)) keys.push(text);
}
