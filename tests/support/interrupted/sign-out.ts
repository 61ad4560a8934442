import { expect } from 'vitest';
import type { Cluster } from '../../../src/library/index.ts';
import type { SimBrowser } from '../../../src/sim/platform/device/browser.ts';
import type { SimTab } from '../../../src/sim/platform/tab.ts';
import { APP } from './scene.ts';

const SECRET = /(?<![\w-])[\w-]{22}(?![\w-])/g;

/** The `signOut` function of docs/library.md. */
export function signOut(tab: SimTab): Promise<void> {
  return tab.deleteAllClusters({ app: APP.app });
}

/** The guide's sign-out up to release 0.8.0, which apps have copied. It spares a room that another tab is opening. */
export async function deleteEachRoom(tab: SimTab, room: Cluster | undefined): Promise<void> {
  const { app } = APP;
  const rooms = [...(room ? [room] : []), ...(await tab.listClusters({ app }))];
  for (const { invitation } of rooms) await tab.deleteCluster({ app, invitation });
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
