import { expect } from 'vitest';
import WebSocket from 'ws';
import { readCircuitFrame, writeCircuitFrame } from '../../signaling/protocol/circuit-frames.ts';
import {
  parseServerMessage,
  type RefusalCode,
  type ServerMessage,
} from '../../signaling/protocol/messages.ts';

/** A binary frame of the relay. */
interface Frame {
  readonly type: 'frame';
  readonly peer: string;
  readonly payload: string;
}

export type Received = ServerMessage | Frame;

/** A real client that reads its messages in the order in which they came. */
export class SignalingPeer {
  readonly socket: WebSocket;
  readonly closed: Promise<number>;
  private readonly inbox: Received[] = [];
  private wake = (): void => undefined;

  constructor(port: number, options: WebSocket.ClientOptions = {}, path = '/signaling') {
    this.socket = new WebSocket(`ws://127.0.0.1:${port}${path}`, options);
    this.socket.on('message', (data: Buffer, isBinary) => {
      this.inbox.push(isBinary ? readFrame(data) : readMessage(data));
      this.wake();
    });
    this.socket.on('error', () => undefined);
    this.closed = new Promise((resolve) => this.socket.once('close', resolve));
  }

  send(...messages: (object | string | Buffer)[]): void {
    for (const message of messages) {
      const isRaw = typeof message === 'string' || Buffer.isBuffer(message);
      this.socket.send(isRaw ? message : JSON.stringify(message));
    }
  }

  sendFrame(peer: string, payload: string): void {
    this.socket.send(writeCircuitFrame(peer, Buffer.from(payload, 'latin1')));
  }

  async next(): Promise<Received> {
    for (;;) {
      const message = this.inbox.shift();
      if (message !== undefined) return message;
      await new Promise<void>((resolve) => (this.wake = resolve));
    }
  }

  /** The next message of this type. It skips all others. */
  async nextOf<Type extends Received['type']>(type: Type): Promise<Extract<Received, { type: Type }>> {
    for (;;) {
      const message = await this.next();
      if (message.type === type) return message as Extract<Received, { type: Type }>;
    }
  }

  /** Sends a ping, and returns all that comes before the pong. */
  async drain(): Promise<Received[]> {
    this.send({ type: 'ping' });
    const messages: Received[] = [];
    for (let message = await this.next(); message.type !== 'pong'; message = await this.next())
      messages.push(message);
    return messages;
  }

  async refusal(): Promise<RefusalCode> {
    const message = await this.next();
    if (message.type !== 'refused') throw new Error(`expected a refusal, received ${message.type}`);
    expect(message.reason).not.toBe('');
    return message.code;
  }
}

function readFrame(data: Buffer): Frame {
  const { peer, payload } = readCircuitFrame(data);
  return { type: 'frame', peer, payload: Buffer.from(payload).toString('latin1') };
}

function readMessage(data: Buffer): ServerMessage {
  const parsed = parseServerMessage(data.toString('utf8'));
  if (!parsed.ok) throw new Error(`the server said what is not in the protocol: ${parsed.reason}`);
  return parsed.message;
}
