import { join } from 'node:path';
import type { Page } from '@playwright/test';
import type * as Library from '../../../src/rooms/library/index.ts';
import { ROOT } from '../../../src/node/storage/opfs-layout.ts';
import { AppTab, gather, test } from '../support/app-site.ts';
import { expect } from '../support/fixtures.ts';
import { buildReleaseLibrary, hasReleases } from '../support/release-builds.ts';

// After a deploy or a rollback, an earlier release and this one use the same browser's storage.

const release = '2.0.0';
const OLD = '/old/index.js';
const NEW = '/lib/index.js';

test.skip(!hasReleases(), 'this copy of the repository has no history');

/** The site's databases and OPFS directories that hold a replica. */
function replicasIn(page: Page): Promise<string[]> {
  return page.evaluate(async (opfsRoot) => {
    const names = (await indexedDB.databases()).map(({ name = '' }) => name);
    const root = await navigator.storage.getDirectory();
    const rooms = await root.getDirectoryHandle(opfsRoot).catch(() => null);
    for await (const room of rooms?.keys() ?? []) names.push(`tabraft/${room}/`);
    return names.filter((name) => /^tabraft\/.+\//.test(name));
  }, ROOT);
}

for (const storage of ['indexeddb', 'opfs'] as const) {
  test(`${release} and this release take turns to append to and compact a log in ${storage}`, async ({
    otherBrowser,
    site,
  }) => {
    await buildReleaseLibrary(release, join(site.folder, 'old'));
    const page = await (await otherBrowser()).newPage();
    const written: string[] = [];
    const members = new Set<string>();
    let lastSnapshot = 0;
    // Overwriting 60 kB of random text this often makes the node take snapshots, and rewrite an OPFS log.
    const LARGE = 300;
    const turns = [
      [NEW, 1],
      [OLD, 1],
      [NEW, 1],
      [OLD, LARGE],
      [NEW, LARGE],
      [OLD, 1],
      [NEW, 1],
    ] as const;
    for (const [turn, [library, writes]] of turns.entries()) {
      await page.goto(site.url);
      const tab = new AppTab(page);
      await tab.open({ library, storage });
      await tab.until({ phase: 'ready' });
      members.add((await tab.status()).members.map(({ id }) => id).join());
      await page.evaluate(async (count) => {
        const noise = (): string =>
          btoa(String.fromCharCode(...crypto.getRandomValues(new Uint8Array(45_000))));
        await Promise.all(
          Array.from({ length: count }, () => appCluster.put('large', noise(), { timeoutMs: 60_000 })),
        );
      }, writes);
      await tab.put(`turn ${turn}`);
      written.push(`turn ${turn}`);
      const keys = await page.evaluate(async () => (await appCluster.entries({})).map(({ key }) => key));
      expect(keys).toEqual(['large', ...written]);
      const snapshotIndex = () =>
        page.evaluate(async () => (await appCluster.diagnose()).node?.snapshotIndex);
      if (writes === LARGE) await expect.poll(snapshotIndex).toBeGreaterThan(lastSnapshot);
      lastSnapshot = (await snapshotIndex()) ?? 0;
    }
    expect(members.size).toBe(1);
  });

  for (const [signer, other] of [
    [NEW, OLD],
    [OLD, NEW],
  ] as const)
    test(`a sign-out in ${signer === OLD ? release : 'this release'} erases the replica of ${other === OLD ? release : 'this release'} in ${storage}`, async ({
      otherBrowser,
      site,
    }) => {
      await buildReleaseLibrary(release, join(site.folder, 'old'));
      const browser = await otherBrowser();
      const pages = [await browser.newPage(), await browser.newPage()] as const;
      for (const page of pages) await page.goto(site.url);
      const [first, second] = await gather(pages, (at) => ({ library: at === 0 ? signer : other, storage }));
      expect(await replicasIn(first.page)).not.toEqual([]);

      await first.page.evaluate(async (path) => {
        const { deleteAllClusters } = (await import(path)) as typeof Library;
        await deleteAllClusters({ app: 'test' });
      }, signer);
      expect(await replicasIn(first.page)).toEqual([]);
      await second.until({ phase: 'closed' });

      await first.open({ library: signer, storage });
      await first.put('next');
      const keys = await first.page.evaluate(async () =>
        (await appCluster.entries({})).map(({ key }) => key),
      );
      expect(keys).toEqual(['next']);
    });
}
