import { crc32 } from '../../../core/raft/checksum.ts';
import { STORAGE_KEYS, type BrowserKey } from '../../../shared/base/storage-keys.ts';
import { addToList, listIn, RECORD_NAMES, recordsUnder, type AppRecords } from './app-records.ts';
import { HistoryRecord } from './history-record.ts';
import { extended, SeenHistories, type SeenHistory } from './seen-histories.ts';
import { RequestLog, type Recorded, type RequestPlatform } from './request-log.ts';
import type { RoomPlatform } from './room-platform.ts';

const SECRET = /^[\w-]{16,32}$/;

/** A sign-out, with the checksums of the secrets that it has removed from `localStorage`. */
interface GuestSignOut {
  readonly erased: readonly string[];
}

export type IdentityPlatform = RequestPlatform & Pick<RoomPlatform, 'announceDeletion'>;

export interface GuestIdentity {
  /** The guest's id is derived from this. It is stored per room, so the id is the same for every invitation. */
  readonly secret: string;
  /** False if IndexedDB is full or blocked, so that only `localStorage` or the page has the secret. */
  readonly isDurable: boolean;
  readonly histories: SeenHistories;
}

/** The notice that closes all of an app's guests. */
export function allGuestsOf(app: string): string {
  return `guests/${app}`;
}

/**
 * The browser's identities in an app's guest rooms. IndexedDB has their secrets, and the checksums of the erased ones.
 *
 * `localStorage` has a copy of each secret, for browsers without IndexedDB and for tabs of 2.0.0, which know only that
 * copy. It is adopted unless it has been erased. If it is missing but its `guestCopied` mark remains, such a tab has
 * signed out. If both are missing, a crash or the app has removed them.
 */
export class GuestIdentities {
  readonly #requests: RequestLog<GuestSignOut>;

  constructor(
    private readonly platform: IdentityPlatform,
    private readonly app: string,
  ) {
    this.#requests = new RequestLog(platform, app, 'guests');
  }

  /** Returns the browser's identity in a room, and creates one if necessary. */
  async claim(address: string): Promise<GuestIdentity> {
    const { platform, app } = this;
    const { browserStorage: storage } = platform;
    const name = RECORD_NAMES.guest(address);
    const secretKey = STORAGE_KEYS.guestSecret.key(address);
    const choose = (records: AppRecords): void => {
      // From now on, a sign-out is the next user's, unless the last one is still hiding its rooms.
      if (recordsUnder(records, RECORD_NAMES.request('')).length === 0) records.delete(RECORD_NAMES.signOut);
      const copy = storage.getItem(secretKey) ?? '';
      const stored = records.get(name);
      if (SECRET.test(copy) && copy !== stored && !isErased(records, copy)) {
        // Without the mark, either secret may belong to a user who has signed out in a tab of 2.0.0.
        const mark = storage.getItem(STORAGE_KEYS.guestCopied.key(address));
        const isNewer = stored === undefined || [stored, copy].some((each) => checksumOf(each) === mark);
        if (stored !== undefined) erase(records, address, stored);
        if (isNewer) records.set(name, copy);
        else erase(records, address, copy);
      }
      if (!records.has(name)) records.set(name, platform.createSecret());
    };
    const { records, isDurable } = await this.#update(choose);
    const secret = records.get(name) ?? '';
    if (platform.tryToStore(secretKey, secret))
      platform.tryToStore(STORAGE_KEYS.guestCopied.key(address), checksumOf(secret));
    else storage.setItem(secretKey, secret);
    storage.setItem(STORAGE_KEYS.guestApp.key(address), app);
    storage.setItem(STORAGE_KEYS.lastGuestRoom.key(app), address);
    return { secret, isDurable, histories: this.#openHistories(records, address, secret) };
  }

  /** Restores the histories that `localStorage` has lost, and copies later changes for as long as the identity exists. */
  #openHistories(records: AppRecords, address: string, secret: string): SeenHistories {
    const { platform, app } = this;
    const name = RECORD_NAMES.guestHistories(address);
    const seenIn = (stored: AppRecords): readonly SeenHistory[] =>
      JSON.parse(stored.get(name) ?? '[]') as SeenHistory[];
    const record = new HistoryRecord(platform.clock, (batch) =>
      platform.openAppStore(app).update((stored) => {
        if (stored.get(RECORD_NAMES.guest(address)) === secret)
          stored.set(name, JSON.stringify(batch.reduce(extended, seenIn(stored))));
      }),
    );
    const key = STORAGE_KEYS.guestHistories.key(address);
    const histories = new SeenHistories(platform.browserStorage, key, (history) => record.add(history));
    for (const history of seenIn(records)) histories.add(history);
    return histories;
  }

  /** Whether the guest whose secret has this checksum has signed out. */
  async hasSignedOut(checksum: string): Promise<boolean> {
    const { records } = await this.#update(() => undefined);
    return listIn(records, RECORD_NAMES.erasedGuests).includes(checksum);
  }

  /** Erases exactly this identity, whose guest has received a sign-out's notice. A tab of 2.0.0 erases only the copy. */
  async eraseOwn(address: string, secret: string): Promise<void> {
    const eraseIfStored = (records: AppRecords): void => {
      if (records.get(RECORD_NAMES.guest(address)) === secret) erase(records, address, secret);
    };
    // The calling tab reports a full disk.
    await this.platform
      .openAppStore(this.app)
      .update(eraseIfStored)
      .catch(() => undefined);
  }

  /** Closes the app's guests if a sign-out has reached this page only after `claim`, from a page that closed at once. */
  async announceMissed(): Promise<void> {
    const { platform, app } = this;
    if (this.#requests.pending(await platform.openAppStore(app).read()).length > 0)
      platform.announceDeletion(allGuestsOf(app));
  }

  /** Whether the browser is a guest in one of the app's rooms. Also removes what a crash has brought back. */
  async review(stored: AppRecords): Promise<boolean> {
    this.#requests.dropConsumed(stored);
    this.#removeErased(stored);
    // Most members have never been guests, and need no transaction.
    const isDue = this.#requests.pending(stored).length > 0 || secretsIn(stored).length > 0;
    const records = isDue ? (await this.#update(() => undefined)).records : stored;
    const hasCopy = this.platform.browserStorage.getItem(STORAGE_KEYS.lastGuestRoom.key(this.app)) !== null;
    return hasCopy || secretsIn(records).length > 0;
  }

  /**
   * Erases all identities, and closes their guests in all tabs. It also erases all cached views, which a member can send
   * again. This takes effect in the task of the call, and is durable once it resolves.
   */
  async forget(): Promise<void> {
    const { platform, app } = this;
    const { browserStorage: storage } = platform;
    storage.removeItem(STORAGE_KEYS.lastGuestRoom.key(app));
    const ofOtherApps = this.#keysUnder(STORAGE_KEYS.lastGuestRoom.key('')).map((key) =>
      storage.getItem(key),
    );
    const copies = this.#copies().filter(([address]) => {
      // Releases up to 1.0.0 recorded only each app's last room. Their other identities could belong to any app.
      const owner = storage.getItem(STORAGE_KEYS.guestApp.key(address));
      return owner === null ? !ofOtherApps.includes(address) : owner === app;
    });
    for (const [address] of copies) {
      for (const key of identityKeysOf(address)) storage.removeItem(key);
      platform.announceDeletion(STORAGE_KEYS.guestSecret.key(address));
    }
    this.#removeCaches();
    const store = platform.openAppStore(app);
    const erased = copies.map(([, secret]) => checksumOf(secret));
    const storing = this.#requests.whileRecorded({ erased }, (request) =>
      store.update((records) => this.#applySignOuts(records, [request])),
    );
    // This also reaches the guests whose secrets are not in `localStorage`.
    platform.announceDeletion(allGuestsOf(app));
    try {
      this.#requests.dropConsumed(await storing);
    } catch (error) {
      const secrets = secretsIn(await store.read());
      // A full disk can still delete the secrets, though not record that their copies must not return.
      await store.update((records) => {
        for (const [address] of secrets) records.delete(RECORD_NAMES.guest(address));
      });
      if (erased.length > 0 || secrets.length > 0) throw error;
    }
  }

  /** Applies the sign-outs, and then `change`. If IndexedDB is full or blocked, the result is only in memory. */
  async #update(change: (records: AppRecords) => void): Promise<{ records: AppRecords; isDurable: boolean }> {
    const store = this.platform.openAppStore(this.app);
    const apply = (records: AppRecords): void => {
      this.#applySignOuts(records);
      change(records);
    };
    const stored = await store.update(apply).catch(() => null);
    const records = stored ?? (await store.read().catch((): AppRecords => new Map()));
    if (stored === null) apply(records);
    else this.#requests.dropConsumed(stored);
    this.#removeErased(records);
    return { records, isDurable: stored !== null };
  }

  /** Erases the secrets that existed at a recorded sign-out, or at one in a tab of 2.0.0. */
  #applySignOuts(records: AppRecords, own: readonly Recorded<GuestSignOut>[] = []): void {
    const { browserStorage: storage } = this.platform;
    const requests = this.#requests.pending(records, own);
    for (const request of requests) {
      addToList(records, RECORD_NAMES.erasedGuests, request.erased);
      this.#requests.consume(records, request);
    }
    for (const [address, secret] of secretsIn(records)) {
      const isRemoved =
        storage.getItem(STORAGE_KEYS.guestCopied.key(address)) === checksumOf(secret) &&
        storage.getItem(STORAGE_KEYS.guestSecret.key(address)) === null;
      if (requests.length > 0 || isRemoved) erase(records, address, secret);
    }
  }

  /** Removes the erased identities from `localStorage`. A cache cannot return without the secret that was stored before it. */
  #removeErased(records: AppRecords): void {
    const { browserStorage: storage } = this.platform;
    const lastRoomKey = STORAGE_KEYS.lastGuestRoom.key(this.app);
    for (const [address, secret] of this.#copies()) {
      if (!isErased(records, secret)) continue;
      for (const key of identityKeysOf(address)) storage.removeItem(key);
      if (storage.getItem(lastRoomKey) === address) storage.removeItem(lastRoomKey);
      this.#removeCaches();
    }
  }

  #removeCaches(): void {
    for (const key of this.#keysUnder(STORAGE_KEYS.guestCacheIndex.key()))
      this.platform.browserStorage.removeItem(key);
  }

  /** The secrets in `localStorage`, of all apps. */
  #copies(): [address: string, secret: string][] {
    const prefix = STORAGE_KEYS.guestSecret.key('');
    const { browserStorage: storage } = this.platform;
    return this.#keysUnder(prefix).map((key) => [key.slice(prefix.length), storage.getItem(key) ?? '']);
  }

  #keysUnder(prefix: string): BrowserKey[] {
    return this.platform.storedKeys().filter((key) => key.startsWith(prefix));
  }
}

/** The mark comes first, because another tab must never see it without the secret. */
export function identityKeysOf(address: string): BrowserKey[] {
  const { guestCopied, guestSecret, guestHistories, guestSighting, guestApp } = STORAGE_KEYS;
  return [guestCopied, guestSecret, guestHistories, guestSighting, guestApp].map(({ key }) => key(address));
}

function secretsIn(records: AppRecords): [address: string, secret: string][] {
  return recordsUnder(records, RECORD_NAMES.guest(''));
}

function erase(records: AppRecords, address: string, secret: string): void {
  records.delete(RECORD_NAMES.guest(address));
  records.delete(RECORD_NAMES.guestHistories(address));
  addToList(records, RECORD_NAMES.erasedGuests, [checksumOf(secret)]);
}

function isErased(records: AppRecords, secret: string): boolean {
  return listIn(records, RECORD_NAMES.erasedGuests).includes(checksumOf(secret));
}

export function checksumOf(text: string): string {
  return crc32(new TextEncoder().encode(text)).toString(36);
}
