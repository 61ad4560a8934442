/** The sender asks for an ack after this many bytes. That is less than the smallest window, so credit always returns. */
const ACK_BYTES = 16 * 1024;
const MIN_BYTES = 32 * 1024;
const MAX_BYTES = 512 * 1024;
/** A round trip that exceeds the shortest one by this much has waited in a queue. */
const QUEUED_MS = 100;

/**
 * Limits the bytes that a circuit has in flight. All circuits of a page share one socket, so the bytes of one circuit
 * delay the heartbeats of the others. The window therefore doubles with each round trip, and halves once the path
 * queues.
 */
export class CreditWindow {
  #limit = MIN_BYTES;
  #inFlight = 0;
  #unmarked = 0;
  /** The acks that are due, each with the bytes that it covers. */
  readonly #marks: { readonly bytes: number; readonly atMs: number }[] = [];
  #shortestMs = Number.POSITIVE_INFINITY;

  get hasCredit(): boolean {
    return this.#inFlight < this.#limit;
  }

  /** Half of the window is waiting for acks that were requested. */
  get isHalfFull(): boolean {
    return this.#inFlight - this.#unmarked > this.#limit / 2;
  }

  /** Counts bytes that are sent now. Returns whether it is time to ask for an ack. */
  add(bytes: number): boolean {
    this.#inFlight += bytes;
    this.#unmarked += bytes;
    return this.#unmarked >= ACK_BYTES;
  }

  /** The sender asks for an ack of all bytes sent so far. */
  mark(atMs: number): void {
    this.#marks.push({ bytes: this.#unmarked, atMs });
    this.#unmarked = 0;
  }

  onAck(nowMs: number): void {
    const mark = this.#marks.shift();
    if (mark === undefined) return;
    const roundTripMs = nowMs - mark.atMs;
    this.#inFlight -= mark.bytes;
    this.#shortestMs = Math.min(this.#shortestMs, roundTripMs);
    const change = roundTripMs > this.#shortestMs + QUEUED_MS ? -mark.bytes / 2 : mark.bytes;
    this.#limit = Math.max(MIN_BYTES, Math.min(MAX_BYTES, this.#limit + change));
  }
}
