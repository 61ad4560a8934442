import { describe, expect, it, vi } from 'vitest';
import { withActions, type ActionScope } from '../../../../src/rooms/library/actions/index.ts';
import { CLOCK_TOPIC } from '../../../../src/rooms/library/topics/shared-clock.ts';
import { partsOf } from '../../../sim/workload/tab-parts.ts';
import { inTabs, type OpenTab, type SimTabs } from '../../../support/sim-tabs.ts';

const HOUR_MS = 3_600_000;
const ACTIONS = {
  start: (tx: ActionScope<string>) => tx.schedule('end', { action: 'end', at: tx.now + HOUR_MS }),
  end: (tx: ActionScope<string>) => tx.put('auction', 'closed'),
};

/** Returns a function that says how far a tab's estimate has moved from the room's present time. */
function noteTime(tabs: SimTabs, { cluster }: OpenTab): (opened: OpenTab) => number {
  const offsetMs = cluster.now() - tabs.time.now;
  return (opened) => Math.abs(partsOf(opened.cluster).sharedClock.estimate() - tabs.time.now - offsetMs);
}

/** Checks each tab's time again and again, because a timer would fire in a single wrong moment. */
async function expectSteady(tabs: SimTabs, all: readonly OpenTab[], movedMs: (opened: OpenTab) => number) {
  for (let waitedMs = 0; waitedMs < 45_000; waitedMs += 100) {
    await tabs.sleep(100);
    expect(Math.max(...all.map(movedMs))).toBeLessThan(100);
  }
}

function copyOf(tabs: SimTabs, { tab: { browser } }: OpenTab, hours: number) {
  const tab = tabs.openTab();
  tab.browser.restore(browser.backUp());
  tab.browser.epochMs = browser.epochMs + hours * HOUR_MS;
  return tab;
}

describe('a room’s clock stays steady', () => {
  it.each([
    ['ABC', 0, 2],
    ['ABC', 0, -2],
    ['ABC', 1, 2],
    ['AB', 0, 2],
    ['AB', 0, -2],
    ['AB', 1, 2],
    ['AKB', 1, 2],
  ] as const)(
    'in browsers %s, when a clone of tab %i opens with a system clock that is off by %i hours',
    (letters, at, hours) =>
      inTabs(async (tabs) => {
        const all: OpenTab[] = await tabs.gather(letters);
        const [first, second] = all as [OpenTab, OpenTab];
        const movedMs = noteTime(tabs, first);
        const tab = copyOf(tabs, at === 0 ? first : second, hours);
        await withActions(first.cluster, { version: 1, actions: ACTIONS }).run('start');
        const copy = await tabs.open(tab, letters[at] === 'K');
        await expectSteady(tabs, all, movedMs);
        expect([await first.cluster.get('auction'), movedMs(copy) < 100]).toEqual([null, true]);
      })(),
  );

  // The seed decides whether the copy's page tells its time before a follower's node has set it apart.
  it.each(['ABC', 'AB'].flatMap((letters) => [1, 2, 3, 4].map((seed) => [letters, seed] as const)))(
    'in browsers %s, when a clone of the leader has been offline for a minute (seed %i)',
    (letters, seed) =>
      inTabs(
        async (tabs) => {
          const all: OpenTab[] = await tabs.gather(letters);
          const [leader] = all as [OpenTab];
          const movedMs = noteTime(tabs, leader);
          const tab = copyOf(tabs, leader, 2);
          tab.browser.isOffline = true;
          const copy = await tabs.open(tab);
          // A copy of the only voter can write, and so begins a fork.
          if (letters === 'AB') await copy.cluster.put('side', 'copy');
          await leader.cluster.put('side', 'original');
          await tabs.sleep(60_000);
          tab.browser.isOffline = false;
          await expectSteady(tabs, all, movedMs);
        },
        { seed },
      )(),
  );

  it.each([
    ['AB', 0, 2],
    ['AB', 0, -2],
    ['AK', 1, 2],
  ] as const)(
    'in browsers %s, when its sole voter, tab %i, is restored with a clock that is off by %i hours',
    (letters, at, hours) =>
      inTabs(async (tabs) => {
        const all = await tabs.gather(letters);
        const [voter, other] = at === 0 ? all : [all[1], all[0]];
        const movedMs = noteTime(tabs, other);
        voter.tab.close();
        const restored = await tabs.open(copyOf(tabs, voter, hours), letters[at] === 'K');
        await expectSteady(tabs, [other], movedMs);
        expect([restored.cluster.status.role, movedMs(restored) < 100]).toEqual(['leader', true]);
      })(),
  );

  it.each([3_600_000, 55_000])(
    'when its sole voter sleeps for a minute and its system clock is set back by %i ms',
    (backMs) =>
      inTabs(async (tabs) => {
        const [voter, other] = await tabs.gather('AB');
        const { browser } = voter.tab;
        const movedMs = noteTime(tabs, other);
        browser.sleep();
        await tabs.sleep(60_000);
        browser.epochMs -= backMs;
        browser.isOffline = true;
        browser.wake();
        await tabs.sleep(3000);
        browser.isOffline = false;
        await expectSteady(tabs, [other], movedMs);
        expect(movedMs(voter)).toBeLessThan(100);
      })(),
  );
});

it(
  'tabs that open together with only estimated times adopt the leader’s time immediately',
  inTabs(async (tabs) => {
    const [voter, other] = await tabs.gather('AB');
    const movedMs = noteTime(tabs, voter);
    for (const { tab } of [voter, other]) tab.crash();
    other.tab.browser.epochMs -= HOUR_MS;
    const all = await Promise.all([tabs.open(other.tab), tabs.open(voter.tab)]);
    await tabs.sleep(3000);
    await expectSteady(tabs, all, movedMs);
  }),
);

it(
  'a sole voter’s estimated time becomes the cluster time after 20 seconds without peers',
  inTabs(async (tabs) => {
    const [voter, other] = await tabs.gather('AB');
    other.tab.browser.isOffline = true;
    voter.tab.crash();
    voter.tab.browser.epochMs += HOUR_MS;
    const movedMs = noteTime(tabs, await tabs.open(voter.tab));
    await tabs.sleep(21_000);
    other.tab.browser.isOffline = false;
    await tabs.sleep(25_000);
    expect(movedMs(other)).toBeLessThan(100);
  }),
);

it(
  'a follower with an estimated time queries only the leader',
  inTabs(async (tabs) => {
    const [, keeper, follower] = await tabs.gather('AKB');
    await tabs.until(() => keeper.cluster.status.role === 'leader');
    await tabs.sleep(1000);
    const { topics, sharedClock } = partsOf(follower.cluster);
    const transmit = vi.spyOn(topics, 'transmit');
    follower.tab.browser.epochMs -= HOUR_MS;
    sharedClock.estimate();
    expect(transmit.mock.calls.map(([page]) => page)).toEqual([partsOf(keeper.cluster).topics.page]);
  }),
);

describe('a new member that is elected before it has the time', () => {
  /** The keeper takes over the leadership, and its clock is two hours ahead. */
  async function electKeeper(tabs: SimTabs, silentMs: number) {
    const [creator] = await tabs.gather('A');
    const movedMs = noteTime(tabs, creator);
    await withActions(creator.cluster, { version: 1, actions: ACTIONS }).run('start');
    const { topics } = partsOf(creator.cluster);
    const transmit = topics.transmit.bind(topics);
    const lossy = vi.spyOn(topics, 'transmit').mockImplementation((page, message) => {
      if (message.topic !== CLOCK_TOPIC) transmit(page, message);
    });
    const tab = tabs.openTab();
    tab.browser.epochMs = creator.tab.browser.epochMs + 2 * HOUR_MS;
    const keeper = await tabs.open(tab, true);
    withActions(keeper.cluster, { version: 1, actions: ACTIONS });
    await tabs.until(() => keeper.cluster.status.role === 'leader');
    await tabs.sleep(silentMs);
    return { creator, keeper, movedMs, endSilence: () => lossy.mockRestore() };
  }

  it(
    'waits for the time instead of using its system clock',
    inTabs(async (tabs) => {
      const { creator, keeper, movedMs, endSilence } = await electKeeper(tabs, 1000);
      expect(keeper.cluster.now()).toBe(0);
      endSilence();
      await keeper.cluster.ready();
      await expectSteady(tabs, [creator, keeper], movedMs);
      expect(await creator.cluster.get('auction')).toBeNull();
    }),
  );

  it(
    'uses its system clock if no tab has answered for 2.5 seconds',
    inTabs(async (tabs) => {
      const { keeper } = await electKeeper(tabs, 2700);
      expect(keeper.cluster.status.phase).toBe('ready');
    }),
  );
});

it(
  'a member that leads alone uses its system clock at once if it has lost the stored time',
  inTabs(async (tabs) => {
    const [{ tab }] = await tabs.gather('A');
    tab.crash();
    tab.browser.localStorage.clear();
    const from = tabs.time.now;
    await (await tabs.open(tab)).cluster.ready();
    expect(tabs.time.now - from).toBeLessThan(1000);
  }),
);
