import { describe, expect, it } from 'vitest';
import { inTabs } from '../../../../support/sim-tabs.ts';
import { gateCount } from '../../../../support/gate-sample.ts';

const SEEDS = Array.from({ length: gateCount(6, 30) }, (_, at) => at + 1);

describe.each([{}, { ifAvailable: true }])('a later lock request with options %j', (options) => {
  it.each(SEEDS)('stays behind if the leader crashes while it removes the member (seed %i)', (seed) =>
    inTabs(
      async (tabs) => {
        const [leader, second, third, learner] = await tabs.gather('abcd');
        const { locks } = learner.cluster;
        const { id } = learner.tab.worker?.replica?.raft ?? expect.unreachable();
        const { driver } = leader.tab.worker?.replica ?? expect.unreachable();
        await locks.request('open the lease', () => undefined);
        // The leader appends the removal, but cannot commit it.
        for (const { tab } of [second, third]) tab.browser.isOffline = true;
        driver.request({ kind: 'change', changes: [{ kind: 'remove', id }] }, 3000, () => undefined);
        const order: string[] = [];
        const first = locks.request('job', () => order.push('first'));
        await tabs.sleep(3);
        const later = Promise.allSettled([
          locks.request('job', options, (lock) => lock && order.push('later')),
        ]);
        await tabs.sleep(300);
        leader.tab.crash();
        await tabs.sleep(50);
        for (const { tab } of [second, third]) tab.browser.isOffline = false;
        await Promise.all([first, later]);
        expect(order[0]).toBe('first');
      },
      { seed },
    )(),
  );
});
