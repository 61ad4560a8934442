import { checkNames } from '../../shared/config/option-names.ts';
import { parseUrl } from '../../shared/config/parse-url.ts';
import { QUORUMS, type Quorum, type VotingPolicy } from '../../core/session/voting.ts';
import { badInvitation } from '../../tab/api/cluster-error.ts';
import { BYTES, JSON_CODEC, TEXT, type Codec } from '../../tab/api/codec.ts';
import type { NoSchemas, Schemas } from '../../tab/api/schemas.ts';
import type { WorkerSource } from '../browser/find-worker.ts';
import { isGuestLink } from './guest-link.ts';
import { parseLogger, type Log, type Logger } from '../status/logger.ts';
import { readIceServers, type AskForIceServers } from '../../tab/webrtc/ice-servers.ts';
import { DAMAGED_LINK, parseFragment } from '../../tab/net/fragment.ts';

export interface ClusterOptions<V = string, S extends Schemas = NoSchemas> {
  /** The app's name. Tabs of different apps never connect to each other, even with the same invitation. */
  readonly app: string;
  /**
   * The URL of a signaling server, such as `wss://example.org/signaling`. If omitted, the tab connects only to other
   * tabs of this browser.
   */
  readonly signaling?: string | URL | undefined;
  /**
   * A member's link: the result of `takeLink`, a cluster's `invitation`, or a URL that ends with it. If it names no
   * cluster, the tab reopens its last cluster, falls back to the browser's last one, or creates one. A guest's link
   * needs `openGuest`.
   */
  readonly invitation?: string | undefined;
  /**
   * The `roomId` of a cluster stored in this browser. An unknown id throws `bad-invitation` and creates nothing. A
   * member's link in `invitation` takes precedence, unless it came from `takeLink` and this tab has opened it before.
   */
  readonly roomId?: string | null | undefined;
  /**
   * If false, a browser with no link and no stored cluster throws `bad-invitation` instead of creating one. The default
   * is true, except in a browser that is a guest of the app.
   */
  readonly create?: boolean | undefined;
  /**
   * STUN and TURN servers, for connections between networks. By default, the signaling server supplies them. If you
   * pass a function, it is called again before new connections, at most every 30 seconds, because TURN credentials may
   * expire.
   */
  readonly iceServers?: readonly RTCIceServer[] | AskForIceServers | undefined;
  /**
   * Whether tabs that find no WebRTC path talk through the signaling server, which cannot read their traffic. Default:
   * true.
   */
  readonly relay?: boolean | undefined;
  /** The location of the node's worker, if the bundler does not put it next to the library. */
  readonly worker?: WorkerSource | undefined;
  /**
   * Where this tab's member stores its data: `indexeddb`, the default, or `opfs`, which commits single writes faster but
   * guarantees less. A stored member stays where it was created. Browsers without OPFS use IndexedDB.
   */
  readonly storage?: 'indexeddb' | 'opfs' | undefined;
  /** Converts values to strings and back. Absent: values are strings. */
  readonly codec?: 'json' | 'bytes' | Codec<V> | undefined;
  /** A Standard Schema for each key prefix, such as `{ 'seat/': z.string() }`. It validates and types writes and reads. */
  readonly schemas?: S | undefined;
  /**
   * Determines which browsers must be online to write. The tab that creates a cluster chooses this for all tabs.
   *
   * - `fixed` (default): once three browsers are voters, any two of them can write, even after all tabs were closed.
   * - `dynamic`: the set of voters shrinks as tabs close, down to one. After all tabs have closed, writes resume only
   *   when the browser that last held the votes returns.
   */
  readonly quorum?: Quorum | undefined;
  /** The maximum number of voters: 3, the default, or 5. The tab that creates a cluster chooses this. */
  readonly voters?: 3 | 5 | undefined;
  /**
   * If true, this browser becomes a keeper (an always-on member) until it calls `leave`. While a room has keepers, only
   * keepers vote. A sole keeper can therefore write alone, and no other tab can write without it.
   */
  readonly keeper?: boolean | undefined;
  /**
   * If true, a guest caches the entries of its views in this browser, and shows them immediately after a reload.
   * Members ignore this option, because they store a full replica.
   */
  readonly cache?: boolean | undefined;
  /**
   * Receives events about elections, membership, connections and retries. Pass `console`, an object like it, or a
   * function. By default, only warnings are logged, to the console.
   */
  readonly logger?: Logger | undefined;
}

export interface CreateOptions<V = string, S extends Schemas = NoSchemas> extends Omit<
  ClusterOptions<V, S>,
  'invitation' | 'roomId' | 'create'
> {
  /** The result of `export`, or a file that holds it. The new cluster starts with its keys. */
  readonly from?: Blob | undefined;
}

/** The connection options are those of `openCluster`. They serve to hand over a room that no tab has open. */
export interface DeleteOptions extends Pick<
  ClusterOptions,
  'app' | 'signaling' | 'iceServers' | 'relay' | 'worker'
> {
  /** If true, the call erases a room even if it could not be handed over. Other members may then lose it. */
  readonly force?: boolean | undefined;
}

export interface ParsedOptions<V> {
  readonly app: string;
  readonly signalingUrl: string | null;
  /** The cluster secret from the `invitation` option, or null if no member link was given. */
  readonly secret: string | null;
  readonly roomId?: string;
  readonly create?: boolean;
  readonly force?: boolean;
  /** If null, the signaling server supplies the ICE servers. */
  readonly iceServers: RTCIceServer[] | AskForIceServers | null;
  readonly relay?: boolean;
  readonly worker: WorkerSource | null;
  readonly codec: Codec<V>;
  readonly voting: VotingPolicy;
  readonly keeper?: boolean;
  readonly cache?: boolean;
  readonly storage?: 'indexeddb' | 'opfs';
  readonly schemas?: Schemas;
  readonly from?: Blob;
  readonly log?: Log;
}

const COMMON = [
  'iceServers',
  'relay',
  'worker',
  'codec',
  'schemas',
  'quorum',
  'voters',
  'logger',
  'storage',
  'keeper',
  'cache',
];
/**
 * The option names that each call accepts. The calls that list or delete clusters use the list of `openCluster`, so that
 * an app can pass the same object to all of them.
 */
const NAMES = {
  openCluster: ['app', 'signaling', 'invitation', 'roomId', 'create', ...COMMON],
  createCluster: ['app', 'signaling', 'from', ...COMMON],
};
export type OpeningCall = keyof typeof NAMES;
type MemberCall = OpeningCall | 'listClusters' | 'deleteCluster' | 'deleteAllClusters';
const MAX_APP_LENGTH = 100;

/**
 * Validates a member's options, and resolves relative URLs against `base`. Throws a `TypeError` that names the invalid
 * option, or a `ClusterError` for an invalid invitation.
 */
export function parseOptions<V>(
  options: unknown,
  base: string,
  call: MemberCall = 'openCluster',
): ParsedOptions<V> {
  return parseWith(options, base, call, parseInvitation);
}

/** Skips `invitation`, because a guest's link contains no cluster secret. `parseGuestLink` parses it instead. */
export function parseGuestOptions<V>(options: unknown, base: string): ParsedOptions<V> {
  return parseWith(options, base, 'openGuest', () => null);
}

function parseWith<V>(
  options: unknown,
  base: string,
  call: MemberCall | 'openGuest',
  secretOf: typeof parseInvitation,
): ParsedOptions<V> {
  if (typeof options !== 'object' || options === null)
    throw new TypeError(`${call}: expected an object of options`);
  const names = NAMES[call === 'createCluster' ? call : 'openCluster'];
  const problem = checkNames(options, call.startsWith('delete') ? [...names, 'force'] : names, 'option');
  if (problem !== null) throw new TypeError(`${call}: ${problem}`);
  const given = options as Partial<Record<string, unknown>>;
  const { app, signaling, invitation, create, iceServers, relay, worker, storage } = given;
  const { codec, quorum, voters, keeper, cache, schemas, from, logger, force } = given;
  const isFile = typeof Reflect.get(Object(from) as object, 'arrayBuffer') === 'function';
  // Null may come from an empty file input. Reject it, or the user would mistake an empty cluster for a restored one.
  if (from !== undefined && !isFile)
    throw new TypeError(`from: expected a Blob or a File, received ${from === null ? 'null' : typeof from}`);
  const roomId = parseRoomId(given['roomId']);
  return {
    app: parseApp(app),
    signalingUrl: parseSignaling(signaling, base),
    secret: secretOf(invitation, roomId !== ''),
    ...(roomId !== '' && { roomId }),
    // Null is rejected, because `create: user && user.isStaff` would otherwise create a room for a stranger.
    ...(create !== undefined && { create: parseBoolean('create', create) }),
    ...(force !== undefined && { force: parseBoolean('force', force) }),
    iceServers: parseIceServers(iceServers),
    ...(relay !== undefined && relay !== null && { relay: parseBoolean('relay', relay) }),
    worker: parseWorker(worker),
    codec: parseCodec(codec) as Codec<V>,
    voting: parseVoting(quorum ?? 'fixed', voters ?? 3),
    ...(keeper !== undefined && keeper !== null && { keeper: parseBoolean('keeper', keeper) }),
    ...(cache !== undefined && cache !== null && { cache: parseBoolean('cache', cache) }),
    ...(storage !== undefined && storage !== null && { storage: parseStorage(storage) }),
    ...(schemas !== undefined && { schemas: parseSchemas(schemas) }),
    ...(from !== undefined && { from: from as Blob }),
    ...(logger !== undefined && logger !== null && { log: parseLogger(logger) }),
  };
}

function parseApp(app: unknown): string {
  const isName =
    typeof app === 'string' && app !== '' && app.length <= MAX_APP_LENGTH && !/\p{Surrogate}/u.test(app);
  if (isName) return app;
  throw new TypeError(`app: expected the app's name, of 1 to ${MAX_APP_LENGTH} characters`);
}

function parseSignaling(signaling: unknown, base: string): string | null {
  if (signaling === undefined || signaling === null) return null;
  const text = signaling instanceof URL ? signaling.href : signaling;
  const url = typeof text === 'string' && text !== '' ? parseUrl(text, base) : null;
  if (url !== null) {
    url.protocol = url.protocol.replace(/^http/, 'ws');
    url.hash = '';
    if (/^wss?:$/.test(url.protocol)) return url.href;
  }
  throw new TypeError(
    `signaling: expected an address such as wss://example.org/signaling, received ${shown(signaling)}`,
  );
}

/** Returns an empty string if the option is absent. */
function parseRoomId(roomId: unknown): string {
  if (roomId === undefined || roomId === null) return '';
  if (typeof roomId === 'string') return roomId;
  throw new TypeError(`roomId: expected a string, received ${shown(roomId)}`);
}

/**
 * Returns the secret in a member link, or null if there is no link. If the app also passed a `roomId`, other strings
 * are ignored instead of rejected, because they may be old links that `takeLink` stored in the tab.
 */
function parseInvitation(invitation: unknown, hasRoomId: boolean): string | null {
  if (invitation === undefined || invitation === null || invitation === '') return null;
  if (typeof invitation !== 'string')
    throw new TypeError(`invitation: expected a string, received ${shown(invitation)}`);
  const text = invitation.trim();
  const start = text.indexOf('#');
  const fragment = parseFragment(start === -1 ? text : text.slice(start));
  if (fragment.kind === 'secret') return fragment.secret;
  if (hasRoomId) return null;
  if (isGuestLink(text))
    throw badInvitation('This is a guest’s link. Open it with openGuest from tabraft/guest.');
  if (fragment.kind === 'invalid') throw badInvitation(DAMAGED_LINK);
  // Ignore a bare fragment, which may be a route or an anchor. Reject any other string as a truncated link.
  if (start === 0) return null;
  throw badInvitation('This is not an invitation: it has to end with #c= and 22 characters.');
}

function parseIceServers(servers: unknown): RTCIceServer[] | AskForIceServers | null {
  if (servers === undefined || servers === null) return null;
  return typeof servers === 'function' ? (servers as AskForIceServers) : readIceServers(servers);
}

function parseBoolean(name: string, value: unknown): boolean {
  if (typeof value === 'boolean') return value;
  throw new TypeError(`${name}: expected true or false, received ${shown(value)}`);
}

function parseWorker(worker: unknown): WorkerSource | null {
  if (worker === undefined || worker === null) return null;
  if (typeof worker === 'string' || typeof worker === 'function' || worker instanceof URL)
    return worker as WorkerSource;
  throw new TypeError("worker: expected the address of tabraft's worker.js, or a function that starts it");
}

function parseStorage(storage: unknown): 'indexeddb' | 'opfs' {
  if (storage === 'indexeddb' || storage === 'opfs') return storage;
  throw new TypeError(`storage: expected "indexeddb" or "opfs", received ${shown(storage)}`);
}

function parseCodec(codec: unknown): Codec<unknown> {
  if (codec === undefined || codec === null) return TEXT;
  if (codec === 'json') return JSON_CODEC;
  if (codec === 'bytes') return BYTES;
  const { encode, decode } = codec as Partial<Codec<unknown>>;
  if (typeof encode === 'function' && typeof decode === 'function') return codec as Codec<unknown>;
  throw new TypeError('codec: expected "json", "bytes", or an object with the functions encode and decode');
}

export function parseSchemas(schemas: unknown): Schemas {
  const isSchema = (given: unknown): boolean => '~standard' in Object(given);
  if (
    typeof schemas === 'object' &&
    schemas !== null &&
    !isSchema(schemas) &&
    Object.values(schemas).every(isSchema)
  )
    return { ...schemas };
  throw new TypeError('schemas: expected an object with a Standard Schema for each key prefix');
}

function parseVoting(given: unknown, voters: unknown): VotingPolicy {
  const quorum = QUORUMS.find((known) => known === given);
  if (quorum === undefined)
    throw new TypeError(`quorum: expected "fixed" or "dynamic", received ${shown(given)}`);
  if (voters !== 3 && voters !== 5) throw new TypeError(`voters: expected 3 or 5, received ${shown(voters)}`);
  return { quorum, voters };
}

function shown(value: unknown): string {
  return typeof value === 'string' ? JSON.stringify(value) : String(value);
}
