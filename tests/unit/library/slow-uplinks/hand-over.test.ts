import { describe, expect, it } from 'vitest';
import { transactionOf } from '../../../support/large-transaction.ts';
import { replicaOf } from '../../../support/resting-room.ts';
import { inTabs, type OpenTab, type SimTabs } from '../../../support/sim-tabs.ts';
import { DSL } from '../../../support/slow-room.ts';

const ROWS = 16;

async function expectToTakeOver({ cluster }: OpenTab): Promise<void> {
  await cluster.put('after', '');
  expect(await cluster.entries({ prefix: 'row/' })).toHaveLength(ROWS);
}

/** Opens a room of two, whose second member has just begun to download the data. */
async function joinSlowly(tabs: SimTabs, source: 'entries' | 'a snapshot'): Promise<[OpenTab, OpenTab]> {
  const [creator] = await tabs.gather('a');
  await creator.cluster.transact(transactionOf(ROWS));
  while (source === 'a snapshot' && replicaOf(creator).raft.log.firstIndex < 100)
    await Promise.all(Array.from({ length: 500 }, () => creator.cluster.put('small', '')));
  creator.tab.browser.uplink.limit = DSL;
  const partner = await tabs.open();
  await tabs.until(() => creator.tab.browser.uplink.sentBytes > 50_000);
  return [creator, partner];
}

describe.each([
  ['close', 'dynamic'],
  ['leave', 'fixed'],
] as const)('%s() of the only voter in a %s room', (call, quorum) => {
  it(
    'waits until its partner has a large write',
    inTabs(async (tabs) => {
      tabs.policy = { quorum };
      const [creator, partner] = await tabs.gather('ab');
      creator.tab.browser.uplink.limit = DSL;
      await creator.cluster.transact(transactionOf(ROWS));
      await creator.cluster[call]();
      await expectToTakeOver(partner);
    }),
  );

  it(
    'waits for a partner whose connection broke during a large write',
    inTabs(async (tabs) => {
      tabs.policy = { quorum };
      const [creator, partner] = await tabs.gather('ab');
      creator.tab.browser.uplink.limit = DSL;
      const ending = creator.cluster.transact(transactionOf(ROWS)).then(() => creator.cluster[call]());
      await tabs.sleep(4000);
      tabs.links.reset(partner.tab.page, 'direct');
      await ending;
      await expectToTakeOver(partner);
    }),
  );

  it.each(['entries', 'a snapshot'] as const)('waits for a partner that is downloading %s', (source) =>
    inTabs(async (tabs) => {
      tabs.policy = { quorum };
      const [creator, partner] = await joinSlowly(tabs, source);
      await creator.cluster[call]();
      await expectToTakeOver(partner);
    })(),
  );

  it(
    'gives up soon after its partner freezes',
    inTabs(async (tabs) => {
      tabs.policy = { quorum };
      const [creator, partner] = await joinSlowly(tabs, 'entries');
      const ending = Promise.allSettled([creator.cluster[call]()]);
      expect(await Promise.race([ending, tabs.sleep(6500)])).toBeUndefined();
      partner.tab.browser.sleep();
      const frozenAt = tabs.time.now;
      expect(await ending).toMatchObject([
        call === 'close' ? { status: 'fulfilled' } : { reason: { code: 'not-handed-over' } },
      ]);
      expect(tabs.time.now - frozenAt).toBeLessThan(call === 'close' ? 4000 : 7000);
    }),
  );
});

it(
  'a newcomer closes without finishing its download',
  inTabs(async (tabs) => {
    const [, partner] = await joinSlowly(tabs, 'entries');
    const calledAt = tabs.time.now;
    await partner.cluster.close();
    expect(tabs.time.now - calledAt).toBeLessThan(3000);
  }),
);

it(
  'a lagging voter catches up, so that it can leave',
  inTabs(async (tabs) => {
    const [leader, , lagging] = await tabs.openThree();
    lagging.tab.browser.isOffline = true;
    await tabs.sleep(40_000);
    await leader.cluster.transact(transactionOf(ROWS));
    leader.tab.browser.uplink.limit = DSL;
    lagging.tab.browser.isOffline = false;
    await tabs.until(() => leader.tab.browser.uplink.sentBytes > 100_000);
    await lagging.cluster.leave();
    await expectToTakeOver(leader);
  }),
);
