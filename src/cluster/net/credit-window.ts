const MIN_BYTES = 32 * 1024;
export const MAX_WINDOW_BYTES = 512 * 1024;
/** A round trip that exceeds the shortest one by this much has waited in a queue. */
const QUEUED_MS = 100;

/**
 * Limits the bytes that a circuit has in flight. All circuits of a page share one socket, so the bytes of one circuit
 * delay the heartbeats of the others. The window therefore doubles with each round trip, and halves once the path
 * queues.
 */
export class CreditWindow {
  #limit: number;
  #inFlight = 0;
  #bytesSinceRequest = 0;
  /** The acks that are due, each with the bytes that it covers. */
  readonly #dueAcks: { readonly bytes: number; readonly atMs: number }[] = [];
  #shortestMs = Number.POSITIVE_INFINITY;

  constructor(private readonly minBytes = MIN_BYTES) {
    this.#limit = minBytes;
  }

  get hasCredit(): boolean {
    return this.#inFlight < this.#limit;
  }

  /**
   * Counts bytes that are sent now. Returns whether it is time to ask for an ack. That is before the smallest window
   * is full, so credit always returns.
   */
  add(bytes: number): boolean {
    this.#inFlight += bytes;
    this.#bytesSinceRequest += bytes;
    return this.#bytesSinceRequest >= this.minBytes / 2;
  }

  /** The sender asks for an ack of all bytes sent so far. */
  expectAck(atMs: number): void {
    this.#dueAcks.push({ bytes: this.#bytesSinceRequest, atMs });
    this.#bytesSinceRequest = 0;
  }

  onAck(nowMs: number, mayGrow = true): void {
    const due = this.#dueAcks.shift();
    if (due === undefined) return;
    const roundTripMs = nowMs - due.atMs;
    this.#inFlight -= due.bytes;
    this.#shortestMs = Math.min(this.#shortestMs, roundTripMs);
    const change = roundTripMs > this.#shortestMs + QUEUED_MS ? -due.bytes / 2 : mayGrow ? due.bytes : 0;
    this.#limit = Math.max(this.minBytes, Math.min(MAX_WINDOW_BYTES, this.#limit + change));
  }
}
