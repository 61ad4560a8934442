import { beforeAll, describe, expect, it } from 'vitest';
import { Holder } from '../../../../support/lock-holder.ts';
import { hasReleases } from '../../../../support/release-sources.ts';
import { loadRelease, ReleaseTab, type ReleaseCode } from '../../../../support/release-tabs.ts';
import { hold, replicaOf, restsWithin, untilResting } from '../../../../support/resting-room.ts';
import { inTabs } from '../../../../support/sim-tabs.ts';

describe.runIf(hasReleases())('with a 0.5.0 tab', () => {
  let earlier: ReleaseCode;
  beforeAll(async () => {
    earlier = await loadRelease('0.5.0');
  }, 60_000);

  it(
    'a quiescent room wakes, and stays active until that tab closes',
    inTabs(async (tabs) => {
      const all = await tabs.gather('abc');
      const holder = await hold(all[1]);
      await untilResting(tabs, all);
      await tabs.sleep(60_000);
      const old = await tabs.open(new ReleaseTab(earlier, tabs));
      const waiter = new Holder(old.cluster.locks);
      await old.cluster.put('key', '1');
      expect(await restsWithin(tabs, 60_000, all[0])).toBe(false);
      expect([holder.isAborted, waiter.calls]).toEqual([false, []]);
      await holder.release();
      await waiter.granted;
      old.tab.closeWithGoodbye();
      await untilResting(tabs, all);
    }),
  );

  it(
    'a room stays active while that tab is the leader',
    inTabs(async (tabs) => {
      await (await tabs.open(new ReleaseTab(earlier, tabs))).cluster.ready();
      const [b] = await tabs.gather('bc');
      expect(await restsWithin(tabs, 60_000, b)).toBe(false);
      expect(replicaOf(b).raft.leadership).toBeNull();
    }),
  );
});
