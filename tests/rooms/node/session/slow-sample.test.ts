import { expect, it } from 'vitest';
import { LEASE_TTL_MS } from '../../../../src/node/session/lease.ts';
import { Holder } from '../../../support/lock-holder.ts';
import { inTabs } from '../../../support/sim-tabs.ts';

it(
  'a stall during a link’s first ping neither fails a lock request nor lengthens its lease',
  inTabs(
    async (tabs) => {
      const [leader, other] = await tabs.gather('AB');
      const { tab, cluster } = other;
      const isLinked = () => tab.worker?.replica?.raft.membership.linked.length === 1;
      tabs.links.reset(tab.page);
      await tabs.until(() => !isLinked());
      await tabs.until(isLinked);
      // The worker stalls while its first ping is in flight. The request then follows the pong.
      tab.worker?.thread.freeze();
      await tabs.sleep(8500);
      const holder = new Holder(cluster.locks);
      await tabs.sleep(10);
      tab.worker?.thread.thaw();
      expect(await Promise.race([holder.granted, holder.ended])).toMatchObject({ name: 'job' });

      tab.browser.isOffline = true;
      const from = tabs.time.now;
      await new Holder(leader.cluster.locks).granted;
      expect(tabs.time.now - from).toBeLessThan(LEASE_TTL_MS + 1000);
    },
    { networkMs: [50, 50] },
  ),
);
