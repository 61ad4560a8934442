import { beforeAll, describe, expect, it } from 'vitest';
import { hasReleases } from '../../../support/release-sources.ts';
import { loadRelease, ReleaseTab, type ReleaseCode } from '../../../support/release-tabs.ts';
import { inTabs, keepersIn, votersIn, type OpenTab, type SimTabs } from '../../../support/sim-tabs.ts';

let earlier: ReleaseCode;

async function openEarlier(tabs: SimTabs): Promise<OpenTab> {
  const opened = await tabs.open(new ReleaseTab(earlier, tabs));
  await opened.cluster.ready();
  await tabs.sleep(1000);
  return opened;
}

describe.runIf(hasReleases())('among tabs of 0.4.0', () => {
  beforeAll(async () => {
    earlier = await loadRelease('0.4.0');
  }, 60_000);

  it.each([
    [1, 'A', 'B', 'A'],
    [2, 'ABC', 'C', 'A'],
    [3, 'ABC', 'D', 'ABC'],
  ])('a keeper replaces %i of them as voters, and later hands the votes back', (count, before, name, after) =>
    inTabs(async (tabs) => {
      const leader = await openEarlier(tabs);
      for (let opened = 1; opened < count; opened += 1) await openEarlier(tabs);
      const [keeper] = await tabs.gather('K');
      expect(votersIn(keeper)).toBe(before);
      await tabs.sleep(4000);
      expect([votersIn(leader), keepersIn(keeper)]).toEqual([name, name]);
      await leader.cluster.put('dish', 'soup');
      expect(await leader.cluster.entries()).toMatchObject([{ key: 'dish' }]);

      await keeper.cluster.leave();
      await leader.cluster.put('drink', 'tea');
      expect(votersIn(leader)).toBe(after);
    })(),
  );

  it(
    'three keepers that arrive together all get a vote',
    inTabs(async (tabs) => {
      const leader = await openEarlier(tabs);
      await Promise.all([1, 2, 3].map(() => tabs.open(tabs.openTab(), true)));
      await tabs.sleep(10_000);
      expect(votersIn(leader)).toBe('BCD');
    }),
  );
});
