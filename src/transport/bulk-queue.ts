import type { Clock } from '../base/clock.ts';
import { Writer } from '../core/common/bytes.ts';
import type { CreditWindow } from './credit-window.ts';
import { requestAck } from './framing.ts';
import { MAX_FRAME_BYTES, type Carrier } from './link.ts';

/** The carrier gets bulk data only while its own buffer holds less than this. */
const MAX_AHEAD_BYTES = 512 * 1024;
/** How often the queue checks whether a full carrier has room again. */
const PERIOD_MS = 10;
/** A frame of this size delays no other noticeably. */
export const SMALL_FRAME_BYTES = 4096;
/** Leaves room for the header of any part. */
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
 * and overtake it. Messages form one ordered lane, each preload has a lane of its own, and the lanes take turns.
 */
export class BulkQueue {
  /** Null: the other side sends no acks, so only the carrier's buffer limits the data in flight. */
  window: CreditWindow | null = null;
  /** The bytes that wait in the ordered lane. */
  backlogBytes = 0;
  readonly #ordered: BulkData[] = [];
  /** The lanes that hold data, in the order of their turns. */
  readonly #lanes = new Set<BulkData[]>();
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
    return this.#lanes.size === 0;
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
    this.#lanes.add(this.#ordered);
    this.#drain();
  }

  addInOwnLane(data: BulkData): void {
    this.#lanes.add([data]);
    this.#drain();
  }

  /** Returns whether the data was still waiting in a lane of its own. */
  removeLane(data: BulkData): boolean {
    const lane = [...this.#lanes].find((each) => each !== this.#ordered && each[0] === data);
    return lane !== undefined && this.#lanes.delete(lane);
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
    this.#lanes.clear();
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
    if (this.isPaused) return;
    for (const lane of this.#lanes) {
      if (!this.#hasCredit) return;
      if (this.#isCarrierFull || !this.#takeTurn(lane)) {
        this.pause(PERIOD_MS);
        return;
      }
      this.#lanes.delete(lane);
      if (lane.length > 0) this.#lanes.add(lane);
    }
  }

  /** Sends one full part, or as many small messages. False: the carrier has refused a frame. */
  #takeTurn(lane: BulkData[]): boolean {
    const partBytes = this.#partBytes;
    for (let allowance = partBytes; allowance > 0;) {
      const [data] = lane;
      if (data === undefined) break;
      const part = data.bytes.subarray(data.sentBytes, data.sentBytes + partBytes);
      partWriter.clear();
      data.writeHeader(partWriter, data.sentParts, part.length === data.leftBytes);
      partWriter.raw(part);
      if (!this.sendNow(partWriter.view())) return false;
      data.sentBytes += part.length;
      data.sentParts += 1;
      allowance -= part.length;
      if (lane === this.#ordered) this.backlogBytes -= part.length;
      if (data.leftBytes === 0) lane.shift();
    }
    return true;
  }
}
