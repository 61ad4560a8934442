import type { Page } from '@playwright/test';
import type * as Library from '../../../src/rooms/library/index.ts';
import { AppTab, test } from '../support/app-site.ts';
import { expect } from '../support/fixtures.ts';

// The option `storage`, with the files of the package. `tabraft/playwright` would replace their worker.

const kindIn = (page: Page): Promise<string> =>
  page.evaluate(async () => (await appCluster.diagnose()).storage.kind);

const clustersInOpfs = (page: Page): Promise<string[]> =>
  page.evaluate(async () => {
    const root = await navigator.storage.getDirectory();
    const names: string[] = [];
    for await (const name of (await root.getDirectoryHandle('tabraft-log')).keys()) names.push(name);
    return names;
  });

test('a member in OPFS survives a reload without the option, and deleteCluster removes it', async ({
  context,
  site,
}) => {
  const page = await context.newPage();
  const tab = new AppTab(page);
  await page.goto(site.url);
  const invitation = await tab.open({ storage: 'opfs' });
  await tab.put('before');
  expect(await clustersInOpfs(page)).toHaveLength(1);

  await page.reload();
  await tab.open();
  await tab.expectToWrite();
  expect(await kindIn(page)).toBe('opfs');

  await page.evaluate(
    async ({ path, options }) => ((await import(path)) as typeof Library).deleteCluster(options),
    { path: '/lib/index.js', options: { app: 'test', invitation } },
  );
  expect(await clustersInOpfs(page)).toEqual([]);
});

test('only a member in OPFS needs worker-opfs.js, and the error names a missing file', async ({
  context,
  site,
}) => {
  await context.route('**/worker-opfs.js', (route) => route.abort());
  const page = await context.newPage();
  const tab = new AppTab(page);
  await page.goto(site.url);
  await tab.open();
  await tab.put('before');

  await page.reload();
  await tab.open({ storage: 'opfs' });
  await tab.expectToWrite();
  expect(await kindIn(page)).toBe('indexeddb');
  await expect(tab.open({ app: 'another', storage: 'opfs' })).rejects.toThrow(
    'tabraft’s worker-opfs.js must be next to worker.js.',
  );
});
