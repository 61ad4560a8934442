import { isIP } from 'node:net';
import type * as Redis from '@redis/client';
import { backoffMs } from '../../src/shared/base/backoff.ts';

const PING_MS = 5000;
/** A connection is dead once this many pings have no reply. Unlike a deadline, a count survives a pause of this process. */
const MAX_PENDING_PINGS = 3;
const SILENCE_MS = MAX_PENDING_PINGS * PING_MS;
const RECONNECT_MS = { first: 100, most: 3000 };
/** The limit on commands awaiting a reply; any more fail. By default, relay frames use at most two thirds. */
const MAX_WAITING = 100_000;

type Client = ReturnType<typeof createClient>;

interface ConnectionHandlers {
  /** Sets a new client up, once. The client itself repeats subscriptions when it reconnects. */
  readonly prepare?: (client: Client) => Promise<void>;
  readonly onReady: () => void;
  readonly onError: (error: unknown) => void;
}

/**
 * One connection to Redis. The client reconnects when its socket fails, but it does not notice a silent one: each write
 * resets its `socketTimeout`. So this class sends pings, and replaces a client that gets no replies.
 */
export class RedisConnection {
  readonly #timer: NodeJS.Timeout;
  #client: Client;
  #isPrepared = false;
  #isReady = false;
  #pendingPings = 0;

  constructor(
    private readonly redis: typeof Redis,
    private readonly url: string,
    private readonly handlers: ConnectionHandlers,
  ) {
    this.#client = this.#connect();
    this.#timer = setInterval(() => this.#onTick(), PING_MS).unref();
  }

  get isReady(): boolean {
    return this.#isReady;
  }

  async publish(channel: string, message: string | Buffer): Promise<void> {
    await this.#client.publish(channel, message);
  }

  close(): void {
    clearInterval(this.#timer);
    if (this.#client.isOpen) this.#client.destroy();
  }

  #connect(): Client {
    const client = createClient(this.redis, this.url);
    client.on('error', (error: unknown) => this.#onError(client, error));
    client.on('ready', () => void this.#onReply(client));
    // The promise rejects only if the client is closed first.
    client.connect().catch(() => undefined);
    return client;
  }

  #onTick(): void {
    const client = this.#client;
    // A client that is still connecting has its own timeouts.
    if (!client.isReady) return;
    if (this.#pendingPings >= MAX_PENDING_PINGS) {
      this.#onError(client, new Error(`no reply for ${SILENCE_MS / 1000} seconds`));
      client.destroy();
      this.#isPrepared = false;
      this.#client = this.#connect();
      return;
    }
    this.#pendingPings += 1;
    client.sendCommand(['PING']).then(
      () => this.#onReply(client),
      (error: unknown) => {
        // An error from Redis also shows that the connection works.
        if (error instanceof this.redis.ErrorReply) this.#pendingPings = 0;
        this.#onError(client, error);
      },
    );
  }

  /** Redis has replied to the handshake or to a ping. If the set-up fails, the next reply retries it. */
  async #onReply(client: Client): Promise<void> {
    this.#pendingPings = 0;
    try {
      if (!this.#isPrepared) await this.handlers.prepare?.(client);
    } catch (error) {
      this.#onError(client, error);
      return;
    }
    if (this.#isReady || !client.isReady) return;
    this.#isPrepared = true;
    this.#isReady = true;
    this.handlers.onReady();
  }

  #onError(client: Client, error: unknown): void {
    // Ignore errors from a destroyed client, which rejects all its pending commands.
    if (!client.isOpen) return;
    this.#isReady = false;
    this.handlers.onError(error);
  }
}

function createClient(redis: typeof Redis, url: string) {
  return redis.createClient({
    url,
    RESP: 2,
    commandsQueueMaxLength: MAX_WAITING,
    disableOfflineQueue: true,
    socket: {
      ...tlsOptionsOf(new URL(url)),
      connectTimeout: PING_MS,
      // Times out an unanswered handshake. This works because no pings are written to reset the timer until then.
      socketTimeout: SILENCE_MS,
      reconnectStrategy: (retries: number) => backoffMs(RECONNECT_MS, retries),
    },
  });
}

/** `tls.connect` sends a server name (SNI) only on request. RFC 6066 allows neither an IP address nor a final dot. */
function tlsOptionsOf({ protocol, hostname }: URL): { tls: false } | { tls: true; servername?: string } {
  if (protocol !== 'rediss:') return { tls: false };
  const isAddress = hostname.startsWith('[') || isIP(hostname) !== 0;
  return isAddress ? { tls: true } : { tls: true, servername: hostname.replace(/\.$/, '') };
}
