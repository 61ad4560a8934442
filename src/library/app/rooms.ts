import { PendingRooms } from '../member/pending-rooms.ts';
import { Redirects } from '../member/redirects.ts';
import { fragmentOf } from '../../tab/net/fragment.ts';
import type { CatalogEntry } from '../../tab/supervisor/platform.ts';
import type { KnownCluster } from '../api/types.ts';
import type { RoomPlatform } from '../common/room-platform.ts';

// Lists an app's rooms in this browser, without opening them. The *catalog* is the browser's list of these rooms.
// `startAnew` replaces a room by a *successor* with a new secret, and the old room's entry then points to that.

/** Lists the app's rooms in this browser. Replaced rooms are omitted, because they redirect to their successors. */
export async function listRooms(platform: RoomPlatform, app: string): Promise<KnownCluster[]> {
  await new PendingRooms(platform, app).finish();
  const rooms = await currentRooms(platform, app);
  return Promise.all(
    rooms.map(async ({ secret, openedAt }) => ({
      invitation: fragmentOf(secret),
      roomId: await platform.roomIdOf(secret),
      openedAt,
    })),
  );
}

/** The catalog's entries that have no successor. */
export async function currentRooms(platform: RoomPlatform, app: string): Promise<CatalogEntry[]> {
  const known = await new Redirects(platform.openCatalog(app), platform.browserStorage).list();
  return known.filter(({ successor }) => successor === undefined);
}
