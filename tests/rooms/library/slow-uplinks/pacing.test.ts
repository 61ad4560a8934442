import { describe, expect, it } from 'vitest';
import { withActions, type ActionScope } from '../../../../src/rooms/library/actions/index.ts';
import { bytesPerMs } from '../../../../src/rooms/simulated-browser/device/uplink.ts';
import { transactionOf } from '../../../support/large-transaction.ts';
import { hold } from '../../../support/resting-room.ts';
import { inTabs, type OpenTab } from '../../../support/sim-tabs.ts';
import { DSL, fillRows, noise } from '../../../support/slow-room.ts';
import { expectPaced, keepSaving, repeat, timed } from '../../../support/sustained-writes.ts';
import { gateSample } from '../../../support/gate-sample.ts';

const UNEVEN = { networkMs: [5, 100], hasUnevenLinks: true } as const;
/** With this lower bound, the network does not also delay the messages within a browser. */
const UNEVEN_BETWEEN_BROWSERS = { ...UNEVEN, networkMs: [25, 100] } as const;
const NEARBY = { networkMs: [15, 25] } as const;

describe('sustained writes on a slow uplink', () => {
  it.each(
    gateSample(2, [
      ['ab', 60_000, 30_000, 1],
      ['ab', 900, 6000, 1],
      ['aaab', 60_000, 15_000, 1],
      ['Kabcd', 5000, 20_000, 1],
      ['ab', 3500, 6000, 8],
      ['abc', 5000, 50_000, 8],
    ]),
  )(
    'leave bandwidth for the other members (browsers %s, values of %i bytes)',
    (letters, bytes, forMs, loops) =>
      inTabs(
        async (tabs) => {
          const [writer, ...others] = await tabs.gather(letters);
          await expectPaced(tabs, writer, others, bytes, forMs, loops);
        },
        letters === 'aaab' ? UNEVEN_BETWEEN_BROWSERS : UNEVEN,
      )(),
  );

  it.each(gateSample(1, [2, 3, 4, 6]))(
    'do not mistake the links of idle learners for fast ones (seed %i)',
    (seed) =>
      inTabs(
        async (tabs) => {
          const [writer, ...others] = await tabs.gather('Kabcd');
          await expectPaced(tabs, writer, others, 5000, 6000);
        },
        { ...UNEVEN, seed },
      )(),
  );

  it(
    'stay near the line’s rate during another member’s download, and leave it no lasting backlog',
    inTabs(async (tabs) => {
      const [writer] = await tabs.gather('a');
      await fillRows(writer.cluster, 20);
      writer.tab.browser.uplink.limit = DSL;
      const { cluster } = await tabs.open();
      await tabs.sleep(2000);
      const saving = keepSaving(tabs, writer, 20_000, 6000);
      void saving.then(() => keepSaving(tabs, writer, 20_000, 30_000));
      expect((await saving) / bytesPerMs(DSL.mbps)).toSatisfy((share: number) => share > 0.7 && share < 1.4);
      await tabs.sleep(24_000);
      expect(await timed(tabs, cluster.put('small', 'x'))).toBeLessThan(2000);
    }, NEARBY),
  );

  it(
    'stay paced after the writer is re-elected',
    inTabs(
      async (tabs) => {
        const [writer, neighbour, , remote] = await tabs.gather('aaab');
        const lead = async ({ tab }: OpenTab) => {
          const { driver, raft } = tab.worker?.replica ?? expect.unreachable();
          driver.request({ kind: 'transfer', to: raft.id }, 5000, () => undefined);
          await tabs.until(() => raft.leadership !== null);
        };
        writer.tab.browser.uplink.limit = DSL;
        await keepSaving(tabs, writer, 20_000, 20_000);
        const saving = keepSaving(tabs, writer, 20_000, 8000);
        await tabs.sleep(3000);
        await lead(neighbour);
        await tabs.sleep(300);
        await lead(writer);
        await saving;
        expect(await timed(tabs, remote.cluster.put('small', 'x'))).toBeLessThan(2000);
      },
      { networkMs: [5, 10] },
    ),
  );
});

it(
  'a follower that keeps saving resends the lost commit of an action',
  inTabs(async (tabs) => {
    const [leader, follower] = await tabs.openThree();
    const actions = withActions(follower.cluster, {
      version: 1,
      actions: { note: (tx: ActionScope<string>) => tx.put('note', 'x') },
    });
    await actions.run('note');
    const saving = keepSaving(tabs, follower, 5000, 8000);
    await tabs.sleep(1000);
    const { driver } = leader.tab.worker?.replica ?? expect.unreachable();
    const receive = driver.receive.bind(driver);
    let isLost = false;
    driver.receive = (message) => {
      const operation = message.type === 'forwardRequest' ? message.operation : null;
      if (!isLost && operation?.kind === 'command' && operation.command.length < 5000) isLost = true;
      else receive(message);
    };
    expect(await timed(tabs, actions.run('note'))).toBeLessThan(2000);
    expect(isLost).toBe(true);
    await saving;
  }, NEARBY),
);

describe('a sole voter', () => {
  it(
    'waits for a frozen member only once',
    inTabs(async (tabs) => {
      const [writer, partner] = await tabs.gather('ab');
      partner.tab.browser.sleep();
      expect(await timed(tabs, writer.cluster.transact(transactionOf(8)))).toBeLessThan(2500);
      expect(await timed(tabs, writer.cluster.transact(transactionOf(8)))).toBeLessThan(100);
      partner.tab.browser.wake();
      expect(await partner.cluster.entries({ prefix: 'row/' })).toHaveLength(8);
    }),
  );

  it.each([20, 100])('at %i Mbit/s does not wait for a learner with a slow downlink', (mbps) =>
    inTabs(async (tabs) => {
      const [writer, , slow] = await tabs.gather('Kab');
      const { downlink } = slow.tab.browser;
      await slow.cluster.close();
      writer.tab.browser.uplink.limit = { mbps, queueMs: 300 };
      const aloneRate = await keepSaving(tabs, writer, 60_000, 20_000 / mbps);
      downlink.limit = DSL;
      await tabs.open(slow.tab);
      await tabs.sleep(30_000);
      const { sentBytes } = downlink;
      expect(await keepSaving(tabs, writer, 60_000, 2000)).toBeGreaterThan(Math.max(1000, aloneRate / 2));
      expect(downlink.sentBytes - sentBytes).toBeGreaterThan(100_000);
    }, NEARBY)(),
  );
});

it.each(gateSample(1, ['ab', 'abc', 'Kab']))(
  'a write and other tabs’ locks survive a drop from 50 to 1 Mbit/s (browsers %s)',
  (letters) =>
    inTabs(async (tabs) => {
      const [writer, ...others] = await tabs.gather(letters);
      const holders = await Promise.all(others.map((each, at) => hold(each, String(at))));
      const { uplink } = writer.tab.browser;
      uplink.limit = { ...DSL, mbps: 50 };
      const writing = writer.cluster.transact(transactionOf(48));
      await tabs.sleep(350);
      uplink.limit = DSL;
      await writing;
      await tabs.sleep(10_000);
      expect(holders.filter(({ isAborted }) => isAborted)).toEqual([]);
    }, NEARBY)(),
);

describe.each(
  gateSample(2, [
    ['the only voter', 'ab', 0, 1],
    ['the leader', 'abc', 0, 1],
    ['a follower', 'abc', 1, 2],
  ]),
)('if the executor is %s', (_, letters, executorAt, callerAt) => {
  const options = {
    version: 1,
    actions: { note: (tx: ActionScope<string>) => tx.put('note', noise('note', 1500)) },
  };
  // Hexadecimal text is compressed to about half, which hides the session of its write.
  const compressible = (at: number) => ({
    then: [{ put: `row/${at}`, value: Buffer.from(noise(String(at), 40_000), 'base64url').toString('hex') }],
  });

  it.each([
    ['one transaction', [transactionOf(16)]],
    ['compressed transactions', Array.from({ length: 30 }, (_value, at) => compressible(at))],
  ])('other tabs’ actions are not blocked while it uploads 1 MB in %s', (_name, transactions) =>
    inTabs(async (tabs) => {
      const all = (await tabs.gather(letters)) as [OpenTab, OpenTab, OpenTab];
      const { tab, cluster } = all[executorAt];
      await withActions(cluster, options).run('note');
      const caller = withActions(all[callerAt].cluster, options);
      tab.browser.uplink.limit = DSL;
      const [writeMs, ...durations] = await Promise.all([
        timed(tabs, Promise.all(transactions.map((each) => cluster.transact(each)))),
        ...[70, 300].map((pauseMs) => repeat(tabs, 8000, pauseMs, () => caller.run('note'))),
      ]);
      expect(writeMs).toBeGreaterThan(7000);
      expect(Math.max(...durations.flat())).toBeLessThan(3000);
      expect(tab.worker?.replica?.sideSession.lastSequence).toBeGreaterThan(8);
    }, NEARBY)(),
  );
});
