import { GUESTS, TRANSIENT } from '../../../core/kv/reserved.ts';

/** The reserved keys in which a room stores its invitations, marks, keepers and ancestors. */

/** The cluster's `GuestKeys`. The first invitation creates them. */
export const GUEST_KEYS_KEY = `${GUESTS}door`;

/** Returns the value of `GUEST_KEYS_KEY` without the `stamp` that releases up to 2.0.0 change with each update. */
export function keyPairIn(value: string): string {
  return value.replace(/,"stamp":\d+/, '');
}

export const INVITATIONS_PREFIX = `${GUESTS}invitations/`;
/** The key `NAMES_PREFIX + name` holds the id of the latest invitation with that name, even if it has been deleted. */
export const NAMES_PREFIX = `${GUESTS}names/`;
/**
 * Holds a random id that is assigned when a room is restored from a backup with invitations. Successor rooms inherit
 * the id, but backups never include it.
 */
export const ORIGIN_KEY = `${GUESTS}origin`;

/**
 * The prefix of `GUESTS` and the two keys below, with which one watch covers them all. Those keys are outside `GUESTS`,
 * because 2.0.0 would export them, and then reject that backup.
 */
export const GUEST_STATE = `${TRANSIENT}guests`;
/** When the room with an `ORIGIN_KEY` was restored, by the restoring device's clock. */
export const RESTORED_AT_KEY = `${GUEST_STATE}-restored-at`;
/**
 * The key `REVOKED_PREFIX + id` is the *tombstone* of a revoked invitation. It tells a member that was not open at the
 * time of the revocation.
 */
export const REVOKED_PREFIX = `${GUEST_STATE}-revoked/`;
/** A room keeps only its latest tombstones. */
export const MAX_TOMBSTONES = 1000;

/** The room's `RESTORED_AT_KEY`. 0 if it never was restored, and 1 if a release up to 2.0.0 restored it. */
export function restoreTimeOf(items: ReadonlyMap<string, { readonly value: string }>): number {
  return items.has(ORIGIN_KEY) ? Number(items.get(RESTORED_AT_KEY)?.value ?? 1) : 0;
}

export function tombstoneKeyOf(invitationKey: string): string {
  return REVOKED_PREFIX + invitationKey.slice(INVITATIONS_PREFIX.length);
}

/** The prefix of the markers of guests' connections (`src/rooms/library/guests/server/session/connection-fence.ts`). */
export const CONNECTIONS_PREFIX = `${TRANSIENT}connections/`;

/** The prefix of the keys that hold the marks of recent leaders (`src/rooms/library/worker/copies/marks.ts`). */
export const MARKS = `${TRANSIENT}marks/`;
/** Lists the members that run in keeper browsers (`src/rooms/library/worker/voters/keepers.ts`). */
export const KEEPERS_KEY = `${TRANSIENT}keepers`;
/** Lists the members that were removed for their absence (`src/rooms/library/worker/voters/absences.ts`). */
export const ABSENT_KEY = `${TRANSIENT}absent`;
/**
 * Lists the earlier rooms that this room replaced through `startAnew()`. A room sends its secret to the rooms in this
 * list, so backups must never include this key.
 */
export const ANCESTORS_KEY = `${TRANSIENT}ancestors`;
