import { expect, it } from 'vitest';
import { SimBrowser } from '../../../src/rooms/simulated-browser/device/browser.ts';
import { Thread } from '../../../src/sim/threads/thread.ts';
import { VirtualTime } from '../../../src/sim/threads/virtual-time.ts';
import { inTabs } from '../../support/sim-tabs.ts';

it(
  'a reloaded tab is the same member and has its data',
  inTabs(async (tabs) => {
    const [{ tab, cluster }, other] = await tabs.openThree();
    await other.cluster.put('seat', 'Ada');
    tab.crash();
    const again = await tabs.open(tab);
    expect(await again.cluster.get('seat')).toMatchObject({ value: 'Ada' });
    expect(again.cluster.status.name).toBe(cluster.status.name);
  }),
);

it(
  'an offline device cannot write, and the others can',
  inTabs(async (tabs) => {
    const [leader, other] = await tabs.openThree();
    leader.tab.browser.isOffline = true;
    await expect(leader.cluster.put('seat', 'Ada')).rejects.toMatchObject({ outcome: 'unknown' });
    await other.cluster.put('seat', 'Bo');
    leader.tab.browser.isOffline = false;
    expect(await leader.cluster.get('seat')).toMatchObject({ value: 'Bo' });
  }),
);

it(
  'sleep stops timers and the monotonic clock, but not the date',
  inTabs(async (tabs) => {
    const { page, browser } = tabs.openTab();
    const date = page.deviceNow();
    const timer = page.sleep(100);
    browser.sleep();
    await tabs.sleep(5000);
    browser.wake();
    await timer;
    expect([page.now(), page.deviceNow() - date]).toEqual([100, 5100]);
  }),
);

it.each([0.1, 0.2, 0.3, 0.4, 0.6, 0.7])(
  'a timer fires despite floating-point rounding, %f ms before a power of two',
  async (beforeMs) => {
    const time = new VirtualTime(1);
    await time.run(time.sleep(65_536 - beforeMs));
    let hasFired = false;
    new Thread(time, new SimBrowser(time, [1, 1])).after(1, () => (hasFired = true));
    await time.advance(10, () => hasFired || time.scheduler.steps > 100);
    expect(hasFired).toBe(true);
  },
);
