import { once } from 'node:events';
import { type AddressInfo, connect, createServer, type Socket } from 'node:net';

interface Connection {
  readonly sockets: readonly Socket[];
  /** Everything that the client has sent. */
  sent: string;
  isSilent: boolean;
}

/** A local TCP proxy. It can discard a connection's data without closing it, as a NAT does that has lost its entry. */
export class SilentProxy {
  readonly #server = createServer((client) => this.#accept(client));
  readonly #connections: Connection[] = [];

  constructor(private readonly targetPort: number) {}

  /** The number of connections so far, and of those that are still open. */
  get counts(): { accepted: number; open: number } {
    const open = this.#connections.filter(({ sockets }) => sockets.some(({ destroyed }) => !destroyed));
    return { accepted: this.#connections.length, open: open.length };
  }

  /** Resolves with the port. */
  async start(): Promise<number> {
    await once(this.#server.listen(0, '127.0.0.1'), 'listening');
    return (this.#server.address() as AddressInfo).port;
  }

  /** Silences the connections whose client has sent a match. Later connections work. */
  silence(pattern: RegExp): void {
    for (const connection of this.#connections) connection.isSilent ||= pattern.test(connection.sent);
  }

  close(): void {
    this.#server.close();
    for (const socket of this.#connections.flatMap(({ sockets }) => sockets)) socket.destroy();
  }

  #accept(client: Socket): void {
    const target = connect(this.targetPort, '127.0.0.1');
    const connection: Connection = { sockets: [client, target], sent: '', isSilent: false };
    this.#connections.push(connection);
    client.on('data', (data: Buffer) => (connection.sent += data.toString()));
    for (const [from, to] of [
      [client, target],
      [target, client],
    ] as const) {
      from.setNoDelay();
      from.on('data', (data: Buffer) => connection.isSilent || to.write(data));
      from.on('error', () => undefined).on('close', () => to.destroy());
    }
  }
}
