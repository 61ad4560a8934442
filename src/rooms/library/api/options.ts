import { checkNames } from '../../../shared/config/option-names.ts';
import { parseUrl } from '../../../shared/config/parse-url.ts';
import { QUORUMS, type Quorum, type VotingPolicy } from '../../../core/session/voting.ts';
import { badInvitation } from '../../../tab/api/cluster-error.ts';
import { BYTES, JSON_CODEC, TEXT, type Codec } from '../../../tab/api/codec.ts';
import type { NoSchemas, Schemas } from '../../../tab/api/schemas.ts';
import type { WorkerSource } from '../browser/find-worker.ts';
import { isGuestLink } from './guest-link.ts';
import { parseLogger, type Log, type Logger } from '../status/logger.ts';
import { readIceServers, type AskForIceServers } from '../../../tab/webrtc/ice-servers.ts';
import { DAMAGED_LINK, parseFragment } from '../../../tab/net/fragment.ts';

export interface ClusterOptions<V = string, S extends Schemas = NoSchemas> {
  /**
   * The app's name, of up to 100 characters. Tabs of different apps never connect to each other, even with the same
   * invitation.
   */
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
   *
   * `null` and an empty string are ignored.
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
   *
   * The function may be async. An empty list disables STUN and TURN.
   */
  readonly iceServers?: readonly RTCIceServer[] | AskForIceServers | undefined;
  /**
   * Whether tabs that find no WebRTC path talk through the signaling server, which cannot read their traffic. Default:
   * true.
   */
  readonly relay?: boolean | undefined;
  /**
   * The location of the node's worker, if the bundler does not put it next to the library.
   *
   * An inline classic script needs this option, because it has no URL from which to locate the worker. To load the
   * worker from a CDN that allows CORS, use this option, Vite's `base` or webpack's `publicPath`.
   */
  readonly worker?: WorkerSource | undefined;
  /**
   * Where this tab's member stores its data: `indexeddb`, the default, or `opfs`, which commits single writes faster
   * but guarantees less. A stored member stays where it was created. Browsers without OPFS use IndexedDB.
   *
   * With OPFS, a power failure in a member's first 30 seconds can destroy its file. To change a room's storage, restore
   * a backup with the other option.
   *
   * Once a site has used OPFS, none of its rooms opens while the browser refuses access to OPFS, because the library
   * cannot rule out that the room has a replica there.
   */
  readonly storage?: 'indexeddb' | 'opfs' | undefined;
  /**
   * Converts values to strings and back. Absent: values are strings.
   *
   * `json` preserves the order of properties. It throws `invalid` for values that JSON cannot represent, such as `NaN`,
   * bigints, maps, typed arrays and Vue refs. `undefined` is omitted, or becomes `null` in an array.
   *
   * A class instance is stored as its `toJSON()` or its public fields. Without `toJSON`, it throws `invalid` if it has
   * no public fields, has private members, or keeps state behind an accessor. State in a `WeakMap` that only methods
   * use cannot be detected.
   *
   * A custom codec can return a fallback from `decode`, so that a bad value does not end a watch. An edit then
   * stores that fallback.
   */
  readonly codec?: 'json' | 'bytes' | Codec<V> | undefined;
  /**
   * A Standard Schema for each key prefix, such as `{ 'seat/': z.string() }`. It validates and types writes and reads.
   *
   * Schemas must be synchronous. The longest matching prefix applies, and other keys are not validated. The schema's
   * output is stored and parsed again on every read, so transforms must be idempotent: `trim()` is, but `n * 100` is
   * not. A write that would not read back as written throws `invalid`. JSON turns a `Date` into a string, so use
   * `z.coerce.date()`.
   *
   * A stored value that fails its schema is `undecodable`, unless `catch()` or `fallback()` replaces it. An edit then
   * throws `outdated`. A recursive schema also rejects a value that overflows the stack, which can happen well
   * within the nesting limit.
   *
   * `entry.key` has a type such as `KeyUnder<'seat/'>`, so `update(entry.key, …)` infers the right value type.
   * `transact` accepts the value type of any prefix.
   */
  readonly schemas?: S | undefined;
  /**
   * Determines which browsers must be online to write. The tab that creates a cluster chooses this for all tabs.
   *
   * - `fixed` (default): once three browsers are voters, any two of them can write, even after all tabs were closed.
   * - `dynamic`: the set of voters shrinks as tabs close, down to one. After all tabs have closed, writes resume only
   *   when the browser that last held the votes returns.
   *
   * Votes move in `dynamic` rooms, in `fixed` rooms with a spare browser, and on `leave`. A transfer takes two round
   * trips and needs majorities of both the old and the new voters. If browsers close during it, more of them than usual
   * may have to return. Those that were open at the time are always enough.
   *
   * Once three browsers vote in a `fixed` room, one can write alone only after the others have called `leave`. In a
   * `dynamic` room, the last browser can write alone if the second-to-last called `close`.
   *
   * A browser that has reconnected several times within two minutes waits up to 30 seconds for a vote, unless a voter
   * must be replaced.
   */
  readonly quorum?: Quorum | undefined;
  /**
   * The maximum number of voters: 3, the default, or 5. The tab that creates a cluster chooses this.
   *
   * Five voters tolerate the loss of two browsers only if at least five browsers have the room open.
   */
  readonly voters?: 3 | 5 | undefined;
  /**
   * If true, this browser becomes a keeper (an always-on member) until it calls `leave`. While a room has keepers, only
   * keepers vote. A sole keeper can therefore write alone, and no other tab can write without it.
   *
   * The browser remains a keeper after it closes, or reopens the room without this option. To end that, call `leave` in
   * its last open tab while another member is online. Its votes pass to other open keepers, or else to ordinary
   * members.
   *
   * - The option has no effect while the room is full and the tab is an observer.
   * - A keeper that has lost its storage stays `joining`, because its old identity held the only vote. With two other
   *   keepers, it recovers automatically. Otherwise, open a tab that has the data and call `startAnew`. Only tabs with
   *   this option are keepers in the new room.
   * - If members wait for a keeper that is running, its profile was reverted to before the last `startAnew`. Give it a
   *   waiting member's link.
   */
  readonly keeper?: boolean | undefined;
  /**
   * If true, a guest caches the entries of its views in this browser, and shows them immediately after a reload.
   * Members ignore this option, because they store a full replica.
   *
   * The cache is in `localStorage` and is not encrypted. It holds `status.invitation` and the committed entries of live
   * views, including action views. It belongs to one invitation and one guest, and tabs share it. A view of the same
   * key or prefix starts with these entries, and is `stale` and not `loaded` until a member sends data that is
   * confirmed or at least as recent. Predictions do not run on cached data.
   *
   * - A site caches its last four invitations, with up to 262,144 characters of JSON each. An entry has about 70
   *   characters of overhead. Views are cached whole, and those that changed or loaded most recently have priority.
   * - The cache is written 250 ms after a change, and when the guest or the page closes.
   * - `forget` erases it. So does a guest that learns that it was revoked or removed, even in a page without this
   *   option, and views that still show cached data become empty. After the invitation has expired by the device's
   *   clock, the cache is erased at its next use, but open views keep their entries until a member responds.
   * - A corrupt cache is ignored. If storage is full or blocked, the guest logs one warning and continues without it.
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
  /**
   * The result of `export`, or a file that holds it. The new cluster starts with its keys.
   *
   * Restored keys have revision 1, and new writes get revisions far above the backup's. Members need the new link, and
   * get new ids. The room inherits the timers and the highest actions `version`. Its clock comes from the restoring
   * device, so use one with the correct date and the latest code.
   *
   * The file must be UTF-8. It can have any line endings, or be a single JSON array.
   * If it is truncated, corrupt, from another app or in a newer format, the call throws `bad-backup` and stores
   * nothing.
   *
   * If the backup has invitations, guests keep their links, ids and own keys:
   *
   * - Invitations and guest removals revert to the time of the backup, except for revocations that this browser saw.
   * - An open guest moves to the restored room, and shows its older data. Actions that it had sent without a response
   *   throw `session-expired` with the outcome `unknown`. Unsent actions run normally.
   * - An original room without a majority serves no guests, and tells its members to ask for the new link.
   * - A fork is reported if the original has a majority, or the backup is restored twice. The rooms must share a
   *   signaling server or a browser, the restored one needs a majority, and it finds only tabs that hold the original's
   *   data. Detection takes five seconds plus the time to connect. To inspect a backup without a fork, use another
   *   browser and no signaling server.
   */
  readonly from?: Blob | undefined;
}

/**
 * The connection options are those of `openCluster`. They serve to hand over a room that no tab has open.
 *
 * A closed room connects as it last did. If you open it with `iceServers` or `worker`, pass them here too, with
 * `signaling`.
 */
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
