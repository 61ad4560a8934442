/** The number of entries that a list of past deletions keeps. A crash undoes only about two minutes of Web Storage. */
const MAX_LISTED = 1000;

/** What a browser knows about an app's deletions and guest identities, by name. */
export type AppRecords = Map<string, string>;

/** Stores an app's records durably. Calls take effect in their order. */
export interface AppStore {
  read(): Promise<AppRecords>;
  /**
   * Lets `change` modify the records in one transaction, and resolves with the result. A change that only deletes needs
   * no disk space.
   */
  update(change: (records: AppRecords) => void): Promise<AppRecords>;
  /** Stores one record. If the page has used the store before, this usually succeeds even if the page closes at once. */
  put(name: string, value: string): Promise<void>;
}

/** The names of the records. They are stored data, so never change one. */
export const RECORD_NAMES = {
  /** A request that is not carried out yet (`RequestLog`). */
  request: (id: string): string => `request/${id}`,
  /** The list of the requests that have been carried out. */
  consumed: 'consumed',
  /** The list of the erased rooms' ids, whose `localStorage` keys may return. */
  erasedRooms: 'erased-rooms',
  /** The state of a room that the catalog does not list (`UnlistedRooms`). */
  unlisted: (clusterId: string): string => `unlisted/${clusterId}`,
  /** Identifies the user who has signed out. The next opening deletes it. */
  signOut: 'sign-out',
  /** The secret of the browser's guest in a room. */
  guest: (address: string): string => `guest/${address}`,
  /** That guest's `SeenHistories`. */
  guestHistories: (address: string): string => `guest-histories/${address}`,
  /** The list of the erased guest secrets' checksums. */
  erasedGuests: 'erased-guests',
} as const;

/** The records whose names start with `prefix`, by the rest of their names. */
export function recordsUnder(records: AppRecords, prefix: string): [rest: string, value: string][] {
  return [...records].flatMap(([name, value]) =>
    name.startsWith(prefix) ? [[name.slice(prefix.length), value]] : [],
  );
}

export function listIn(records: AppRecords, name: string): string[] {
  return records.get(name)?.split(' ') ?? [];
}

export function addToList(records: AppRecords, name: string, added: readonly string[]): void {
  const others = listIn(records, name).filter((each) => !added.includes(each));
  if (added.length > 0) records.set(name, [...others, ...added].slice(-MAX_LISTED).join(' '));
}
