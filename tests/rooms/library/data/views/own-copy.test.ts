import { describe, expect, it, vi } from 'vitest';
import type { Cluster } from '../../../../../src/rooms/library/index.ts';
import { inTabs, type OpenTab, type SimTabs } from '../../../../support/sim-tabs.ts';

const LOCAL = { consistency: 'local' } as const;

/** The key `seat` in a local read, a local backup and a new view. The calls do not wait for each other. */
async function seatIn(tabs: SimTabs, cluster: Cluster): Promise<unknown[]> {
  const view = cluster.live({ key: 'seat' });
  const [entry, backup] = await Promise.all([cluster.get('seat', LOCAL), cluster.export(LOCAL)]);
  const saved = /"key":"seat","value":"(\w+)"/.exec(await backup.text())?.[1];
  await tabs.until(() => view.getSnapshot().loaded);
  return [entry?.value, saved, view.getSnapshot().entries[0]?.value];
}

/** Each ends the tab's node, and returns the cluster as soon as it takes calls. */
const RESTARTS: Record<string, (tabs: SimTabs, opened: OpenTab) => Promise<Cluster>> = {
  'a freeze': async (tabs, { tab, cluster }) => {
    const resume = tab.freeze();
    await tabs.sleep(1000);
    resume();
    return cluster;
  },
  'a crash of its worker': async (tabs, { tab, cluster }) => {
    tab.worker?.crash();
    await tabs.until(() => cluster.status.phase === 'starting');
    return cluster;
  },
  'a reload': async (tabs, { tab }) => {
    tab.crash();
    return (await tabs.open(tab)).cluster;
  },
};

describe.each([
  ['a leader', 0],
  ['a follower', 1],
  ['a learner', 3],
] as const)('%s without a majority', (_, at) => {
  it.each(Object.entries(RESTARTS))('still has its last write after one idle second and %s', (_, restart) =>
    inTabs(async (tabs) => {
      const all = await tabs.gather('abcd');
      await all[at].cluster.put('seat', 'old');
      await all[at].cluster.put('seat', 'new');
      await tabs.sleep(1000);
      for (const { tab } of all) tab.browser.isOffline = true;
      expect(await seatIn(tabs, await restart(tabs, all[at]))).toEqual(['new', 'new', 'new']);
    })(),
  );
});

it(
  'an observer without a majority still has another tab’s last write after a restart',
  inTabs(
    async (tabs) => {
      const [a, , , observer] = await tabs.gather('abcd');
      const view = observer.cluster.live({ key: 'seat' });
      await a.cluster.put('seat', 'new');
      await tabs.until(() => view.getSnapshot().entries.length > 0);
      await tabs.sleep(1000);
      observer.tab.browser.isOffline = true;
      observer.tab.worker?.crash();
      await tabs.until(() => observer.cluster.status.phase === 'starting');
      expect((await observer.cluster.get('seat', LOCAL))?.value).toBe('new');
    },
    { limits: { maxMembers: 3 } },
  ),
);

it(
  'an open view does not revert if the node restarts right after a write',
  inTabs(async (tabs) => {
    const [a, { tab, cluster }] = await tabs.openThree();
    await cluster.put('seat', 'old');
    const view = cluster.live({ key: 'seat' });
    await tabs.until(() => view.getSnapshot().loaded);
    const shown: unknown[] = [];
    view.subscribe(({ entries }) => shown.push(entries[0]?.value));
    await cluster.put('seat', 'new');
    tab.browser.isOffline = true;
    tab.worker?.crash();
    await tabs.sleep(5000);
    tab.browser.isOffline = false;
    await a.cluster.put('seat', 'newest');
    await tabs.until(() => shown.includes('newest'));
    expect(shown).toEqual(['old', 'new', 'newest']);
  }),
);

it(
  'a node makes a separate disk write for its commit index only once, after a burst of writes',
  inTabs(async (tabs) => {
    const [, { tab, cluster }] = await tabs.openThree();
    await cluster.put('seat', 'first');
    const write = vi.spyOn(tab.worker?.replica?.driver.disk ?? expect.unreachable(), 'write');
    const withoutEntries = (): number =>
      write.mock.calls.filter(([{ entries }]) => entries.length === 0).length;
    for (let count = 0; count < 50; count += 1) {
      await cluster.put('seat', `${count}`);
      await tabs.sleep(100);
    }
    expect(withoutEntries()).toBe(0);
    await tabs.sleep(10_000);
    expect(withoutEntries()).toBe(1);
  }),
);
