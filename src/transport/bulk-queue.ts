import type { Carrier } from './link.ts';

/**
 * The carrier gets frames of this queue only while its own buffer holds less than this. So an urgent frame has at most
 * this much in front of it.
 */
const MAX_AHEAD_BYTES = 512 * 1024;
/** A message is rejected if more than this many bytes would wait. A single message may be larger. */
const MAX_WAITING_BYTES = 8 * 1024 * 1024;
/** How often the queue checks whether the carrier has sent enough. */
const PERIOD_MS = 10;

/** Queues the frames of bulk data, in order. Urgent frames go to the carrier directly, and so overtake them. */
export class BulkQueue {
  #waiting: Uint8Array<ArrayBuffer>[] = [];
  #waitingBytes = 0;
  #cancel: () => void = () => undefined;

  constructor(
    private readonly carrier: Carrier,
    private readonly after: (delayMs: number, callback: () => void) => () => void,
  ) {}

  /** Whether a frame that is added now has to wait. */
  get isBusy(): boolean {
    return this.#waiting.length > 0 || this.carrier.bufferedBytes >= MAX_AHEAD_BYTES;
  }

  hasRoom(bytes: number): boolean {
    return this.#waiting.length === 0 || this.#waitingBytes + bytes <= MAX_WAITING_BYTES;
  }

  /** The caller may reuse `frame` afterwards. */
  add(frame: Uint8Array<ArrayBuffer>): void {
    if (!this.isBusy && this.carrier.send(frame)) return;
    this.#waiting.push(frame.slice());
    this.#waitingBytes += frame.length;
    if (this.#waiting.length === 1) this.#sendLater();
  }

  /** Drops the waiting frames. */
  close(): void {
    this.#cancel();
    this.#waiting = [];
  }

  #sendLater(): void {
    this.#cancel = this.after(PERIOD_MS, () => {
      let sent = 0;
      for (const frame of this.#waiting) {
        if (this.carrier.bufferedBytes >= MAX_AHEAD_BYTES || !this.carrier.send(frame)) break;
        this.#waitingBytes -= frame.length;
        sent += 1;
      }
      this.#waiting.splice(0, sent);
      if (this.#waiting.length > 0) this.#sendLater();
    });
  }
}
