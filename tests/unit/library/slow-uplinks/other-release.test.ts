import { beforeAll, describe, expect, it } from 'vitest';
import { withActions, type ActionScope } from '../../../../src/library/actions/index.ts';
import { transactionOf } from '../../../support/large-transaction.ts';
import { hasReleases } from '../../../support/release-sources.ts';
import { loadRelease, ReleaseTab, type ReleaseCode } from '../../../support/release-tabs.ts';
import { inTabs, type OpenTab, type SimTabs } from '../../../support/sim-tabs.ts';
import { MOBILE, noise, ROW_BYTES } from '../../../support/slow-room.ts';

const ACTIONS = {
  version: 1,
  actions: {
    generate(tx: ActionScope<string>, rows: number): number {
      for (let at = 0; at < rows; at += 1) tx.put(`row/${at}`, noise(String(at), ROW_BYTES));
      return rows;
    },
  },
};

describe.runIf(hasReleases())('on a slow uplink, with tabs of 0.7.0', () => {
  let release: ReleaseCode;
  beforeAll(async () => {
    release = await loadRelease('0.7.0');
  }, 60_000);

  async function join(tabs: SimTabs, age: 'old' | 'new'): Promise<OpenTab> {
    const member = await tabs.open(age === 'old' ? new ReleaseTab(release, tabs) : tabs.openTab());
    await member.cluster.ready();
    await tabs.sleep(3000);
    return member;
  }

  function actionsOf({ tab, cluster }: OpenTab) {
    return (tab instanceof ReleaseTab ? release.withActions : withActions)(cluster, ACTIONS);
  }

  it(
    'a lagging member’s calls wait for an old leader’s large write',
    inTabs(async (tabs) => {
      const leader = await join(tabs, 'old');
      // The leader's own browser is a fast quorum, so the write commits long before its preload reaches the other one.
      for (let count = 0; count < 2; count += 1)
        await tabs.open(new ReleaseTab(release, tabs, leader.tab.browser));
      const { cluster } = await join(tabs, 'new');
      leader.tab.browser.uplink.limit = MOBILE;
      await leader.cluster.transact(transactionOf(16));
      const [rows] = await Promise.all([cluster.entries({ prefix: 'row/' }), cluster.put('small', '')]);
      expect(rows).toHaveLength(16);
    }),
  );

  it.each([
    ['old', 'new', 'leader'],
    ['old', 'new', 'follower'],
    ['new', 'old', 'leader'],
    ['new', 'old', 'follower'],
  ] as const)(
    'actions wait for a long commit if the leader is %s, a follower is %s, and the %s executes',
    (leaderAge, followerAge, executor) =>
      inTabs(async (tabs) => {
        const leader = await join(tabs, leaderAge);
        const follower = await join(tabs, followerAge);
        const host = await join(tabs, 'new');
        const { run } = actionsOf({ leader, follower }[executor]);
        await run('generate', 0);
        const invitation = await host.cluster.invite({ actions: ['generate'] });
        const guestTab = tabs.openTab();
        guestTab.browser.blocked.add(leader.tab.browser).add(follower.tab.browser);
        const guest = await guestTab.openGuest({ app: 'test', signaling: '/signaling', invitation });
        await guest.ready();
        // A leader that has the actions would become the executor.
        const callers = [actionsOf(follower), actionsOf(host), withActions(guest, ACTIONS)];
        await tabs.sleep(6000);
        leader.tab.browser.uplink.limit = MOBILE;

        const large = run('generate', 34);
        await tabs.sleep(1000);
        const calledAt = tabs.time.now;
        const results = await Promise.allSettled([large, ...callers.map((each) => each.run('generate', 0))]);
        expect(results).toMatchObject([34, 0, 0, 0].map((value) => ({ status: 'fulfilled', value })));
        expect(tabs.time.now - calledAt).toBeGreaterThan(33_000);
      })(),
  );
});
