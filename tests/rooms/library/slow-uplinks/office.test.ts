import { describe, expect, it } from 'vitest';
import { bytesPerMs } from '../../../../src/rooms/simulated-browser/device/uplink.ts';
import { transactionOf } from '../../../support/large-transaction.ts';
import { hold } from '../../../support/resting-room.ts';
import { inTabs, type OpenTab, type SimTabs } from '../../../support/sim-tabs.ts';
import { DSL } from '../../../support/slow-room.ts';
import { keepSaving, repeat, timed } from '../../../support/sustained-writes.ts';
import { gateSample } from '../../../support/gate-sample.ts';

const NEARBY = { networkMs: [15, 25] } as const;

/** The leader and its neighbour share an office with a slow uplink. The third member is remote. */
async function openOffice(
  tabs: SimTabs,
  letters: 'abc' | 'Kab',
  localDelayMs = 0,
): Promise<[OpenTab, OpenTab, OpenTab]> {
  const leader = await tabs.open(tabs.openTab(), letters === 'Kab');
  const { uplink } = leader.tab.browser;
  const nearTab = tabs.openTab();
  Object.assign(nearTab.browser, { uplink, extraDelayMs: localDelayMs });
  const neighbour = await tabs.open(nearTab);
  const remote = await tabs.open();
  await tabs.sleep(3000);
  uplink.limit = DSL;
  return [leader, neighbour, remote];
}

describe.each(gateSample(1, ['abc', 'Kab']))('in an office of %s', (letters) => {
  it.each([
    ['the leader', 60_000, 0],
    ['its neighbour', 60_000, 1],
    ['the leader', 5000, 0],
  ] as const)('a remote member keeps up while %s saves %i bytes in a loop', (_, bytes, writerAt) =>
    inTabs(async (tabs) => {
      const members = await openOffice(tabs, letters);
      const [leader, neighbour, remote] = members;
      const holder = await hold(leader);
      const [rate, durations] = await Promise.all([
        keepSaving(tabs, members[writerAt], bytes, 12_000),
        repeat(tabs, 12_000, 2000, () => remote.cluster.put('small', 'x')),
      ]);
      expect(Math.max(...durations)).toBeLessThan(2000);
      expect(rate / bytesPerMs(DSL.mbps)).toBeGreaterThan(0.5);
      neighbour.tab.close();
      expect(await timed(tabs, leader.cluster.put('small', 'y'))).toBeLessThan(2000);
      expect(holder.isAborted).toBe(false);
    }, NEARBY)(),
  );

  it(
    'a remote member that has been idle is not left behind',
    inTabs(async (tabs) => {
      const [leader, , remote] = await openOffice(tabs, letters);
      await tabs.sleep(40_000);
      await keepSaving(tabs, leader, 60_000, 5000);
      expect(await timed(tabs, remote.cluster.put('small', 'x'))).toBeLessThan(2000);
    }, NEARBY),
  );

  it(
    'a local network that becomes slow does not disable pacing',
    inTabs(async (tabs) => {
      const [leader, neighbour, remote] = await openOffice(tabs, letters);
      neighbour.tab.browser.extraDelayMs = 30;
      await hold(remote);
      await tabs.sleep(40_000);
      await keepSaving(tabs, leader, 60_000, 5000);
      expect(await timed(tabs, remote.cluster.put('small', 'x'))).toBeLessThan(2000);
    }, NEARBY),
  );

  it(
    'a remote member catches up after the writes if the local network has always been slow',
    inTabs(async (tabs) => {
      const [leader, , remote] = await openOffice(tabs, letters, 30);
      const holder = await hold(remote);
      await leader.cluster.transact(transactionOf(32));
      expect(await remote.cluster.entries({ prefix: 'row/' })).toHaveLength(32);
      expect(await timed(tabs, remote.cluster.put('small', 'x'))).toBeLessThan(2000);
      expect(holder.isAborted).toBe(false);
    }, NEARBY),
  );
});

it.each([
  ['distant', ({ tab }: OpenTab) => (tab.browser.extraDelayMs = 600)],
  ['frozen', ({ tab }: OpenTab) => tab.browser.sleep()],
])('a single large value does not wait for a %s voter', (_, slowDown) =>
  inTabs(async (tabs) => {
    const [leader, , slow] = await tabs.openThree();
    await tabs.sleep(6000);
    slowDown(slow);
    expect(await timed(tabs, leader.cluster.transact(transactionOf(1)))).toBeLessThan(500);
  }, NEARBY)(),
);

it(
  'a voter with an almost unusable connection does not throttle writes',
  inTabs(async (tabs) => {
    const [leader] = await openOffice(tabs, 'abc');
    leader.tab.browser.uplink.limit = { mbps: 0.04, queueMs: 300 };
    expect(await timed(tabs, leader.cluster.transact(transactionOf(8)))).toBeLessThan(8000);
  }, NEARBY),
);
