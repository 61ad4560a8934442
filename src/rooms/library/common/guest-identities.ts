import { STORAGE_KEYS, type BrowserKey } from '../../../shared/base/storage-keys.ts';
import type { RoomPlatform } from './room-platform.ts';

/** The notice that closes all of an app's guests. */
export function allGuestsOf(app: string): string {
  return `guests/${app}`;
}

/**
 * Erases the browser's identity in each of the app's guest rooms, and closes its guests in all tabs. It also erases all
 * cached views, which a member can send again.
 */
export function forgetGuests(
  platform: Pick<RoomPlatform, 'browserStorage' | 'storedKeys' | 'announceDeletion'>,
  app: string,
): void {
  const { browserStorage: storage } = platform;
  const keys = platform.storedKeys();
  const under = (prefix: string): BrowserKey[] => keys.filter((key) => key.startsWith(prefix));
  storage.removeItem(STORAGE_KEYS.lastGuestRoom.key(app));
  const ofOtherApps = under(STORAGE_KEYS.lastGuestRoom.key('')).map((key) => storage.getItem(key));
  const prefix = STORAGE_KEYS.guestSecret.key('');
  for (const address of under(prefix).map((key) => key.slice(prefix.length))) {
    // Releases up to 1.0.0 recorded only each app's last room. Their other identities could belong to any app.
    const owner = storage.getItem(STORAGE_KEYS.guestApp.key(address));
    if (owner === null ? ofOtherApps.includes(address) : owner !== app) continue;
    for (const key of identityKeysOf(address)) storage.removeItem(key);
    platform.announceDeletion(STORAGE_KEYS.guestSecret.key(address));
  }
  for (const key of under(STORAGE_KEYS.guestCacheIndex.key())) storage.removeItem(key);
  // This reaches the guests whose secrets are not stored, because `localStorage` is full or blocked.
  platform.announceDeletion(allGuestsOf(app));
}

export function identityKeysOf(address: string): BrowserKey[] {
  const { guestSecret, guestHistories, guestSighting, guestApp } = STORAGE_KEYS;
  return [guestSecret, guestHistories, guestSighting, guestApp].map(({ key }) => key(address));
}
