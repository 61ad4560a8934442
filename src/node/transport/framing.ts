import { concatenate, DecodeError, type Writer } from '../../core/common/bytes.ts';
import { MAX_FRAME_BYTES } from './link.ts';

/** A frame's first byte is its version, which covers both its layout and its messages. */
export const FRAME_VERSION = 4;
export const HEADER_BYTES = 2;
/** The header of a part: the number of its message (4 bytes) and its position in the message (2 bytes). */
const PART_HEADER_BYTES = 6;
const MAX_MESSAGE_BYTES = 32 * 1024 * 1024;

/**
 * The second byte of every frame.
 *
 * - `hello`: identifies the sender when a link opens.
 * - `whole`: a complete message. It may arrive between the parts of another message.
 * - `part`, `last`: the parts of a split message. Each carries its message number and position, so that a lost frame
 *   never splices two messages together.
 * - `summary`: describes the sender's replica. It is sent only to nodes that compare replicas.
 * - `ack`: a flow control acknowledgement, which holds its sender's time in milliseconds.
 * - `preload`, `discard`, `lastWithReferences`: see `preloads.ts`.
 * - `joined`: see `joining-carrier.ts`.
 */
export const FrameKind = {
  hello: 0,
  whole: 1,
  part: 2,
  last: 3,
  summary: 4,
  ack: 5,
  preload: 6,
  discard: 7,
  lastWithReferences: 8,
  joined: 9,
} as const;
export type FrameKind = (typeof FrameKind)[keyof typeof FrameKind];

/** Starts a frame. The caller writes the body after it, and checks that the frame is not too large. */
export function beginFrame(writer: Writer, kind: FrameKind): void {
  writer.byte(FRAME_VERSION);
  writer.byte(kind);
}

/**
 * Whether the frame is the hello of an unsupported release. Releases up to 1.0.0 send it in version 2, and nothing else
 * tells 1.0.0 from 2.0.0.
 */
export function isOlderHello(frame: Uint8Array): boolean {
  return (frame[0] ?? 0) < FRAME_VERSION && frame[1] === FrameKind.hello;
}

export function isJoined(frame: Uint8Array): boolean {
  return frame[0] === FRAME_VERSION && frame[1] === FrameKind.joined;
}

/** The bit in a frame's second byte that requests an `ack`. */
const WANTS_ACK = 0x80;

export function requestAck(frame: Uint8Array): void {
  frame[1] = (frame[1] ?? 0) | WANTS_ACK;
}

export function wantsAck(frame: Uint8Array): boolean {
  return (frame[1] ?? 0) >= WANTS_ACK;
}

/** Writes the header of a message part. Call it after `beginFrame`. `number` identifies the message on this link. */
export function writePartHeader(writer: Writer, number: number, position: number): void {
  writer.word(number);
  writer.byte(position >> 8);
  writer.byte(position);
}

interface Received {
  readonly kind: 'hello' | 'message' | 'summary' | 'ack' | 'preload' | 'discard' | 'message-with-references';
  readonly body: Uint8Array;
}

/** Joins the frames of one link into messages. The frames arrive in order. */
export class Assembler {
  #number = 0;
  #parts: Uint8Array[] = [];
  #bytes = 0;

  /** True if some, but not all, parts of a message have arrived. */
  get isIncomplete(): boolean {
    return this.#parts.length > 0;
  }

  /**
   * Processes a frame, and returns the completed content, or null if more parts are needed. An invalid frame resets the
   * assembler and throws `DecodeError`. An incomplete message is dropped when another split message starts.
   */
  receive(bytes: Uint8Array): Received | null {
    if (bytes.length > MAX_FRAME_BYTES) this.#fail(`a frame has more than ${MAX_FRAME_BYTES} bytes`);
    const version = bytes[0] ?? 0;
    if (version !== FRAME_VERSION)
      this.#fail(`a frame has version ${version}, and this tab reads ${FRAME_VERSION}`);
    const kind = wantsAck(bytes) ? (bytes[1] ?? 0) - WANTS_ACK : bytes[1];
    const body = bytes.subarray(HEADER_BYTES);
    switch (kind) {
      case FrameKind.hello:
        return { kind: 'hello', body };
      case FrameKind.summary:
        return { kind: 'summary', body };
      case FrameKind.whole:
        return { kind: 'message', body };
      case FrameKind.part:
        this.#add(body);
        return null;
      case FrameKind.last:
        this.#add(body);
        return { kind: 'message', body: this.#join() };
      case FrameKind.lastWithReferences:
        this.#add(body);
        return { kind: 'message-with-references', body: this.#join() };
      case FrameKind.ack:
        return { kind: 'ack', body };
      case FrameKind.preload:
        return { kind: 'preload', body };
      case FrameKind.discard:
        return { kind: 'discard', body };
      case FrameKind.joined:
        return this.#fail('a joined frame is malformed');
      default:
        this.#fail(`${kind ?? 'nothing'} is not a kind of frame`);
    }
  }

  #add(body: Uint8Array): void {
    if (body.length <= PART_HEADER_BYTES) this.#fail('a part is empty');
    const header = new DataView(body.buffer, body.byteOffset, PART_HEADER_BYTES);
    const number = header.getUint32(0);
    const position = header.getUint16(4);
    if (position === 0) {
      this.#reset();
      this.#number = number;
    } else if (number !== this.#number || position !== this.#parts.length) {
      this.#fail('a part of a message is missing');
    }
    const chunk = body.subarray(PART_HEADER_BYTES);
    this.#bytes += chunk.length;
    if (this.#bytes > MAX_MESSAGE_BYTES) this.#fail(`a message has more than ${MAX_MESSAGE_BYTES} bytes`);
    this.#parts.push(chunk);
  }

  #join(): Uint8Array {
    const whole = concatenate(this.#parts, this.#bytes);
    this.#reset();
    return whole;
  }

  #reset(): void {
    this.#parts = [];
    this.#bytes = 0;
  }

  #fail(reason: string): never {
    this.#reset();
    throw new DecodeError(reason);
  }
}
