import { setImmediate } from 'node:timers/promises';
import { afterEach, describe, expect, it, vi } from 'vitest';
import { ForkRecordStore } from '../../../../src/rooms/library/member/fork-record-store.ts';
import { Lineage } from '../../../../src/rooms/library/successors/lineage.ts';
import { hintStorage } from '../../../../src/rooms/simulated-browser/device/browser.ts';
import { inTabs, type OpenTab, type SimTabs } from '../../../support/sim-tabs.ts';
import { fakeRecords } from './fake-records.ts';

/** After this time, a crash no longer undoes a write to Web Storage. */
const SAVED_MS = 130_000;

afterEach(() => vi.restoreAllMocks());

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

it(
  'a closed replica is not reported again after a dismissal and a crash',
  inTabs(async (tabs) => {
    const { ada, bob } = await fork(tabs);
    for (const { tab } of [ada, bob]) tab.closeWithGoodbye();
    const profile = ada.tab.browser.backUp();
    const laptop = tabs.openTab();
    laptop.browser.restore({
      ...profile,
      disks: new Map([...profile.disks, ...bob.tab.browser.backUp().disks]),
      records: new Map([...profile.records].filter(([key]) => !key.endsWith('/fork'))),
      localStorage: new Map([...profile.localStorage].filter(([key]) => !key.includes('/fork'))),
    });
    const first = await tabs.open(laptop);
    await tabs.sleep(40_000);
    expect(first.cluster.status.advice).toBe('dismiss-fork');
    await first.cluster.dismissFork();
    kill(first, 60_000);
    const reopened = await tabs.open(laptop);
    await tabs.sleep(40_000);
    expect(isForked(reopened)).toBe(false);
  }),
);

it.each([
  [
    'a second startAnew()',
    ({ cluster }: OpenTab) =>
      expect(cluster.startAnew({ successor: 'ignore' })).rejects.toThrow('already been dismissed'),
  ],
  ['the tab’s next change', ({ cluster }: OpenTab) => cluster.put('3', 'x')],
  ['close()', ({ cluster }: OpenTab) => cluster.close()],
])('a dismissal that a full disk has refused is stored by %s', (name, retry) =>
  inTabs(async (tabs) => {
    const ada = await closedFork(tabs);
    const { storage } = ada.tab.browser;
    storage.quotaBytes = 0;
    await expect(ada.cluster.startAnew({ successor: 'ignore' })).rejects.toMatchObject({
      outcome: 'unknown',
    });
    storage.quotaBytes = Infinity;
    await retry(ada);
    if (name === 'the tab’s next change') await tabs.sleep(1000);
    kill(ada);
    expect(isForked(await tabs.open(ada.tab))).toBe(false);
  })(),
);

it(
  'dismissFork() does nothing on a full disk if a report of 2.0.0 has expired',
  inTabs(async (tabs) => {
    const { tab } = await closedFork(tabs);
    tab.crash();
    tab.browser.storage.records.clear();
    tab.browser.epochMs += 30 * 24 * 3_600_000;
    tab.browser.storage.quotaBytes = 0;
    const { cluster } = await tabs.open(tab);
    await expect(cluster.dismissFork()).resolves.toBeUndefined();
  }),
);

it.each([
  [Infinity, 'resolved'],
  [0, 'unknown'],
])('a dismissal has not failed if its tab closes during the write (quota: %d)', (quotaBytes, expected) =>
  inTabs(async (tabs) => {
    const ada = await closedFork(tabs);
    Object.assign(ada.tab.browser.storage, { diskMs: [50, 60], quotaBytes });
    const outcome = ada.cluster.dismissFork().then(
      () => 'resolved',
      (error: unknown) => (error as { outcome: string }).outcome,
    );
    await tabs.sleep(10);
    await ada.cluster.close();
    expect(await outcome).toBe(expected);
  })(),
);

it.each(['close()', 'a page that unloads'])('%s closes the store', (how) =>
  inTabs(async (tabs) => {
    const [ada] = await tabs.gather('a');
    const closing = vi.spyOn(ForkRecordStore.prototype, 'close');
    if (how === 'close()') await ada.cluster.close();
    else ada.tab.closeWithGoodbye();
    expect(closing).toHaveBeenCalled();
  })(),
);

describe('the store', () => {
  function inBrowser() {
    const records = fakeRecords();
    const clock = { deviceNow: () => 1e12 } as never;
    const openTab = () => {
      const lineage = new Lineage({ clock, browserStorage: hintStorage(new Map()) }, 'room');
      return { lineage, store: new ForkRecordStore({ clock, records }, 'room', lineage) };
    };
    const restored = async () => {
      const { lineage, store } = openTab();
      await store.restore();
      return lineage;
    };
    return { records, openTab, restored };
  }

  it('keeps the latest record, and the reported replicas of all tabs', async () => {
    const { openTab, restored } = inBrowser();
    const late = openTab();
    const early = openTab();
    late.lineage.reportClosedCopy('a');
    late.lineage.reportFork('restored-backup');
    early.lineage.reportClosedCopy('b');
    for (const { store } of [late, early]) await store.save();
    const lineage = await restored();
    expect(lineage.record).toEqual(late.lineage.record);
    expect([...lineage.reportedCopies]).toEqual(['a', 'b']);
  });

  it('stores a replica that is reported without a new stamp', async () => {
    const { openTab, restored } = inBrowser();
    const { lineage, store } = openTab();
    lineage.markReported('a');
    await store.save();
    expect([...(await restored()).reportedCopies]).toEqual(['a']);
  });

  it('stores a change that comes during a write, and then writes no more', async () => {
    const { records, openTab, restored } = inBrowser();
    const update = vi.spyOn(records, 'update');
    const { lineage, store } = openTab();
    lineage.reportFork('started-anew');
    store.onChange();
    lineage.endFork();
    store.onChange();
    expect(update).toHaveBeenCalledOnce();
    await setImmediate();
    expect((await restored()).hasEndedFork).toBe(true);
    const next = openTab().store;
    await next.restore();
    await Promise.all([store.close(), next.close()]);
    expect(update).toHaveBeenCalledTimes(2);
  });

  it('writes nothing after it has closed, because the room may be erased', async () => {
    const { records, openTab } = inBrowser();
    const { lineage, store } = openTab();
    await store.close();
    lineage.endFork();
    store.onChange();
    await store.close();
    await expect(store.save()).rejects.toMatchObject({ code: 'not-running', outcome: 'unknown' });
    expect(await records.read('fork', ['room'])).toEqual([undefined]);
  });

  it('acknowledges a dismissal that its closing stores', async () => {
    const { openTab, restored } = inBrowser();
    const { lineage, store } = openTab();
    lineage.endFork();
    await Promise.all([store.close(), store.save()]);
    expect((await restored()).hasEndedFork).toBe(true);
  });

  it('ignores an unreadable record', async () => {
    const { records, restored } = inBrowser();
    vi.spyOn(records, 'read').mockRejectedValue(new Error('Unreadable.'));
    expect((await restored()).isForked).toBe(false);
  });
});
