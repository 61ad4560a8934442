import * as v from 'valibot';

/**
 * Defines the messages between the signaling server and its clients: JSON text frames over a WebSocket at
 * `SIGNALING_PATH`. Neither side trusts the other, so both parse what they receive. A room's name is a hash of the
 * cluster's secret, and clients seal the payloads. The server can therefore neither read nor forge what they
 * exchange. Binary frames belong to the relay (`circuit-frames.ts`).
 *
 * Unknown keys are ignored, so that a later version can add some.
 */

export const SIGNALING_PATH = '/signaling';

/** The prefixes of a guest room's name, and of a member's peer id in that room (see `guests.ts`). */
export const GUEST_ROOM_PREFIX = 'guests-';
export const HOST_PREFIX = 'host-';

/**
 * The maximum size of a text frame: enough for the largest payload and its envelope. A larger frame is rejected, and
 * its connection is closed.
 */
export const MAX_FRAME_BYTES = 64 * 1024;
export const MAX_PAYLOAD_CHARS = 48 * 1024;
/** The longest list of peers that a client accepts. No server's room is larger. */
const MAX_PEERS = 1024;
const MAX_REASON_CHARS = 500;

export const REJECTION_CODES = [
  /** The message is not JSON, has no type, or has an invalid field. */
  'malformed',
  /** The server does not know the type of the message, because the client is newer. The connection stays open. */
  'unknown-type',
  /** The frame is over the server's limit. The connection is closed. */
  'too-large',
  'room-full',
  'too-many-rooms',
  /** There are too many connections from this address. The connection is closed. */
  'too-many-connections',
  'rate-limited',
  'not-joined',
  'already-joined',
  /** The receiver of the message is not in the room, or has left it. */
  'no-such-peer',
  /** The receiver reads too slowly, so the message was not queued for it. */
  'peer-busy',
  /** The client did not join in time. The connection is closed. */
  'join-timeout',
  /** Another connection joined the room with the same peer id. This one is closed. */
  'replaced',
  /** The client has violated the protocol too often. The connection is closed. */
  'too-many-violations',
  /** The page's origin is neither the server's own nor on its list. The connection is closed. */
  'foreign-origin',
  /** The server was reached under a name that it does not know as its own. The connection is closed. */
  'unknown-host',
  /** The server is stopping. The connection is closed, and the client may reconnect later. */
  'shutting-down',
  /** The relay is at its byte rate for this room. It reads this connection more slowly, and drops nothing. */
  'relay-room-rate',
  /** The relay is at its byte rate for this address. */
  'relay-address-rate',
  /** The relay is at its byte rate for the whole server. */
  'relay-server-rate',
] as const;
/** Why a signaling server rejects a message or a connection. */
export type RefusalCode = (typeof REJECTION_CODES)[number];

/** The id of a room or a peer, in base64url or hex. Clients create it. */
export const Id = v.pipe(
  v.string(),
  v.regex(/^[A-Za-z0-9_-]{16,64}$/, 'expected 16 to 64 of A-Z a-z 0-9 _ -'),
);

/** A payload encrypted by a client, in base64 or base64url. */
export const Payload = v.pipe(
  v.string(),
  v.maxLength(MAX_PAYLOAD_CHARS, `expected at most ${MAX_PAYLOAD_CHARS} characters`),
  v.regex(/^[A-Za-z0-9+/_-]+={0,2}$/, 'expected base64'),
);

const ClientMessageSchema = v.variant('type', [
  /** `circuits`: the page supports binary frames. Other pages never receive them. `key`: the guest room's key. */
  v.object({
    type: v.literal('join'),
    room: Id,
    peer: Id,
    circuits: v.exactOptional(v.boolean()),
    key: v.optional(Id),
  }),
  v.object({ type: v.literal('relay'), to: Id, payload: Payload }),
  v.object({ type: v.literal('leave') }),
  v.object({ type: v.literal('ping') }),
]);
export type ClientMessage = v.InferOutput<typeof ClientMessageSchema>;

/**
 * The STUN and TURN servers for pages that have none of their own. `stunPort`: this server answers STUN on that UDP port. The
 * page adds the host, because a server behind a proxy does not know its name.
 */
const IceSchema = v.object({
  servers: v.array(
    v.object({
      urls: v.union([v.string(), v.array(v.string())]),
      username: v.exactOptional(v.string()),
      credential: v.exactOptional(v.string()),
    }),
  ),
  stunPort: v.exactOptional(v.number()),
});
export type Ice = v.InferOutput<typeof IceSchema>;

const ServerMessageSchema = v.variant('type', [
  /** The response to a join, with the other peers in the room. `circuits`: the server forwards binary frames. */
  v.object({
    type: v.literal('joined'),
    peers: v.pipe(v.array(Id), v.maxLength(MAX_PEERS)),
    circuits: v.exactOptional(v.boolean()),
    ice: v.exactOptional(IceSchema),
  }),
  /** A peer has joined. If it was already in the room, it has a new connection and its old one is closed. */
  v.object({ type: v.literal('peer-joined'), peer: Id }),
  v.object({ type: v.literal('peer-left'), peer: Id }),
  v.object({ type: v.literal('relayed'), from: Id, payload: Payload }),
  /** `ice`, if present, replaces the page's ICE servers before their credentials expire. */
  v.object({ type: v.literal('pong'), ice: v.exactOptional(IceSchema) }),
  v.object({
    type: v.literal('refused'),
    code: v.picklist(REJECTION_CODES),
    reason: v.pipe(v.string(), v.maxLength(MAX_REASON_CHARS)),
  }),
]);
export type ServerMessage = v.InferOutput<typeof ServerMessageSchema>;

/** The result of parsing. `isUnknown` is true for an unrecognized message type, presumably from a later release. */
export type Parsed<M> = { ok: true; message: M } | { ok: false; isUnknown: boolean; reason: string };

export function parseClientMessage(text: string): Parsed<ClientMessage> {
  return parse(ClientMessageSchema, text);
}

export function parseServerMessage(text: string): Parsed<ServerMessage> {
  return parse(ServerMessageSchema, text);
}

function parse<Schema extends typeof ClientMessageSchema | typeof ServerMessageSchema>(
  schema: Schema,
  text: string,
): Parsed<v.InferOutput<Schema>> {
  let json: unknown;
  try {
    json = JSON.parse(text);
  } catch {
    return { ok: false, isUnknown: false, reason: 'not JSON' };
  }
  const result = v.safeParse(schema, json, { abortEarly: true });
  if (result.success) return { ok: true, message: result.output };
  const type = typeof json === 'object' && json !== null && 'type' in json ? json.type : null;
  const types: readonly unknown[] = schema.options.map(({ entries }) => entries.type.literal);
  const isUnknown = typeof type === 'string' && !types.includes(type);
  const [issue] = result.issues;
  const path = v.getDotPath(issue);
  const reason = path === null ? issue.message : `${path}: ${issue.message}`;
  return { ok: false, isUnknown, reason: reason.slice(0, MAX_REASON_CHARS) };
}
