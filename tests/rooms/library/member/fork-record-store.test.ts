import { expect, it } from 'vitest';
import { inTabs, type OpenTab, type SimTabs } from '../../../support/sim-tabs.ts';

const SAVED_MS = 130_000;

/** Ada's profile was reverted, and each of the two has a write that the other lacks. Both report the fork. */
async function fork(tabs: SimTabs) {
  const [first, other] = await tabs.gather('ab');
  await tabs.sleep(1000);
  first.tab.closeWithGoodbye();
  const backup = first.tab.browser.backUp();
  await tabs.open(first.tab);
  await other.cluster.put('1', 'x');
  await tabs.sleep(1000);
  for (const { tab } of [first, other]) tab.closeWithGoodbye();
  const laptop = tabs.openTab();
  laptop.browser.restore(backup);
  const ada = await tabs.open(laptop);
  await ada.cluster.put('2', 'x');
  const bob = await tabs.open(other.tab);
  await tabs.sleep(SAVED_MS);
  expect([ada, bob].map(isForked)).toEqual([true, true]);
  return { ada, bob };
}

/** Only Ada is open, and her report can be dismissed. */
async function closedFork(tabs: SimTabs) {
  const { ada, bob } = await fork(tabs);
  bob.tab.closeWithGoodbye();
  await tabs.sleep(20_000);
  expect(ada.cluster.status.advice).toBe('dismiss-fork');
  return ada;
}

const isForked = ({ cluster }: OpenTab) => cluster.status.isForked;

function kill({ tab }: OpenTab, lostMs = 15_000): void {
  tab.crash();
  tab.browser.onKilled(lostMs);
}

it.each([
  ['dismissFork()', ({ cluster }: OpenTab) => cluster.dismissFork()],
  ['startAnew()', ({ cluster }: OpenTab) => cluster.startAnew({ successor: 'ignore' })],
])('a fork stays dismissed if the browser crashes as soon as %s has resolved', (_, dismiss) =>
  inTabs(async (tabs) => {
    const ada = await closedFork(tabs);
    await dismiss(ada);
    kill(ada);
    expect(isForked(await tabs.open(ada.tab))).toBe(false);
  })(),
);

it(
  'the report of a resolved fork does not return to either browser after both have crashed',
  inTabs(async (tabs) => {
    const { ada, bob } = await fork(tabs);
    await bob.cluster.startAnew({ successor: 'force' });
    await tabs.sleep(10_000);
    for (const each of [ada, bob]) kill(each, 60_000);
    const reopened = await tabs.open(ada.tab);
    expect(isForked(reopened)).toBe(false);
    reopened.tab.closeWithGoodbye();
    await tabs.sleep(1000);
    expect(isForked(await tabs.open(bob.tab))).toBe(false);
  }),
);

it(
  'a report survives a crash that undoes it in Web Storage, until its week is over',
  inTabs(async (tabs) => {
    const ada = await closedFork(tabs);
    const forget = () => {
      const { localStorage } = ada.tab.browser;
      for (const key of Array.from(localStorage.keys())) if (key.includes('/fork')) localStorage.delete(key);
    };
    ada.tab.crash();
    forget();
    expect(isForked(await tabs.open(ada.tab))).toBe(true);
    ada.tab.crash();
    ada.tab.browser.epochMs += 7 * 24 * 3_600_000;
    forget();
    expect(isForked(await tabs.open(ada.tab))).toBe(false);
  }),
);

it(
  'a dismissal that a full disk refuses is unknown, and the next call stores it',
  inTabs(async (tabs) => {
    const ada = await closedFork(tabs);
    const { storage } = ada.tab.browser;
    storage.quotaBytes = 0;
    await expect(ada.cluster.dismissFork()).rejects.toMatchObject({ code: 'too-large', outcome: 'unknown' });
    storage.quotaBytes = Infinity;
    await ada.cluster.dismissFork();
    kill(ada);
    expect(isForked(await tabs.open(ada.tab))).toBe(false);
  }),
);
