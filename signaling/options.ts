import { Server } from 'node:net';
import { originOf } from './admission.ts';
import { checkNames } from '../src/config/option-names.ts';
import { isRedisUrl } from '../src/config/redis-url.ts';
import { MAX_FRAME_BYTES, SIGNALING_PATH } from './protocol.ts';
import type { HttpServer } from './upgrades.ts';

/** Where a signaling server listens, and its limits. */
export interface SignalingOptions {
  /**
   * The server whose upgrades to `path` the signaling server takes. The app's own listeners get all other upgrades.
   * If there are none, the answer is 404. Without `server`, the app calls `handleUpgrade`.
   */
  server?: HttpServer;
  /** The path at which clients connect, without a query. Default: `/signaling`. */
  path?: string;
  /**
   * The sites whose pages may connect, such as `https://example.org`, besides the server's own: pages whose address has
   * the same host name, at any port, and pages from this machine. `*` admits all pages. Default: none besides its own.
   */
  origins?: readonly string[];
  /** Limits on what clients may use. A missing limit has its default. */
  limits?: Partial<SignalingLimits>;
  /**
   * The Redis or Valkey over which several servers share their rooms, such as `redis://10.0.0.5`. Needs the package
   * `@redis/client`. Default: there is only this server.
   */
  redis?: string | null;
  /** Whether the server carries the encrypted traffic of tabs that cannot connect directly. Default: true. */
  relay?: boolean;
}

/** Limits on what the clients of a signaling server may use. */
export interface SignalingLimits {
  /** The largest frame. A larger one is refused as `too-large` and its connection is closed. Default: 65536. */
  frameBytes: number;
  /** The number of clusters at the same time. One address can open `connectionsPerAddress` of them. Default: 10000. */
  rooms: number;
  /** The number of tabs in one cluster. No page accepts a list of more than 1024. Default: 500. */
  peersPerRoom: number;
  /**
   * The number of connections from one address. All tabs of a machine share an address, and so do all machines behind
   * one router or proxy, such as a school. Default: 1000.
   */
  connectionsPerAddress: number;
  /** The rate at which each connection's token bucket refills, up to `messagesBurst`. Default: 50. */
  messagesPerSecond: number;
  /**
   * The number of messages that a connection may send at once. A page that joins introduces itself to up to 64 others, with
   * some messages for each. Default: 500.
   */
  messagesBurst: number;
  /** A connection that is in no room for this long is closed. Default: 10000. */
  joinTimeoutMs: number;
  /**
   * How many messages that a correct client never sends are accepted over a connection's life. One more closes the
   * connection. Default: 20.
   */
  violations: number;
  /** The number of bytes queued for one receiver. Further messages are refused as `peer-busy`. Default: 1048576. */
  sendBufferBytes: number;
  /** The time between pings. A connection that leaves two in a row unanswered is closed. Default: 15000. */
  heartbeatMs: number;
  /** The time for a connection to close after it was told to. It is then terminated. Default: 1000. */
  closeGraceMs: number;
}

const DEFAULT_LIMITS: Readonly<SignalingLimits> = {
  frameBytes: MAX_FRAME_BYTES,
  rooms: 10_000,
  peersPerRoom: 500,
  connectionsPerAddress: 1000,
  messagesPerSecond: 50,
  messagesBurst: 500,
  joinTimeoutMs: 10_000,
  violations: 20,
  sendBufferBytes: 1024 * 1024,
  heartbeatMs: 15_000,
  closeGraceMs: 1000,
};

/** The longest time that Node's timers accept, in ms. It is also enough for all other limits. */
const MAX_LIMIT = 2 ** 31 - 1;
const OPTIONS = ['server', 'path', 'origins', 'limits', 'redis', 'relay'];

export interface CheckedOptions {
  server: HttpServer | null;
  path: string;
  origins: readonly string[];
  limits: Readonly<SignalingLimits>;
  redis: string | null;
  relay: boolean;
}

/**
 * Checks the options and fills in the defaults. Throws a `TypeError` for invalid options, because callers may not use
 * TypeScript.
 */
export function checkOptions(options: SignalingOptions): CheckedOptions {
  const given = checkKeys(options, 'the options', OPTIONS);
  const {
    server = null,
    path = SIGNALING_PATH,
    origins = [],
    limits = {},
    redis = null,
    relay = true,
  } = given;
  // An Express app accepts listeners too, but would never report an upgrade.
  if (server !== null && !(server instanceof Server)) {
    throw problem('server', 'expected a server of node:http or node:https, such as app.listen() returns');
  }
  if (typeof path !== 'string' || !/^\/[^\s?#]*$/.test(path)) {
    throw problem('path', `expected a path such as /live/signaling, received ${shown(path)}`);
  }
  if (typeof relay !== 'boolean') throw problem('relay', `expected true or false, received ${shown(relay)}`);
  return {
    server: server as HttpServer | null,
    path,
    origins: checkOrigins(origins),
    limits: checkLimits(limits),
    redis: checkRedis(redis),
    relay,
  };
}

/** The address may hold a password, so no message repeats it. */
function checkRedis(redis: unknown): string | null {
  if (redis === null || (typeof redis === 'string' && isRedisUrl(redis))) return redis;
  throw problem('redis', 'expected an address such as redis://10.0.0.5:6379');
}

function checkOrigins(origins: unknown): readonly string[] {
  const expected = 'expected a list of addresses such as https://example.org';
  if (!Array.isArray(origins)) throw problem('origins', `${expected}, received ${shown(origins)}`);
  return origins.map((address: unknown) => {
    if (address === '*') return address;
    const origin = typeof address === 'string' ? originOf(address) : null;
    if (origin === null) throw problem('origins', `${expected}, or "*", received ${shown(address)}`);
    return origin;
  });
}

function checkLimits(limits: unknown): Readonly<SignalingLimits> {
  const checked = { ...DEFAULT_LIMITS };
  const names = Object.keys(DEFAULT_LIMITS) as (keyof SignalingLimits)[];
  const given = checkKeys(limits, 'limits', names);
  for (const name of names) {
    const value = given[name];
    if (value === undefined) continue;
    const least = name === 'violations' ? 0 : 1;
    if (!Number.isInteger(value) || Number(value) < least || Number(value) > MAX_LIMIT) {
      const expected = `expected an integer from ${least} to ${MAX_LIMIT}`;
      throw problem(`limits.${name}`, `${expected}, received ${shown(value)}`);
    }
    checked[name] = Number(value);
  }
  return checked;
}

function checkKeys(value: unknown, name: string, known: readonly string[]): Record<string, unknown> {
  if (typeof value !== 'object' || value === null) {
    throw problem(name, `expected an object, received ${shown(value)}`);
  }
  const wrongName = checkNames(value, known);
  if (wrongName !== null) throw problem(name, wrongName);
  return { ...value };
}

function problem(name: string, text: string): TypeError {
  return new TypeError(`createSignalingServer: ${name}: ${text}`);
}

function shown(value: unknown): string {
  return typeof value === 'string' ? `"${value.slice(0, 80)}"` : String(value);
}
