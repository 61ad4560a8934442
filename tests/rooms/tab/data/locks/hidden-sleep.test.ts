import { describe, expect, it } from 'vitest';
import { RENEW_MS } from '../../../../../src/node/session/lease.ts';
import { Holder } from '../../../../support/lock-holder.ts';
import { inTabs, type OpenTab, type SimTabs } from '../../../../support/sim-tabs.ts';

const SLEEP_MS = 30_000;

/** The device sleeps, and wakes up without a network. */
async function sleepWithDateBack(tabs: SimTabs, { tab: { browser } }: OpenTab, backMs: number) {
  browser.sleep();
  await tabs.sleep(SLEEP_MS);
  browser.epochMs -= backMs;
  browser.isOffline = true;
  browser.wake();
}

describe('after a sleep during which the wall clock was set back', () => {
  it.each([
    ['follower', 1, 3_600_000],
    ['follower', 1, SLEEP_MS + 1100],
    ['follower', 1, SLEEP_MS - 1100],
    ['leader', 0, SLEEP_MS - 5000],
  ] as const)('the %s (tab %i) has lost its lock if the clock went back by %i ms', (_, at, backMs) =>
    inTabs(async (tabs) => {
      const all = await tabs.openThree();
      const sleeper = all[at];
      const { signal, token } = await new Holder(sleeper.cluster.locks).granted;
      const listening = new Holder(sleeper.cluster.locks, {}, 'other');
      await listening.granted;
      const next = new Holder(all[2].cluster.locks);
      await sleepWithDateBack(tabs, sleeper, backMs);
      expect([next.calls.length, signal.aborted]).toEqual([1, true]);
      await tabs.sleep(450);
      expect(listening.isAborted).toBe(true);

      sleeper.tab.browser.isOffline = false;
      await next.release();
      expect((await new Holder(sleeper.cluster.locks).granted).token).toBeGreaterThan(token);
    })(),
  );

  it(
    'a clock change equal to the sleep is not detected, but the old fencing token cannot write',
    inTabs(async (tabs) => {
      const [leader, sleeper] = await tabs.openThree();
      const { signal, token } = await new Holder(sleeper.cluster.locks).granted;
      const next = new Holder(leader.cluster.locks);
      await sleepWithDateBack(tabs, sleeper, SLEEP_MS);
      expect([next.calls.length, signal.aborted]).toEqual([1, false]);
      sleeper.tab.browser.isOffline = false;
      const write = { if: [{ lock: 'job', token }], then: [{ put: 'key', value: 'late' }] };
      expect((await sleeper.cluster.transact(write, { timeoutMs: 30_000 })).applied).toBe(false);
    }),
  );

  it(
    'a lock grant and a lease renewal queued before the sleep do not start the callback',
    inTabs(
      async (tabs) => {
        const [leader, sleeper] = await tabs.openThree();
        const first = new Holder(leader.cluster.locks);
        await first.granted;
        await sleeper.cluster.put('lease', 'open', { ephemeral: true });
        const waiting = new Holder(sleeper.cluster.locks);
        // The first renewal is on its way by then.
        await tabs.sleep(RENEW_MS - 150);
        sleeper.tab.page.freeze();
        await first.release();
        await tabs.sleep(300);
        const next = new Holder(leader.cluster.locks);
        await sleepWithDateBack(tabs, sleeper, 3_600_000);
        sleeper.tab.page.thaw();
        await tabs.sleep(3000);
        expect([next.calls.length, waiting.calls.length]).toEqual([1, 0]);

        sleeper.tab.browser.isOffline = false;
        await next.release();
        expect((await waiting.granted).signal.aborted).toBe(false);
      },
      { networkMs: [50, 50] },
    ),
  );

  it(
    'a tab that had no lease gets a lock at once',
    inTabs(async (tabs) => {
      const only = await tabs.open();
      await only.cluster.ready();
      await sleepWithDateBack(tabs, only, 3_600_000);
      const from = tabs.time.now;
      await new Holder(only.cluster.locks).granted;
      expect(tabs.time.now - from).toBeLessThan(500);
    }),
  );
});
