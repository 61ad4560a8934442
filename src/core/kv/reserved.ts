/** The keys with this prefix belong to the library. It starts with a Unicode noncharacter, which normal text lacks. */
export const RESERVED = '\ufffftabraft/';

/**
 * The prefix of reserved keys that are valid only in their own cluster. Backups omit these keys, except that they may
 * include the invitations.
 */
export const TRANSIENT = `${RESERVED}transient/`;

/** The keys of invitations (`src/library/guests/protocol/grants.ts`). */
export const GUESTS = `${TRANSIENT}guests/`;
/** The cluster's `GuestKeys`. The first invitation creates them. */
export const GUEST_KEYS_KEY = `${GUESTS}door`;
export const INVITATIONS_PREFIX = `${GUESTS}invitations/`;
/** This prefix plus a name holds the id of the latest invitation with that name, which may have been deleted. */
export const NAMES_PREFIX = `${GUESTS}names/`;
/** A random id that a cluster gets when it is restored with invitations. Its successors keep it, and no backup has it. */
export const ORIGIN_KEY = `${GUESTS}origin`;

/** The marks of the last leaders (`src/library/worker/copies/marks.ts`). */
export const MARKS = `${TRANSIENT}marks/`;
/** The members in the browsers of keepers (`src/library/worker/voters/keepers.ts`). */
export const KEEPERS_KEY = `${TRANSIENT}keepers`;
/**
 * Lists the rooms that this one succeeded through `startAnew()`. This room sends them its secret, so backups must never
 * include this key.
 */
export const ANCESTORS_KEY = `${TRANSIENT}ancestors`;
/** The version of the app's actions. A tab that has a higher version updates this key automatically. */
export const ACTIONS_VERSION_KEY = `${RESERVED}actions/version`;

/** Whether the key counts as user data. Timers and invitations do, but the library's bookkeeping does not. */
export function isUserData(key: string): boolean {
  return key.startsWith(TRANSIENT) ? key.startsWith(GUESTS) : key !== ACTIONS_VERSION_KEY;
}

/** Whether a range or prefix starting at `from` skips `key`. Reserved keys are skipped unless `from` is reserved. */
export function isHidden(key: string, from: string): boolean {
  return key.startsWith(RESERVED) && !from.startsWith(RESERVED);
}

/**
 * A condition that is always true. Adding it makes a transaction require `RANGE_VERSION`, from which on a prefix delete
 * skips reserved keys.
 */
export const HIDES_KEYS = { op: 'ASSERT_RANGE', key: '', from: '', to: '', count: 0, revision: 0 } as const;
