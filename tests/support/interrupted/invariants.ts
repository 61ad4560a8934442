import type { Cluster } from '../../../src/library/index.ts';
import type { SimProfile } from '../../../src/sim/platform/device/browser.ts';
import { SimTabs } from '../sim-tabs.ts';
import type { Operation } from './operations.ts';
import { APP, type Scene } from './scene.ts';

const RECOVERY_MS = 90_000;

export async function localKeysOf(room: Cluster): Promise<string[]> {
  const entries = await room.entries({}, { consistency: 'local', timeoutMs: 1000 }).catch(() => []);
  return entries.map(({ key }) => key);
}

/** After the fault, the user reloads all tabs, and repeats the operation if necessary. The room must then accept writes. */
export async function expectRecovery(scene: Scene, operation: Operation): Promise<void> {
  const { time } = scene.tabs;
  const link = scene.rooms.get(scene.tab)?.invitation ?? scene.link;
  scene.close(...scene.ownTabs);
  const room = await scene.open(scene.tab, link);
  for (const deadline = time.now + RECOVERY_MS; time.now < deadline;) {
    const [write] = await Promise.allSettled([room.put('after', '1')]);
    if (write.status === 'fulfilled') return operation.afterRecovery?.(scene);
    await Promise.allSettled([operation.retry?.(room), time.sleep(1000)]);
  }
  throw new Error(`The room does not recover: ${room.status.message}`);
}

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
    for (const key of await localKeysOf(room)) missing.delete(key);
    for (const { backup } of await room.rollbacks()) {
      const text = await tabs.time.holdFor(backup.text());
      for (const key of missing) if (text.includes(`"key":"${key}"`)) missing.delete(key);
    }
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
