import { describe, expect, it, vi } from 'vitest';
import { Roster } from '../../../../src/rooms/library/worker/voters/roster.ts';
import { inTabs, keepersIn, votersIn, type OpenTab, type SimTabs } from '../../../support/sim-tabs.ts';

/** Opens two tabs without the option, so that one of them runs the closed copy. */
async function returnAsPerson(tabs: SimTabs, { tab: { browser } }: OpenTab): Promise<void> {
  await Promise.all([0, 1].map(() => tabs.open(tabs.openTab(browser))));
  await tabs.sleep(20_000);
}

describe.each([1, 2, 3])(
  'a keeper’s browser that has left rejoins as an ordinary member (seed %i)',
  (seed) => {
    it.each([0, 5000])('even if its two tabs crashed %i ms before it left', (waitMs) =>
      inTabs(
        async (tabs) => {
          const [person, first, second] = await tabs.gather('aKK');
          for (const { tab } of [first, second]) tab.close();
          const last = await tabs.open(tabs.openTab(first.tab.browser));
          await last.cluster.ready();
          await tabs.sleep(waitMs);
          await last.cluster.leave();
          await returnAsPerson(tabs, last);
          expect([votersIn(person), keepersIn(person)]).toEqual(['A', '']);
        },
        { seed },
      )(),
    );

    it.each(['close', 'closeWithGoodbye'] as const)(
      'even if it had no vote to hand over (its other tab ended with %s)',
      (end) =>
        inTabs(
          async (tabs) => {
            const [person, , first, second] = await tabs.gather('aLKK');
            second.tab[end]();
            await tabs.sleep(1000);
            await first.cluster.leave();
            await returnAsPerson(tabs, first);
            expect([votersIn(person), keepersIn(person)]).toEqual(['B', 'B']);
          },
          { seed },
        )(),
    );
  },
);

it(
  'a keeper remains a keeper if its tab crashes during leave() and its browser is closed',
  inTabs(async (tabs) => {
    const [person, , first, second] = await tabs.gather('aLKK');
    const told = vi.spyOn(Roster.prototype, 'onAnnouncement');
    // The intent arrives, and the request for the removal never does.
    second.tab.stallPorts(60_000, () => true);
    void second.cluster.leave();
    await tabs.until(() => told.mock.calls.some(([, , { wish }]) => wish === 'leave'));
    await tabs.sleep(100);
    told.mockRestore();
    for (const { tab } of [second, first]) tab.crash();
    await tabs.sleep(1000);
    await tabs.open(first.tab);
    await tabs.sleep(1000);
    first.tab.closeWithGoodbye();
    await tabs.sleep(20_000);
    expect(keepersIn(person)).toBe('BCD');
  }),
);

it(
  'the sole voter waits for learners on a slow network if all tabs leave concurrently',
  inTabs(async (tabs) => {
    const all = await tabs.gather('KKab');
    for (const { tab } of all.slice(2)) tab.browser.extraDelayMs = 2500;
    await tabs.sleep(30_000);
    const results = await Promise.allSettled(all.map(({ cluster }) => cluster.leave()));
    expect(results.map(({ status }) => status)).toEqual(all.map(() => 'fulfilled'));
  }),
);
