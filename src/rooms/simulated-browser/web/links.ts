import type { MeshWeb, PathKind } from '../../library/platform.ts';
import type { SimBrowser } from '../device/browser.ts';
import type { Thread } from '../../../sim/threads/thread.ts';
import type { DurationRange, VirtualTime } from '../../../sim/threads/virtual-time.ts';
import { SimBroadcast } from '../device/broadcast.ts';
import { createCipher } from './cipher.ts';
import { SimConnection } from './connection.ts';
import { Paths } from './paths.ts';
import { SimPeer } from './peer.ts';
import { SimServer } from './server.ts';
import { SimSocket } from './socket.ts';

const REVIEW_MS = 200;

/** The sockets and connections of all pages. The real mesh and the real network of guests run on them. */
export class SimLinks {
  readonly paths: Paths;
  readonly server: SimServer;
  readonly sockets = new Set<SimSocket>();
  readonly connections = new Map<string, SimConnection>();
  #onRefused: (() => void) | null = null;

  constructor(
    private readonly time: VirtualTime,
    delayMs: DurationRange,
    areUneven?: boolean,
  ) {
    this.paths = new Paths(time, delayMs, areUneven);
    this.server = new SimServer(this.paths);
    this.#review();
  }

  /**
   * Returns fake web APIs for a page. Each implements only what the library uses, and is cast to the browser's type.
   */
  webOf(page: Thread, browser: SimBrowser): MeshWeb {
    const connect = (): SimConnection => new SimConnection(page, browser, this.paths, this.connections);
    return {
      clock: page,
      crypto: createCipher(page),
      inNextTask: (callback) => void page.after(0, callback),
      listen: (event, listener) => browser.listen(page, event, listener),
      openSocket: () => {
        const socket = new SimSocket(page, browser, this.paths, this.server);
        this.sockets.add(socket);
        this.#onRefused?.();
        return socket as never;
      },
      openBroadcast: (name) => this.openBroadcast(page, browser, name),
      withLock: async (name, signal, use) => {
        const release = await browser.locks.acquire(page, name, null);
        try {
          return signal?.aborted === true ? undefined : await use();
        } finally {
          release?.();
        }
      },
      hasWebRtc: () => true,
      createConnection: () => connect() as never,
      createPeer: ({ initiator = false }) => new SimPeer(connect(), initiator) as never,
      queryNetworkPermission: () => Promise.resolve(null),
    };
  }

  openBroadcast(thread: Thread, browser: SimBrowser, name: string): BroadcastChannel {
    const all = browser.broadcasts.get(name) ?? new Set();
    browser.broadcasts.set(name, all);
    return new SimBroadcast(thread, all, () => this.paths.arrivalBetween(browser, browser)) as never;
  }

  /** Takes the signaling server down without notice. `onRefused` is called for each socket that this affects. */
  stopServer(onRefused: () => void): void {
    this.paths.isServerDown = true;
    this.#onRefused = onRefused;
    for (const socket of this.sockets) {
      if (!socket.hasEnded) onRefused();
      socket.end();
    }
  }

  /** Takes the signaling server down like a power cut. Its sockets seem open but stay dead, and new ones hang. */
  silenceServer(): void {
    this.paths.isServerSilent = true;
    this.stopServer(() => undefined);
  }

  startServer(): void {
    this.paths.isServerDown = false;
    this.paths.isServerSilent = false;
    this.#onRefused = null;
  }

  /** Breaks a page's WebRTC connections and its sockets, or only one kind. Both ends are told. */
  reset(page: Thread, only?: Extract<PathKind, 'direct' | 'server'>): void {
    for (const socket of only === 'direct' ? [] : this.sockets) if (socket.page === page) socket.end();
    for (const end of only === 'server' ? [] : this.connections.values())
      if (end.page === page || end.other?.page === page) end.fail();
  }

  /** The browser closes the connections of a page that it unloads, after their last messages. */
  unload(page: Thread): void {
    for (const end of this.connections.values()) if (end.page === page) end.close();
  }

  #review(): void {
    const { now } = this.time;
    for (const socket of this.sockets) {
      if (socket.hasEnded) this.sockets.delete(socket);
      else socket.review(now);
    }
    for (const [id, connection] of this.connections) {
      if (connection.page.isAlive) connection.review(now);
      else this.connections.delete(id);
    }
    this.time.after(REVIEW_MS, () => this.#review());
  }
}
