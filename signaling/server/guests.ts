import { createHash } from 'node:crypto';
import type { JoinRejection } from '../requests/admission.ts';
import { GUEST_ROOM_PREFIX, HOST_PREFIX } from '../protocol/messages.ts';

/**
 * A cluster with guests has a second room. Its name ends with the hash of a key that only members have. They join it as
 * hosts. Every other peer there is a guest. The peers of all other rooms are members.
 */
export type PeerRole = 'member' | 'host' | 'guest';

const HASH_BYTES = 16;
const HASH_CHARS = 22;

export function roleOf(room: string, peer: string): PeerRole {
  if (!room.startsWith(GUEST_ROOM_PREFIX) || room.length !== GUEST_ROOM_PREFIX.length + HASH_CHARS)
    return 'member';
  return peer.startsWith(HOST_PREFIX) ? 'host' : 'guest';
}

/** Whether `from` may send to `to`. Members can reach each other, guests only hosts, and hosts only guests. */
export function reaches(room: string, from: string, to: string): boolean {
  const role = roleOf(room, from);
  return role === 'member' || role !== roleOf(room, to);
}

/** Rejects a peer that joins as a host without the room's key. Returns null for any other peer. */
export function judgeKey(room: string, peer: string, key = ''): JoinRejection | null {
  if (roleOf(room, peer) !== 'host') return null;
  const hash = createHash('sha256').update(key).digest().toString('base64url', 0, HASH_BYTES);
  if (room === GUEST_ROOM_PREFIX + hash) return null;
  return { code: 'malformed', reason: 'a host needs the key of its room' };
}
