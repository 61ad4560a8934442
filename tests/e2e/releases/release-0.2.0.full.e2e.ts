import { join } from 'node:path';
import type { Page } from '@playwright/test';
import { addActions, aheadMsOf, expectChannelAmong, run } from '../support/app-rules.ts';
import { gather, test, type AppTab, type Driven } from '../support/app-site.ts';
import { expect } from '../support/fixtures.ts';
import { buildReleaseLibrary, hasReleases } from '../support/release-builds.ts';

const OLD = { library: '/0.2.0/index.js' };

test.beforeAll(async ({ site }) => {
  test.skip(!hasReleases(), 'this copy of the repository has no history');
  await buildReleaseLibrary('0.2.0', join(site.folder, '0.2.0'));
});

/** What the `current` tabs can do beside the `old` ones. No tab rejects a message, which it would report on its console. */
async function expectMixedUse(current: AppTab<Page & Driven>[], old: AppTab<Page & Driven>[]): Promise<void> {
  const warnings: string[] = [];
  for (const { page } of [...current, ...old]) {
    page.on('console', (message) => warnings.push(message.text()));
    page.on('pageerror', ({ message }) => warnings.push(message));
  }
  await expectChannelAmong(current);
  await addActions(current);
  for (const tab of current) {
    await tab.page.evaluate(() => appCluster.update('updated', (text = '') => `${text}x`));
    expect(Math.abs(await aheadMsOf(tab))).toBeLessThan(1000);
    expect(await run(tab, 'add')).toEqual({ code: 'older-tabs', outcome: 'failed' });
  }
  expect(warnings).toEqual([]);
}

for (const storage of ['indexeddb', 'opfs'] as const) {
  test(`tabs of 0.2.0 and of this release write together, and their ${storage} opens after each upgrade`, async ({
    otherBrowser,
    site,
  }) => {
    const pages = [];
    for (let count = 0; count < 3; count += 1) {
      const page = await (await otherBrowser()).newPage();
      await page.goto(site.url);
      pages.push(page);
    }
    const tabs = await gather(pages, { ...OLD, storage });
    const written = ['before', 'count', 'updated'];
    for (const [round, reloaded] of tabs.entries()) {
      const { name } = await reloaded.status();
      await reloaded.page.reload();
      await reloaded.open({ storage });
      await reloaded.until({ phase: 'ready', name });
      for (const [at, tab] of tabs.entries()) {
        written.push(`round ${round}, tab ${at}`);
        await tab.put(`round ${round}, tab ${at}`);
      }
      if (round < tabs.length - 1) await expectMixedUse(tabs.slice(0, round + 1), tabs.slice(round + 1));
    }
    await addActions(tabs);
    for (const [at, tab] of tabs.entries()) expect(await run(tab, 'add')).toBe(at + 1);
    for (const { page } of tabs) {
      const keys = await page.evaluate(async () =>
        (await appCluster.entries({}, { timeoutMs: 60_000 })).map(({ key }) => key),
      );
      expect(keys).toEqual(written.sort());
      expect(await page.evaluate(() => appCluster.get('updated'))).toMatchObject({ value: 'xxx' });
    }
  });
}
