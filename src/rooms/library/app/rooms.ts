import { PendingRooms } from '../member/pending-rooms.ts';
import { Redirects } from '../member/redirects.ts';
import { fragmentOf } from '../../../tab/net/fragment.ts';
import type { ClusterKeys } from '../../../tab/net/secret.ts';
import { lastSuccessor, type CatalogEntry } from '../../../tab/supervisor/platform.ts';
import type { KnownCluster } from '../api/types.ts';
import type { RoomPlatform } from '../common/room-platform.ts';

// Lists an app's rooms in this browser, without opening them. The *catalog* is the browser's list of these rooms.
// `startAnew` replaces a room by a *successor* with a new secret, and the old room's entry then points to that.

/** The secret of a room that was never listed is unknown. */
export type Room = ClusterKeys | Pick<ClusterKeys, 'clusterId'>;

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
  return (await catalogOf(platform, app)).filter(({ successor }) => successor === undefined);
}

export function catalogOf(platform: RoomPlatform, app: string): Promise<CatalogEntry[]> {
  return new Redirects(platform.openCatalog(app), platform.browserStorage).list();
}

/** Whether the room is being deleted. Its entry then redirects to itself, so that no release lists it. */
export function isHidden(known: readonly CatalogEntry[], secret: string): boolean {
  const last = lastSuccessor(known, secret);
  return known.some((entry) => entry.secret === last && entry.successor === last);
}

export function keysOf(
  platform: RoomPlatform,
  app: string,
  secrets: readonly string[],
): Promise<ClusterKeys[]> {
  return Promise.all([...new Set(secrets)].map((secret) => platform.deriveKeys(secret, app)));
}
