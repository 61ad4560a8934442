import * as v from 'valibot';
import { readCircuitFrame, writeCircuitFrame } from '../protocol/circuit-frames.ts';
import { Id, Payload, REJECTION_CODES } from '../protocol/messages.ts';

/** The messages between signaling servers that share rooms through Redis (a fleet). Unknown types are ignored. */

const Count = v.pipe(v.number(), v.safeInteger(), v.minValue(0));
/** A page in a room, and the time at which it joined. `circuits`: the page and its server accept the relay's frames. */
const PlaceSchema = v.object({
  room: Id,
  peer: Id,
  joinedAt: Count,
  circuits: v.optional(v.boolean(), false),
});
export type PeerPlace = v.InferOutput<typeof PlaceSchema>;

/** The route of one frame of the relay. */
export interface FleetRoute {
  readonly room: string;
  readonly sender: string;
  readonly to: string;
}

/** Why the relay drops a frame: no such page accepts frames, its queue is full, or Redis does not take the frame. */
const DROP_REASONS = ['absent', 'busy', 'redis'] as const;
export type DropReason = (typeof DROP_REASONS)[number];

const FleetMessageSchema = v.variant('type', [
  /** A periodic heartbeat to all servers. `count`: how many changes the sender has announced. */
  v.object({ type: v.literal('alive'), from: Id, count: Count }),
  /** Asks a server to list all its peers and their rooms. */
  v.object({ type: v.literal('ask'), from: Id }),
  /** A part of the response to `ask`. */
  v.object({
    type: v.literal('places'),
    from: Id,
    count: Count,
    places: v.array(PlaceSchema),
    isLast: v.boolean(),
  }),
  v.object({ type: v.literal('joined'), from: Id, count: Count, place: PlaceSchema }),
  v.object({ type: v.literal('left'), from: Id, count: Count, room: Id, peer: Id }),
  v.object({ type: v.literal('relay'), from: Id, room: Id, sender: Id, to: Id, payload: Payload }),
  /** Why a message that the peer `to` sent did not arrive. */
  v.object({
    type: v.literal('refused'),
    from: Id,
    room: Id,
    to: Id,
    code: v.picklist(REJECTION_CODES),
    reason: v.string(),
  }),
  /** A frame of the peer `sender` did not arrive. */
  v.object({
    type: v.literal('dropped'),
    from: Id,
    room: Id,
    sender: Id,
    to: Id,
    reason: v.picklist(DROP_REASONS),
  }),
]);
export type FleetMessage = v.InferOutput<typeof FleetMessageSchema>;

/** Returns null for a message that this release does not know. */
export function parseFleetMessage(text: string): FleetMessage | null {
  let json: unknown;
  try {
    json = JSON.parse(text);
  } catch {
    return null;
  }
  const result = v.safeParse(FleetMessageSchema, json, { abortEarly: true });
  return result.success ? result.output : null;
}

/** Prefixes a frame with the ids of this server, the room and the receiver. The frame already names its sender. */
export function writeFleetFrame(from: string, { room, to }: FleetRoute, frame: Buffer): Buffer {
  return Buffer.concat([...[from, room, to].map((id) => writeCircuitFrame(id, new Uint8Array())), frame]);
}

export function readFleetFrame(bytes: Buffer): { from: string; route: FleetRoute; frame: Buffer } {
  const server = readCircuitFrame(bytes);
  const room = readCircuitFrame(server.payload);
  const to = readCircuitFrame(room.payload);
  const frame = bytes.subarray(bytes.length - to.payload.length);
  return {
    from: server.peer,
    route: { room: room.peer, sender: readCircuitFrame(frame).peer, to: to.peer },
    frame,
  };
}
