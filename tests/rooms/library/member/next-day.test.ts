import { describe, expect, it } from 'vitest';
import { inTabs, votersIn, type OpenTab, type SimTabs } from '../../../support/sim-tabs.ts';
import { gateSample } from '../../../support/gate-sample.ts';

const LOCAL = { consistency: 'local' } as const;
const newTab = (tabs: SimTabs, { tab }: OpenTab) => tabs.open(tabs.openTab(tab.browser));
const workersOf = ({ tab }: OpenTab) =>
  tab.browser.locks.query().held.filter((name) => /^tabraft\/(?!page\/)/.test(name)).length;

async function timeOf(tabs: SimTabs, work: Promise<unknown>): Promise<number> {
  const start = tabs.time.now;
  await work;
  return tabs.time.now - start;
}

describe('any two of three browsers can write the next day', () => {
  const cases = [0, 5, 12, 25, 50, 100].flatMap((gapMs) =>
    [0, 1, 2].map((absent) => [gapMs, absent] as const),
  );

  it.each(cases)('after a window’s tabs closed %i ms apart (browser %i absent)', (gapMs, absent) =>
    inTabs(
      async (tabs) => {
        const [ada, bob, cleo, second] = await tabs.gather('abcc');
        cleo.tab.closeWithGoodbye();
        await tabs.sleep(gapMs);
        second.tab.closeWithGoodbye();
        await tabs.sleep(2000);
        await ada.cluster.put('k', 'evening');
        expect(votersIn(ada)).toHaveLength(3);
        for (const { tab } of [bob, ada]) tab.closeWithGoodbye();
        const pair = [ada, bob, cleo].filter((_, at) => at !== absent);
        for (const { cluster } of await Promise.all(pair.map((each) => newTab(tabs, each))))
          expect(await cluster.get('k', { timeoutMs: 10_000 })).toMatchObject({ value: 'evening' });
      },
      { seed: gapMs + absent + 1 },
    )(),
  );
});

it('after four users close their tabs in turn, three of the six possible pairs can write', async () => {
  const writing: string[] = [];
  for (const pair of ['01', '02', '03', '12', '13', '23'])
    await inTabs(async (tabs) => {
      const all = await tabs.gather('abcd');
      for (const { tab } of all) {
        tab.closeWithGoodbye();
        await tabs.sleep(3000);
      }
      const [one] = await Promise.all(
        all.filter((_, at) => pair.includes(`${at}`)).map((each) => newTab(tabs, each)),
      );
      await one?.cluster.put('k', 'v', { timeoutMs: 15_000 }).then(
        () => writing.push(pair),
        () => undefined,
      );
    })();
  expect(writing).toEqual(['12', '13', '23']);
});

it(
  'a browser with many closed replicas runs them in turn until it reaches the voter',
  inTabs(async (tabs) => {
    const all = await tabs.gather('aaaaaaaaaa');
    const [first] = all;
    // No leader removes a closed copy while the tabs close.
    for (const each of all.slice(0, -1)) {
      each.tab.closeWithGoodbye();
      await tabs.sleep(800);
    }
    await all[9].cluster.put('k', 'last');
    all[9].tab.closeWithGoodbye();
    const { cluster } = await tabs.open(first.tab);
    let most = 0;
    await tabs.until(() => {
      most = Math.max(most, workersOf(first));
      return cluster.status.hasQuorum;
    });
    expect(await cluster.get('k')).toMatchObject({ value: 'last' });
    expect(most).toBeLessThan(10);
  }),
);

it(
  'a tab keeps its node’s newest status if an older response arrives after it',
  inTabs(async (tabs) => {
    const [host, { tab, cluster }] = await tabs.gather('ab');
    host.tab.closeWithGoodbye();
    await tabs.sleep(5000);
    // Only the response to the diagnosis is slow.
    const diagnosis = cluster.diagnose();
    tab.portMs = [900, 900];
    await tabs.sleep(3);
    tab.portMs = [0, 2];
    await newTab(tabs, host);
    await diagnosis;
    await tabs.sleep(3000);
    expect(cluster.status.phase).toBe('ready');
  }),
);

describe('the outage status', () => {
  it(
    'is based on another tab’s log if that log is newer',
    inTabs(async (tabs) => {
      const all = await tabs.gather('abcd');
      for (const { tab } of all) {
        tab.closeWithGoodbye();
        await tabs.sleep(3000);
      }
      const ada = await newTab(tabs, all[0]);
      await tabs.sleep(4000);
      expect(ada.cluster.status.outage).toEqual({ cause: 'others-left', missing: ['B', 'C'], needed: 1 });
      const bob = await newTab(tabs, all[1]);
      await tabs.sleep(4000);
      for (const { cluster } of [ada, bob])
        expect(cluster.status.outage).toEqual({ cause: 'others-left', missing: ['C', 'D'], needed: 1 });
      bob.tab.closeWithGoodbye();
      await tabs.sleep(1000);
      expect(ada.cluster.status.outage?.missing).toEqual(['B', 'C']);
    }),
  );

  it(
    'changes from election to leader-unreachable after six timeouts if only the leader link is down',
    inTabs(async (tabs) => {
      const [leader, , { tab, cluster }] = await tabs.gather('abc');
      tab.browser.blocked.add(leader.tab.browser);
      await tabs.until(() => cluster.status.outage?.cause === 'election');
      const overdue = tabs.until(() => cluster.status.outage?.cause !== 'election');
      expect(Math.round((await timeOf(tabs, overdue)) / 100)).toBe(60);
      expect(cluster.status.outage).toEqual({ cause: 'leader-unreachable', missing: ['A'], needed: 0 });
      expect(cluster.status.message).toMatch(/^The other tabs have a leader, but this tab cannot reach it/);
      tab.browser.blocked.clear();
      await cluster.ready();
    }),
  );

  it(
    'asks for a reload if the page cannot start a stand-in',
    inTabs(async (tabs) => {
      const [first, { tab, cluster }] = await tabs.gather('aa');
      tab.isWorkerGone = true;
      first.tab.closeWithGoodbye();
      await tabs.until(() => cluster.status.outage?.cause === 'needs-reload');
      const causes = new Set<unknown>([cluster.status.outage?.cause]);
      cluster.addEventListener('change', ({ status }) => causes.add(status.outage?.cause));
      await tabs.sleep(60_000);
      expect([[...causes], cluster.status.message]).toEqual([
        ['needs-reload'],
        expect.stringContaining('Reload the page.'),
      ]);
      tab.closeWithGoodbye();
      await (await tabs.open(tab)).cluster.put('k', 'v');
    }),
  );
});

describe('a tab without a quorum', () => {
  it(
    'fails local reads instead of showing incomplete data if another tab has claimed its member',
    inTabs(async (tabs) => {
      const [host, guest] = await tabs.gather('ab');
      await guest.cluster.put('k', 'v');
      await tabs.sleep(1000);
      for (const { tab } of [guest, host]) tab.closeWithGoodbye();
      await newTab(tabs, guest);
      const { cluster } = await tabs.open(guest.tab);
      const view = cluster.live({ key: 'k' });
      for (const read of [cluster.get('k', LOCAL), cluster.export(LOCAL)].map((call) =>
        call.catch((error: unknown) => error),
      ))
        expect(await read).toMatchObject({ code: 'no-leader' });
      expect(view.getSnapshot().loaded).toBe(false);
      await newTab(tabs, host);
      expect(await cluster.get('k', LOCAL)).toMatchObject({ value: 'v' });
    }),
  );

  it(
    'takes over a stand-in’s replica, and fails local reads if no replica is left',
    inTabs(async (tabs) => {
      const all = await tabs.gather('abb');
      await all[0].cluster.put('k', 'v');
      await tabs.sleep(1500);
      for (const { tab } of all) tab.closeWithGoodbye();
      for (const expected of [{ value: 'v' }, { value: 'v' }, { code: 'no-leader' }]) {
        const { cluster } = await newTab(tabs, all[1]);
        expect(await cluster.get('k', LOCAL).catch((error: unknown) => error)).toMatchObject(expected);
        await tabs.sleep(3000);
      }
    }),
  );

  it(
    'gets the replica of its browser’s most recently closed tab',
    inTabs(async (tabs) => {
      const [host, ...guests] = await tabs.gather('abbb');
      for (const { tab } of guests.slice(0, 2)) tab.closeWithGoodbye();
      await tabs.sleep(1000);
      await host.cluster.put('k', 'v');
      await tabs.sleep(1500);
      for (const { tab } of [guests[2], host]) tab.closeWithGoodbye();
      expect(await (await newTab(tabs, guests[0])).cluster.get('k', LOCAL)).toMatchObject({ value: 'v' });
    }),
  );
});

it.each(gateSample(1, [1, 2, 3, 4, 5]))(
  'other tabs keep their ephemeral keys when the leader’s tab closes on a slow network (seed %i)',
  (seed) =>
    inTabs(
      async (tabs) => {
        const [leader, ...others] = await tabs.gather('abcd');
        await tabs.sleep(10_000);
        await Promise.all(others.map(({ cluster }, at) => cluster.put(`${at}`, 'here', { ephemeral: true })));
        leader.tab.closeWithGoodbye();
        await tabs.sleep(30_000);
        expect(await others[0].cluster.entries()).toHaveLength(3);
      },
      { seed, networkMs: [200, 400] },
    )(),
);

describe('a handover', () => {
  it.each([400, 800, 1500])('by close() succeeds at a round trip of %i ms', (roundTripMs) =>
    inTabs(
      async (tabs) => {
        tabs.policy = { quorum: 'dynamic' };
        const [host, second, third] = await tabs.gather('abc');
        await tabs.until(() => votersIn(third) === 'ABC');
        await tabs.sleep(10_000);
        await Promise.all([host.cluster.close(), second.cluster.close()]);
        await third.cluster.put('k', 'v', { timeoutMs: 30_000 });
      },
      { networkMs: [0.45 * roundTripMs, 0.5 * roundTripMs] },
    )(),
  );

  it('by the sole voter leaves one of two tabs able to write, unless the page closes mid-write', async () => {
    const stuck: number[] = [];
    for (let afterMs = 0; afterMs <= 320; afterMs += 10)
      await inTabs(
        async (tabs) => {
          tabs.policy = { quorum: 'dynamic' };
          const [host, guest] = await tabs.gather('ab');
          void host.cluster.close();
          await tabs.sleep(afterMs);
          host.tab.closeWithGoodbye();
          const writes = ({ cluster }: OpenTab) => cluster.put('k', 'v').then(Boolean, () => false);
          if (await writes(guest)) return;
          guest.tab.closeWithGoodbye();
          if (!(await writes(await newTab(tabs, host)))) stuck.push(afterMs);
        },
        { networkMs: [50, 50] },
      )();
    // A joint configuration would be exposed for 150 ms.
    expect(stuck.length).toBeLessThanOrEqual(1);
  });

  it.each(
    (['fixed', 'dynamic'] as const).flatMap((quorum) =>
      ['aa', 'ab', 'abc', 'aabc', 'abcdef'].map((letters) => [letters, quorum] as const),
    ),
  )(
    'lets all tabs of browsers %s leave a %s quorum concurrently, and one of them keeps the data',
    (letters, quorum) =>
      inTabs(async (tabs) => {
        tabs.policy = { quorum };
        const all: OpenTab[] = await tabs.gather(letters);
        await all[0]?.cluster.put('k', 'v');
        const leaving = all.map(({ cluster }) =>
          tabs.sleep(tabs.time.draw([0, 40])).then(() => cluster.leave()),
        );
        expect(await timeOf(tabs, Promise.all(leaving))).toBeLessThan(1500);
        const keepers = all.filter(({ tab }) => tab.browser.storage.members.length > 0);
        expect(new Set(keepers.flatMap(({ tab }) => tab.browser.storage.members)).size).toBe(1);
        const { cluster } = await newTab(tabs, keepers[0] ?? expect.unreachable());
        expect(await cluster.get('k')).toMatchObject({ value: 'v' });
      })(),
  );

  it.each([
    ['resolves if another member leaves at the same time', [0, 1], undefined],
    ['throws if it would leave an absent member without a quorum', [0], 'not-handed-over'],
  ])('by the last leave() %s', (_, leaving, code) =>
    inTabs(async (tabs) => {
      tabs.policy = { quorum: 'dynamic' };
      const all: OpenTab[] = await tabs.gather('abc');
      for (const [at, { cluster }] of all.entries()) if (!leaving.includes(at)) await cluster.close();
      const results = all
        .filter((_, at) => leaving.includes(at))
        .map(({ cluster }) => cluster.leave().catch((error: unknown) => (error as { code: string }).code));
      expect(await Promise.all(results)).toEqual(leaving.map(() => code));
    })(),
  );

  it(
    'lets two voters leave concurrently just after the third stops responding',
    inTabs(async (tabs) => {
      const [a, b, c] = await tabs.gather('abc');
      c.tab.crash();
      await tabs.sleep(1500);
      await Promise.all([a.cluster.leave(), b.cluster.leave()]);
      // They could hand nothing over, so the third needs them back.
      const returned = await tabs.open(c.tab);
      await tabs.until(() => returned.cluster.status.outage?.cause === 'others-left');
      expect(votersIn(returned)).toBe('ABC');
      for (const { tab } of [a, b]) await tabs.open(tab);
      await returned.cluster.put('dish', 'Salad', { timeoutMs: 30_000 });
    }),
  );

  it(
    'by leave() does not wait for a closed tab of the same browser',
    inTabs(async (tabs) => {
      const [first, second] = await tabs.gather('aa');
      second.tab.closeWithGoodbye();
      await tabs.sleep(500);
      expect(await timeOf(tabs, first.cluster.leave())).toBeLessThan(1000);
    }),
  );
});
