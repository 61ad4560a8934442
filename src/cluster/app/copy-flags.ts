import type { ClusterKeys } from '../net/secret.ts';
import type { HintStorage } from '../supervisor/platform.ts';

// Chromium keeps `localStorage` when it evicts or wipes a site's databases. So a mark there without a copy shows a loss
// (docs/decisions/0091).

export const LOST_COPY =
  'This browser has lost its copy of the room. Open the room’s link while another member is open, or restore a backup.';

/** The mark of a room. `lost` stays until the browser has the data again, because the next tab finds an empty member. */
export const roomFlagKeyOf = ({ clusterId }: ClusterKeys): string => `tabraft/${clusterId}/copy`;

/** The mark of the browser's last room, whichever that is. */
export const appFlagKeyOf = (app: string): string => `tabraft/copy/${app}`;

/** Notes whether this browser is meant to have a copy of the room. */
export function setCopyFlags(storage: HintStorage, app: string, keys: ClusterKeys, hasCopy: boolean): void {
  for (const key of [roomFlagKeyOf(keys), appFlagKeyOf(app)]) {
    if (hasCopy) storage.setItem(key, 'stored');
    else storage.removeItem(key);
  }
}
