import { readCircuitFrame } from '../../signaling/protocol/circuit-frames.ts';
import type { ClientMessage, Ice, ServerMessage } from '../../signaling/protocol/messages.ts';
import type { MeshWeb, WebCrypto } from '../../src/rooms/library/platform.ts';
import { SimBrowser } from '../../src/rooms/simulated-browser/device/browser.ts';
import { Thread } from '../../src/sim/threads/thread.ts';
import { VirtualTime } from '../../src/sim/threads/virtual-time.ts';
import { SimConnection } from '../../src/rooms/simulated-browser/web/connection.ts';
import { SimLinks } from '../../src/rooms/simulated-browser/web/links.ts';
import { SimPeer } from '../../src/rooms/simulated-browser/web/peer.ts';
import type { SimSocket, SocketData } from '../../src/rooms/simulated-browser/web/socket.ts';

const HOP_MS = 2;

/** A simulated connection whose ICE does only what the test says. */
export class SteeredConnection extends SimConnection {
  readonly createdAt = this.page.time.now;
  declare other: SteeredConnection | null;
  onicecandidateerror: ((event: object) => void) | null = null;

  constructor(
    private readonly web: SteeredWeb,
    readonly owner: string,
    readonly configuration: RTCConfiguration,
    page: Thread,
    browser: SimBrowser,
  ) {
    super(page, browser, web.links.paths, web.links.connections);
  }

  get control() {
    const channel = this.channels.get(0);
    if (channel === undefined) throw new Error('The connection has no control channel.');
    return channel;
  }

  override getStats() {
    return Promise.resolve(new Map(Object.entries(this.web.stats)));
  }

  override review(): void {
    // The test opens and breaks it.
  }

  protected override get hasPath(): boolean {
    return this.other !== null && this.web.hasPath(this.owner, this.other.owner);
  }

  protected override gather(): void {
    const { hasInterface, candidateTypes, candidateAddress, iceErrors } = this.web;
    for (const type of hasInterface ? candidateTypes : [])
      this.onicecandidate?.({
        candidate: { candidate: `candidate:1 1 udp 1 ${candidateAddress} 9 typ ${type}` },
      });
    for (const error of iceErrors) this.onicecandidateerror?.(error);
  }
}

/** The simulator's sockets and connections, with the real cipher, and with switches for rare cases. */
export class SteeredWeb {
  readonly time = new VirtualTime(1);
  readonly links = new SimLinks(this.time, [HOP_MS, HOP_MS]);
  /** The server reads nothing, and sockets stay open. */
  isServerSilent = false;
  isRelayed: (from: string) => boolean = () => true;
  /** False: the server is of an earlier release. */
  hasRelay = false;
  ice: Ice | null = null;
  joinRefusal: ServerMessage | null = null;
  /** When each socket was created, and all that the sockets have sent. */
  readonly dials: number[] = [];
  readonly sent: ClientMessage[] = [];
  readonly payloads: { from: string; to: string; payload: Uint8Array }[] = [];

  readonly connections: SteeredConnection[] = [];
  hasWebRtc = true;
  hasPath: (from: string, to: string) => boolean = () => true;
  /** False: ICE finds no candidate. */
  hasInterface = true;
  candidateTypes = ['host'];
  candidateAddress = '192.0.2.1';
  iceErrors: { url: string; errorCode: number; errorText: string }[] = [];
  stats: Record<string, object> = {};
  /** Why the browser creates no connection. */
  refusal: string | null = null;
  /** Null: the browser does not ask for the local network. */
  permission: (EventTarget & { state: string }) | null = null;

  readonly pages = new Map<string, Thread>();
  /** How many timers of pages are set. */
  timers = 0;
  readonly #browsers = new Map<string, SimBrowser>();
  readonly #peers = new Map<SimSocket, string>();

  constructor() {
    const { server } = this.links;
    const onData = server.onData.bind(server);
    server.onData = (socket, data) => this.#admits(socket, data) && onData(socket, data);
  }

  browserOf(name: string): SimBrowser {
    const browser = this.#browsers.get(name) ?? new SimBrowser(this.time, [1, 1]);
    this.#browsers.set(name, browser);
    return browser;
  }

  /** The web of a new page. */
  webOf(owner: string, browserName = owner): MeshWeb {
    const browser = this.browserOf(browserName);
    const page = new Thread(this.time, browser);
    const web = this.links.webOf(page, browser);
    this.pages.set(owner, page);
    return {
      ...web,
      clock: this.#countingClock(page),
      crypto: this.#realCipher(web.crypto),
      hasWebRtc: () => this.hasWebRtc,
      queryNetworkPermission: () => Promise.resolve(this.permission as PermissionStatus | null),
      openSocket: (url) => this.#watched(web.openSocket(url)),
      createPeer: ({ initiator = false, config = {} }) => {
        if (this.refusal !== null) return refusingPeer(this.refusal) as never;
        const connection = new SteeredConnection(this, owner, config, page, browser);
        this.connections.push(connection);
        return new SimPeer(connection, initiator) as never;
      },
    };
  }

  async pass(ms: number): Promise<void> {
    await this.time.advance(ms);
  }

  stopServer(): void {
    this.links.paths.isServerDown = true;
    for (const socket of this.links.sockets) socket.end();
  }

  startServer(): void {
    this.links.paths.isServerDown = false;
  }

  /** All pages get the event `online`. */
  comeOnline(): void {
    for (const browser of this.#browsers.values())
      for (const isOffline of [true, false]) browser.isOffline = isOffline;
  }

  #admits(socket: SimSocket, data: SocketData): boolean {
    const from = this.#peers.get(socket) ?? '';
    if (typeof data !== 'string') {
      const { peer: to, payload } = readCircuitFrame(data);
      this.payloads.push({ from, to, payload });
      return !this.isServerSilent;
    }
    const message = JSON.parse(data) as ClientMessage;
    this.sent.push(message);
    if (this.isServerSilent) return false;
    if (message.type !== 'join') return message.type !== 'relay' || this.isRelayed(from);
    this.#peers.set(socket, message.peer);
    if (this.joinRefusal !== null) socket.tell(this.joinRefusal);
    return this.joinRefusal === null;
  }

  #watched(given: WebSocket): WebSocket {
    const socket = given as unknown as SimSocket;
    const tell = socket.tell.bind(socket);
    this.dials.push(this.time.now);
    socket.tell = (message) => {
      if (typeof message === 'string' || !['joined', 'pong'].includes(message.type)) tell(message);
      else tell(JSON.stringify({ ...message, circuits: this.hasRelay, ice: this.ice ?? undefined }));
    };
    return given;
  }

  #countingClock(page: Thread): MeshWeb['clock'] {
    return {
      now: () => page.now(),
      deviceNow: () => page.deviceNow(),
      soon: (callback) => page.soon(callback),
      after: (delayMs, callback) => {
        let isSet = true;
        const end = () => {
          this.timers -= Number(isSet);
          isSet = false;
        };
        const cancel = page.after(delayMs, () => {
          end();
          callback();
        });
        this.timers += 1;
        return () => {
          end();
          cancel();
        };
      },
    };
  }

  /** Virtual time stands still while it works. Its random values stay seeded, because the mesh picks relays with them. */
  #realCipher(seeded: WebCrypto): WebCrypto {
    const held =
      (method: keyof SubtleCrypto) =>
      (...given: unknown[]) =>
        this.time.holdFor(
          Reflect.apply(Reflect.get(crypto.subtle, method), crypto.subtle, given) as Promise<unknown>,
        );
    return {
      subtle: new Proxy(crypto.subtle, { get: (_, method: keyof SubtleCrypto) => held(method) }),
      getRandomValues: (bytes) => seeded.getRandomValues(bytes),
    };
  }
}

/** As simple-peer behaves when the browser creates no connection. */
function refusingPeer(message: string): object {
  return {
    on: (event: string, listener: (error: object) => void) =>
      event === 'error' && queueMicrotask(() => listener({ message })),
    destroy: () => undefined,
  };
}
