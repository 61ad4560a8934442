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

/** One writer for all parts: a carrier no longer needs a frame once `send` returns. */
const partWriter = new Writer(MAX_FRAME_BYTES);

/** Bytes that travel in parts. */
export class BulkData {
  sentBytes = 0;
  sentParts = 0;

  constructor(
    public bytes: Uint8Array,
    readonly writeHeader: (writer: Writer, position: number, isLast: boolean) => void,
  ) {}

  get leftBytes(): number {
    return this.bytes.length - this.sentBytes;
  }
}

/**
 * Holds the bulk data of one link, so that it waits here and not in the network. Urgent frames go to the carrier directly,
 * and overtake it. Messages form one ordered lane, which gets every second turn. Preloads share the other turns.
 */
export class BulkQueue {
  /**
   * The flow control window. Null if the peer sends no acks, so that only the carrier's buffer limits the data in
   * flight.
   */
  window: CreditWindow | null = null;
  /** The bytes that wait in the ordered lane. */
  backlogBytes = 0;
  readonly #ordered: BulkData[] = [];
  /** In round-robin order. */
  readonly #preloads = new Set<BulkData>();
  /** How much the ordered lane may still send before a preload gets a turn. */
  #turnBytes = 0;
  /** Null: the queue is not paused. */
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

  /** The size of the largest frame that `sendNow` may get. 0: messages have to wait. */
  get freeBytes(): number {
    if (!this.isEmpty || !this.#hasCredit || this.#isCarrierFull) return 0;
    return this.isPaused ? SMALL_FRAME_BYTES : this.#partBytes;
  }

  /** Sends a frame that counts against the window. False: the carrier has refused it. */
  sendNow(frame: Uint8Array<ArrayBuffer>): boolean {
    const { window } = this;
    const needsAck = window !== null && (window.needsAck(frame.length) || window.needsSample);
    if (needsAck) requestAck(frame);
    if (!this.carrier.send(frame)) return false;
    window?.onSent(frame.length, needsAck);
    return true;
  }

  addInOrder(data: BulkData): void {
    this.#ordered.push(data);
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

  /** Sends no queued data until `resume`, or for this long. */
  pause(maxMs: number): void {
    this.#cancelPause ??= this.clock.after(maxMs, () => this.resume());
  }

  resume(): void {
    this.#cancelPause?.();
    this.#cancelPause = null;
    this.#drain();
  }

  onAck(receivedAt: number): void {
    this.window?.onAck(receivedAt);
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
    const part = data.bytes.subarray(data.sentBytes, data.sentBytes + this.#partBytes);
    partWriter.clear();
    data.writeHeader(partWriter, data.sentParts, part.length === data.leftBytes);
    partWriter.raw(part);
    if (this.#isCarrierFull || !this.sendNow(partWriter.view())) {
      this.pause(PERIOD_MS);
      return 0;
    }
    data.sentBytes += part.length;
    data.sentParts += 1;
    return part.length;
  }
}
