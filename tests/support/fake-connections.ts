import { EventEmitter } from 'node:events';
import type { WebSocket } from 'ws';
import { checkOptions, type SignalingLimits } from '../../signaling/options/options.ts';
import { ClientConnection } from '../../signaling/server/connection.ts';
import { Counts } from '../../signaling/server/counts.ts';
import { QueueTotal } from '../../signaling/server/queue-total.ts';

/** The server's end of a WebSocket. */
class FakeSocket extends EventEmitter {
  readonly OPEN = 1;
  readyState = 1;
  bufferedAmount = 0;
  /** While this is false, frames stay in the buffer. */
  isClientReading = true;
  isPaused = false;
  isTerminated = false;
  pings = 0;
  readonly closes: { code: number; reason: string }[] = [];
  readonly pongs: { data: Uint8Array; isMasked: boolean }[] = [];
  readonly messages: unknown[] = [];
  readonly frames: Uint8Array[] = [];
  readonly #writes: (() => void)[] = [];

  send(frame: string | Uint8Array, onSent: () => void): void {
    if (typeof frame === 'string') this.messages.push(JSON.parse(frame));
    else this.frames.push(frame);
    this.#write(frame.length, onSent);
  }

  pong(data: Uint8Array, isMasked: boolean, onSent: () => void): void {
    this.pongs.push({ data, isMasked });
    this.#write(data.length, onSent);
  }

  ping(): void {
    this.pings += 1;
  }

  pause(): void {
    this.isPaused = true;
  }

  resume(): void {
    this.isPaused = false;
  }

  close(code: number, reason: string): void {
    this.readyState = 2;
    this.closes.push({ code, reason });
  }

  terminate(): void {
    this.isTerminated = true;
  }

  /** Completes the oldest writes. */
  flush(count = Infinity): void {
    for (const complete of this.#writes.splice(0, count)) complete();
  }

  #write(length: number, onSent: () => void): void {
    const buffered = this.isClientReading ? 0 : length;
    this.bufferedAmount += buffered;
    this.#writes.push(() => {
      this.bufferedAmount -= buffered;
      onSent();
    });
  }
}

export interface FakePage {
  readonly socket: FakeSocket;
  readonly connection: ClientConnection;
}

/** A signaling server's connections, without a network. */
export class FakeConnections {
  readonly counts = new Counts();
  readonly all = new Set<ClientConnection>();
  readonly limits: Required<SignalingLimits>;
  readonly #textQueues: QueueTotal;

  constructor(limits: Partial<SignalingLimits> = {}) {
    this.limits = { ...checkOptions({}).limits, ...limits };
    this.#textQueues = new QueueTotal(
      'textQueueBytes',
      this.limits.textServerBufferBytes,
      this.all,
      this.counts.text,
    );
  }

  open(address = 'address'): FakePage {
    const socket = new FakeSocket();
    const connection = new ClientConnection(
      socket as unknown as WebSocket,
      address,
      this.limits,
      this.counts,
      this.#textQueues,
    );
    this.all.add(connection);
    return { socket, connection };
  }

  join(peer: string, { room = 'room', address = 'address', circuits = true } = {}): FakePage {
    const page = this.open(address);
    page.connection.place = { room, peer, joinedAt: 0, circuits };
    return page;
  }
}
