import { afterEach, describe, expect, it, vi } from 'vitest';
import { withActions } from '../../../../../src/rooms/library/actions/index.ts';
import { APP_DEFAULTS } from '../../../../../src/shared/config/node-config.ts';
import { LinkTable } from '../../../../../src/node/network/links.ts';
import { Disk } from '../../../../../src/node/driver/disk.ts';
import { COUNTER } from '../../../../support/counter-action.ts';
import type { Holder } from '../../../../support/lock-holder.ts';
import {
  hang,
  hold,
  isQuiescent,
  replicaOf,
  restsWithin,
  timeUntil,
  untilResting,
} from '../../../../support/resting-room.ts';
import { visit } from '../../../../support/sim-guests.ts';
import { inTabs, votersIn, SimTabs, type OpenTab } from '../../../../support/sim-tabs.ts';

const FAST = { networkMs: [2, 2], diskMs: [1, 1], portMs: [0, 0] } as const;
/** A fault comes this long after the rest has begun: just after a round, in the middle of one, and just before the pongs. */
const MOMENTS_MS = [5050, 6200, 7480];

afterEach(() => void vi.restoreAllMocks());

function changesOf(all: readonly OpenTab[]): unknown[] {
  const changes: unknown[] = [];
  for (const { cluster } of all) cluster.addEventListener('change', () => changes.push(cluster.status));
  return changes;
}

describe('an idle room', () => {
  it.each(['a', 'aaa', 'ab', 'abc', 'abcde', 'Kab'])(
    'of browsers %s writes nothing, sends only pings, and keeps its locks, presence and status',
    (letters) =>
      inTabs(async (tabs) => {
        const all: OpenTab[] = await tabs.gather(letters);
        const [first] = all as [OpenTab];
        const holders = await Promise.all(all.map((each, at) => hold(each, `job ${at}`)));
        for (const { cluster } of all) await cluster.presence('people').set('here');
        for (const { cluster } of all) await withActions(cluster, COUNTER).run('add', 'count');
        const { guest } = await visit(tabs, await first.cluster.invite({ read: ['count'] }));
        const view = guest.live({ key: 'count' });
        await tabs.until(() => view.getSnapshot().loaded);
        await tabs.sleep(30_000);

        const changes = changesOf(all);
        const writes = vi.spyOn(Disk.prototype, 'write');
        const messages = vi.spyOn(LinkTable.prototype, 'send');
        const hints = all.map(({ tab }) => vi.spyOn(tab.browser.localStorage, 'set'));
        await tabs.sleep(100_000);
        expect(hints.flatMap(({ mock }) => mock.calls)).toEqual([]);
        expect(writes.mock.calls.length).toBe(0);
        expect(messages.mock.calls.filter(([message]) => !('rest' in message))).toEqual([]);
        expect(messages.mock.calls.length).toBeLessThanOrEqual(2 * 40 * (all.length - 1));
        expect(changes).toEqual([]);
        expect(holders.filter(({ isAborted }) => isAborted)).toEqual([]);
        let present = 0;
        first.cluster.presence('people').subscribe(({ entries }) => (present = entries.length));
        await first.cluster.put('woken', '1');
        await tabs.sleep(20_000);
        expect(present).toBe(all.length);
        expect(holders.filter(({ isAborted }) => isAborted)).toEqual([]);
      })(),
  );

  it.each([
    ['writes', ({ cluster }: OpenTab) => cluster.put('key', '1')],
    ['reads', ({ cluster }: OpenTab) => cluster.get('key')],
    ['locks', ({ cluster }: OpenTab) => cluster.locks.request('job', () => undefined)],
  ])(
    'stays active while any tab %s every four seconds, and becomes quiescent five seconds later',
    (_, call) =>
      inTabs(async (tabs) => {
        const all = await tabs.gather('abc');
        for (const each of [...all, ...all]) {
          await call(each);
          expect(await restsWithin(tabs, 4000, all[0])).toBe(false);
        }
        expect(await untilResting(tabs, all)).toBeLessThan(2000);
      })(),
  );

  it.each(['ab', 'abc', 'abcdef'])(
    'of browsers %s handles the first write, read or action on all tabs without waiting for a timer',
    (letters) =>
      inTabs(async (tabs) => {
        const all: OpenTab[] = await tabs.gather(letters);
        const callers = all.map(({ cluster }) => ({ cluster, ...withActions(cluster, COUNTER) }));
        const views = all.map(({ cluster }) => cluster.live({ key: 'count' }));
        let count = 0;
        const isShown = () => views.every((view) => view.getSnapshot().entries[0]?.value === String(count));
        for (const { cluster, run } of callers) {
          const calls = [
            () => run('add', 'count').then(() => (count += 1)),
            () => cluster.put('count', String((count += 1))),
            () => cluster.get('count'),
          ];
          for (const call of calls) {
            await untilResting(tabs, all);
            await tabs.sleep(3000);
            const start = tabs.time.now;
            await call();
            await tabs.until(isShown);
            expect(tabs.time.now - start).toBeLessThan(APP_DEFAULTS.timing.tickMs);
          }
        }
      }, FAST)(),
  );

  it('stays quiescent while members and guests refresh their action revisions', () => {
    const tabs = new SimTabs();
    const test = async () => {
      const all = await tabs.gather('ab');
      const [, follower] = all.map(({ cluster }) => withActions(cluster, COUNTER));
      const invitation = await all[0].cluster.invite({ actions: ['add'] });
      const opened = await tabs.openTab().openGuest({ app: 'test', signaling: '/signaling', invitation });
      const guest = withActions(opened, COUNTER);
      await guest.run('add', 'count');
      await tabs.sleep(30_000);
      const writes = vi.spyOn(Disk.prototype, 'write');
      const messages = vi.spyOn(LinkTable.prototype, 'send');
      await tabs.sleep(40 * 60_000);
      expect(writes.mock.calls.length).toBe(0);
      expect(messages.mock.calls.filter(([message]) => !('rest' in message))).toEqual([]);
      expect([await follower?.run('add', 'count'), await guest.run('add', 'count')]).toEqual([2, 3]);
    };
    return tabs.time.run(test(), 3_600_000);
  });

  it(
    'keeps its relay circuits open, including those that carry no pings',
    inTabs(async (tabs) => {
      const all: OpenTab[] = [];
      for (const tab of [tabs.openTab(), tabs.openTab(), tabs.openTab()]) {
        tabs.links.paths.blockDirect(tab.browser);
        all.push(await tabs.open(tab));
      }
      await untilResting(tabs, all);
      const end = tabs.time.now + 120_000;
      await tabs.until(() => !all.every(isQuiescent) || tabs.time.now > end);
      expect(all.every(isQuiescent)).toBe(true);
      for (const { cluster } of all)
        expect((await cluster.diagnose()).links.map(({ path }) => path)).toEqual(['server', 'server']);
    }),
  );

  it(
    'becomes quiescent while a voter is closed, and wakes when the voter returns',
    inTabs(async (tabs) => {
      const [a, b, c] = await tabs.gather('abc');
      c.tab.closeWithGoodbye();
      await untilResting(tabs, [a, b]);
      const returned = await tabs.open(c.tab);
      await returned.cluster.put('key', '1');
      await untilResting(tabs, [a, b, returned]);
    }),
  );

  it(
    'still removes a learner that stays away',
    inTabs(
      async (tabs) => {
        const [a, b] = await tabs.gather('ab');
        b.tab.closeWithGoodbye();
        const tookMs = timeUntil(tabs, () => a.cluster.status.members.length === 1);
        await tabs.sleep(55_000);
        expect(isQuiescent(a)).toBe(true);
        expect(await tookMs).toBeGreaterThan(59_000);
        expect(await tookMs).toBeLessThan(64_000);
      },
      { config: { ...APP_DEFAULTS, timing: { ...APP_DEFAULTS.timing, removeLearnerMs: 60_000 } } },
    ),
  );

  it.each([
    [280, true],
    [320, false],
  ])('becomes quiescent only on a fast network (round trip: %i ms, quiescent: %s)', (roundTripMs, rests) =>
    inTabs(
      async (tabs) => {
        const all = await tabs.gather('abc');
        await Promise.all(all.map((each, at) => hold(each, `job ${at}`)));
        expect(await restsWithin(tabs, 30_000, all[0])).toBe(rests);
      },
      { ...FAST, networkMs: [roundTripMs / 2, roundTripMs / 2] },
    )(),
  );

  it(
    'advances log time by at most the idle period when a follower becomes leader',
    inTabs(
      async (tabs) => {
        const [a, b] = await tabs.gather('abc');
        await hold(a);
        await untilResting(tabs, [b]);
        const restedAt = tabs.time.now;
        const { raft, machine } = replicaOf(b);
        const { timeMs } = machine;
        await tabs.sleep(1000);
        hang(a);
        replicaOf(b).driver.campaign();
        await tabs.until(() => raft.leadership !== null);
        expect(raft.logTimeMs - timeMs).toBeGreaterThan(1000);
        // The test has noticed the rest up to 5 ms late.
        expect(raft.logTimeMs - timeMs).toBeLessThan(tabs.time.now - restedAt + 5);
      },
      { ...FAST, networkMs: [140, 140] },
    ),
  );

  it(
    'stays active while it is full, because observers keep sending requests',
    inTabs(
      async (tabs) => {
        const [a] = await tabs.gather('abc');
        expect(await restsWithin(tabs, 30_000, a)).toBe(false);
      },
      { limits: { maxMembers: 3 } },
    ),
  );
});

describe.each(MOMENTS_MS)('%i ms after a room becomes quiescent', (momentMs) => {
  const inRest = (
    letters: string,
    body: (tabs: SimTabs, all: [OpenTab, OpenTab, OpenTab, OpenTab], holders: Holder[]) => Promise<void>,
  ) =>
    inTabs(async (tabs) => {
      const all: OpenTab[] = await tabs.gather(letters);
      const holders = await Promise.all(all.map((each, at) => hold(each, `job ${at}`)));
      await untilResting(tabs, all);
      await tabs.sleep(momentMs);
      expect(all[0]?.cluster.status.role).toBe('leader');
      await body(tabs, all as never, holders);
    }, FAST);
  const hasNewLeader =
    ({ cluster }: OpenTab) =>
    (): boolean =>
      ![null, 'A'].includes(cluster.status.leader);

  it(
    'a leader that closes is replaced at once',
    inRest('abc', async (tabs, [a, b]) => {
      a.tab.closeWithGoodbye();
      expect(await timeUntil(tabs, hasNewLeader(b))).toBeLessThan(300);
    }),
  );

  it(
    'a leader that crashes is replaced within an election timeout',
    inRest('abc', async (tabs, [a, b]) => {
      a.tab.crash();
      expect(await timeUntil(tabs, hasNewLeader(b))).toBeLessThan(2100);
    }),
  );

  it.each([
    ['voter', 1],
    ['learner', 3],
  ] as const)(
    'a hung leader delays a %s’s call by one election, and the other tabs keep their locks',
    (_, at) =>
      inRest('abcd', async (tabs, all, holders) => {
        hang(all[0]);
        const start = tabs.time.now;
        await all[at].cluster.put('key', '1');
        expect(tabs.time.now - start).toBeLessThan(2200);
        await tabs.sleep(20_000);
        expect(holders.slice(1).filter(({ isAborted }) => isAborted)).toEqual([]);
      })(),
  );

  it(
    'a hung leader delays an action by one election',
    inTabs(async (tabs) => {
      const all = await tabs.gather('abc');
      const [, follower] = all.map(({ cluster }) => withActions(cluster, COUNTER));
      await follower?.run('add', 'count');
      await untilResting(tabs, all);
      await tabs.sleep(momentMs);
      hang(all[0]);
      const start = tabs.time.now;
      expect(await follower?.run('add', 'count')).toBe(2);
      expect(tabs.time.now - start).toBeLessThan(2200);
    }, FAST),
  );

  it.each([
    ['follower', 2, 10_300],
    ['leader', 0, 12_800],
  ] as const)(
    'a disconnected %s aborts its lock first, and its lock and vote are reassigned in time',
    (_, at, limitMs) =>
      inRest('abcd', async (tabs, all, holders) => {
        all[at].tab.browser.stalledUntil = Infinity;
        const start = tabs.time.now;
        await tabs.until(() => votersIn(all[1]).includes('D'));
        expect(tabs.time.now - start).toBeLessThan(10_000);
        await hold(all[1], `job ${at}`);
        expect(tabs.time.now - start).toBeLessThan(limitMs);
        expect(holders.map(({ isAborted }) => isAborted)).toEqual(all.map((_each, place) => place === at));
      })(),
  );

  it(
    'a lock holder partitioned with the leader releases the lock before the majority reassigns it',
    inRest('abcd', async (_tabs, [a, b, c, d], holders) => {
      for (const one of [a, d])
        for (const other of [b, c]) one.tab.browser.linkDelaysMs.set(other.tab.browser, 1e6);
      await hold(b, 'job 3');
      expect(holders[3]?.isAborted).toBe(true);
    }),
  );

  it(
    'the status reports a lost majority within six seconds, and a silent member within seven',
    inRest('abc', async (tabs, [a, b, c]) => {
      for (const each of [b, c]) hang(each);
      const tookMs = await timeUntil(tabs, () => !a.cluster.status.hasQuorum);
      expect(tookMs).toBeLessThan(6000);
      const laterMs = await timeUntil(
        tabs,
        () => a.cluster.status.members.filter((each) => each.reachable).length === 1,
      );
      expect(tookMs + laterMs).toBeLessThan(7000);
    }),
  );

  it(
    'a one-second stall does not change the status, and the room becomes quiescent again',
    inRest('abc', async (tabs, all, holders) => {
      const changes = changesOf(all);
      all[2].tab.browser.stalledUntil = tabs.time.now + 1000;
      await tabs.sleep(15_000);
      expect(changes).toEqual([]);
      expect(all.every(isQuiescent)).toBe(true);
      expect(holders.filter(({ isAborted }) => isAborted)).toEqual([]);
    }),
  );
});
