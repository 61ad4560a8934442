import { once } from 'node:events';
import { connect, createServer, type AddressInfo, type Socket } from 'node:net';
import { setTimeout as pause } from 'node:timers/promises';

/** The traffic through a `FarServer` so far. */
export interface Passed {
  readonly atMs: number;
  /** The TCP payload that the server has sent. */
  readonly sentBytes: number;
  readonly receivedBytes: number;
  /** The pieces in which it has sent them. Each small piece is one packet. */
  readonly sentPieces: number;
}

/** A port that leads to a server on this machine, with a delay in each direction. */
export interface FarServer extends AsyncDisposable {
  readonly port: number;
  passed(): Passed;
  /** Nothing passes from now on, and neither end is told. */
  cut(): void;
}

export interface FarOptions {
  /** The rate in each direction, which all connections share. Absent: no limit. */
  readonly bytesPerMs?: number;
  /** The first request of a WebSocket takes this much longer. */
  readonly socketDelayMs?: number;
}

/** Starts a `FarServer`. It has no back-pressure, so it suits only light traffic. */
export async function placeFar(
  serverPort: number,
  oneWayMs: number,
  { bytesPerMs = Infinity, socketDelayMs = 0 }: FarOptions = {},
): Promise<FarServer> {
  const counts = { sentBytes: 0, receivedBytes: 0, sentPieces: 0 };
  const sockets = new Set<Socket>();
  const freeAt = { up: 0, down: 0 };
  let isCut = false;
  const lead = (from: Socket, to: Socket, way: keyof typeof freeAt): void => {
    let passed = Promise.resolve();
    // Timers of different lengths may fire out of order.
    const pass = (delayMs: number, task: () => unknown): void => {
      if (isCut) return;
      passed = Promise.all([passed, pause(delayMs)]).then(() => void task());
    };
    sockets.add(from.setNoDelay());
    from.on('data', (bytes: Buffer) => {
      const now = performance.now();
      const isUpgrade = from.bytesRead === bytes.length && bytes.includes('Sec-WebSocket-Key');
      freeAt[way] = Math.max(freeAt[way], now) + bytes.length / bytesPerMs;
      pass(freeAt[way] - now + oneWayMs + (isUpgrade ? socketDelayMs : 0), () => to.write(bytes));
    });
    from.on('error', () => undefined); // `close` follows
    from.on('close', () => {
      sockets.delete(from);
      pass(oneWayMs, () => to.end());
    });
  };
  const proxy = createServer((page) => {
    const server = connect(serverPort, '127.0.0.1');
    lead(page, server, 'up');
    lead(server, page, 'down');
    page.on('data', ({ length }) => (counts.receivedBytes += length));
    server.on('data', ({ length }) => {
      counts.sentBytes += length;
      counts.sentPieces += 1;
    });
  });
  // The port of an interrupted benchmark must not keep the process alive.
  await once(proxy.listen(0, '127.0.0.1').unref(), 'listening');
  return {
    port: (proxy.address() as AddressInfo).port,
    passed: () => ({ ...counts, atMs: performance.now() }),
    cut: () => {
      isCut = true;
    },
    [Symbol.asyncDispose]: async () => {
      for (const socket of sockets) socket.destroy();
      await once(proxy.close(), 'close');
    },
  };
}
