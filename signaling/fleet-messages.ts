import * as v from 'valibot';
import { Id, Payload, REFUSAL_CODES } from './protocol.ts';

/** What the servers of one fleet tell each other. A server ignores types that it does not know. */

const Count = v.pipe(v.number(), v.safeInteger(), v.minValue(0));
/** A page in a room, and the time at which it joined. */
const PlaceSchema = v.object({ room: Id, peer: Id, joinedAt: Count });
export type PeerPlace = v.InferOutput<typeof PlaceSchema>;

const FleetMessageSchema = v.variant('type', [
  /** Sent to all from time to time. `count`: how many changes the server has told. */
  v.object({ type: v.literal('alive'), from: Id, count: Count }),
  /** Asks for all places of a server. */
  v.object({ type: v.literal('ask'), from: Id }),
  /** A part of the answer. */
  v.object({
    ...{ type: v.literal('places'), from: Id, count: Count },
    ...{ places: v.array(PlaceSchema), isLast: v.boolean() },
  }),
  v.object({ type: v.literal('joined'), from: Id, count: Count, place: PlaceSchema }),
  v.object({ type: v.literal('left'), from: Id, count: Count, room: Id, peer: Id }),
  v.object({ type: v.literal('relay'), from: Id, room: Id, sender: Id, to: Id, payload: Payload }),
  /** Why a relay of the peer `to` did not arrive. */
  v.object({
    ...{ type: v.literal('refused'), from: Id, room: Id, to: Id },
    ...{ code: v.picklist(REFUSAL_CODES), reason: v.string() },
  }),
]);
export type FleetMessage = v.InferOutput<typeof FleetMessageSchema>;

/** Null: it is no message that this release knows. */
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
