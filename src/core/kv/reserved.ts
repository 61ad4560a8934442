/** The keys with this prefix belong to the library. It starts with a Unicode noncharacter, which normal text lacks. */
export const RESERVED = '\ufffftabraft/';

/** The reserved keys that have a meaning only in their own cluster. A backup omits them, but may have the invitations. */
export const TRANSIENT = `${RESERVED}transient/`;

/** The keys of invitations (`src/library/guests/protocol/grants.ts`). */
export const GUESTS = `${TRANSIENT}guests/`;
/** The cluster's `GuestKeys`. The first invitation creates them. */
export const GUEST_KEYS_KEY = `${GUESTS}door`;
export const INVITATIONS_PREFIX = `${GUESTS}invitations/`;
/** Under this prefix and a name is the id of the last invitation with that name. It may be deleted by now. */
export const NAMES_PREFIX = `${GUESTS}names/`;
/** A random id that a cluster gets when it is restored with invitations. Its successors keep it, and no backup has it. */
export const ORIGIN_KEY = `${GUESTS}origin`;

/** The marks of the last leaders (`src/library/worker/copies/marks.ts`). */
export const MARKS = `${TRANSIENT}marks/`;
/** The members in the browsers of keepers (`src/library/worker/voters/keepers.ts`). */
export const KEEPERS_KEY = `${TRANSIENT}keepers`;
/** The rooms from which this one was started anew. The room tells them its secret, so no backup may have this key. */
export const ANCESTORS_KEY = `${TRANSIENT}ancestors`;
/** Each tab writes this key by itself when it brings a higher version of the actions. */
export const ACTIONS_VERSION_KEY = `${RESERVED}actions/version`;

/** Whether a user would miss a write of this key. The library's bookkeeping does not count, but timers and invitations do. */
export function isUserData(key: string): boolean {
  return key.startsWith(TRANSIENT) ? key.startsWith(GUESTS) : key !== ACTIONS_VERSION_KEY;
}

/** A range or a prefix covers reserved keys only if it starts among them. `from` is its start. */
export function isHidden(key: string, from: string): boolean {
  return key.startsWith(RESERVED) && !from.startsWith(RESERVED);
}

/** This condition always holds. It needs the cluster version that hides reserved keys. */
export const HIDES_KEYS = { op: 'ASSERT_RANGE', key: '', from: '', to: '', count: 0, revision: 0 } as const;
