import { type ChildProcess, fork } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { join } from 'node:path';
import WebSocket from 'ws';
import { ROOT } from '../../../scripts/setup/setup.mjs';
import { writeCircuitFrame } from '../../../signaling/protocol/circuit-frames.ts';

export type ForwarderKind = 'bare' | 'relay';

export interface ForwarderUse {
  readonly cpuMs: number;
  /** The heap and the buffers. */
  readonly memoryBytes: number;
}

interface Client {
  readonly socket: WebSocket;
  readonly id: string;
}
export type Pair = readonly [Client, Client];

/** A step times out only if the server has failed. */
const patiently = (): { signal: AbortSignal } => ({ signal: AbortSignal.timeout(120_000) });

/** A server that forwards frames in another process, with its clients in this one. */
export class Forwarder {
  readonly #sockets: WebSocket[] = [];

  private constructor(
    private readonly child: ChildProcess,
    private readonly port: number,
  ) {}

  /** Starts a server for the time of `use`. */
  static async with<T>(kind: ForwarderKind, use: (forwarder: Forwarder) => Promise<T>): Promise<T> {
    const execArgv = ['--import', 'tsx', '--expose-gc'];
    const child = fork(join(ROOT, 'tools/bench/forwarder/process.ts'), [kind], { cwd: ROOT, execArgv });
    let forwarder: Forwarder | undefined;
    try {
      const [port] = (await once(child, 'message', patiently())) as [number];
      forwarder = new Forwarder(child, port);
      return await use(forwarder);
    } finally {
      if (forwarder !== undefined) for (const socket of forwarder.#sockets) socket.terminate();
      child.kill();
    }
  }

  /** `isCollecting`: the server collects its garbage first. */
  async use(isCollecting = false): Promise<ForwarderUse> {
    this.child.send(isCollecting);
    const [use] = (await once(this.child, 'message', patiently())) as [ForwarderUse];
    return use;
  }

  async openRoom(): Promise<Pair> {
    const room = randomUUID();
    return [await this.#join(room), await this.#join(room)];
  }

  async #join(room: string): Promise<Client> {
    const socket = new WebSocket(`ws://127.0.0.1:${this.port}/signaling?${room}`);
    this.#sockets.push(socket);
    await once(socket, 'open', patiently());
    const id = randomUUID();
    socket.send(JSON.stringify({ type: 'join', room, peer: id, circuits: true }));
    await once(socket, 'message', patiently());
    return { socket, id };
  }
}

/**
 * Sends `inFlight` frames from the first client to the second, and one more for each arrival while `goesOn()`. Resolves
 * with their number.
 */
export async function stream(
  [from, to]: Pair,
  { bytes, inFlight }: { readonly bytes: number; readonly inFlight: number },
  goesOn: () => boolean,
): Promise<number> {
  const frame = writeCircuitFrame(to.id, new Uint8Array(bytes));
  let sent = 0;
  let received = 0;
  const send = (): void => {
    sent += 1;
    from.socket.send(frame);
  };
  const onMessage = (_data: unknown, isBinary: boolean): void => {
    if (!isBinary) return;
    received += 1;
    if (goesOn()) send();
    else if (received === sent) to.socket.emit('streamed');
  };
  to.socket.on('message', onMessage);
  while (sent < inFlight) send();
  await once(to.socket, 'streamed', patiently());
  to.socket.off('message', onMessage);
  return received;
}
