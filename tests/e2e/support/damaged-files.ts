import { readdirSync, readFileSync, rmSync, statSync, truncateSync } from 'node:fs';
import { join, relative } from 'node:path';
import { chromium } from '@playwright/test';
import { AppTab, type Driven } from './app-site.ts';
import type { BackEnd } from './back-ends.ts';
import { startFirefox } from './firefox.ts';
import { expect } from './fixtures.ts';
import { launchWith } from './launch.ts';

/** A browser with a profile on disk, and one tab. */
export interface Device extends AsyncDisposable {
  readonly tab: AppTab;
}

export type Launch = (profile: string, url: string) => Promise<Device>;

export const chromiumOn =
  (backEnd: BackEnd): Launch =>
  async (profile, url) => {
    const context = await chromium.launchPersistentContext(profile, launchWith(backEnd));
    const page = await context.newPage();
    await page.goto(url);
    return { tab: new AppTab(page), [Symbol.asyncDispose]: () => context.close() };
  };

export const firefox: Launch = async (profile, url) => {
  // Firefox normally gives a value its own file only above 1 MB. This is Chromium's threshold.
  const browser = await startFirefox({ 'dom.indexedDB.dataThreshold': 65_536 }, { userDataDir: profile });
  const page = await browser.newPage();
  await page.goto(url);
  return { tab: new AppTab(page as Driven), [Symbol.asyncDispose]: () => browser.close() };
};

export const DAMAGES = {
  missing: (file: string) => rmSync(file),
  empty: (file: string) => truncateSync(file, 0),
  shortened: (file: string) => truncateSync(file, Math.floor(statSync(file).size / 2)),
};

function filesIn(profile: string, pattern: RegExp): string[] {
  return readdirSync(profile, { recursive: true, withFileTypes: true })
    .filter((each) => each.isFile())
    .map(({ parentPath, name }) => join(parentPath, name))
    .filter((file) => pattern.test(relative(profile, file).replaceAll('\\', '/')));
}

const OPFS_FILES = /File System\/.*\/\d{8}$|FileSystem\/.*\/\d{8}$|\/fs\/\w\w\/\w+$/;

/** The storage that a test uses, and the files that it damages. */
export const TARGETS = {
  'value files': {
    storage: 'indexeddb',
    find: (profile) => filesIn(profile, /\.blob\/|\/idb\/.*\.files\/\d+$/),
  },
  'OPFS log': {
    storage: 'opfs',
    find: (profile) =>
      filesIn(profile, OPFS_FILES).filter(
        (file) => readFileSync(file).toString('latin1', 0, 8) === 'tabraftL',
      ),
  },
  'OPFS files': { storage: 'opfs', find: (profile) => filesIn(profile, OPFS_FILES) },
  'database file': {
    storage: 'indexeddb',
    // Only a member's database has a store named `registers`. Chromium stores the name in UTF-16.
    find: (profile) =>
      filesIn(profile, /IndexedDB\/[^/]+\/\w+$|\/idb\/[^/]+\.sqlite$/).filter((file) =>
        readFileSync(file, 'latin1').replaceAll('\0', '').includes('registers'),
      ),
  },
} satisfies Record<string, { storage: 'indexeddb' | 'opfs'; find(profile: string): string[] }>;

export interface DamageScene {
  readonly launch: Launch;
  readonly profile: string;
  readonly url: string;
  /** A tab of another browser, which stays healthy. */
  readonly host: AppTab;
  readonly target: keyof typeof TARGETS;
  readonly damage: keyof typeof DAMAGES;
}

const PHOTOS = 6;

/** Fills a room of two browsers, closes it in both, and damages one profile. Returns the options that open the room. */
export async function damageRoom({ launch, profile, url, host, target, damage }: DamageScene) {
  const { storage, find } = TARGETS[target];
  const options = { invitation: await host.open(), storage } as const;
  {
    await using device = await launch(profile, url);
    await device.tab.open(options);
    await device.tab.until({ phase: 'ready' });
    await host.page.evaluate(async (count) => {
      const noise = () => btoa(String.fromCharCode(...crypto.getRandomValues(new Uint8Array(40_000))));
      for (let n = 0; n < count; n += 1)
        await appCluster.transact({
          then: [0, 1].map((part) => ({ put: `photo/${n}/${part}`, value: noise() })),
        });
    }, PHOTOS);
    await device.tab.put('before');
    await device.tab.call('close');
  }
  await host.call('close');
  const files = find(profile);
  expect(files).not.toEqual([]);
  for (const file of files) DAMAGES[damage](file);
  return options;
}

export async function expectAllData(tab: AppTab): Promise<void> {
  await tab.put('after');
  const count = await tab.page.evaluate(async () => (await appCluster.entries({})).length, null);
  expect(count).toBe(2 * PHOTOS + 2);
}

/** The damaged browser first opens the room alone, and must say what is wrong. Then the healthy browser returns. */
export async function expectToRejoin(scene: DamageScene): Promise<void> {
  const options = await damageRoom(scene);
  await using device = await scene.launch(scene.profile, scene.url);
  const { tab } = device;
  const stored = await storedMembers(tab);
  expect(stored).toHaveLength(1);
  await tab.open(options);
  await expect
    .poll(async () => (await tab.status()).message, { timeout: 30_000 })
    .toContain('This browser cannot read its stored copy of the room.');
  expect(await tab.status()).toMatchObject({ phase: 'joining', hasQuorum: false });

  await scene.host.open({ invitation: options.invitation });
  await expectAllData(tab);
  const after = await storedMembers(tab);
  expect(after).toHaveLength(2);
  expect(after).toEqual(expect.arrayContaining(stored));
}

/** The ids of the members in IndexedDB and OPFS. */
function storedMembers({ page }: AppTab): Promise<string[]> {
  return page.evaluate(async () => {
    const members = (await indexedDB.databases()).flatMap(
      ({ name = '' }) => /^tabraft\/[^/]+\/([^/]+)$/.exec(name)?.[1] ?? [],
    );
    const root = await navigator.storage.getDirectory();
    for await (const room of (await root.getDirectoryHandle('tabraft-log', { create: true })).values())
      if (room instanceof FileSystemDirectoryHandle) for await (const name of room.keys()) members.push(name);
    return members;
  }, null);
}
