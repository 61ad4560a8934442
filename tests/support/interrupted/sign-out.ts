import { expect } from 'vitest';
import type { Cluster, ClusterError } from '../../../src/rooms/library/index.ts';
import type { SimBrowser } from '../../../src/rooms/simulated-browser/device/browser.ts';
import type { SimTab } from '../../../src/rooms/simulated-browser/tab.ts';
import { STORAGE_KEYS } from '../../../src/shared/base/storage-keys.ts';
import { fragmentOf } from '../../../src/tab/net/fragment.ts';
import { APP } from './scene.ts';

const SECRET = /(?<![\w-])[\w-]{22}(?![\w-])/g;

/** The user insists if the room cannot be handed over. Any other failure is passed on. */
export async function insisting(
  remove: (options: { readonly app: string; readonly force?: true }) => Promise<void>,
): Promise<void> {
  const { app } = APP;
  try {
    await remove({ app });
  } catch (error) {
    if ((error as ClusterError).code !== 'not-handed-over') throw error;
    await remove({ app, force: true });
  }
}

export function signOut(tab: SimTab): Promise<void> {
  return insisting((options) => tab.deleteAllClusters(options));
}

/** The guide's sign-out up to release 0.8.0, which apps have copied. It spares a room that another tab is opening. */
export async function deleteEachRoom(tab: SimTab, room: Cluster | undefined): Promise<void> {
  const { app } = APP;
  const rooms = [...(room ? [room] : []), ...(await tab.listClusters({ app }))];
  for (const { invitation } of rooms)
    await insisting((options) => tab.deleteCluster({ ...options, invitation }));
}

/** No list names a room whose deletion has ended without a handover in `earlier`. The app repeats that call. */
export async function repeatKeptDeletions(tab: SimTab, earlier: SimBrowser): Promise<void> {
  const { platform } = tab.hook().simulated ?? expect.unreachable();
  for (const { secret, successor } of earlier.catalogOf(APP.app)) {
    if (successor !== secret) continue;
    const { clusterId } = await platform.deriveKeys(secret, APP.app);
    if (tab.browser.localStorage.get(STORAGE_KEYS.deletionState.key(clusterId)) === 'kept')
      await insisting((options) => tab.deleteCluster({ ...options, invitation: fragmentOf(secret) }));
  }
}

/** The browser has no data, and none of the `links` that could fetch it. An empty replica is not data. */
export function expectSignedOut(browser: SimBrowser, links: Iterable<string>): void {
  const { storage, localStorage } = browser;
  const stored = new Set([...localStorage].flat().join(' ').match(SECRET));
  const left = {
    replicas: storage.members.filter((member) => storage.diskOf(member)?.bytes !== 0),
    rollbacks: storage.rollbacks.map(({ id }) => id),
    rooms: browser.catalogOf(APP.app).map(({ secret }) => secret),
    links: [...links].filter((link) => stored.has(link.slice(-22))),
  };
  const found = Object.entries(left).flatMap(([kind, all]) => (all.length > 0 ? kind : []));
  expect(found, 'Signing out leaves data in the browser').toEqual([]);
}
