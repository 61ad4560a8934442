import { describe, expect, it } from 'vitest';
import { transactionOf } from '../../../support/large-transaction.ts';
import { hold, replicaOf } from '../../../support/resting-room.ts';
import { inTabs, type OpenTab, type SimTabs } from '../../../support/sim-tabs.ts';
import { DSL } from '../../../support/slow-room.ts';
import { keepSaving, repeat, timed } from '../../../support/sustained-writes.ts';
import { gateSample } from '../../../support/gate-sample.ts';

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
] as const)('%s() on the sole voter in a %s room', (call, quorum) => {
  it(
    'waits until the other member has received a large write',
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
    'waits for a member whose connection broke during a large write',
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

  it.each(['entries', 'a snapshot'] as const)('waits for a member that is downloading %s', (source) =>
    inTabs(async (tabs) => {
      tabs.policy = { quorum };
      const [creator, partner] = await joinSlowly(tabs, source);
      await creator.cluster[call]();
      await expectToTakeOver(partner);
    })(),
  );

  it.each(gateSample(2, [1, 2, 3, 4, 5, 6, 7, 8]))(
    'waits for a member that was added a moment ago (seed %i)',
    (seed) =>
      inTabs(
        async (tabs) => {
          tabs.policy = { quorum };
          const [creator] = await tabs.gather('a');
          await creator.cluster.transact(transactionOf(ROWS));
          creator.tab.browser.uplink.limit = DSL;
          const opening = tabs.open();
          await tabs.until(() => replicaOf(creator).raft.leadership?.progress.size === 1);
          await creator.cluster[call]();
          await expectToTakeOver(await opening);
        },
        { seed },
      )(),
  );

  it(
    'keeps its vote if the other member closes before receiving a large write',
    inTabs(async (tabs) => {
      tabs.policy = { quorum };
      const [creator, partner] = await tabs.gather('ab');
      creator.tab.browser.uplink.limit = DSL;
      const saving = creator.cluster.transact(transactionOf(ROWS));
      await tabs.sleep(1000);
      // After this pause, the write no longer waits for the partner.
      partner.tab.browser.sleep();
      await saving;
      partner.tab.browser.wake();
      await tabs.sleep(500);
      const ending = Promise.allSettled([creator.cluster[call]()]);
      await tabs.sleep(3000);
      partner.tab.close();
      await ending;
      creator.tab.close();
      await expectToTakeOver(await tabs.open(tabs.openTab(creator.tab.browser)));
    }),
  );

  it.each([100, 20_000])(
    'hands over only once the other member, which keeps writing %i bytes, has the whole log',
    (bytes) =>
      inTabs(async (tabs) => {
        tabs.policy = { quorum };
        const [creator, partner] = await tabs.gather('ab');
        creator.tab.browser.uplink.limit = DSL;
        const { raft } = replicaOf(creator);
        const partnerLog = replicaOf(partner).raft.log;
        const missingAtMove: number[] = [];
        const append = raft.log.append.bind(raft.log);
        raft.log.append = (entry) => {
          if (entry.payload.kind === 'configuration')
            missingAtMove.push(raft.log.lastIndex - partnerLog.lastIndex);
          append(entry);
        };
        const saving = keepSaving(tabs, partner, bytes, 4000, 4);
        await tabs.sleep(1000);
        expect(await timed(tabs, creator.cluster[call]())).toBeLessThan(2500);
        await saving;
        expect(missingAtMove).toEqual([0]);
      })(),
  );

  it(
    'gives up soon after the other member freezes',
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
  'a sole voter keeps writing while the keeper that should replace it cannot store the log',
  inTabs(async (tabs) => {
    const [creator] = await tabs.gather('a');
    const holder = await hold(creator);
    const keeper = await tabs.open(tabs.openTab(), true);
    const { driver } = replicaOf(keeper);
    const receive = driver.receive.bind(driver);
    // Like a node with a stuck disk, it answers heartbeats, but acknowledges no more entries once it has caught up.
    const { raft } = replicaOf(creator);
    let isStuck = false;
    driver.receive = (message) => {
      isStuck ||= raft.leadership?.progress.get(message.to)?.isCaughtUp === true;
      if (message.type !== 'appendRequest' || !isStuck) receive(message);
    };
    const durations = await repeat(tabs, 15_000, 0, () => creator.cluster.put('small', 'x'));
    expect(Math.max(...durations)).toSatisfy((ms: number) => ms > 1000 && ms < 3000);
    expect([creator.cluster.status.role, holder.isAborted]).toEqual(['leader', false]);
  }),
);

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
