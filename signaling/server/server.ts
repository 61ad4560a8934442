import type { IncomingMessage } from 'node:http';
import type { Duplex } from 'node:stream';
import { type RawData, type WebSocket, WebSocketServer } from 'ws';
import { Admission, type JoinRejection } from '../requests/admission.ts';
import { MAX_CIRCUIT_FRAME_BYTES } from '../protocol/circuit-frames.ts';
import { ClientConnection } from './connection.ts';
import { Counts, type SignalingHealth } from './counts.ts';
import { Fleet } from '../redis/fleet.ts';
import { GuestRates } from './guest-rates.ts';
import { judgeKey, roleOf } from './guests.ts';
import { iceField, type IceSettings } from '../options/ice.ts';
import { type ServerLog, textLog } from '../requests/log.ts';
import {
  type CheckedOptions,
  checkOptions,
  type SignalingLimits,
  type SignalingOptions,
  type StunAddress,
} from '../options/options.ts';
import { type ClientMessage, type Ice, parseClientMessage, type RefusalCode } from '../protocol/messages.ts';
import { clientAddressOf, clientKeyOf, type ProxyTrust, seemsProxied } from '../requests/proxies.ts';
import { openRedis } from '../redis/redis.ts';
import { destroyWhenSent } from '../requests/refused-sockets.ts';
import { QueueTotal } from './queue-total.ts';
import { Relay } from './relay.ts';
import { RelayQueues } from './relay-queues.ts';
import { parseTarget } from '../requests/request-target.ts';
import { Rooms } from './rooms.ts';
import { StunResponder } from './stun.ts';
import { TextRates } from './text-rates.ts';
import { type HttpServer, offerUpgrades } from '../requests/upgrades.ts';

/**
 * Rejections that a correct client never causes. The others are normal: a receiver has left or is slow, or a room is
 * full.
 */
const VIOLATIONS: ReadonlySet<RefusalCode> = new Set([
  'malformed',
  'rate-limited',
  'not-joined',
  'already-joined',
]);

/** TURN credentials last a day, so hourly renewal always leaves a page most of that time. */
const ICE_RENEWAL_MS = 60 * 60 * 1000;

/** The fraction of an address's connection limit that guests may use. The rest is reserved for members. */
const GUESTS_SHARE = 3 / 4;

const SHUTTING_DOWN: JoinRejection = {
  code: 'shutting-down',
  reason: 'the signaling server is shutting down',
};

/** A running signaling server. */
export interface SignalingServer {
  /** The current state of the server. */
  health(): SignalingHealth;
  /** The state and the counts since the start, in the text format of Prometheus. */
  metrics(): string;
  /** The IP address whose limits apply to a request's client, to check `trustProxy`. Null: the request has none. */
  addressOf(request: IncomingMessage): string | null;
  /**
   * Tells every client and closes all connections. Resolves once they are closed. The HTTP server keeps running.
   * Close it after this server, because it waits for open connections.
   */
  close(): Promise<void>;
  /**
   * Takes an upgrade to the server's path and returns true. Returns false for any other upgrade and leaves it alone.
   * For apps that handle upgrades themselves.
   */
  handleUpgrade(request: IncomingMessage, socket: Duplex, head: Buffer): boolean;
}

/**
 * Starts a signaling server, with which the tabs of a cluster find each other. If `server` is set, it takes that
 * server's upgrades to `path`. Otherwise the app calls `handleUpgrade`. Throws a `TypeError` that names an invalid
 * option.
 */
export function createSignalingServer(options: SignalingOptions = {}): SignalingServer {
  const checked = checkOptions(options);
  const { server, origins, allowedHosts, ice, stun } = checked;
  const admission = new Admission({
    origins: () => origins,
    names: allowedHosts,
    advice: (origin) => `add "${origin}" to ${optionOf('origins')}`,
    nameAdvice: (name) => `add "${name}" to allowedHosts`,
    log: textLog,
  });
  const proxyOption = optionOf('trustProxy');
  const signaling = new Server(checked, { admission, ice: () => ice, proxyOption, log: textLog });
  if (stun !== null) signaling.startStunWith(server, stun);
  return signaling;
}

/** Names an option for an error message. Includes the Vite plugin's form, for apps that start the server that way. */
function optionOf(name: keyof SignalingOptions): string {
  return `the option ${name} of createSignalingServer, or signaling.${name} of tabraft/vite`;
}

/** The settings that differ between an embedded server and the CLI, which rereads its configuration for each page. */
interface Surroundings {
  readonly admission: Admission;
  readonly ice: () => IceSettings;
  /** The name of the option that configures trusted proxies, for use in a warning. */
  readonly proxyOption: string;
  readonly log: ServerLog;
}

/** Takes connections, reads their messages and enforces their limits. `Rooms` and `Relay` do the rest. */
export class Server implements SignalingServer {
  readonly counts = new Counts();
  readonly stun: StunResponder;
  readonly #paths: readonly string[];
  readonly #limits: Readonly<SignalingLimits>;
  /** Null: the server trusts no proxy. */
  readonly #trust: ProxyTrust | null;
  readonly #rooms: Rooms;
  /** Null if the relay is off. */
  readonly #relay: Relay | null;
  readonly #guestRates: GuestRates;
  readonly #textRates: TextRates;
  readonly #textQueues: QueueTotal;
  readonly #sockets: WebSocketServer;
  readonly #connections = new Set<ClientConnection>();
  readonly #perAddress = new Map<string, number>();
  readonly #heartbeat: NodeJS.Timeout;
  readonly #detach: (() => void) | null;
  #isClosing = false;
  #hasWarnedOfProxy = false;

  /** Throws `MissingClient`. */
  constructor(
    { server, paths, limits, redis, relay, trust }: CheckedOptions,
    private readonly surroundings: Surroundings,
  ) {
    this.#paths = paths;
    this.#limits = limits;
    this.#trust = trust;
    const queues = new RelayQueues(limits, this.#connections, this.counts.relay);
    this.#rooms = new Rooms(limits, queues);
    this.#guestRates = new GuestRates(limits);
    const { text } = this.counts;
    this.#textRates = new TextRates(limits, text);
    this.#textQueues = new QueueTotal(
      'textQueueBytes',
      limits.textServerBufferBytes,
      this.#connections,
      text,
    );
    this.#relay = relay ? new Relay(limits, this.#rooms, queues, this.counts.relay) : null;
    this.stun = new StunResponder(limits, this.counts.stun);
    if (redis !== null) {
      this.#rooms.fleet = new Fleet(
        (channels, handlers) => openRedis(redis, channels, handlers, surroundings.log),
        this.#rooms,
        this.#relay,
        Math.ceil(limits.heartbeatMs / 3),
      );
    }
    // Reads frames of up to twice the limit, so that the server can send a rejection. `ws` closes the connection on a
    // larger one.
    const maxPayload = 2 * Math.max(limits.frameBytes, relay ? MAX_CIRCUIT_FRAME_BYTES : 0);
    // `ClientConnection` answers pings, because `ws` would queue its pongs without a bound.
    this.#sockets = new WebSocketServer({ noServer: true, maxPayload, autoPong: false });
    this.#heartbeat = setInterval(() => {
      for (const connection of this.#connections) connection.ping();
      this.#relay?.sweep();
      this.#guestRates.sweep();
      this.#textRates.sweep();
    }, limits.heartbeatMs);
    // Only connections keep the process alive, not this timer.
    this.#heartbeat.unref();
    this.#detach = server && offerUpgrades(server, (...upgrade) => this.handleUpgrade(...upgrade));
  }

  /** Starts STUN once the HTTP server listens. When Vite restarts, the old server may hold the port until then. */
  startStunWith(server: HttpServer | null, address: StunAddress): void {
    const start = (): void => {
      if (this.#isClosing) return;
      this.stun
        .listen(address)
        .catch((error: unknown) => this.surroundings.log.error(`tabraft: ${String(error)}`));
    };
    if (server === null || server.listening) start();
    else server.once('listening', start);
  }

  handleUpgrade(request: IncomingMessage, socket: Duplex, head: Buffer): boolean {
    if (!this.#paths.includes(parseTarget(request.url).path)) return false;
    const rejection = this.surroundings.admission.judgePage(request);
    if (rejection === null) this.#warnOfProxy(request);
    // Upgrade even a rejected request, and send the reason as a message, because browsers hide why an upgrade failed.
    this.#sockets.handleUpgrade(request, socket, head, (webSocket) => {
      if (rejection === null) this.#accept(webSocket, clientKeyOf(request, this.#trust));
      else this.#open(webSocket, null).dismiss(rejection);
    });
    // `ws` has refused the upgrade, because the handshake is invalid or this server has closed.
    if (socket.writableEnded) destroyWhenSent(socket);
    return true;
  }

  health(): SignalingHealth {
    const { size: rooms, peers } = this.#rooms;
    const { refused, relay, text, stun } = this.counts;
    return {
      connections: this.#connections.size,
      rooms,
      peers,
      refused,
      ...structuredClone({ relay, text, stun }),
    };
  }

  /** The resources held for clients. Leak tests check that each count returns to 0 after all clients have left. */
  levels(): Record<string, number> {
    return {
      connections: this.#connections.size,
      'addresses with connections': this.#perAddress.size,
      rooms: this.#rooms.size,
      'bytes that wait for receivers': this.counts.relay.queuedBytes,
      'bytes of messages that wait for receivers': this.counts.text.queuedBytes,
      'bytes that wait for Redis': this.#relay?.redisBytes ?? 0,
      ...(!this.#isClosing && this.#rooms.fleet?.levels),
    };
  }

  metrics(): string {
    return this.counts.toMetrics(this.health(), this.#rooms.fleet?.size ?? 0);
  }

  addressOf(request: IncomingMessage): string | null {
    return clientAddressOf(request, this.#trust);
  }

  async close(): Promise<void> {
    this.#isClosing = true;
    this.#detach?.();
    clearInterval(this.#heartbeat);
    this.stun.close();
    const gone = [...this.#connections].map(
      ({ socket }) => new Promise<void>((resolve) => socket.once('close', () => resolve())),
    );
    this.#rooms.clear();
    this.#rooms.fleet?.close();
    for (const connection of this.#connections) connection.dismiss(SHUTTING_DOWN);
    await Promise.all(gone);
    this.#sockets.close();
  }

  #warnOfProxy(request: IncomingMessage): void {
    if (this.#trust !== null || this.#hasWarnedOfProxy || !seemsProxied(request)) return;
    this.#hasWarnedOfProxy = true;
    const { log, proxyOption } = this.surroundings;
    log.warn(
      'tabraft appears to be running behind a reverse proxy, so all clients share the limits of one address. ' +
        `Configure the proxy to send X-Forwarded-For, and trust it with ${proxyOption} (docs/signaling.md).`,
    );
  }

  #accept(socket: WebSocket, address: string): void {
    const { connectionsPerAddress } = this.#limits;
    const fromAddress = (this.#perAddress.get(address) ?? 0) + 1;
    this.#perAddress.set(address, fromAddress);
    const connection = this.#open(socket, address);
    if (this.#isClosing) {
      connection.dismiss(SHUTTING_DOWN);
    } else if (fromAddress > connectionsPerAddress) {
      const reason = `at most ${connectionsPerAddress} connections from one address`;
      connection.dismiss({ code: 'too-many-connections', reason });
    } else {
      connection.expectJoin();
    }
  }

  #open(socket: WebSocket, address: string | null): ClientConnection {
    const connection = new ClientConnection(socket, address, this.#limits, this.counts, this.#textQueues);
    this.#connections.add(connection);
    socket.on('message', (data, isBinary) => this.#onFrame(connection, data, isBinary));
    socket.on('ping', ({ length }) => this.#textRates.hold(connection, length));
    socket.on('close', () => this.#onClose(connection));
    socket.on('error', ({ message }) => this.#dismiss(connection, { code: 'malformed', reason: message }));
    return connection;
  }

  #onClose(connection: ClientConnection): void {
    this.#connections.delete(connection);
    this.#rooms.vacate(connection);
    if (connection.address === null) return;
    const others = (this.#perAddress.get(connection.address) ?? 1) - 1;
    if (others === 0) this.#perAddress.delete(connection.address);
    else this.#perAddress.set(connection.address, others);
  }

  #dismiss(connection: ClientConnection, rejection: JoinRejection): void {
    connection.dismiss(rejection);
    this.#rooms.vacate(connection);
  }

  #onFrame(connection: ClientConnection, data: RawData, isBinary: boolean): void {
    if (connection.isDismissed) return;
    connection.hear();
    const rejection = this.#read(connection, data, isBinary);
    if (rejection === null) return;
    if (rejection.code === 'too-large' || rejection.code === 'too-many-connections') {
      this.#dismiss(connection, rejection);
      return;
    }
    connection.reject(rejection);
    if (VIOLATIONS.has(rejection.code)) connection.violations += 1;
    if (connection.violations > this.#limits.violations) {
      const reason = `${connection.violations} protocol violations`;
      this.#dismiss(connection, { code: 'too-many-violations', reason });
    }
  }

  #read(connection: ClientConnection, data: RawData, isBinary: boolean): JoinRejection | null {
    const { place } = connection;
    if (place !== null && roleOf(place.room, place.peer) === 'guest' && Buffer.isBuffer(data)) {
      this.#guestRates.hold(connection, place.room, data.length);
    }
    // Relay frames are limited by byte rate, not by message rate.
    if (isBinary && this.#relay !== null && place?.circuits === true && Buffer.isBuffer(data)) {
      return this.#relay.forward(connection, place, data);
    }
    if (Buffer.isBuffer(data)) this.#textRates.hold(connection, data.length);
    const { messagesPerSecond, messagesBurst, frameBytes } = this.#limits;
    if (!connection.takeToken()) {
      const reason = `at most ${messagesPerSecond} messages a second, ${messagesBurst} at once`;
      return { code: 'rate-limited', reason };
    }
    if (isBinary || !Buffer.isBuffer(data)) return { code: 'malformed', reason: 'not a text frame' };
    if (data.length > frameBytes)
      return { code: 'too-large', reason: `a frame has at most ${frameBytes} bytes` };
    const parsed = parseClientMessage(data.toString('utf8'));
    if (!parsed.ok) return { code: parsed.isUnknown ? 'unknown-type' : 'malformed', reason: parsed.reason };
    this.counts.receive(parsed.message.type);
    return this.#onMessage(connection, parsed.message);
  }

  #onMessage(connection: ClientConnection, message: ClientMessage): JoinRejection | null {
    switch (message.type) {
      case 'ping': {
        const isIceOld = Date.now() - connection.iceAtMs > ICE_RENEWAL_MS;
        connection.send({ type: 'pong', ...(isIceOld && this.#iceFor(connection)) });
        return null;
      }
      case 'join': {
        const { room, peer, key } = message;
        const rejection =
          roleOf(room, peer) === 'guest' ? this.#judgeGuest(connection) : judgeKey(room, peer, key);
        if (rejection !== null) return rejection;
        const hasCircuits = message.circuits === true && this.#relay !== null;
        const offer = { ...(hasCircuits && { circuits: true as const }), ...this.#iceFor(connection) };
        return this.#rooms.join(connection, room, peer, offer);
      }
      case 'relay':
        return this.#rooms.relay(connection, message.to, message.payload);
      case 'leave':
        if (!this.#rooms.vacate(connection)) return { code: 'not-joined', reason: 'leave before join' };
        connection.expectJoin();
        return null;
    }
  }

  #judgeGuest({ address }: ClientConnection): JoinRejection | null {
    const limit = Math.ceil(this.#limits.connectionsPerAddress * GUESTS_SHARE);
    if ((this.#perAddress.get(address ?? '') ?? 0) <= limit) return null;
    return {
      code: 'too-many-connections',
      reason: `guests join up to ${limit} connections from one address`,
    };
  }

  #iceFor(connection: ClientConnection): { ice?: Ice } {
    connection.iceAtMs = Date.now();
    return iceField(this.surroundings.ice(), this.stun.port);
  }
}
