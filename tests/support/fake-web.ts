import { setMaxListeners } from 'node:events';
import { setImmediate as nextTask } from 'node:timers/promises';
import { onTestFinished, vi } from 'vitest';
import { readCircuitFrame, writeCircuitFrame } from '../../signaling/circuit-frames.ts';
import type { ClientMessage, Ice, ServerMessage } from '../../signaling/protocol.ts';

/** What the mesh needs of a browser and of a signaling server, on fake timers. Each message takes this long. */
const HOP_MS = 5;

const later = (callback: () => void): void => void setTimeout(callback, HOP_MS);

class FakeChannel {
  readyState = 'connecting';
  bufferedAmount = 0;
  readonly bufferedAmountLowThreshold = 0;
  other: FakeChannel | null = null;
  onopen: (() => void) | null = null;
  onclose: (() => void) | null = null;
  onmessage: ((event: { data: unknown }) => void) | null = null;

  constructor(private readonly connection: FakeConnection) {}

  send(data: unknown): void {
    if (this.connection.hasPath) later(() => this.other?.onmessage?.({ data }));
  }

  close(): void {
    this.readyState = 'closed';
    if (this.connection.hasPath) later(() => this.other?.onclose?.());
  }
}

/** An `RTCPeerConnection` as far as simple-peer uses it. Its description is its position in `web.connections`. */
export class FakeConnection {
  /** The name of the page that has created it. */
  owner = '';
  other: FakeConnection | null = null;
  isClosed = false;
  readonly createdAt = performance.now();
  readonly control: FakeChannel = new FakeChannel(this);
  iceConnectionState = 'new';
  localDescription: RTCSessionDescriptionInit | null = null;
  remoteDescription: RTCSessionDescriptionInit | null = null;
  onicecandidate: ((event: object) => void) | null = null;
  onicecandidateerror: ((event: object) => void) | null = null;
  oniceconnectionstatechange: (() => void) | null = null;
  ondatachannel: ((event: object) => void) | null = null;

  constructor(
    private readonly web: FakeWeb,
    readonly configuration: RTCConfiguration,
  ) {
    if (web.refusal !== null) throw new Error(web.refusal);
    web.connections.push(this);
  }

  get hasPath(): boolean {
    return this.other !== null && this.web.hasPath(this.owner, this.other.owner);
  }

  createDataChannel(_label: string, { negotiated }: RTCDataChannelInit): object {
    return negotiated === true ? {} : this.control;
  }

  createOffer = (): Promise<object> => this.#describe('offer');
  createAnswer = (): Promise<object> => this.#describe('answer');
  addIceCandidate = (): Promise<void> => Promise.resolve();
  getStats = (): Promise<Map<string, object>> => Promise.resolve(new Map(Object.entries(this.web.stats)));

  setLocalDescription(description: RTCSessionDescriptionInit): Promise<void> {
    this.localDescription = description;
    const { hasInterface, candidateTypes, iceErrors } = this.web;
    later(() => {
      for (const type of hasInterface ? candidateTypes : [])
        this.onicecandidate?.({ candidate: { candidate: `candidate:1 1 udp 1 192.0.2.1 9 typ ${type}` } });
      for (const error of iceErrors) this.onicecandidateerror?.(error);
    });
    return Promise.resolve();
  }

  setRemoteDescription(description: RTCSessionDescriptionInit): Promise<void> {
    this.remoteDescription = description;
    this.other = this.web.connections[Number(description.sdp)] ?? null;
    if (description.type === 'answer') later(() => this.connect());
    return Promise.resolve();
  }

  /** Opens both ends, if there is a path. */
  connect(): void {
    const { other } = this;
    if (other === null || this.isClosed || other.isClosed || !this.hasPath || !this.web.hasInterface) return;
    this.control.other = other.control;
    other.control.other = this.control;
    other.ondatachannel?.({ channel: other.control });
    for (const end of [this, other]) {
      end.control.readyState = 'open';
      end.control.onopen?.();
      end.setIceState('connected');
    }
  }

  setIceState(state: RTCIceConnectionState): void {
    this.iceConnectionState = state;
    this.oniceconnectionstatechange?.();
  }

  close(): void {
    this.isClosed = true;
  }

  #describe(type: string): Promise<object> {
    return Promise.resolve({ type, sdp: String(this.web.connections.indexOf(this)) });
  }
}

/** A WebSocket together with its end in the server. All pages are in one room. */
class FakeSocket extends EventTarget {
  readyState = 0;
  #peer = '';
  #takesCircuits = false;

  constructor(private readonly web: FakeWeb) {
    super();
    web.dials.push(performance.now());
    later(() => {
      if (web.server === 'down') this.close();
      if (web.server !== 'up' || this.readyState !== 0) return;
      this.readyState = 1;
      this.dispatchEvent(new Event('open'));
    });
  }

  send(text: string | Uint8Array<ArrayBuffer>): void {
    const { room, server, sent, hasRelay, ice } = this.web;
    if (typeof text !== 'string') {
      if (server === 'up') this.#forward(text);
      return;
    }
    const message = JSON.parse(text) as ClientMessage;
    sent.push(message);
    if (server !== 'up') return;
    if (message.type === 'ping') this.tell({ type: 'pong', ...(ice && { ice }) });
    if (message.type === 'relay' && this.web.isRelayed(this.#peer))
      room.get(message.to)?.tell({ type: 'relayed', from: this.#peer, payload: message.payload });
    if (message.type !== 'join') return;
    if (this.web.joinRefusal !== null) {
      this.tell(this.web.joinRefusal);
      return;
    }
    this.#peer = message.peer;
    this.#takesCircuits = message.circuits === true;
    const peers = [...room.keys()].filter((peer) => peer !== message.peer);
    this.tell({ type: 'joined', peers, ...(hasRelay && { circuits: true }), ...(ice && { ice }) });
    for (const other of room.values()) other.tell({ type: 'peer-joined', peer: message.peer });
    room.set(message.peer, this);
  }

  tell(message: ServerMessage | string): void {
    const data = typeof message === 'string' ? message : JSON.stringify(message);
    later(() => this.dispatchEvent(new MessageEvent('message', { data })));
  }

  /** Delivers a payload of a circuit. */
  pass(from: string, payload: Uint8Array): void {
    const data = writeCircuitFrame(from, payload).buffer;
    later(() => this.dispatchEvent(new MessageEvent('message', { data })));
  }

  #forward(frame: Uint8Array<ArrayBuffer>): void {
    const { peer: to, payload } = readCircuitFrame(frame);
    const receiver = this.web.room.get(to);
    this.web.payloads.push({ from: this.#peer, to, payload });
    if (receiver !== undefined && receiver.#takesCircuits) this.web.forward(this.#peer, receiver, payload);
    else if (payload.length > 0) this.pass(to, new Uint8Array());
  }

  close(): void {
    if (this.readyState === 3) return;
    this.readyState = 3;
    later(() => this.dispatchEvent(new Event('close')));
    const { room, server } = this.web;
    if (room.get(this.#peer) !== this) return;
    room.delete(this.#peer);
    if (server === 'up')
      for (const other of room.values()) other.tell({ type: 'peer-left', peer: this.#peer });
  }
}

class FakeBroadcastChannel extends EventTarget {
  constructor(private readonly all: Set<FakeBroadcastChannel>) {
    super();
    all.add(this);
  }

  postMessage(data: unknown): void {
    for (const other of this.all)
      if (other !== this)
        later(() => this.all.has(other) && other.dispatchEvent(new MessageEvent('message', { data })));
  }

  close(): void {
    this.all.delete(this);
  }
}

/** Replaces the globals until the test ends. */
export class FakeWeb {
  /** `silent`: sockets stay open, and get no response. */
  server: 'up' | 'down' | 'silent' = 'up';
  isRelayed: (from: string) => boolean = () => true;
  /** False: the server is of an earlier release. */
  hasRelay = false;
  forward = (from: string, to: FakeSocket, payload: Uint8Array): void => to.pass(from, payload);
  /** All payloads of circuits that the server has got. */
  readonly payloads: { from: string; to: string; payload: Uint8Array }[] = [];
  ice: Ice | null = null;
  candidateTypes = ['host'];
  iceErrors: { url: string; errorCode: number; errorText: string }[] = [];
  stats: Record<string, object> = { pair: { type: 'candidate-pair', selected: true } };
  joinRefusal: ServerMessage | null = null;
  readonly room = new Map<string, FakeSocket>();
  /** When each socket was created, and all that the sockets have sent. */
  readonly dials: number[] = [];
  readonly sent: ClientMessage[] = [];
  readonly connections: FakeConnection[] = [];
  hasPath: (from: string, to: string) => boolean = () => true;
  /** False: ICE finds no candidate. */
  hasInterface = true;
  /** Why the browser creates no connection. */
  refusal: string | null = null;
  /** The browser in which the next broadcast channel opens. */
  browser = '';
  readonly window = new EventTarget();
  readonly permission = Object.assign(new EventTarget(), { state: 'granted' });
  readonly location = { hostname: 'localhost' };
  readonly #channels = new Map<string, Set<FakeBroadcastChannel>>();
  readonly #lockQueues = new Map<string, Promise<unknown>>();
  readonly #encrypting = new Set<Promise<unknown>>();

  constructor() {
    setMaxListeners(100, this.window);
    vi.useFakeTimers({
      toFake: ['setTimeout', 'clearTimeout', 'setInterval', 'clearInterval', 'performance'],
    });
    const constructs = (create: (first: never) => object): unknown =>
      new Proxy(Object, { construct: (_, [first]: never[]) => create(first as never) });
    const globals = {
      RTCPeerConnection: constructs((configuration) => new FakeConnection(this, configuration)),
      RTCSessionDescription: constructs((init) => init),
      RTCIceCandidate: constructs((init) => init),
      WebSocket: Object.assign(FakeSocket.bind(null, this), { OPEN: 1 }),
      BroadcastChannel: constructs(
        (name: string) => new FakeBroadcastChannel(this.channelsOf(this.browser, name)),
      ),
      addEventListener: this.window.addEventListener.bind(this.window),
      removeEventListener: this.window.removeEventListener.bind(this.window),
      location: this.location,
      navigator: {
        locks: { request: this.#requestLock.bind(this) },
        permissions: { query: () => Promise.resolve(this.permission) },
      },
    };
    for (const [name, value] of Object.entries(globals)) vi.stubGlobal(name, value);
    for (const method of ['encrypt', 'decrypt', 'importKey', 'deriveKey'] as const) {
      const real = crypto.subtle[method].bind(crypto.subtle) as (...given: unknown[]) => Promise<never>;
      vi.spyOn(crypto.subtle, method).mockImplementation((...given: unknown[]) => {
        const work = real(...given);
        this.#encrypting.add(work);
        return work;
      });
    }
    onTestFinished(() => {
      vi.useRealTimers();
      vi.unstubAllGlobals();
      vi.restoreAllMocks();
    });
  }

  channelsOf(browser: string, name: string): Set<FakeBroadcastChannel> {
    const all = this.#channels.get(`${browser} ${name}`) ?? new Set();
    this.#channels.set(`${browser} ${name}`, all);
    return all;
  }

  /** WebCrypto takes real time, during which the fake time stands still. */
  async pass(ms: number): Promise<void> {
    for (let leftMs = ms; leftMs >= 0; leftMs -= HOP_MS) {
      await nextTask();
      while (this.#encrypting.size > 0) {
        const all = [...this.#encrypting];
        this.#encrypting.clear();
        await Promise.allSettled(all);
        await nextTask();
      }
      vi.advanceTimersByTime(Math.min(leftMs, HOP_MS));
    }
  }

  stopServer(): void {
    this.server = 'down';
    for (const socket of [...this.room.values()]) socket.close();
  }

  #requestLock(
    name: string,
    ...rest: [() => unknown] | [{ signal: AbortSignal }, () => unknown]
  ): Promise<unknown> {
    const [{ signal }, callback] = rest.length === 1 ? [{ signal: undefined }, rest[0]] : rest;
    const held = (this.#lockQueues.get(name) ?? Promise.resolve()).then(() => {
      signal?.throwIfAborted();
      return callback();
    });
    this.#lockQueues.set(name, Promise.allSettled([held]));
    return held;
  }
}
