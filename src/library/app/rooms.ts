import { sleep } from '../../shared/base/clock.ts';
import { roomPrefix, STORAGE_KEYS } from '../../shared/base/storage-keys.ts';
import { Rollbacks } from '../rollbacks/rollbacks.ts';
import { PendingRooms } from '../member/pending-rooms.ts';
import { Redirects } from '../member/redirects.ts';
import { UnlistedRooms } from '../member/unlisted-rooms.ts';
import { fragmentOf } from '../../tab/net/fragment.ts';
import type { ClusterKeys } from '../../tab/net/secret.ts';
import { lastSuccessor, type CatalogEntry } from '../../tab/supervisor/platform.ts';
import { Lineage } from '../successors/lineage.ts';
import type { KnownCluster } from '../api/types.ts';
import type { RoomPlatform } from '../common/room-platform.ts';
import { TabRoom } from './tab-room.ts';

// Lists and deletes an app's rooms in this browser, without opening them. The *catalog* is the browser's list of these
// rooms. `startAnew` replaces a room by a *successor* with a new secret, and the old room's entry then points to that.

/** How long tabs may take to close a deleted room. */
const CLOSING_MS = 8000;
const POLL_MS = 50;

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

/**
 * Deletes a cluster and all its predecessors and successors, because they also contain its data and can reveal its
 * secret.
 */
export async function deleteRoom(platform: RoomPlatform, app: string, secret: string): Promise<void> {
  const catalog = platform.openCatalog(app);
  const known = await new Redirects(catalog, platform.browserStorage).list();
  const last = lastSuccessor(known, secret);
  const related = known.map((entry) => entry.secret).filter((each) => lastSuccessor(known, each) === last);
  const all = await Promise.all(
    [...new Set([secret, ...related])].map((each) => platform.deriveKeys(each, app)),
  );
  // Also delete successors that are recorded only in `localStorage`. An interrupted `startAnew` can store a replica
  // without adding its room to the catalog. `Lineage` lists such a room as `successor`, or as `fork` if the old room
  // kept running.
  const hinted = all.flatMap(({ clusterId }) => {
    const { successor, fork } = new Lineage(platform, clusterId);
    return [successor, fork].flatMap((each) => each?.secret ?? []);
  });
  for (const each of hinted.filter((one) => !known.some((entry) => entry.secret === one)))
    all.push(await platform.deriveKeys(each, app));
  // Clear the stored references to these rooms, so that a reload neither opens them nor reports their data as lost.
  for (const keys of all) new TabRoom(platform, app).forget(keys);
  // Tell this browser's tabs to close these rooms.
  for (const { clusterId } of all) platform.announceDeletion(clusterId);
  for (const { clusterId } of all) await eraseRoom(platform, app, clusterId);
  // The catalog's entries are deleted last. If the page is closed earlier, a later page can list the cluster and delete
  // it again.
  for (const keys of all) await catalog.forget(keys.secret);
  await eraseHiddenRooms(platform, app);
}

/** The deletion notice that stands for all of an app's rooms. It is no room's id, so earlier releases ignore it. */
export function allRoomsOf(app: string): string {
  return `app/${app}`;
}

/**
 * Deletes all of the app's rooms, including those that a tab is still creating, restoring or joining. `deleteRoom` must
 * spare those even with the last listed room, because an app may delete its old room while it joins a new one.
 */
export async function deleteAllRooms(platform: RoomPlatform, app: string): Promise<void> {
  await announceAndWait(platform, allRoomsOf(app));
  // A room goes from unlisted to pending and then listed, so deleting in that order cannot miss it.
  for (const clusterId of new UnlistedRooms(platform.browserStorage, app).clusterIds)
    await eraseRoom(platform, app, clusterId);
  for (const secret of new PendingRooms(platform, app).secrets) await deleteRoom(platform, app, secret);
  // Include the successors, because one that the browser has left has no entry of its own.
  const known = await platform.openCatalog(app).list();
  for (const secret of new Set(known.flatMap((entry) => [entry.secret, entry.successor ?? entry.secret])))
    await deleteRoom(platform, app, secret);
  // A room that was never listed can have set this flag. The next new room would be reported as lost data.
  platform.browserStorage.removeItem(STORAGE_KEYS.appCopyFlag.key(app));
  // Also close the rooms that tabs have begun to open meanwhile.
  await announceAndWait(platform, allRoomsOf(app));
}

/** Resolves once this page has received its own notice, which then cannot close a room that the page opens next. */
function announceAndWait(platform: RoomPlatform, id: string): Promise<void> {
  return new Promise((resolve) => {
    const stopListening = platform.onDeletion((received) => {
      if (received !== id) return;
      stopListening();
      resolve();
    });
    platform.announceDeletion(id);
  });
}

/**
 * Once no room is listed, deletes the rooms that `listRooms` does not show, because no app could name them. These
 * are predecessors whose successor is gone, and rooms whose creation or first join never finished. A room stays if a tab
 * has it open, or if it was joined and only waits for its catalog entry.
 */
async function eraseHiddenRooms(platform: RoomPlatform, app: string): Promise<void> {
  const catalog = platform.openCatalog(app);
  const keysOf = (secret: string): Promise<ClusterKeys> => platform.deriveKeys(secret, app);
  const unlisted = new UnlistedRooms(platform.browserStorage, app).clusterIds;
  const known = await new Redirects(catalog, platform.browserStorage).list();
  if (known.some(({ successor }) => successor === undefined)) return;
  // Call this directly before erasing a room, because another tab may open it at any time. A room goes from open to
  // pending and then listed, so checking in that order cannot miss it.
  const isUnused = async (id: string): Promise<boolean> => {
    if (await isOpen(platform, id)) return false;
    const pending = new PendingRooms(platform, app).secrets;
    const listed = (await currentRooms(platform, app)).map(({ secret }) => secret);
    const joined = await Promise.all([...pending, ...listed].map(keysOf));
    return !joined.some(({ clusterId }) => clusterId === id) && !(await isOpen(platform, id));
  };
  for (const clusterId of unlisted) if (await isUnused(clusterId)) await eraseRoom(platform, app, clusterId);
  // A successor that the browser has left still has Web Storage keys, which contain its predecessors' secrets.
  for (const secret of new Set([
    ...known.flatMap(({ successor }) => successor ?? []),
    ...known.map((each) => each.secret),
  ])) {
    const { clusterId } = await keysOf(secret);
    if (!(await isUnused(clusterId))) continue;
    await eraseRoom(platform, app, clusterId);
    await catalog.forget(secret);
  }
}

/** Whether this browser stores a replica of the room, or a tab is about to store one. */
export async function isStoredOrOpen(platform: RoomPlatform, clusterId: string): Promise<boolean> {
  return (await platform.hasReplica(clusterId)) || isOpen(platform, clusterId);
}

/**
 * Waits for the other tabs to close a deleted room. A tab that keeps it open has either opened it after the deletion, or
 * is slow and will erase it once it has closed.
 */
export async function staysOpen(platform: RoomPlatform, clusterId: string): Promise<boolean> {
  const { clock } = platform;
  const end = clock.now() + CLOSING_MS;
  while (await isOpen(platform, clusterId)) {
    if (clock.now() >= end) return true;
    await sleep(clock, POLL_MS);
  }
  return false;
}

async function isOpen(platform: RoomPlatform, clusterId: string): Promise<boolean> {
  return (await platform.heldLocks()).some((name) => name.startsWith(roomPrefix(clusterId)));
}

/**
 * Deletes a room's replicas, Web Storage keys and rollbacks. Rollbacks are deleted last, because a node can save
 * another one until it has stopped.
 */
export async function eraseRoom(platform: RoomPlatform, app: string, clusterId: string): Promise<void> {
  await platform.erase(clusterId);
  await eraseShared(platform, app, clusterId);
  new UnlistedRooms(platform.browserStorage, app).remove(clusterId);
}

/** After `leave()`, deletes the room's rollbacks and catalog entry, unless the browser has another replica. */
export async function forgetLeftRoom(
  platform: RoomPlatform,
  app: string,
  { clusterId, secret }: ClusterKeys,
): Promise<void> {
  if (await platform.hasReplica(clusterId)) return;
  const catalog = platform.openCatalog(app);
  await eraseShared(platform, app, clusterId);
  await catalog.forget(secret);
  // Check again, and restore the catalog entry if another tab has joined meanwhile. A joining tab stores its replica
  // before its entry, so if its entry was just deleted, this check finds its replica.
  if (await platform.hasReplica(clusterId)) await catalog.remember(secret);
}

/** Deletes a room's rollbacks and the app's `seenHistories`, except what another listed room may need. */
async function eraseShared(platform: RoomPlatform, app: string, clusterId: string): Promise<void> {
  const listed = async (): Promise<string[]> => {
    const rooms = await currentRooms(platform, app);
    return Promise.all(rooms.map(async ({ secret }) => (await platform.deriveKeys(secret, app)).clusterId));
  };
  await new Rollbacks(platform.rollbacks, clusterId).erase(listed);
  const key = STORAGE_KEYS.seenHistories.key(app);
  if (platform.browserStorage.getItem(key) !== null && (await listed()).every((each) => each === clusterId))
    platform.browserStorage.removeItem(key);
}

async function currentRooms(platform: RoomPlatform, app: string): Promise<CatalogEntry[]> {
  const known = await new Redirects(platform.openCatalog(app), platform.browserStorage).list();
  return known.filter(({ successor }) => successor === undefined);
}
