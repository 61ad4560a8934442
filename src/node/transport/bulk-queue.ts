import type { Clock } from '../../shared/base/clock.ts';
import { Writer } from '../../core/common/bytes.ts';
import type { CreditWindow } from './credit-window.ts';
import { requestAck } from './framing.ts';
import { MAX_FRAME_BYTES, type Carrier } from './link.ts';

/** The carrier gets bulk data only while its own buffer holds less than this. */
const MAX_AHEAD_BYTES = 512 * 1024;
/** How often the queue checks whether a full carrier has room again. */
const PERIOD_MS = 10;
/** A frame up to this size does not noticeably delay other frames. */
export const SMALL_FRAME_BYTES = 4096;
/** The maximum payload of a part, leaving room in the frame for its header. */
const MAX_PART_BYTES = MAX_FRAME_BYTES - 32;

/** All parts share this writer. That is safe because a carrier does not use a frame after `send` returns. */
const partWriter = new Writer(MAX_FRAME_BYTES);

/** A message or preload that is sent in parts, one frame each, and the progress of sending it. */
export class BulkData {
  sentBytes = 0;
  sentParts = 0;
  /** True once the data is in the ordered queue, where later messages wait for it. */
  isOrdered = false;
  /** For a forwarded write, its session. */
  session: number | null = null;
  /** True if the data is sent in one frame, whatever the size of the window. */
  isWhole = false;

  constructor(
    public bytes: Uint8Array,
    readonly writeHeader: (writer: Writer, position: number, isLast: boolean) => void,
  ) {}

  get leftBytes(): number {
    return this.bytes.length - this.sentBytes;
  }
}

/**
 * Queues a link's bulk data, to keep network buffers short. Urgent frames bypass this queue, and so overtake the bulk
 * data. Queued messages are sent in order, and get half of the bandwidth while preloads (`preloads.ts`) are waiting.
 * The preloads share the other half.
 */
export class BulkQueue {
  /**
   * The flow control window. Null if the peer sends no acks, so that only the carrier's buffer limits the data in
   * flight.
   */
  window: CreditWindow | null = null;
  /** The number of unsent bytes in `#ordered`. */
  backlogBytes = 0;
  /** How many of the queued bytes the peer has acknowledged. If it sends no acks, how many the carrier has accepted. */
  deliveredBytes = 0;
  #sentBytes = 0;
  readonly #ordered: BulkData[] = [];
  /** The preloads being sent, in round-robin order. */
  readonly #preloads = new Set<BulkData>();
  /** How many more bytes may be sent from `#ordered` before the next part of a preload. */
  #turnBytes = 0;
  /** Cancels the timer that ends the pause. Null if the queue is not paused. */
  #cancelPause: (() => void) | null = null;

  constructor(
    private readonly carrier: Carrier,
    private readonly clock: Pick<Clock, 'after'>,
  ) {}

  get isPaused(): boolean {
    return this.#cancelPause !== null;
  }

  get isEmpty(): boolean {
    return this.#ordered.length === 0 && this.#preloads.size === 0;
  }

  /** The size of the largest frame that can be passed to `sendNow` at the moment. If 0, messages must be queued. */
  get freeBytes(): number {
    if (!this.isEmpty || !this.#hasCredit || this.#isCarrierFull) return 0;
    return this.isPaused ? SMALL_FRAME_BYTES : this.#partBytes;
  }

  /** Sends a frame that counts against the window. False: the carrier has refused it. */
  sendNow(frame: Uint8Array<ArrayBuffer>): boolean {
    const { window } = this;
    return this.#sendCounted(frame, window !== null && (window.needsAck(frame.length) || window.needsSample));
  }

  /** Sends a small frame ahead of the queue. It counts against the window only if it serves as a delay sample. */
  sendUrgent(frame: Uint8Array<ArrayBuffer>): boolean {
    return this.window?.needsQueueSample === true ? this.#sendCounted(frame, true) : this.carrier.send(frame);
  }

  addInOrder(data: BulkData): void {
    data.isOrdered = true;
    this.#ordered.push(data);
    this.backlogBytes += data.leftBytes;
    this.#drain();
  }

  /** Whether messages are queued, and a write of this session may overtake them without breaking the session's order. */
  mayOvertake(session: number): boolean {
    return (
      this.#ordered.length > 0 && this.#ordered.every((data) => data.isWhole || data.session !== session)
    );
  }

  /** Queues a small message ahead of the others, but behind those that were added in the same way. */
  addAhead(data: BulkData): void {
    data.isWhole = true;
    this.#ordered.splice(this.#ordered.findLastIndex(({ isWhole }) => isWhole) + 1, 0, data);
    this.backlogBytes += data.leftBytes;
    this.#drain();
  }

  addPreload(data: BulkData): void {
    this.#preloads.add(data);
    this.#drain();
  }

  /** Removes a preload from the queue. Returns true if it was not completely sent. */
  removePreload(data: BulkData): boolean {
    return this.#preloads.delete(data);
  }

  /** Stops sending queued data until `resume` is called or `maxMs` has passed. */
  pause(maxMs: number): void {
    this.#cancelPause ??= this.clock.after(maxMs, () => this.resume());
  }

  resume(): void {
    this.#cancelPause?.();
    this.#cancelPause = null;
    this.#drain();
  }

  onAck(receivedAt: number): void {
    const inFlightBytes = this.window?.unacknowledgedBytes ?? 0;
    this.window?.onAck(receivedAt);
    const ackedBytes = inFlightBytes - (this.window?.unacknowledgedBytes ?? 0);
    // An ack also covers small messages that were never queued.
    this.deliveredBytes = Math.min(this.#sentBytes, this.deliveredBytes + ackedBytes);
    this.#drain();
  }

  /** Drops the waiting data. */
  close(): void {
    this.#cancelPause?.();
    this.#preloads.clear();
    this.#ordered.length = 0;
  }

  get #hasCredit(): boolean {
    return this.window?.hasCredit ?? true;
  }

  get #isCarrierFull(): boolean {
    return this.carrier.bufferedBytes >= MAX_AHEAD_BYTES;
  }

  get #partBytes(): number {
    return Math.min(MAX_PART_BYTES, this.window?.partBytes ?? Infinity);
  }

  #sendCounted(frame: Uint8Array<ArrayBuffer>, needsAck: boolean): boolean {
    if (needsAck) requestAck(frame);
    if (!this.carrier.send(frame)) return false;
    this.window?.onSent(frame.length, needsAck);
    return true;
  }

  #drain(): void {
    while (!this.isPaused && this.#hasCredit) {
      const [message] = this.#ordered;
      const [preload] = this.#preloads;
      if (message !== undefined && (preload === undefined || this.#turnBytes > 0)) {
        const bytes = this.#sendPart(message);
        this.backlogBytes -= bytes;
        this.#turnBytes -= bytes;
        if (message.leftBytes === 0) this.#ordered.shift();
      } else if (preload !== undefined) {
        this.#turnBytes = this.#sendPart(preload);
        this.#preloads.delete(preload);
        if (preload.leftBytes > 0) this.#preloads.add(preload);
      } else return;
    }
  }

  /** Returns the size of the part. If the carrier is full, it returns 0, and pauses the queue. */
  #sendPart(data: BulkData): number {
    const part = data.isWhole
      ? data.bytes
      : data.bytes.subarray(data.sentBytes, data.sentBytes + this.#partBytes);
    partWriter.clear();
    data.writeHeader(partWriter, data.sentParts, part.length === data.leftBytes);
    partWriter.raw(part);
    if (this.#isCarrierFull || !this.sendNow(partWriter.view())) {
      this.pause(PERIOD_MS);
      return 0;
    }
    data.sentBytes += part.length;
    data.sentParts += 1;
    this.#sentBytes += part.length;
    if (this.window === null) this.deliveredBytes = this.#sentBytes;
    return part.length;
  }
}
