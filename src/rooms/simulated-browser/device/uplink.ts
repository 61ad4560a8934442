import type { VirtualTime } from '../../../sim/threads/virtual-time.ts';

export interface UplinkLimit {
  /** Megabits per second. */
  readonly mbps: number;
  /** How long a packet can wait in the modem's queue. */
  readonly queueMs: number;
}

/** Typical sizes for a data channel, whose headers are those of IP, UDP, DTLS and SCTP. */
const PACKET_BYTES = 1160;
const HEADER_BYTES = 93;
/** The bytes that one connection may move into the modem's queue before the next connection gets its turn. */
const TURN_BYTES = 4 * PACKET_BYTES;

interface Buffered {
  leftBytes: number;
  readonly onSent: () => void;
}

/**
 * The upstream line that all connections of a device share. The modem sends its queue in order, at a fixed rate. While
 * that queue is full, data waits in the send buffer of its connection. Nothing is lost, because all connections are reliable.
 */
export class Uplink {
  /** The bandwidth limit, or null for none. */
  limit: UplinkLimit | null = null;
  /** Everything that the line has carried while it had a limit, including headers. */
  sentBytes = 0;
  /** The send buffers that hold data, in the order of their turns. */
  readonly #buffers = new Map<object, Buffered[]>();
  /** When the modem's queue will be empty. */
  #emptyAt = 0;
  #isFull = false;

  constructor(private readonly time: VirtualTime) {}

  /** Calls `onSent` once the last byte has left the device. The messages of a connection keep their order. */
  send(connection: object, bytes: number, onSent: () => void): void {
    const buffer = this.#buffers.get(connection) ?? [];
    buffer.push({ leftBytes: bytes, onSent });
    this.#buffers.set(connection, buffer);
    if (!this.#isFull) this.#fillQueue();
  }

  #fillQueue(): void {
    const { now, scheduler } = this.time;
    const { mbps, queueMs } = this.limit ?? { mbps: Infinity, queueMs: Infinity };
    for (const [connection, buffer] of this.#buffers) {
      this.#isFull = this.#emptyAt - now > queueMs;
      if (this.#isFull) {
        scheduler.at(Math.ceil(this.#emptyAt - queueMs), () => this.#fillQueue());
        return;
      }
      this.#takeTurn(buffer, bytesPerMs(mbps));
      this.#buffers.delete(connection);
      if (buffer.length > 0) this.#buffers.set(connection, buffer);
    }
  }

  #takeTurn(buffer: Buffered[], rate: number): void {
    const { now, scheduler } = this.time;
    for (let allowance = TURN_BYTES; allowance > 0;) {
      const [message] = buffer;
      if (message === undefined) return;
      const payloadBytes = Math.min(message.leftBytes, TURN_BYTES);
      const bytes = payloadBytes + HEADER_BYTES * Math.ceil(payloadBytes / PACKET_BYTES);
      allowance -= bytes;
      this.sentBytes += bytes;
      this.#emptyAt = Math.max(this.#emptyAt, now) + bytes / rate;
      message.leftBytes -= payloadBytes;
      if (message.leftBytes > 0) continue;
      buffer.shift();
      scheduler.at(Math.ceil(this.#emptyAt), message.onSent);
    }
  }
}

export function bytesPerMs(mbps: number): number {
  return (mbps * 1000) / 8;
}
