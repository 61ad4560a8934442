import { describe, expect, it, vi } from 'vitest';
import { partsOf } from '../../../sim/workload/tab-parts.ts';
import { inTabs, type OpenTab, type SimTabs } from '../../../support/sim-tabs.ts';

const HOUR = 3_600_000;
const FAR = { networkMs: [80, 120] } as const;

/** Three ready tabs whose dates are hours apart. A loop checks that no tab's time runs backwards. */
async function openApart(tabs: SimTabs): Promise<[OpenTab, OpenTab, OpenTab]> {
  const all: OpenTab[] = [];
  for (const hours of [0, 7, -3]) {
    const tab = tabs.openTab();
    tab.browser.epochMs += hours * HOUR;
    const opened = await tabs.open(tab);
    let last = 0;
    const check = () => {
      expect(opened.cluster.now()).toBeGreaterThanOrEqual(last);
      last = opened.cluster.now();
      tab.page.after(37, check);
    };
    check();
    await opened.cluster.ready();
    all.push(opened);
    expect(spreadOf(all)).toBeLessThan(100);
  }
  await tabs.sleep(5000);
  return all as [OpenTab, OpenTab, OpenTab];
}

function spreadOf(all: readonly OpenTab[]): number {
  const times = all.map(({ cluster }) => cluster.now());
  return Math.max(...times) - Math.min(...times);
}

describe('now()', () => {
  it(
    'follows the creator’s clock in all tabs, even after a leader change, and writes no entry',
    inTabs(async (tabs) => {
      const [a, b, c] = await openApart(tabs);
      const lastIndex = async () => (await b.cluster.diagnose()).node?.lastIndex;
      const before = await lastIndex();
      await tabs.sleep(60_000);
      const date = Math.floor(a.tab.browser.dateMs);
      expect([a.cluster.now(), await lastIndex()]).toEqual([date, before]);
      a.tab.close();
      await tabs.sleep(30_000);
      for (const { cluster } of [b, c])
        expect(Math.abs(cluster.now() - a.tab.browser.dateMs)).toBeLessThan(50);
    }, FAR),
  );

  it.each([0, 1])('includes the time that tab %i spent asleep', (at) =>
    inTabs(async (tabs) => {
      const all = await openApart(tabs);
      all[at]?.tab.browser.sleep();
      await tabs.sleep(90_000);
      all[at]?.tab.browser.wake();
      await tabs.sleep(1100);
      expect(spreadOf(all)).toBeLessThan(100);
    }, FAR)(),
  );

  it.each([
    [0, 2],
    [0, -2],
    [1, 2],
    [1, -2],
  ])('ignores a shift of tab %i’s system clock by %i hours, even after a reload', (at, hours) =>
    inTabs(async (tabs) => {
      const all = await openApart(tabs);
      const { tab } = all[at === 0 ? 0 : 1];
      const offsetOf = ({ cluster }: OpenTab) => cluster.now() - tabs.time.now;
      const before = offsetOf(all[2]);
      tab.browser.epochMs += hours * HOUR;
      await tabs.sleep(25_000);
      for (const each of all) expect(Math.abs(offsetOf(each) - before)).toBeLessThan(100);
      tab.crash();
      tab.browser.isOffline = true;
      expect(Math.abs(offsetOf(await tabs.open(tab)) - before)).toBeLessThan(100);
    }, FAR)(),
  );

  it(
    'makes three requests per minute from a follower, and leaves no timer after `close`',
    inTabs(
      async (tabs) => {
        const [, { tab, cluster }] = await tabs.openThree();
        await tabs.sleep(10_000);
        const transmit = vi.spyOn(partsOf(cluster).topics, 'transmit');
        await tabs.sleep(60_000);
        expect(transmit).toHaveBeenCalledTimes(3);
        await cluster.close();
        await tabs.sleep(5000);
        const after = vi.spyOn(tab.page, 'after');
        await tabs.sleep(60_000);
        expect(after).not.toHaveBeenCalled();
      },
      { networkMs: [10, 10] },
    ),
  );

  it(
    'immediately includes the time that a lone tab spent asleep',
    inTabs(async (tabs) => {
      const { tab, cluster } = await tabs.open();
      tab.browser.sleep();
      await tabs.sleep(90_000);
      tab.browser.wake();
      expect(cluster.now()).toBe(Math.floor(tab.browser.dateMs));
    }),
  );

  describe('in a lone tab whose system clock is set back by 26 days', () => {
    const BACK = 26 * 24 * HOUR;

    async function setBack(tabs: SimTabs) {
      const opened = await tabs.open();
      await opened.cluster.ready();
      const before = opened.cluster.now() - tabs.time.now;
      opened.tab.browser.epochMs -= BACK;
      await tabs.sleep(45_000);
      const errorOf = ({ cluster }: OpenTab) => Math.abs(cluster.now() - tabs.time.now - before);
      return { ...opened, errorOf };
    }

    it.each([0, -60_000])('ignores a later clock correction that is off by %i ms', (offMs) =>
      inTabs(async (tabs) => {
        const opened = await setBack(tabs);
        opened.tab.browser.epochMs += BACK + offMs;
        expect(opened.errorOf(opened)).toBeLessThan(5);
      })(),
    );

    it(
      'ignores a correction of the day, and then one of the hour',
      inTabs(async (tabs) => {
        const opened = await setBack(tabs);
        for (const stepMs of [BACK - 5 * HOUR, 5 * HOUR]) {
          opened.tab.browser.epochMs += stepMs;
          await tabs.sleep(30_000);
          expect(opened.errorOf(opened)).toBeLessThan(5);
        }
      }),
    );

    it.each(['before', 'after'])('ignores a correction %s a page reload', (when) =>
      inTabs(async (tabs) => {
        const { tab, errorOf } = await setBack(tabs);
        tab.crash();
        if (when === 'before') tab.browser.epochMs += BACK;
        const opened = await tabs.open(tab);
        if (when === 'after') tab.browser.epochMs += BACK;
        expect(errorOf(opened)).toBeLessThan(5);
      })(),
    );

    it.each([0, BACK])('includes a sleep during which the system clock is set forward by %i ms', (gainedMs) =>
      inTabs(async (tabs) => {
        const opened = await setBack(tabs);
        opened.tab.browser.sleep();
        await tabs.sleep(90_000);
        opened.tab.browser.epochMs += gainedMs;
        opened.tab.browser.wake();
        expect(opened.errorOf(opened)).toBeLessThan(5);
      })(),
    );
  });

  it(
    'does not go backward on a reload long after the system clock was permanently set back',
    inTabs(async (tabs) => {
      const { tab, cluster } = await tabs.open();
      await cluster.ready();
      tab.browser.epochMs -= 120_000;
      await tabs.sleep(300_000);
      const before = cluster.now();
      tab.crash();
      expect((await tabs.open(tab)).cluster.now()).toBeGreaterThanOrEqual(before);
    }),
  );

  it(
    'runs at half speed in a tab that is ahead of the cluster time',
    inTabs(async (tabs) => {
      const [a, { tab }] = await openApart(tabs);
      tab.crash();
      tab.browser.epochMs += 10_000;
      const b = await tabs.open(tab);
      expect(spreadOf([a, b])).toBeGreaterThan(9900);
      await tabs.sleep(10_000);
      expect(spreadOf([a, b])).toSatisfy((ms: number) => ms > 4900 && ms < 5100);
      await tabs.sleep(11_000);
      expect(spreadOf([a, b])).toBeLessThan(100);
    }, FAR),
  );

  it.each([
    ['waits for another member’s time', 5000, 0],
    ['falls back to its system clock if no member responds', 60_000, HOUR],
  ])('in a new browser %s, before `ready` resolves', (_, lostMs, aheadMs) =>
    inTabs(async (tabs) => {
      const a = await tabs.open();
      const { topics } = partsOf(a.cluster);
      const transmit = topics.transmit.bind(topics);
      topics.transmit = () => undefined;
      void tabs.sleep(lostMs).then(() => (topics.transmit = transmit));
      const tab = tabs.openTab();
      tab.browser.epochMs = a.tab.browser.epochMs + HOUR;
      const { cluster } = await tabs.open(tab);
      await tabs.until(() => cluster.status.hasQuorum);
      expect([cluster.status.phase, cluster.now()]).toEqual(['joining', 0]);
      await cluster.ready();
      expect(Math.abs(cluster.now() - a.cluster.now() - aheadMs)).toBeLessThan(20);
    })(),
  );

  it(
    'uses the leader’s clock in a cluster created by an earlier release',
    inTabs(async (tabs) => {
      const { tab, cluster: first } = await tabs.open();
      await first.ready();
      tab.crash();
      for (const key of tab.browser.localStorage.keys())
        if (key.endsWith('/clock')) tab.browser.localStorage.delete(key);
      const { cluster } = await tabs.open(tab);
      await cluster.ready();
      expect(cluster.now()).toBe(Math.floor(tab.browser.dateMs));
    }),
  );
});

it(
  'self.id identifies a browser within a cluster, and it and the time survive a reload and `startAnew`',
  inTabs(async (tabs) => {
    const [a, b, c] = await openApart(tabs);
    const sibling = await tabs.open(tabs.openTab(b.tab.browser));
    const other = await b.tab.createCluster({ app: 'test' });
    const { id } = b.cluster.self;
    expect([sibling, a, c, { cluster: other }].map(({ cluster }) => cluster.self.id === id)).toEqual([
      true,
      false,
      false,
      false,
    ]);
    for (const { tab } of [sibling, a, c]) tab.close();
    await tabs.until(() => b.cluster.status.outage?.cause === 'others-left');
    await b.cluster.startAnew();
    b.tab.crash();
    const { cluster } = await tabs.open(b.tab);
    expect(cluster.self.id).toBe(id);
    expect(Math.abs(cluster.now() - a.tab.browser.dateMs)).toBeLessThan(100);
  }),
);

it(
  'two tabs of a new browser that open a cluster concurrently get the same self.id',
  inTabs(async (tabs) => {
    await tabs.open();
    const first = tabs.openTab();
    const [one, other] = await Promise.all([tabs.open(first), tabs.open(tabs.openTab(first.browser))]);
    expect(one.cluster.self.id).toBe(other.cluster.self.id);
  }),
);

it(
  'now() ignores a time response if the tab slept while it was in flight',
  inTabs(async (tabs) => {
    const all = await openApart(tabs);
    const { tab, cluster } = all[1];
    const { topics, sharedClock } = partsOf(cluster);
    const receive = vi.spyOn(topics, 'receive').mockReturnValue();
    sharedClock.ask();
    await tabs.until(() => receive.mock.calls.length > 0);
    const [[page, response]] = receive.mock.calls as [Parameters<typeof topics.receive>];
    receive.mockRestore();
    tab.browser.sleep();
    await tabs.sleep(3000);
    tab.browser.wake();
    topics.receive(page, response);
    // The old response would make the tab sure of a time that is three seconds behind, until the next response.
    expect([response.topic, sharedClock.isSure]).toEqual(['clock', false]);
    await tabs.sleep(400);
    expect(spreadOf(all)).toBeLessThan(100);
  }, FAR),
);
