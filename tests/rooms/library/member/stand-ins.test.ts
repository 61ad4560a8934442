import { describe, expect, it } from 'vitest';
import { StandIns } from '../../../../src/rooms/library/member/stand-ins.ts';
import type { VotingStatus } from '../../../../src/rooms/library/contract/room-contract.ts';
import { ManualClock } from '../../../support/manual-clock.ts';
import { nodeStatus } from '../../../support/node-status.ts';
import { inTabs, votersIn, type OpenTab } from '../../../support/sim-tabs.ts';

const close = ({ tab }: OpenTab) => tab.closeWithGoodbye();
const crash = ({ tab }: OpenTab) => tab.crash();
const freeze = ({ tab }: OpenTab) => void tab.freeze();
const ENDS = [
  ['closed', close],
  ['crashed', crash],
  ['frozen', freeze],
] as const;

const workersOf = ({ tab }: OpenTab) =>
  tab.browser.locks.query().held.filter((name) => /^tabraft\/(?!page\/)/.test(name));

describe.each(ENDS)('a single browser can write after its other tabs are %s', (_, end) => {
  it.each([
    ['aa', 1],
    ['aaa', 0],
    ['aaa', 1],
    ['aaa', 2],
    ['aaaaa', 4],
  ])('with tabs %s, of which only tab %i stays open', (letters, stays) =>
    inTabs(async (tabs) => {
      const all: OpenTab[] = await tabs.gather(letters);
      await all[0]?.cluster.put('before', '1');
      const [last] = all.splice(stays, 1) as [OpenTab];
      all.forEach(end);
      await last.cluster.put('after', '2');
      expect(await last.cluster.get('before')).toMatchObject({ value: '1' });

      await tabs.sleep(2000);
      expect(votersIn(last)).toBe(last.cluster.status.name);
      expect(workersOf(last)).toHaveLength(1);
      await tabs.sleep(20_000);
      expect(last.cluster.status.members).toHaveLength(1);
      expect(last.tab.browser.storage.members).toEqual([last.cluster.status.members[0]?.id]);
      expect(last.tab.notices).toEqual([]);
    })(),
  );
});

describe('a tab that reopens alone', () => {
  it.each([0, 1, 2])('can write as tab %i’s member after all three tabs closed together', (at) =>
    inTabs(async (tabs) => {
      const all = await tabs.gather('aaa');
      await all[1].cluster.put('yesterday', '1');
      all.forEach(crash);
      await tabs.sleep(60_000);
      const { cluster } = await tabs.open(all[at]?.tab);
      await cluster.put('today', '2');
      expect(await cluster.entries()).toHaveLength(2);
    })(),
  );

  it(
    'finds voters among stored replicas that its own log does not mention',
    inTabs(async (tabs) => {
      const [first, second] = await tabs.gather('aa');
      crash(second);
      const later = await tabs.open(tabs.openTab(first.tab.browser));
      const newest = await tabs.open(tabs.openTab(first.tab.browser));
      await tabs.until(() => votersIn(newest).length === 3);
      crash(first);
      await tabs.until(() => votersIn(newest).length === 1);
      crash(later);
      await newest.cluster.put('newest', '1');
      await tabs.until(() => votersIn(newest) === newest.cluster.status.name);
      crash(newest);
      const { cluster } = await tabs.open(first.tab);
      expect(await cluster.get('newest', { timeoutMs: 10_000 })).toMatchObject({ value: '1' });
    }),
  );

  it(
    'writes after a page had opened the cluster three times',
    inTabs(async (tabs) => {
      const { tab } = await tabs.open();
      await tabs.open(tab);
      const third = await tabs.open(tab);
      await tabs.until(() => votersIn(third).length === 3);
      tab.closeWithGoodbye();
      await (await tabs.open(tab)).cluster.put('k', 'v');
    }),
  );
});

describe('a member', () => {
  it.each([0, 50, 150, 300, 500, 800, 3000])(
    'is returned to its tab if the tab reloads within %i ms',
    (awayMs) =>
      inTabs(async (tabs) => {
        const [first, second] = await tabs.gather('aa');
        close(first);
        await tabs.sleep(awayMs);
        const back = await tabs.open(first.tab);
        await Promise.all([back, second].map(({ cluster }) => cluster.put('k', 'v')));
        expect(back.cluster.status.name).toBe('A');
        await tabs.sleep(3000);
        expect(workersOf(back)).toHaveLength(2);
      })(),
  );

  it(
    'of a frozen tab runs again when the tab is resumed, and its watch continues',
    inTabs(async (tabs) => {
      const [first, second] = await tabs.gather('aa');
      const changes = first.cluster.watch({ key: 'k' });
      await changes.next();
      for (const frozenMs of [2000, 60_000]) {
        const resume = first.tab.freeze();
        await second.cluster.put('k', `${frozenMs}`);
        await tabs.sleep(frozenMs);
        resume();
        expect((await changes.next()).value).toMatchObject({ value: `${frozenMs}` });
        await first.cluster.put('other', 'v');
      }
    }),
  );

  it(
    'is not removed while its tab is merely unresponsive',
    inTabs(async (tabs) => {
      const [first, second] = await tabs.gather('aa');
      second.tab.worker?.thread.freeze();
      await tabs.sleep(60_000);
      expect(first.cluster.status.members).toHaveLength(2);
      expect(first.tab.browser.storage.members).toHaveLength(2);
    }),
  );
});

describe('a stand-in whose worker does not start', () => {
  it('reports each failure without a node status update, and is marked broken after the second', () => {
    const clock = new ManualClock();
    const reports: unknown[] = [];
    const standIns: StandIns = new StandIns({
      clock,
      createRun: () => {
        throw new Error('no worker');
      },
      onFailure: () => reports.push([...standIns.broken]),
    });
    const voting: VotingStatus = {
      policy: { quorum: 'fixed', voters: 3 },
      isSettled: true,
      lastTerm: 1,
      idleIndex: 1,
      electorates: [['closed']],
      ballot: [[{ id: 'closed', name: 'A' }]],
      electionTimeoutMs: 1000,
      origin: null,
      left: [],
      ending: [],
      siblings: { stored: ['closed', 'member'], closed: ['closed'] },
    };
    standIns.setOwnStatus(nodeStatus({ hasQuorum: false, voting }), null);
    clock.advance(300);
    expect(reports).toEqual([[], [['closed', 'reload']]]);
  });
});
