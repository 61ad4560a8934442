import { execFileSync } from 'node:child_process';
import { mkdir, readdir, rm, statfs, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { chromium, type Page } from '@playwright/test';
import { AppTab, gather, test } from '../support/app-site.ts';
import { BACK_ENDS } from '../support/back-ends.ts';
import { launchWith } from '../support/launch.ts';
import { expect } from '../support/fixtures.ts';

/** Otherwise Chromium would evict the site from a disk this small. */
const NO_EVICTION = 'StorageQuotaSettings:ShouldRemainAvailableBytes/0/PoolSizeRatio/1';

/** Writes up to `count` values of 60 KB, until one fails. Returns the acknowledged keys. */
function write(page: Page, count: number): Promise<string[]> {
  return page.evaluate(async (limit) => {
    const keys: string[] = [];
    while (keys.length < limit) {
      const key = crypto.randomUUID();
      const noise = btoa(String.fromCharCode(...crypto.getRandomValues(new Uint8Array(45_000))));
      try {
        await appCluster.put(key, noise, { timeoutMs: 20_000 });
      } catch {
        break;
      }
      keys.push(key);
    }
    return keys;
  }, count);
}

async function expectToSurvive(page: Page, disk: string): Promise<void> {
  await gather([page]);
  const messages = await page.evaluateHandle(() => {
    const seen = new Set<string | null>();
    appCluster.addEventListener('change', () => seen.add(appCluster.status.message));
    return seen;
  });
  const acknowledged = await write(page, 30);
  expect(acknowledged).toHaveLength(30);
  const { bavail, bsize } = await statfs(disk);
  await writeFile(join(disk, 'filler'), Buffer.alloc(bavail * bsize - 2e6));
  acknowledged.push(...(await write(page, 300)));
  await expect
    .poll(() => messages.evaluate((seen) => [...seen].join()))
    .toMatch(/no space left|out of storage space/);

  await rm(join(disk, 'filler'));
  await expect.poll(() => write(page, 1), { timeout: 90_000 }).toHaveLength(1);
  const tab = new AppTab(page);
  await tab.reload();
  await tab.open();
  await tab.until({ phase: 'ready' });
  const keys = await page.evaluate(async () => (await appCluster.entries({})).map(({ key }) => key));
  expect(keys).toEqual(expect.arrayContaining(acknowledged));
}

for (const backEnd of BACK_ENDS)
  test(`a tab on ${backEnd} reports a full disk, recovers by itself and keeps its writes`, async ({
    profile,
    site,
  }) => {
    test.skip(process.platform !== 'linux' || process.getuid?.() !== 0, 'It mounts a small disk.');
    const disk = join(profile, 'disk');
    await mkdir(disk);
    execFileSync('mount', ['-t', 'tmpfs', '-o', 'size=150m', 'tmpfs', disk]);
    try {
      const folder = join(disk, 'browser');
      await using device = await chromium.launchPersistentContext(folder, launchWith(backEnd, NO_EVICTION));
      const page = await device.newPage();
      await page.goto(site.url);
      await expectToSurvive(page, disk);
      const stores = await readdir(join(folder, 'Default', 'IndexedDB'));
      expect(stores.some((name) => name.endsWith('.leveldb'))).toBe(backEnd === 'LevelDB');
    } finally {
      execFileSync('umount', ['--lazy', disk]);
    }
  });
