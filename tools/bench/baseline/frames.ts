/** Current browsers accept messages of this size. */
const FRAME_BYTES = 65_536;
const HEADER_BYTES = 6;
/** The sender waits while more is buffered, because a browser closes a channel whose buffer overflows. */
const BUFFERED_BYTES = 4 * 1024 * 1024;

export const Kind = { Append: 1, Ack: 2, Ping: 3, Pong: 4, Bulk: 5, BulkAck: 6 } as const;

export interface Frame {
  readonly kind: number;
  readonly number: number;
  readonly isLast: boolean;
  readonly body: Uint8Array<ArrayBuffer>;
}

/** The header has the kind, whether this is the last frame of its message, and the number. The body follows. */
function encode(
  kind: number,
  number: number,
  isLast: boolean,
  body: Uint8Array | null,
): Uint8Array<ArrayBuffer> {
  const frame = new Uint8Array(HEADER_BYTES + (body?.length ?? 0));
  frame[0] = kind;
  frame[1] = isLast ? 1 : 0;
  new DataView(frame.buffer).setUint32(2, number);
  if (body !== null) frame.set(body, HEADER_BYTES);
  return frame;
}

export function decode(data: ArrayBuffer): Frame {
  const view = new DataView(data);
  return {
    kind: view.getUint8(0),
    isLast: view.getUint8(1) === 1,
    number: view.getUint32(2),
    body: new Uint8Array(data, HEADER_BYTES),
  };
}

/** Sends frames over one channel, in order. */
export class FrameLink {
  readonly #waiting: Uint8Array<ArrayBuffer>[] = [];

  constructor(
    private readonly channel: RTCDataChannel,
    onFrame: (frame: Frame) => void,
    onOpen: () => void,
  ) {
    channel.binaryType = 'arraybuffer';
    channel.bufferedAmountLowThreshold = BUFFERED_BYTES / 2;
    channel.onbufferedamountlow = () => this.#flush();
    channel.onmessage = ({ data }: MessageEvent<ArrayBuffer>) => onFrame(decode(data));
    if (channel.readyState === 'open') onOpen();
    else channel.onopen = onOpen;
  }

  send(kind: number, number: number, body: Uint8Array | null = null): void {
    const size = FRAME_BYTES - HEADER_BYTES;
    const length = body?.length ?? 0;
    let at = 0;
    do {
      const part = body === null ? null : body.subarray(at, at + size);
      at += size;
      this.#waiting.push(encode(kind, number, at >= length, part));
    } while (at < length);
    this.#flush();
  }

  #flush(): void {
    while (this.channel.bufferedAmount < BUFFERED_BYTES) {
      const frame = this.#waiting.shift();
      if (frame === undefined) return;
      this.channel.send(frame);
    }
  }
}

export function concatenate(parts: readonly Uint8Array[]): Uint8Array {
  const [first] = parts;
  if (first !== undefined && parts.length === 1) return first;
  const whole = new Uint8Array(parts.reduce((sum, { length }) => sum + length, 0));
  let at = 0;
  for (const part of parts) {
    whole.set(part, at);
    at += part.length;
  }
  return whole;
}
