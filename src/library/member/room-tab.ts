import type { RestoreOptions, RoomConfig } from '../contract/room-contract.ts';
import type { Log } from '../status/logger.ts';
import type { Catalog, CatalogEntry } from '../../tab/supervisor/platform.ts';
import type { RoomPlatform } from '../common/room-platform.ts';
import type { AppHandle } from './app-handle.ts';
import { MemberTab, type TabSetup } from '../../tab/member-tab.ts';
import { KnownRevocations, revocationsOf } from './known-revocations.ts';
import { PendingRooms } from './pending-rooms.ts';
import { Redirects } from './redirects.ts';

export interface RoomSetup<V> extends TabSetup<RoomConfig, V> {
  readonly platform: RoomPlatform;
  /** This browser stays open for the room. While a room has such keepers, only they vote. */
  readonly keeper?: boolean;
  /** The app's logger. */
  readonly log?: Log;
}

/** One opening of a room in a page. */
export type RoomTab<V> = MemberTab<AppHandle, RoomConfig, V, RoomSetup<V>>;

/** Calls `MemberTab.open` with the settings of a room. */
export function openRoomTab<T, V>(setup: RoomSetup<V>, start: (tab: RoomTab<V>) => Promise<T>): Promise<T> {
  // A room's node deletes its browser's surplus replicas once it has downloaded the data.
  const keepsRemoved = setup.config.voting !== undefined;
  const listCatalog = (catalog: Catalog): Promise<CatalogEntry[]> =>
    new Redirects(catalog, setup.platform.browserStorage).list();
  const trackJoin = (secret: string, write: Promise<void>): Promise<void> =>
    setup.app === null ? write : new PendingRooms(setup.platform, setup.app).track(secret, write);
  const complete = { ...setup, keepsRemoved, listCatalog, trackJoin };
  return setup.from === undefined ? MemberTab.open(complete, start) : openRestored(complete, start);
}

/** Passes the revocations of all listed rooms, because the backup's room may have been replaced since the export. */
async function openRestored<T, V>(setup: RoomSetup<V>, start: (tab: RoomTab<V>) => Promise<T>): Promise<T> {
  const { platform, app } = setup;
  const rooms = await platform.openCatalog(app).list();
  const oldestFirst = rooms.toSorted((one, other) => one.openedAt - other.openedAt);
  const revocations = await revocationsOf(platform, app, oldestFirst);
  const restoreOptions: RestoreOptions = { revocations };
  return MemberTab.open({ ...setup, restoreOptions }, async (tab: RoomTab<V>) => {
    const started = await start(tab);
    // The browser may delete the original, and then restore another of its backups.
    new KnownRevocations(platform.browserStorage, tab.supervisor.keys.clusterId).add(revocations);
    return started;
  });
}
