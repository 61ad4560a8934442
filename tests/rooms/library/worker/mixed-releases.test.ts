import { beforeAll, describe, expect, it } from 'vitest';
import { withActions } from '../../../../src/rooms/library/actions/index.ts';
import { createRoomWorker } from '../../../../src/rooms/library/worker/app-node.ts';
import type { RoomWorkerPlatform } from '../../../../src/rooms/library/worker/platform/platform.ts';
import { SimBrowser } from '../../../../src/rooms/simulated-browser/device/browser.ts';
import { SimTab } from '../../../../src/rooms/simulated-browser/tab.ts';
import { hasReleases } from '../../../support/release-sources.ts';
import { loadRelease, ReleaseTab, type ReleaseCode } from '../../../support/release-tabs.ts';
import { inTabs, keepersIn, type SimTabs } from '../../../support/sim-tabs.ts';

// If worker.js has no hash in its name, a page that stays open across a deploy starts the new release's worker.
// A new page can also get the previous worker from a cache.

let earlier: ReleaseCode;

class EarlierPageTab extends ReleaseTab {
  protected override serve(platform: RoomWorkerPlatform) {
    return createRoomWorker(platform);
  }
}

class EarlierWorkerTab extends SimTab {
  protected override serve(platform: RoomWorkerPlatform) {
    return earlier.createRoomWorker(platform, earlier.APP_NODE);
  }
}

const TABS: Record<string, (tabs: SimTabs) => SimTab> = {
  page: (tabs) => new EarlierPageTab(earlier, tabs),
  worker: (tabs) => new EarlierWorkerTab(tabs, new SimBrowser(tabs.time, tabs.options.diskMs)),
};

describe.skipIf(!hasReleases()).each(Object.entries(TABS))('if only the %s runs 2.0.0', (_, createTab) => {
  beforeAll(async () => {
    earlier = await loadRelease('2.0.0');
  }, 60_000);

  it(
    'the node receives the announcements of other tabs',
    inTabs(async (tabs) => {
      const mixed = await tabs.open(createTab(tabs));
      await mixed.cluster.ready();
      await tabs.gather('K');
      expect(keepersIn(mixed)).toBe('B');
    }),
  );

  it(
    'the page reads and updates persistent and ephemeral keys',
    inTabs(async (tabs) => {
      const { cluster } = await tabs.open(createTab(tabs));
      await cluster.put('a', '1', { ephemeral: true });
      await cluster.put('b', '2');
      const entries = await cluster.entries();
      expect(await Promise.all([cluster.get('a'), cluster.get('b')])).toEqual(entries);
      await cluster.update('a', (old) => `${old}!`);
      expect((await cluster.entries()).map(({ value }) => value)).toEqual(['1!', '2']);
    }),
  );

  it(
    'a holder that polls its signal keeps a contended lock',
    inTabs(async (tabs) => {
      const { cluster } = await tabs.open(createTab(tabs));
      await cluster.ready();
      const other = await tabs.open();
      const holders: string[] = [];
      const { waiting } = await cluster.locks.request('lock', async ({ signal }) => {
        signal.throwIfAborted();
        const request = other.cluster.locks.request('lock', () => holders.push('other'));
        await tabs.sleep(30_000);
        signal.throwIfAborted();
        holders.push('mixed');
        return { waiting: request };
      });
      await waiting;
      expect(holders).toEqual(['mixed', 'other']);
    }),
  );

  it(
    'the page reports a full disk',
    inTabs(async (tabs) => {
      const { tab, cluster } = await tabs.open(createTab(tabs));
      await cluster.ready();
      const { storage } = tab.browser;
      storage.quotaBytes = storage.usedBytes + 10_000;
      await tabs.sleep(120_000);
      expect(cluster.status.message).toMatch(/space/);
    }),
  );
});

it.runIf(hasReleases())('a page executes actions through a worker running 2.0.0', async () => {
  earlier = await loadRelease('2.0.0');
  await inTabs(async (tabs) => {
    const { cluster } = await tabs.open(TABS['worker']?.(tabs));
    const { run } = withActions(cluster, { version: 1, actions: { answer: () => 42 } });
    // The executor has only a few commits in flight, so it must receive their results to continue.
    const from = tabs.time.now;
    for (let count = 0; count < 20; count += 1) expect(await run('answer')).toBe(42);
    expect(tabs.time.now - from).toBeLessThan(4000);
  })();
});
