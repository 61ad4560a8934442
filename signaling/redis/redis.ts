import { createRequire } from 'node:module';
import type * as Redis from '@redis/client';
import type { ServerLog } from '../requests/log.ts';
import { RedisConnection } from './redis-connection.ts';

/** Passes text messages and binary frames between servers. */
export interface Bus {
  /** Whether the bus can publish and is subscribed to its channels. */
  readonly isReady: boolean;
  /**
   * Rejects if the bus cannot be reached. It does not report whether a server listens: in Redis Cluster, the reply to
   * `PUBLISH` counts only the subscribers of one node.
   */
  publish(channel: string, message: string | Buffer): Promise<void>;
  close(): void;
}

/** The channels to which a server listens. */
export interface BusChannels {
  readonly texts: readonly string[];
  readonly frames: string;
}

export interface BusHandlers {
  readonly onText: (text: string) => void;
  readonly onFrame: (bytes: Buffer) => void;
  /** The bus has connected or reconnected. Messages from the time without a connection are lost. */
  readonly onReady: () => void;
}

/** The package of the Redis client is not installed. */
export class MissingClient extends Error {
  constructor() {
    super(
      'Redis support requires the optional @redis/client package. Install it alongside tabraft: npm install @redis/client',
    );
  }
}

/** Listens to channels of Redis or Valkey, and connects again whenever the connection is lost. Throws `MissingClient`. */
export function openRedis(
  url: string,
  channels: BusChannels,
  { onText, onFrame, onReady }: BusHandlers,
  log: ServerLog,
): Bus {
  const redis = loadClient();
  let isLost = false;
  const onError = (error: unknown): void => {
    if (isLost) return;
    isLost = true;
    const reason = error instanceof Error ? error.message || error.name : String(error);
    log.error(`Redis cannot be reached, so tabs on this server cannot find tabs on other servers: ${reason}`);
  };
  const onConnected = (): void => {
    if (!publisher.isReady || !listener.isReady) return;
    if (isLost) log.info('Redis can be reached again.');
    isLost = false;
    onReady();
  };
  const publisher = new RedisConnection(redis, url, { onReady: onConnected, onError });
  // Subscribe on a second connection, because a subscribed Redis connection cannot publish.
  const listener = new RedisConnection(redis, url, {
    prepare: async (client) => {
      await client.subscribe(channels.frames, onFrame, true);
      await client.subscribe([...channels.texts], onText);
    },
    onReady: onConnected,
    onError,
  });
  return {
    get isReady() {
      return publisher.isReady && listener.isReady;
    },
    publish: async (channel, message) => publisher.publish(channel, message),
    close() {
      publisher.close();
      listener.close();
    },
  };
}

/** Loads the client on demand, so that only servers with Redis need it and app bundlers do not resolve it. */
function loadClient(): typeof Redis {
  try {
    return createRequire(import.meta.url)('@redis/client') as typeof Redis;
  } catch (error) {
    if (error instanceof Error && 'code' in error && error.code === 'MODULE_NOT_FOUND')
      throw new MissingClient();
    throw error;
  }
}
