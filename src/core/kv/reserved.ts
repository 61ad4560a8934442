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

/**
 * Returns the value of `GUEST_KEYS_KEY` without its `stamp`, which each update of an invitation changes. Releases up to
 * 0.7.0 do not notice updates, but they disconnect their guests when this value changes, and so apply the new terms.
 */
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

/** The prefix of the keys that hold the marks of recent leaders (`src/library/worker/copies/marks.ts`). */
export const MARKS = `${TRANSIENT}marks/`;
/** Lists the members that run in keeper browsers (`src/library/worker/voters/keepers.ts`). */
export const KEEPERS_KEY = `${TRANSIENT}keepers`;
/**
 * Lists the earlier rooms that this room replaced through `startAnew()`. A room sends its secret to the rooms in this
 * list, so backups must never include this key.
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
 * A condition that is always true, but requires `RANGE_VERSION`. Transactions that write reserved keys can include it
 * to fail in older clusters, where an app's prefix delete could remove those keys.
 */
export const HIDES_KEYS = { op: 'ASSERT_RANGE', key: '', from: '', to: '', count: 0, revision: 0 } as const;
