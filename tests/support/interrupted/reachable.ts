import type { Cluster } from '../../../src/rooms/library/index.ts';
import type { SimProfile } from '../../../src/rooms/simulated-browser/device/browser.ts';
import { SimTabs } from '../sim-tabs.ts';
import { readKeys, rollbackKeys } from './local-data.ts';
import { APP } from './scene.ts';

/** Opens the profile with no other browser. Each key must be in a listed room, in that of a link, or in their rollbacks. */
export async function expectReachable(
  profile: SimProfile,
  keys: Iterable<string>,
  links: readonly string[],
): Promise<void> {
  const missing = new Set(keys);
  // Another seed, so that new ids differ from the stored ones.
  const tabs = new SimTabs({ seed: 2 });
  const tab = tabs.openTab();
  tab.browser.restore(profile);

  async function search(room: Cluster): Promise<void> {
    for (const key of (await readKeys(room)) ?? []) missing.delete(key);
    for (const key of await rollbackKeys(tabs, room)) missing.delete(key);
  }

  async function searchAll(): Promise<void> {
    const listed = (await tab.listClusters({ app: APP.app })).map(({ invitation }) => invitation);
    for (const invitation of new Set([...listed, ...links])) {
      const room = await tab.openCluster({ ...APP, invitation });
      await search(room);
      if (missing.size === 0) return;
      // The key may be in another tab's replica, or not known to be committed.
      await tabs.sleep(8000);
      await Promise.allSettled([room.dismissFork()]);
      await Promise.allSettled([
        room.startAnew(room.status.advice === 'join-other-side' ? { successor: 'ignore' } : {}),
      ]);
      await search(room);
      await room.close();
    }
  }

  if (missing.size > 0) await tabs.time.run(searchAll(), 600_000);
  if (missing.size > 0) throw new Error(`Acknowledged writes are unreachable: ${[...missing].join(', ')}`);
}
