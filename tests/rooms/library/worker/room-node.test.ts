import { expect, it, onTestFinished, vi } from 'vitest';
import { VotePlacer } from '../../../../src/rooms/library/worker/voters/vote-placer.ts';
import { replicaOf, restsWithin } from '../../../support/resting-room.ts';
import { inTabs } from '../../../support/sim-tabs.ts';

it(
  'a closing node stores its commit index',
  inTabs(async (tabs) => {
    const [only] = await tabs.gather('a');
    const flush = vi.spyOn(replicaOf(only).driver, 'flush');
    await only.cluster.put('key', 'value');
    await only.cluster.close();
    expect(flush).toHaveResolved();
  }),
);

it(
  'a node stops without another write when the browser closes its storage',
  inTabs(async (tabs) => {
    const [only] = await tabs.gather('a');
    await tabs.sleep(10_000);
    const { driver } = replicaOf(only);
    only.tab.browser.storage.close();
    await tabs.sleep(5);
    expect(driver.stoppedReason).not.toBeNull();
  }),
);

it(
  'a room does not become idle while its network is flaky',
  inTabs(async (tabs) => {
    const isFlaky = vi.spyOn(VotePlacer.prototype, 'isFlaky', 'get').mockReturnValue(true);
    onTestFinished(() => isFlaky.mockRestore());
    const [leader] = await tabs.gather('ab');
    expect(await restsWithin(tabs, 30_000, leader)).toBe(false);
    isFlaky.mockReturnValue(false);
    expect(await restsWithin(tabs, 30_000, leader)).toBe(true);
  }),
);
