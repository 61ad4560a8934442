import { once } from 'node:events';
import { connect, createServer, type AddressInfo, type Socket } from 'node:net';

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
}

/** Starts a `FarServer`. It has no back-pressure, so it suits only light traffic. */
export async function placeFar(serverPort: number, oneWayMs: number): Promise<FarServer> {
  const counts = { sentBytes: 0, receivedBytes: 0, sentPieces: 0 };
  const sockets = new Set<Socket>();
  const lead = (from: Socket, to: Socket): void => {
    sockets.add(from.setNoDelay());
    from.on('data', (bytes) => setTimeout(() => to.write(bytes), oneWayMs));
    from.on('error', () => undefined); // `close` follows
    from.on('close', () => {
      sockets.delete(from);
      setTimeout(() => to.end(), oneWayMs);
    });
  };
  const proxy = createServer((page) => {
    const server = connect(serverPort, '127.0.0.1');
    lead(page, server);
    lead(server, page);
    page.on('data', ({ length }) => (counts.receivedBytes += length));
    server.on('data', ({ length }) => {
      counts.sentBytes += length;
      counts.sentPieces += 1;
    });
  });
  await once(proxy.listen(0, '127.0.0.1'), 'listening');
  return {
    port: (proxy.address() as AddressInfo).port,
    passed: () => ({ ...counts, atMs: performance.now() }),
    [Symbol.asyncDispose]: async () => {
      for (const socket of sockets) socket.destroy();
      await once(proxy.close(), 'close');
    },
  };
}
