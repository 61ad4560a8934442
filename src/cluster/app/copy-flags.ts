import type { ClusterKeys } from '../net/secret.ts';
import type { HintStorage } from '../supervisor/platform.ts';

// Flags in `localStorage` record that this browser has a copy of a room's data. Chromium keeps `localStorage` when it
// evicts or wipes a site's databases. So a tab that finds a flag but no copy knows that the copy is lost
// (docs/decisions/0091).

export const LOST_COPY =
  'This browser has lost its copy of the room. Open the room’s link while another member is open, or restore a backup.';

/**
 * The key of one room's flag, whose value is `stored` or `lost`. It stays `lost` until the browser has the data again,
 * because the next tab would otherwise take the new, empty member for the copy.
 */
export const roomFlagKeyOf = ({ clusterId }: ClusterKeys): string => `tabraft/${clusterId}/copy`;

/** The key of the flag for an app's last room. It shows a loss even if the browser no longer knows which room that was. */
export const appFlagKeyOf = (app: string): string => `tabraft/copy/${app}`;

/** Sets both flags when the room is ready. Clears them when a tab starts to leave or delete the room. */
export function setCopyFlags(storage: HintStorage, app: string, keys: ClusterKeys, hasCopy: boolean): void {
  for (const key of [roomFlagKeyOf(keys), appFlagKeyOf(app)]) {
    if (hasCopy) storage.setItem(key, 'stored');
    else storage.removeItem(key);
  }
}
