import { expect, it } from 'vitest';
import { resetRoom } from '../../../src/rooms/devtools/room/reset.ts';
import { targetOf, type MemberTarget } from '../../../src/rooms/devtools/room/target.ts';
import { inTabs, type OpenTab, type SimTabs } from '../../support/sim-tabs.ts';

const REFUSED = { outcome: 'failed', reason: expect.stringContaining('Resolve the fork') as string };

const reset = ({ cluster }: OpenTab) => resetRoom(targetOf(cluster) as MemberTarget);
const keysOf = async ({ cluster }: OpenTab) =>
  (await cluster.entries({}, { consistency: 'local' })).map(({ key }) => key).join();

/** Ada has the only vote. Her room and a copy of her browser each get a write. Only the copy stays open. */
async function diverge(tabs: SimTabs) {
  const [ada, bob] = await tabs.gather('ab');
  await bob.cluster.put('both', 'x');
  await bob.cluster.invite({ read: [''] });
  await tabs.sleep(1000);
  ada.tab.closeWithGoodbye();
  const laptop = tabs.openTab();
  laptop.browser.restore(ada.tab.browser.backUp());
  await tabs.open(ada.tab);
  await bob.cluster.put('original', 'x');
  await tabs.sleep(1000);
  for (const { tab } of [ada, bob]) tab.closeWithGoodbye();
  const copy = await tabs.open(laptop);
  await copy.cluster.put('copy', 'x');
  return { copy, adasTab: ada.tab, bobsTab: bob.tab };
}

it(
  'both sides of a fork refuse a reset, which reaches both once the fork is resolved',
  inTabs(async (tabs) => {
    const { copy, bobsTab } = await diverge(tabs);
    const bob = await tabs.open(bobsTab);
    const sides = [copy, bob];
    await tabs.until(() => sides.every(({ cluster }) => cluster.status.isForked));
    expect(await Promise.all(sides.map(reset))).toEqual([REFUSED, REFUSED]);
    expect(await Promise.all(sides.map(keysOf))).toEqual(['both,copy', 'both,original']);

    await bob.cluster.joinOtherSide({ dropWrites: true });
    await tabs.until(() => sides.every(({ cluster }) => !cluster.status.isForked));
    expect(await reset(bob)).toEqual({ outcome: 'ok' });
    for (const { cluster } of sides)
      expect([await cluster.entries(), await cluster.invitations()]).toEqual([[], []]);
    expect(await bob.cluster.rollbacks()).toHaveLength(1);
  }),
);

it(
  'a reset is refused if a fork is detected while it waits for the majority',
  inTabs(async (tabs) => {
    const { copy, adasTab, bobsTab } = await diverge(tabs);
    const bob = await tabs.open(bobsTab);
    expect(bob.cluster.status.isForked).toBe(false);
    const resetting = reset(bob);
    await tabs.until(() => bob.cluster.status.isForked);
    copy.tab.closeWithGoodbye();
    await tabs.open(adasTab);
    expect(await resetting).toEqual(REFUSED);
    expect(await keysOf(bob)).toBe('both,original');
  }),
);

it(
  'a reset on one side of an undetected fork neither hides the fork nor empties the other side',
  inTabs(async (tabs) => {
    const { copy, bobsTab } = await diverge(tabs);
    expect(await reset(copy)).toEqual({ outcome: 'ok' });
    const sides = [copy, await tabs.open(bobsTab)];
    await tabs.sleep(5000);
    for (const { cluster } of sides) expect(cluster.status.fork).toMatchObject({ kind: 'copied-browser' });
    expect(await Promise.all(sides.map(keysOf))).toEqual(['', 'both,original']);
  }),
);
