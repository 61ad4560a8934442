import type { Page } from '@playwright/test';
import type * as GuestLibrary from '../../../src/rooms/library/guest.ts';
import type * as Library from '../../../src/rooms/library/index.ts';
import { gather, test } from '../support/app-site.ts';
import { expect } from '../support/fixtures.ts';

// The faults of `tabraft/playwright` in real tabs. kits.full.e2e.ts shows its verdicts, from the installed package.

const outcomeOfPut = (page: Page, value: string) =>
  page.evaluate(
    (given) =>
      appCluster.put('key', given, { timeoutMs: 1000 }).then(
        () => 'ok',
        (error: unknown) => (error as { outcome: string }).outcome,
      ),
    value,
  );

test('a partition persists across a reload and a worker crash, until it is healed', async ({
  newPage,
  tabraft,
}) => {
  const [first, second, cutOff] = await gather([await newPage(), await newPage(), await newPage()]);
  const invitation = await tabraft.invitation(first.page);
  await tabraft.partition([cutOff.page]);
  await cutOff.page.reload();
  await cutOff.open({ invitation });
  await second.put('after');
  await tabraft.crashWorker(cutOff.page);
  await expect
    .poll(() => cutOff.page.evaluate(async () => (await appCluster.diagnose()).links.length))
    .toBe(2);
  expect(await outcomeOfPut(cutOff.page, 'lost')).not.toBe('ok');
  expect(await cutOff.page.evaluate(() => appCluster.get('after', { consistency: 'local' }))).toBeNull();
  await tabraft.heal();
  await tabraft.ready();
  expect(await cutOff.page.evaluate(() => appCluster.get('after'))).toMatchObject({ value: 'yes' });
  expect(await tabraft.trace()).toMatch(/ to C is dropped/);
});

test('an isolated guest waits, and catches up once the partition heals', async ({ newPage, tabraft }) => {
  const [host] = await gather([await newPage()]);
  const link = await host.page.evaluate(() => appCluster.invite({ read: ['open/'] }));
  const page = await newPage();
  const guest = await page.evaluateHandle(async (invitation) => {
    const library = '/lib/guest.js';
    const { openGuest } = (await import(library)) as typeof GuestLibrary;
    return openGuest({ app: 'test', signaling: '/signaling', invitation });
  }, link);
  const phase = () => guest.evaluate(({ status }) => status.phase);
  await tabraft.ready();
  expect(await phase()).toBe('ready');
  await tabraft.isolate(page);
  await host.put('open/a');
  await expect.poll(phase, { intervals: [100], timeout: 60_000 }).toBe('waiting');
  await tabraft.heal();
  await tabraft.ready();
  expect(await guest.evaluate((own) => own.get('open/a'))).toMatchObject({ value: 'yes' });
});

test('busy tabs stay linearizable under the nemesis, even if they write while unloading', async ({
  context,
  site,
  tabraft,
}) => {
  await context.addInitScript(() => {
    const work = async () => {
      const library = '/lib/index.js';
      const { openCluster } = (await import(library)) as typeof Library;
      const count = (key: string) => appCluster.update(key, (now = '0') => `${Number(now) + 1}`);
      // This listener comes before the library's, which ends the worker.
      addEventListener('beforeunload', () => void appCluster.put('unloads', `${Math.random()}`));
      addEventListener('pagehide', () => void appCluster.put('unloads', `${Math.random()}`));
      globalThis.appCluster = await openCluster({ app: 'test' });
      for (const end = performance.now() + 60_000; performance.now() < end;) {
        const calls = [
          count('count'),
          appCluster.locks.request('job', () => count('locked')),
          appCluster.entries(),
        ];
        await Promise.allSettled(calls);
        await new Promise((resolve) => setTimeout(resolve, 50));
      }
    };
    if (location.protocol === 'http:') void work();
  });
  const first = await context.newPage();
  await first.goto(site.url);
  await tabraft.openTab(first);
  await tabraft.openTab(first);
  await tabraft.ready();
  const faults = ['isolate', 'reload', 'restart'] as const;
  const injected = await tabraft.nemesis(() => tabraft.leader(), { faults, durationMs: 10_000 });
  expect(new Set(injected.map((what) => what.split(' ')[0]))).toEqual(new Set(faults));
  await tabraft.ready();
  expect((await tabraft.verify()).operations).toBeGreaterThan(50);
});
