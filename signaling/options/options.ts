import { Server } from 'node:net';
import { checkNames } from '../../src/shared/config/option-names.ts';
import { hasWildcardHost, originOf, WILDCARD_ADVICE } from '../../src/shared/config/page-origin.ts';
import { isRedisUrl } from '../../src/shared/config/redis-url.ts';
import { RELAY_RATES } from '../../src/shared/config/relay-rates.ts';
import { parseIceServers } from '../../src/shared/config/schema.ts';
import { TEXT_RATES } from '../../src/shared/config/text-rates.ts';
import type { IceSettings } from './ice.ts';
import { MAX_FRAME_BYTES, SIGNALING_PATH } from '../protocol/messages.ts';
import { parseTrust, type ProxyTrust } from '../requests/proxies.ts';
import type { HttpServer } from '../requests/upgrades.ts';

/** Where a signaling server listens, and its limits. */
export interface SignalingOptions {
  /**
   * The HTTP server to attach to. The signaling server handles its upgrade requests for `path`. The app's own listeners
   * get all other upgrades. If there are none, a WebSocket gets 404, and any other upgrade is an ordinary request.
   * Without `server`, the app calls `handleUpgrade`.
   */
  server?: HttpServer;
  /** The path or paths at which clients connect, without a query string. Default: `/signaling`. */
  path?: string | readonly string[];
  /**
   * Additional origins whose pages may connect, such as `https://example.org` or `app://bundle`. `*` allows all. The
   * server's own pages need no entry: those with the same host name on any port, and those from this machine. Default:
   * none.
   *
   * Include any non-default port. Subdomain wildcards are not supported.
   *
   * - For a Chrome or Edge extension, list `chrome-extension://ID`. Firefox and Safari extensions need `*`, because
   *   every installation has its own origin.
   * - For a native shell such as Electron, list its scheme and host, or `file://`. `capacitor://localhost` and
   *   `tauri://localhost` need no entry.
   * - `Origin: null`, as in a sandboxed frame, needs `*`, because any site can create such a page.
   */
  origins?: readonly string[];
  /**
   * The host names under which the server's own pages reach it, besides IP addresses and the names of this machine.
   * `.example.org` includes the subdomains. A list protects a server in a private network from DNS rebinding. Default:
   * true, which admits any name.
   *
   * The hosts in `origins` are always allowed. The lab's server allows only those, the names above and its `--host`.
   */
  allowedHosts?: true | readonly string[];
  /**
   * The reverse proxies whose `X-Forwarded-For` names the client: their number, or their addresses and subnets, such as
   * `loopback` or `10.0.0.0/8`. Use a number only if no client can bypass the proxies. Default: false, so all clients
   * behind a proxy share the limits of its address.
   *
   * `uniquelocal` covers the private ranges, and `linklocal` the link-local ones. No value trusts every address: the
   * server reads the header from right to left, and stops at the first untrusted address. Clients cannot spoof theirs,
   * provided that every proxy sets or appends to the header, and the list includes no client.
   */
  trustProxy?: false | number | string | readonly string[];
  /** Limits on what clients may use. A missing limit has its default. */
  limits?: Partial<SignalingLimits>;
  /**
   * The URL of the Redis or Valkey server through which several servers share their rooms, such as `redis://10.0.0.5`.
   * Needs the package `@redis/client`. Default: there is only this server.
   *
   * A `rediss://` URL uses TLS with SNI, and `NODE_EXTRA_CA_CERTS` adds a private certificate authority. For Redis
   * Cluster, specify any node. The limit on tabs per room is global, and all other limits are per server.
   *
   * Redis only forwards messages, and stores nothing. If it is silent for 15 seconds, the server logs an error and
   * reconnects. Meanwhile, connections through Redis close, and each server introduces only its own tabs, but keeps
   * listing the others. When a server fails, the others forget its tabs after 20 seconds unless they reconnect. The
   * metric `tabraft_other_servers` counts the reachable servers.
   *
   * Give every server the same STUN port, because pages combine it with the host name of the load balancer.
   */
  redis?: string | null;
  /**
   * Whether the server carries the encrypted traffic of tabs that cannot connect directly. Default: true.
   *
   * Without the relay, the server still forwards a guest's handshake, invitation and WebRTC signals, and the limits on
   * text messages still apply.
   */
  relay?: boolean;
  /** The STUN and TURN servers for pages that have none of their own. Every page that joins gets them. Default: none. */
  iceServers?: readonly {
    readonly urls: string | readonly string[];
    readonly username?: string;
    readonly credential?: string;
  }[];
  /** The secret from which the server makes credentials for the TURN servers in `iceServers` that have none. */
  turnSecret?: string | null | undefined;
  /**
   * Runs a STUN server over UDP, and advertises it to pages. `true` listens on port 3478 of all addresses of this
   * machine. If the port cannot be used, the server logs an error and runs without STUN. Default: false.
   *
   * On a machine with several addresses, specify one, or responses may come from the wrong one. The server answers only
   * Binding requests, with the sender's address, or with error 420 for unknown required attributes. The `tabraft`
   * command exits if the port is unavailable.
   */
  stun?: boolean | { readonly port?: number; readonly host?: string };
}

/**
 * The resource limits that a signaling server enforces on its clients.
 *
 * Byte rates allow a burst of one second. Beyond them, the server throttles heavy senders to equal shares and drops
 * nothing, so light senders are unaffected. A throttled page receives `relay-room-rate`, `relay-address-rate` or
 * `relay-server-rate` at most every five seconds, or `rate-limited` for text messages and guests. The limit on the
 * number of messages uses that code too, but drops them.
 */
export interface SignalingLimits {
  /** The largest text frame. A larger one is rejected as `too-large` and its connection is closed. Default: 65536. */
  frameBytes: number;
  /**
   * The maximum number of signaling rooms. A cluster uses one, plus a second if it has guests. One IP address can open
   * up to `connectionsPerAddress` rooms. Default: 10000.
   */
  rooms: number;
  /** The maximum number of tabs in one cluster. Pages reject peer lists longer than 1024. Default: 500. */
  peersPerRoom: number;
  /**
   * The maximum number of guests in one cluster. They do not count towards `peersPerRoom`. Default: 500.
   *
   * A guest occupies a slot while its page is open, even with a direct connection. Further guests get `room-full` and
   * keep retrying. Each server shares a full room among addresses: a new guest is admitted if another address holds at
   * least two more slots than its own. The newest guest at that address is then evicted, but keeps any direct
   * connection.
   */
  guestsPerRoom: number;
  /** The maximum byte rate from one guest. Each message counts as its length plus 512 bytes. Default: 262144. */
  guestBytesPerSecond: number;
  /** The byte rate at which the server reads all guests of one cluster. Default: 4194304. */
  roomGuestsBytesPerSecond: number;
  /**
   * The maximum number of connections from one address. All tabs on a machine share an address, as do all machines
   * behind one router (a school, for example) or in one IPv6 /64. Guests can join only while at least a quarter of
   * these connections remain free. Default: 1000.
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
  /** The number of protocol violations tolerated per connection. One more closes it. Default: 20. */
  violations: number;
  /**
   * The number of bytes of messages queued for one receiver. Further ones are rejected as `peer-busy`. Default:
   * 1048576.
   */
  sendBufferBytes: number;
  /**
   * The byte rate of text messages from one connection. A message counts 512 bytes more than its length. Senders over a
   * rate are read more slowly. Default: 1048576.
   */
  textConnectionBytesPerSecond?: number;
  /** The byte rate of text messages from one address. Default: 16777216. */
  textAddressBytesPerSecond?: number;
  /** The byte rate of text messages from all pages. Default: 33554432. */
  textServerBytesPerSecond?: number;
  /**
   * The bytes of messages queued for all receivers. Beyond that, the connection with the longest queue is closed.
   * Default: 134217728.
   */
  textServerBufferBytes?: number;
  /** The time between pings. A connection that leaves two in a row unanswered is closed. Default: 15000. */
  heartbeatMs: number;
  /** How long a client has to complete the closing handshake before its connection is terminated. Default: 1000. */
  closeGraceMs: number;
  /**
   * The byte rate of the relay for the pages of one room. A frame counts 512 bytes more than its length. Senders over a
   * rate are read more slowly. Default: 16777216.
   */
  relayRoomBytesPerSecond: number;
  /** The byte rate of the relay for the pages at one address. Default: 33554432. */
  relayAddressBytesPerSecond: number;
  /** The byte rate of the relay for all pages. Default: 67108864. */
  relayServerBytesPerSecond: number;
  /**
   * The bytes of frames that the relay queues for one receiver. Further frames are dropped. Default: 8388608.
   *
   * Keep it above 1 MiB, because each sender may have 512 KiB in flight. When a frame is dropped, the sender's
   * connection to that receiver closes with `peer-busy`. It closes without a code if the receiver has left or Redis
   * rejects the frame. In a guests' room, one sender may fill a quarter of the queue's free space, and the guest
   * reconnects beyond that.
   */
  relayReceiverBufferBytes: number;
  /**
   * The bytes of frames that the relay queues for all receivers. Beyond that, the connection with the longest queue is
   * closed. Default: 134217728.
   */
  relayServerBufferBytes: number;
  /** The bytes of frames that the relay queues for Redis. Further frames are dropped. Default: 33554432. */
  relayRedisBufferBytes: number;
  /** The maximum number of STUN responses per second to one address. Default: 500. */
  stunAddressRequestsPerSecond: number;
  /** The maximum number of STUN responses per second in total. Default: 10000. */
  stunServerRequestsPerSecond: number;
}

const DEFAULT_LIMITS: Readonly<Required<SignalingLimits>> = {
  frameBytes: MAX_FRAME_BYTES,
  rooms: 10_000,
  peersPerRoom: 500,
  guestsPerRoom: 500,
  guestBytesPerSecond: 256 * 1024,
  roomGuestsBytesPerSecond: 4 * 1024 * 1024,
  connectionsPerAddress: 1000,
  messagesPerSecond: 50,
  messagesBurst: 500,
  joinTimeoutMs: 10_000,
  violations: 20,
  sendBufferBytes: 1024 * 1024,
  ...TEXT_RATES,
  textServerBufferBytes: 128 * 1024 * 1024,
  heartbeatMs: 15_000,
  closeGraceMs: 1000,
  ...RELAY_RATES,
  relayReceiverBufferBytes: 8 * 1024 * 1024,
  relayServerBufferBytes: 128 * 1024 * 1024,
  relayRedisBufferBytes: 32 * 1024 * 1024,
  stunAddressRequestsPerSecond: 500,
  stunServerRequestsPerSecond: 10_000,
};

/** The upper bound for every limit. It is the longest delay, in milliseconds, that Node's timers accept. */
const MAX_LIMIT = 2 ** 31 - 1;
const STUN_PORT = 3478;
const OPTIONS = [
  'server',
  'path',
  'origins',
  'allowedHosts',
  'limits',
  'redis',
  'relay',
  'iceServers',
  'turnSecret',
  'stun',
  'trustProxy',
];

export interface StunAddress {
  readonly port: number;
  /** Null: all addresses of this machine. */
  readonly host: string | null;
}

export interface CheckedOptions {
  server: HttpServer | null;
  paths: readonly string[];
  origins: readonly string[];
  /** Null if any host name is allowed. */
  allowedHosts: readonly string[] | null;
  limits: Readonly<Required<SignalingLimits>>;
  redis: string | null;
  relay: boolean;
  ice: IceSettings;
  stun: StunAddress | null;
  /** Null: the server trusts no proxy. */
  trust: ProxyTrust | null;
}

/**
 * Checks the options and fills in the defaults. Throws a `TypeError` for invalid options, because callers may not use
 * TypeScript.
 */
export function checkOptions(options: SignalingOptions): CheckedOptions {
  const given = checkKeys(options, 'the options', OPTIONS);
  const { server = null, path = SIGNALING_PATH, origins = [], allowedHosts = true, limits = {} } = given;
  const {
    redis = null,
    relay = true,
    iceServers = [],
    turnSecret = null,
    stun = false,
    trustProxy = false,
  } = given;
  // Check the class, because an Express app also has an `on` method, but never emits `upgrade`.
  if (server !== null && !(server instanceof Server)) {
    throw problem('server', 'expected a server of node:http or node:https, such as app.listen() returns');
  }
  if (typeof relay !== 'boolean') throw problem('relay', `expected true or false, received ${shown(relay)}`);
  return {
    server: server as HttpServer | null,
    paths: (Array.isArray(path) && path.length > 0 ? path : [path]).map(checkPath),
    origins: checkOrigins(origins),
    allowedHosts: checkAllowedHosts(allowedHosts),
    limits: checkLimits(limits),
    redis: checkRedis(redis),
    relay,
    ice: checkIce(iceServers, turnSecret),
    stun: checkStun(stun),
    trust: checkTrust(trustProxy),
  };
}

function checkPath(path: unknown): string {
  if (typeof path === 'string' && /^\/[^\s?#]*$/.test(path)) return path;
  throw problem('path', `expected a path such as /live/signaling, received ${shown(path)}`);
}

function checkAllowedHosts(hosts: unknown): readonly string[] | null {
  if (hosts === true) return null;
  if (Array.isArray(hosts) && hosts.every((host) => typeof host === 'string')) {
    return hosts.map((host) => host.toLowerCase());
  }
  throw problem(
    'allowedHosts',
    `expected true or a list of names such as example.org, received ${shown(hosts)}`,
  );
}

/** Rejects `true`, which in other servers means trusting every header, including one forged by a client. */
function checkTrust(proxies: unknown): ProxyTrust | null {
  if (proxies === false) return null;
  const trust = parseTrust(proxies);
  if (trust !== null) return trust;
  const expected = 'expected the number of proxies, or their addresses, such as loopback or 10.0.0.0/8';
  throw problem('trustProxy', `${expected}, received ${shown(proxies)}`);
}

/** Error messages must not include the secret or a credential. */
function checkIce(iceServers: unknown, turnSecret: unknown): IceSettings {
  if (turnSecret !== null && (typeof turnSecret !== 'string' || turnSecret === '')) {
    throw problem('turnSecret', 'expected the secret of the TURN servers');
  }
  const checked = parseIceServers(iceServers, turnSecret !== null);
  if (!checked.ok) throw new TypeError(`createSignalingServer: ${checked.problems.join('; ')}`);
  return { iceServers: checked.config, turnSecret };
}

function checkStun(stun: unknown): StunAddress | null {
  if (stun === false) return null;
  if (stun !== true && typeof stun !== 'object') {
    throw problem(
      'stun',
      `expected true, false or an object such as { port: 3478 }, received ${shown(stun)}`,
    );
  }
  const { port = STUN_PORT, host = null } = stun === true ? {} : checkKeys(stun, 'stun', ['port', 'host']);
  if (typeof port !== 'number' || !Number.isInteger(port) || port < 0 || port > 65_535) {
    throw problem('stun.port', `expected an integer from 0 to 65535, received ${shown(port)}`);
  }
  if (host !== null && (typeof host !== 'string' || host === '')) {
    throw problem('stun.host', `expected an address of this machine, received ${shown(host)}`);
  }
  return { port, host };
}

/** The URL may contain a password, so error messages must not include it. */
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
    if (hasWildcardHost(origin)) throw problem('origins', `${WILDCARD_ADVICE}, received ${shown(address)}`);
    return origin;
  });
}

function checkLimits(limits: unknown): Readonly<Required<SignalingLimits>> {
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
