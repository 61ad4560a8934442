import { setTimeout as sleep } from 'node:timers/promises';
import type { Page } from '@playwright/test';
import { forceTurn } from '../../../tools/bench/force-turn.ts';
import { RealBrowser } from '../../../src/cli/drive/browser.ts';
import { addActions, expectChannelAmong } from '../support/app-rules.ts';
import { gather, test, type AppTab, type Driven } from '../support/app-site.ts';
import { expect } from '../support/fixtures.ts';
import { LAUNCH } from '../support/launch.ts';

// Real tabs whose links go through the signaling server. nat.full.e2e.ts shows when tabs choose that path by themselves.

test('blockDirect moves one link or a whole tab to the relay, where message faults still apply', async ({
  newPage,
  tabraft,
}) => {
  const [a, b, c] = await gather([await newPage(), await newPage(), await newPage()]);
  const pair = await tabraft.blockDirect({ between: [a.page, c.page] });
  await a.untilPaths({ B: 'direct', C: 'server' });
  await b.untilPaths({ A: 'direct', C: 'direct' });
  await c.untilPaths({ A: 'server', B: 'direct' });
  await expectChannelAmong([a, b, c]);

  await tabraft.blockDirect(c.page);
  await pair.heal();
  await c.page.reload();
  await c.open({ invitation: await tabraft.invitation(a.page) });
  await c.untilPaths({ A: 'server', B: 'server' });
  await tabraft.ready();

  const local = () => c.page.evaluate(() => appCluster.get('held', { consistency: 'local' }));
  const hold = await tabraft.hold({ to: c.page, messages: ['appendRequest'] });
  await b.put('held');
  await expect.poll(() => tabraft.trace()).toMatch(/ to C is held/);
  expect(await local()).toBeNull();
  await hold.heal();
  await expect.poll(local).toMatchObject({ value: 'yes' });
  await c.untilPaths({ A: 'server', B: 'server' });

  await tabraft.heal();
  await c.untilPaths({ A: 'direct', B: 'direct' });
});

/** A hidden page's own timers fire once a second. Each of the ten steps would take that long if it waited for one. */
async function expectActionsAtFullSpeed({ page }: AppTab): Promise<void> {
  const { ownTimersMs, actionsMs, lateMs } = await page.evaluate(async () => {
    const time = async (count: number, step: () => Promise<unknown>): Promise<number> => {
      const start = performance.now();
      for (let at = 0; at < count; at += 1) await step();
      return performance.now() - start;
    };
    const ownTimers = time(3, () => new Promise((resolve) => setTimeout(resolve, 10)));
    await appActions.run('add');
    const elapsedMs = await time(10, () => appActions.run('add'));
    await appActions.run('tick', 10, 100);
    let late = '';
    for await (const { value } of appCluster.watch({ key: 'late' })) if ((late = value ?? '') !== '') break;
    return { ownTimersMs: await ownTimers, actionsMs: elapsedMs, lateMs: JSON.parse(late) as number[] };
  }, null);
  expect(ownTimersMs).toBeGreaterThan(1500);
  expect(actionsMs).toBeLessThan(5000);
  expect(lateMs).toHaveLength(10);
  expect(Math.min(...lateMs)).toBeGreaterThanOrEqual(0);
  expect(lateMs.toSorted((a, b) => a - b)[5]).toBeLessThan(400);
}

test('hidden tabs keep their relay connections and their leader, write, and run actions at full speed', async ({
  profile,
  site,
}) => {
  const browser = await RealBrowser.launch(LAUNCH.executablePath, profile);
  try {
    const pages: (Page & Driven)[] = [];
    // Tabs of one window hide each other. Pages of different origins have no local link.
    for (const name of ['a', 'b', 'c']) {
      const page = await browser.newPage('about:blank');
      await page.goto(site.url.replace('localhost', `${name}.localhost`));
      await page.evaluate(forceTurn);
      pages.push(page);
    }
    await browser.newPage('about:blank');
    const tabs = await gather(pages);
    await tabs[1]?.untilPaths({ A: 'server', C: 'server' });
    const state = () =>
      Promise.all(
        tabs.map(async (tab) => ({
          visibility: await tab.page.evaluate(() => document.visibilityState),
          paths: Object.values(await tab.paths()),
          ...(await tab.leadership()),
        })),
      );
    await tabs[0]?.untilPaths({ B: 'server', C: 'server' });
    await tabs[2]?.untilPaths({ A: 'server', B: 'server' });
    const before = await state();
    expect(before.map(({ visibility }) => visibility)).toEqual(['hidden', 'hidden', 'hidden']);
    // This outlasts the 15 s after which a silent circuit closes.
    for (let round = 0; round < 36; round += 1) {
      await sleep(500);
      await tabs[round % tabs.length]?.put(`key-${round}`);
      expect(await state()).toEqual(before);
    }
    await addActions(tabs);
    const follower = tabs[before[0]?.leader === 'B' ? 0 : 1];
    if (follower === undefined) throw new Error('no follower');
    await expectActionsAtFullSpeed(follower);
  } finally {
    await browser.close();
  }
});
