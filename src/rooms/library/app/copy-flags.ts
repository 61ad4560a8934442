import { STORAGE_KEYS, type BrowserKey } from '../../../shared/base/storage-keys.ts';
import type { ClusterKeys } from '../../../tab/net/secret.ts';
import type { HintStorage } from '../../../tab/supervisor/platform.ts';

// Flags in `localStorage` record that this browser has a copy of a room's data. Chromium keeps `localStorage` when it
// evicts or wipes a site's databases. So a tab that finds a flag but no copy knows that the copy is lost.

export const LOST_COPY =
  'This browser has lost its copy of the room. Open the room’s link while another member is open, or restore a backup.';

/**
 * Sets or clears the per-room and per-app flags that record that this browser has a replica. They are set when the room
 * is ready, and cleared when a tab starts to leave or delete the room.
 *
 * IndexedDB's `dataLoss` would report only corruption, only once, and without naming the room.
 */
export function setCopyFlags(
  storage: HintStorage<BrowserKey>,
  app: string,
  keys: ClusterKeys,
  hasCopy: boolean,
): void {
  for (const key of [STORAGE_KEYS.roomCopyFlag.key(keys.clusterId), STORAGE_KEYS.appCopyFlag.key(app)]) {
    if (hasCopy) storage.setItem(key, 'stored');
    else storage.removeItem(key);
  }
}
