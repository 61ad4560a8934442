/**
 * The newest part of a room's `Revocations`, in `localStorage`. It is written synchronously, so it covers a page that
 * closes before its transaction commits, and a full disk. Releases up to 2.0.0 read and write only this copy.
 */

import { STORAGE_KEYS } from '../../../shared/base/storage-keys.ts';
import type { RoomPlatform } from '../common/room-platform.ts';
import type { Revocations } from '../common/room-records.ts';
import { newestOf, type DatedTerms } from '../contract/invitation-updates.ts';
import { INVITATIONS_PREFIX } from '../contract/room-keys.ts';

type Storage = RoomPlatform['browserStorage'];

/** The hints share the `localStorage` quota with the app. This many keys take at most 52,000 characters. */
const MAX_KEYS = 1000;
const MAX_UPDATE_CHARS = 100_000;

export function readHints(storage: Storage, clusterId: string): Revocations {
  const paths = storage.getItem(STORAGE_KEYS.revocations.key(clusterId))?.split(' ') ?? [];
  return {
    keys: paths.map((path) => INVITATIONS_PREFIX + path),
    updates: parseUpdates(storage.getItem(STORAGE_KEYS.invitationUpdates.key(clusterId))),
    restoredAt: 0,
  };
}

export function writeHints(storage: Storage, clusterId: string, { keys, updates }: Revocations): void {
  const paths = keys.slice(-MAX_KEYS).map((key) => key.slice(INVITATIONS_PREFIX.length));
  if (paths.length > 0) storage.setItem(STORAGE_KEYS.revocations.key(clusterId), paths.join(' '));
  if (updates.length > 0)
    storage.setItem(STORAGE_KEYS.invitationUpdates.key(clusterId), formatUpdates(updates));
}

/** A corrupt record counts as empty. */
function parseUpdates(stored: string | null): DatedTerms[] {
  try {
    return newestOf(JSON.parse(stored ?? '[]') as DatedTerms[]);
  } catch {
    return [];
  }
}

/** Drops the oldest updates that no longer fit. */
function formatUpdates(updates: readonly DatedTerms[]): string {
  const texts: string[] = [];
  let freeChars = MAX_UPDATE_CHARS;
  for (const update of updates) {
    const text = JSON.stringify(update);
    if (text.length >= freeChars) continue;
    freeChars -= text.length + 1;
    texts.push(text);
  }
  return `[${texts.join()}]`;
}
