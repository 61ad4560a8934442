import { describe, expect, it } from 'vitest';
import { openWith, type Tx } from '../../../../support/sim-actions.ts';
import { visit, visitWith } from '../../../../support/sim-guests.ts';
import { SimTabs } from '../../../../support/sim-tabs.ts';
import { timed } from '../../../../support/sustained-writes.ts';
import { gateCount } from '../../../../support/gate-sample.ts';

const SEEDS = Array.from(
  { length: Number(process.env['FAILOVER_SEEDS'] ?? gateCount(1, 2)) },
  (_, index) => index + 1,
);
const ACTIONS = {
  version: 1,
  actions: {
    async add(tx: Tx): Promise<number> {
      const count = Number((await tx.get('count'))?.value ?? 0) + 1;
      tx.put('count', count);
      return count;
    },
  },
};

/** Opens three members, with a round trip of 150 ms, and guests that are spread over all of them. */
async function openRoom(tabs: SimTabs) {
  const leader = await openWith(tabs, ACTIONS);
  const follower = await openWith(tabs, ACTIONS);
  const other = await openWith(tabs, ACTIONS);
  const members = [leader, follower, other];
  await tabs.sleep(8000);
  const link = await leader.cluster.invite({ read: ['count'], actions: ['add'] });
  const dials = { count: 0 };
  tabs.taps.onDial = () => {
    dials.count += 1;
    return () => undefined;
  };
  const loads = () =>
    Promise.all(members.map(async ({ cluster }) => (await cluster.diagnose()).guests.servedTabs));
  const guests = [];
  while (guests.length < 6 || (await loads()).includes(0)) {
    const opened = await visitWith(tabs, link, ACTIONS);
    guests.push({ ...opened, view: opened.guest.live({ key: 'count' }) });
    await tabs.sleep(1300);
  }
  await tabs.sleep(10_000);
  dials.count = 0;
  return { leader, follower, other, members, guests, dials, loads };
}

function inRoom(
  seed: number,
  work: (tabs: SimTabs, room: Awaited<ReturnType<typeof openRoom>>) => Promise<void>,
) {
  const tabs = new SimTabs({ seed, networkMs: [75, 75] });
  return tabs.time.run(
    openRoom(tabs).then((room) => work(tabs, room)),
    3_600_000,
  );
}

describe.each(SEEDS)('with seed %i', (seed) => {
  it.each([
    ['follower', 2500],
    ['leader', 4000],
  ] as const)('guests’ actions complete after the %s falls asleep, within %i ms', (role, limitMs) =>
    inRoom(seed, async (tabs, room) => {
      room[role].tab.browser.sleep();
      await tabs.sleep(100);
      expect(await timed(tabs, Promise.all(room.guests.map(({ run }) => run('add'))))).toBeLessThan(limitMs);
    }),
  );

  it('guests that only watch see the next write within five seconds', () =>
    inRoom(seed, async (tabs, { leader, follower, guests }) => {
      follower.tab.browser.sleep();
      await Promise.all([leader.cluster.put('count', 1), tabs.sleep(5000)]);
      for (const { view } of guests) expect(view.getSnapshot().entries).toHaveLength(1);
    }));

  it('actions take effect once, and views never go backward, while members pause and return', () =>
    inRoom(seed, async (tabs, { leader, members, guests, dials }) => {
      const results: number[] = [];
      let isBusy = true;
      const callers = guests.map(async ({ run, view }) => {
        const shown: number[] = [];
        view.subscribe(({ entries }) => shown.push(Number(entries[0]?.value ?? 0)));
        while (isBusy) {
          results.push(await run('add'));
          await tabs.sleep(tabs.time.draw([0, 3000]));
        }
        expect(shown).toEqual(shown.toSorted((one, other) => one - other));
      });
      // No pause is long enough to time a connection out, so each move leaves a guest with two.
      for (const { tab } of [...members, ...members]) {
        tab.page.freeze();
        await tabs.sleep(tabs.time.draw([1000, 4000]));
        tab.page.thaw();
        await tabs.sleep(4000);
      }
      isBusy = false;
      await Promise.all(callers);
      expect(dials.count).toBeGreaterThan(0);
      expect(results.toSorted((one, other) => one - other)).toEqual(results.map((_, at) => at + 1));
      expect((await leader.cluster.get('count'))?.value).toBe(results.length);
    }));
});

it('guests stay with a repeatedly slow member, and each dials another member at most once', () =>
  inRoom(1, async (tabs, { follower, guests, dials, loads }) => {
    const before = await loads();
    for (let round = 0; round < 10; round += 1) {
      follower.tab.page.freeze();
      const reads = Promise.all(guests.map(({ guest }) => guest.get('count')));
      await tabs.sleep(1200);
      follower.tab.page.thaw();
      await reads;
      await tabs.sleep(500);
    }
    expect(await loads()).toEqual(before);
    expect(dials.count).toBeGreaterThan(0);
    expect(dials.count).toBeLessThanOrEqual(before[1] ?? 0);
  }));

it('a view opened after the guest is admitted needs its own confirmation', () =>
  inRoom(1, async (tabs, { leader, follower, other, guests }) => {
    for (const { tab } of [leader, other]) {
      follower.tab.browser.blocked.add(tab.browser);
      tab.browser.blocked.add(follower.tab.browser);
    }
    await leader.cluster.put('count', 1);
    const views = guests.map(({ guest }) => guest.live({ key: 'count' }));
    await tabs.sleep(1500);
    const outdated = views.map((view) => view.getSnapshot()).filter(({ entries }) => entries.length === 0);
    expect(new Set(outdated.map(({ stale }) => stale))).toEqual(new Set([true]));
  }));

it('a view opened before the guest is admitted is confirmed on admission', () =>
  inRoom(1, async (tabs, { leader }) => {
    const { guest } = await visit(tabs, await leader.cluster.invite({ read: ['count'] }));
    const view = guest.live({ key: 'count' });
    await guest.ready();
    await tabs.sleep(50);
    expect(view.getSnapshot()).toMatchObject({ loaded: true, stale: false });
  }));
