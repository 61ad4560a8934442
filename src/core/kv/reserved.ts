/** The keys with this prefix belong to the library. It starts with a Unicode noncharacter, which normal text lacks. */
export const RESERVED = '\ufffftabraft/';

/**
 * The prefix of reserved keys that are valid only in their own cluster. Backups omit these keys, except that they may
 * include the invitations.
 */
export const TRANSIENT = `${RESERVED}transient/`;

/** The keys of invitations (`src/rooms/library/contract/room-keys.ts`). */
export const GUESTS = `${TRANSIENT}guests/`;
/** The version of the app's actions. A tab that has a higher version updates this key automatically. */
export const ACTIONS_VERSION_KEY = `${RESERVED}actions/version`;
/** The executor also writes its version into the name of a key, because only keys can be compared by order. */
export const VERSION_MARKERS = `${TRANSIENT}versions/`;

/** Returns the key that marks a version. These keys sort like their versions, because a safe integer has 16 digits. */
export function versionMarkerOf(version: number): string {
  return VERSION_MARKERS + String(version).padStart(16, '0');
}

/** Whether the key counts as user data. Timers and invitations do, but the library's bookkeeping does not. */
export function isUserData(key: string): boolean {
  return key.startsWith(TRANSIENT) ? key.startsWith(GUESTS) : key !== ACTIONS_VERSION_KEY;
}

/** Whether a range or prefix starting at `from` skips `key`. Reserved keys are skipped unless `from` is reserved. */
export function isHidden(key: string, from: string): boolean {
  return key.startsWith(RESERVED) && !from.startsWith(RESERVED);
}
