import type * as AddOn from '../../../src/rooms/library/actions/index.ts';
import { gather, test } from '../support/app-site.ts';
import { expect } from '../support/fixtures.ts';

// tests/rooms/library/actions/blocked-pages.test.ts has the rules. This test shows that a worker gets the last message of a page that never yields again.

declare global {
  var runAction: (name: 'add' | 'loop') => Promise<unknown>;
}

test('a call with an endless loop blocks one page, and the calls around it take effect once', async ({
  otherBrowser,
  site,
}) => {
  const executor = await (await otherBrowser()).newPage();
  const caller = await (await otherBrowser()).newPage();
  const pages = [executor, caller] as const;
  for (const page of pages) await page.goto(site.url);
  const [, tab] = await gather(pages);
  await tab.untilPaths({ A: 'direct' });
  for (const page of pages)
    await page.evaluate(async (path) => {
      const { withActions } = (await import(path)) as typeof AddOn;
      const { run } = withActions(appCluster, {
        version: 1,
        actions: {
          async add(tx) {
            const count = Number((await tx.get('count'))?.value ?? 0) + 1;
            tx.put('count', String(count));
            return count;
          },
          async loop(tx) {
            await tx.get('unread');
            for (;;);
          },
        },
      });
      globalThis.runAction = run;
      await run('add');
    }, '/lib/actions.js');

  const results = await caller.evaluate(() =>
    Promise.all([runAction('add'), runAction('loop').catch(String), runAction('add')]),
  );
  await executor.close();
  expect(results).toEqual([3, expect.stringContaining('endless loop'), 4]);
});
