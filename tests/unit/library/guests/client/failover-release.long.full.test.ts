import { beforeAll, describe, expect, it } from 'vitest';
import { withActions } from '../../../../../src/library/actions/index.ts';
import type { Guest } from '../../../../../src/library/guest.ts';
import type { Cluster } from '../../../../../src/library/index.ts';
import { hasReleases } from '../../../../support/release-sources.ts';
import { loadRelease, ReleaseTab, type ReleaseCode } from '../../../../support/release-tabs.ts';
import { add } from '../../../../support/sim-actions.ts';
import { SimTabs } from '../../../../support/sim-tabs.ts';
import { timed } from '../../../../support/sustained-writes.ts';

const APP = { app: 'test', signaling: '/signaling', codec: 'json' } as const;
const ACTIONS = { version: 1, actions: { add } };

let release: ReleaseCode;

/** Opens three members, and guests that are spread over all of them. One of the two roles runs release 0.8.0. */
async function openRoom(tabs: SimTabs, old: 'members' | 'guests') {
  const openTab = (role: typeof old) =>
    role === old
      ? { tab: new ReleaseTab(release, tabs), extend: release.withActions }
      : { tab: tabs.openTab(), extend: withActions };
  const openMember = async (link?: { invitation: string }) => {
    const { tab, extend } = openTab('members');
    const cluster: Cluster<unknown> = await tab.openCluster({ ...APP, ...link });
    extend(cluster, ACTIONS);
    await cluster.ready();
    return { tab, cluster };
  };
  const leader = await openMember();
  const link = { invitation: leader.cluster.invitation };
  const members = [leader, await openMember(link), await openMember(link)] as const;
  await tabs.sleep(8000);
  const invitation = await leader.cluster.invite({ read: ['count'], actions: ['add'] });
  const loads = () =>
    Promise.all(members.map(async ({ cluster }) => (await cluster.diagnose()).guests.servedTabs));
  const guests = [];
  while ((await loads()).includes(0)) {
    const { tab, extend } = openTab('guests');
    const guest: Guest<unknown> = await tab.openGuest({ ...APP, invitation });
    guests.push({ run: extend(guest, ACTIONS).run, view: guest.live({ key: 'count' }) });
    await tabs.sleep(3000);
  }
  await tabs.sleep(10_000);
  return { members, guests };
}

describe.runIf(hasReleases()).each([
  ['members', 2500],
  ['guests', 9000],
] as const)('with %s on release 0.8.0', (old, limitMs) => {
  beforeAll(async () => {
    release = await loadRelease('0.8.0');
  }, 120_000);

  it.each([1, 2, 3])('guests fail over in time, and each action takes effect once (seed %i)', (seed) => {
    const tabs = new SimTabs({ seed, networkMs: [75, 75] });
    const play = async () => {
      const { members, guests } = await openRoom(tabs, old);
      const results: unknown[] = [];
      const callAll = () =>
        Promise.all(guests.map(async ({ run }) => results.push(await run('add', 'count'))));
      const [leader, follower, other] = members;
      follower.tab.page.freeze();
      expect(await timed(tabs, callAll())).toBeLessThan(limitMs);
      follower.tab.page.thaw();
      // Each page returns with calls that its guests may have repeated elsewhere.
      for (const { tab } of [other, leader]) {
        await tabs.sleep(5000);
        tab.page.freeze();
        await Promise.all([callAll(), tabs.sleep(3500).then(() => tab.page.thaw())]);
      }
      await tabs.sleep(5000);
      expect(new Set(results).size).toBe(3 * guests.length);
      for (const { view } of guests) expect(view.getSnapshot().entries[0]?.value).toBe(results.length);
    };
    return tabs.time.run(play(), 3_600_000);
  });
});
