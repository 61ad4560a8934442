import type { Page } from '@playwright/test';
import { AppTab, test } from '../support/app-site.ts';
import { expect, openCluster, type Tab } from '../support/fixtures.ts';
import { heapOf } from '../support/heap.ts';

const ROUNDS = 50;
/** These rounds load the code and fill the caches. */
const FIRST_ROUNDS = 5;
const MAX_GROWN_BYTES = 1_000_000;

test.describe.configure({ timeout: 300_000 });

/** Checks that the rounds leave no runs in memory, and the heap flat. */
async function soak(page: Page, round: () => Promise<unknown>): Promise<void> {
  for (let done = 0; done < FIRST_ROUNDS; done += 1) await round();
  const before = await heapOf(page);
  for (let done = 0; done < ROUNDS; done += 1) await round();
  const after = await heapOf(page);
  // A timer may still hold a run that has just ended.
  expect.soft(after.workers - before.workers).toBeLessThan(5);
  expect.soft(after.ports - before.ports).toBeLessThan(20);
  expect(after.bytes - before.bytes).toBeLessThan(MAX_GROWN_BYTES);
}

test('50 restarts of a node leave the lab’s heap flat', async ({ context, server }) => {
  const [tab] = (await openCluster(context, server.url, 2)) as [Tab, Tab];
  await tab.show();
  let round = 0;
  await soak(tab.page, async () => {
    round += 1;
    if (round % 2 === 0) await tab.page.evaluate(() => window.tabraft.node.crash());
    await tab.page.evaluate(() => window.tabraft.node.restart());
    await tab.ready();
    expect(await tab.put('round', String(round), 60_000)).toMatchObject({ outcome: 'ok' });
  });
});

test('opening and closing a room 50 times leaves the app’s heap flat', async ({ context, newPage }) => {
  const tab = new AppTab(await newPage(context));
  await soak(tab.page, async () => {
    await tab.open();
    await tab.put('key');
    await tab.call('close');
  });
});

test('50 crashes of a room’s worker leave the app’s heap flat', async ({ newPage, tabraft }) => {
  const tab = new AppTab(await newPage());
  await tab.open();
  await soak(tab.page, async () => {
    await tabraft.crashWorker(tab.page);
    await tab.until({ phase: 'ready' });
    await tab.put('key');
  });
});
