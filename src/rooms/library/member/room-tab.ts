import type { RestoreOptions, RoomConfig } from '../contract/room-contract.ts';
import type { Log } from '../status/logger.ts';
import type { Catalog, CatalogEntry } from '../../../tab/supervisor/platform.ts';
import type { RoomPlatform } from '../common/room-platform.ts';
import type { AppHandle } from './app-handle.ts';
import { MemberTab, type TabSetup } from '../../../tab/member-tab.ts';
import { clusterIdsOf, KnownRevocations, merge, revocationsOf } from './known-revocations.ts';
import { restoreHistories } from './history-record.ts';
import { PendingRooms } from './pending-rooms.ts';
import { Redirects } from './redirects.ts';
import { UnlistedRooms } from './unlisted-rooms.ts';
import type { ClusterKeys } from '../../../tab/net/secret.ts';

export interface RoomSetup<V> extends TabSetup<RoomConfig, V> {
  readonly platform: RoomPlatform;
  /** True if this browser is a keeper (an always-on member). While a room has keepers, only keepers vote. */
  readonly keeper?: boolean;
  /** The app's logger. */
  readonly log?: Log;
}

/** One opening of a room in a page. */
export type RoomTab<V> = MemberTab<AppHandle, RoomConfig, V, RoomSetup<V>>;

/** Calls `MemberTab.open` with the settings of a room. */
export function openRoomTab<T, V>(setup: RoomSetup<V>, start: (tab: RoomTab<V>) => Promise<T>): Promise<T> {
  const listCatalog = (catalog: Catalog): Promise<CatalogEntry[]> =>
    new Redirects(catalog, setup.platform.browserStorage).list();
  const trackJoin = (secret: string, write: Promise<void>): Promise<void> =>
    setup.app === null ? write : new PendingRooms(setup.platform, setup.app).track(secret, write);
  const onListed = ({ clusterId }: ClusterKeys): void => {
    if (setup.app !== null) void new UnlistedRooms(setup.platform, setup.app).remove(clusterId);
  };
  // Do not wipe a removed member's replica immediately. The next node deletes it after downloading the room's data.
  const complete = { ...setup, keepsRemoved: true, listCatalog, trackJoin, onListed };
  const restoring = restoreHistories(setup.platform, setup.app);
  const startWithHistories = (tab: RoomTab<V>): Promise<T> => restoring.then(() => start(tab));
  return setup.from === undefined
    ? MemberTab.open(complete, startWithHistories)
    : openRestored(complete, startWithHistories);
}

/**
 * Creates a room from a backup, and passes it the known revocations so that revoked guest links stay invalid. They are
 * collected from all of the app's rooms, because a successor may have replaced the backup's room since the export.
 */
async function openRestored<T, V>(setup: RoomSetup<V>, start: (tab: RoomTab<V>) => Promise<T>): Promise<T> {
  const { platform, app } = setup;
  const rooms = await platform.openCatalog(app).list();
  const oldestFirst = rooms.toSorted((one, other) => one.openedAt - other.openedAt);
  const clusterIds = await clusterIdsOf(platform, app, oldestFirst);
  const known = merge(await revocationsOf(platform, clusterIds));
  const restoredAt = Math.max(Math.round(platform.clock.deviceNow()), known.restoredAt + 1);
  const restoreOptions: RestoreOptions = { revocations: known.keys, updates: known.updates, restoredAt };
  return MemberTab.open({ ...setup, restoreOptions }, async (tab: RoomTab<V>) => {
    const started = await start(tab);
    // Copy the revocations to the new room's record, so that they still apply if the user deletes the original room and
    // then restores another of its backups.
    await new KnownRevocations(platform, tab.supervisor.keys.clusterId).add({ ...known, restoredAt });
    return started;
  });
}
