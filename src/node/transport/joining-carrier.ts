import { DecodeError, Reader, Writer } from '../../core/common/bytes.ts';
import type { Clock } from '../../shared/base/clock.ts';
import { inNextTaskOf } from '../../shared/base/next-task.ts';
import { beginFrame, FrameKind, HEADER_BYTES, isJoined } from './framing.ts';
import { MAX_FRAME_BYTES, type Carrier } from './link.ts';

/** A larger frame costs more to carry than to send, so it travels alone. */
const MAX_PIECE_BYTES = 2048;
/** A joined frame is sent once it has reached this size. */
const FULL_BYTES = 16 * 1024;

/**
 * Sends a task's small frames as one `joined` frame, because a carrier spends far more on a frame than on its bytes.
 * The first frame of a task leaves at once, and the order stays. A `joined` frame holds a list of frames, each after
 * its length. Only a peer that has sent one gets any.
 */
export class JoiningCarrier implements Carrier {
  onOpen: () => void = () => undefined;
  onFrame: (frame: Uint8Array) => void = () => undefined;
  onClose: () => void = () => undefined;
  /** The joined frame that is being filled. It is empty while no frame waits. */
  readonly #waiting = new Writer();
  #isJoining = false;
  #hasSentInTask = false;

  constructor(
    private readonly carrier: Carrier,
    private readonly clock: Pick<Clock, 'after' | 'inNextTask'>,
  ) {
    carrier.onOpen = () => this.onOpen();
    carrier.onFrame = (frame) => this.#receive(frame);
    carrier.onClose = () => {
      this.#isJoining = false;
      this.#waiting.clear();
      this.onClose();
    };
  }

  get bufferedBytes(): number {
    return this.carrier.bufferedBytes + this.#waiting.length;
  }

  /**
   * Sends an empty `joined` frame, which tells the peer that this worker reads them. Its page's greeting cannot promise
   * that, because a page may have started an older worker.
   */
  invite(): void {
    this.#begin();
    this.#flush();
  }

  send(frame: Uint8Array<ArrayBuffer>): boolean {
    if (!this.#isJoining) return this.#flush() && this.carrier.send(frame);
    if (this.#hasSentInTask && frame.length <= MAX_PIECE_BYTES) {
      if (this.#waiting.length >= FULL_BYTES && !this.#flush()) return false;
      this.#begin();
      this.#waiting.bytes(frame);
      return true;
    }
    if (!this.#flush() || !this.carrier.send(frame)) return false;
    this.#hasSentInTask = true;
    inNextTaskOf(this.clock, this.#endTask);
    return true;
  }

  close(): void {
    this.#flush();
    this.carrier.close();
  }

  readonly #endTask = (): void => {
    this.#hasSentInTask = false;
    this.#flush();
  };

  #begin(): void {
    if (this.#waiting.length === 0) beginFrame(this.#waiting, FrameKind.joined);
  }

  /** If the carrier is full, the frames wait for the next `send`, because an open link must not lose any. */
  #flush(): boolean {
    if (this.#waiting.length === 0) return true;
    if (!this.carrier.send(this.#waiting.view())) return false;
    this.#waiting.clear();
    return true;
  }

  #receive(frame: Uint8Array): void {
    const pieces = isJoined(frame) ? piecesOf(frame) : null;
    this.#isJoining ||= pieces !== null;
    // The link rejects a malformed frame.
    for (const piece of pieces ?? [frame]) this.onFrame(piece);
  }
}

function piecesOf(frame: Uint8Array): Uint8Array[] | null {
  const reader = new Reader(frame, HEADER_BYTES);
  const pieces: Uint8Array[] = [];
  try {
    while (!reader.isAtEnd) pieces.push(reader.bytes(MAX_FRAME_BYTES));
  } catch (error) {
    if (error instanceof DecodeError) return null;
    throw error;
  }
  return pieces;
}
