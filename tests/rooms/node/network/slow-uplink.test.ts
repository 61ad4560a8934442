import { describe, expect, it } from 'vitest';
import { transactionOf } from '../../../support/large-transaction.ts';
import { Holder } from '../../../support/lock-holder.ts';
import { hold, replicaOf, untilResting } from '../../../support/resting-room.ts';
import { inTabs, type OpenTab, type SimTabs } from '../../../support/sim-tabs.ts';
import { gateSample } from '../../../support/gate-sample.ts';

async function slowRoom(tabs: SimTabs, mbps = 1) {
  const all = await tabs.openThree();
  for (const { tab } of all) tab.browser.uplink.limit = { mbps, queueMs: 1000 };
  return all;
}

const sentBy = ({ tab }: OpenTab) => tab.browser.uplink.sentBytes;

describe.each([
  ['the leader', 0],
  ['a follower', 1],
] as const)('a large transaction from %s', (_, at) => {
  it(
    'at the size limit delays no other tab at 3 Mbit/s, and stays in order with its tab’s calls',
    inTabs(async (tabs) => {
      const all = await slowRoom(tabs, 3);
      const { cluster } = all[at];
      const holders = await Promise.all(all.map((each, name) => hold(each, String(name))));
      const { term } = replicaOf(all[0]).raft;
      const from = tabs.time.now;
      const writes = Promise.all([
        cluster.transact(transactionOf(128)),
        cluster.put('row/0', 'later'),
        cluster.get('row/0'),
        cluster.update('count', () => '1'),
        cluster.locks.request('free', { ifAvailable: true }, (lock) => lock?.name),
      ]);
      while ((await all[2].cluster.get('count', { timeoutMs: 1500 })) === null) {
        await all[2].cluster.put('small', 'x', { timeoutMs: 1500 });
        await tabs.sleep(1000);
      }
      expect(await writes).toMatchObject([{ applied: true }, {}, { value: 'later' }, {}, 'free']);
      expect([replicaOf(all[0]).raft.term, holders.some(({ isAborted }) => isAborted)]).toEqual([
        term,
        false,
      ]);
      const payloadBytes = 2 * 128 * 65_536;
      expect(sentBy(all[0]) / payloadBytes).toBeLessThan(1.2);
      expect((tabs.time.now - from) / (payloadBytes / 375)).toBeLessThan(2);
      await untilResting(tabs, all);
    }),
  );

  it(
    'respects an explicit timeout, and is never applied after a later write',
    inTabs(async (tabs) => {
      const all = await slowRoom(tabs);
      const { cluster } = all[at];
      await untilResting(tabs, all);
      const from = tabs.time.now;
      await expect(cluster.transact(transactionOf(16), { timeoutMs: 2000 })).rejects.toMatchObject({
        code: 'timed-out',
        outcome: at === 0 ? 'failed' : 'unknown',
      });
      expect(tabs.time.now - from).toBeLessThan(2200);
      await cluster.put('row/0', 'later');
      await tabs.sleep(40_000);
      expect(await all[2].cluster.entries({ prefix: 'row/' })).toMatchObject([{ value: 'later' }]);
    }),
  );

  it(
    'is completed by close()',
    inTabs(async (tabs) => {
      const all = await slowRoom(tabs);
      await Promise.all([all[at].cluster.transact(transactionOf(8)), all[at].cluster.close()]);
      expect(await all[2].cluster.entries({ prefix: 'row/' })).toHaveLength(8);
    }),
  );

  it(
    'times out by default once the others are unreachable',
    inTabs(async (tabs) => {
      const all = await slowRoom(tabs);
      const ended = all[at].cluster.transact(transactionOf(32)).catch(() => tabs.time.now);
      await tabs.sleep(8000);
      all[at].tab.browser.isOffline = true;
      const from = tabs.time.now;
      expect(await ended).toBeGreaterThan(from + 4500);
      expect(await ended).toBeLessThan(from + 10_000);
    }),
  );

  it(
    'completes while a member is frozen, and that member catches up later',
    inTabs(async (tabs) => {
      const all = await slowRoom(tabs);
      const writing = all[at].cluster.transact(transactionOf(16));
      await tabs.sleep(2000);
      all[2].tab.browser.sleep();
      await writing;
      await untilResting(tabs, all.slice(0, 2));
      all[2].tab.browser.wake();
      await tabs.sleep(5000);
      expect(await all[2].cluster.entries({ prefix: 'row/' })).toHaveLength(16);
    }),
  );
});

it(
  'a transaction takes effect once if the leader crashes while replicating it',
  inTabs(async (tabs) => {
    const [a, b, c] = await slowRoom(tabs);
    const writing = b.cluster.transact(transactionOf(16));
    await tabs.until(() => sentBy(a) > 1_000_000);
    a.tab.crash();
    const from = tabs.time.now;
    await tabs.until(() => [b, c].some(({ cluster }) => cluster.status.role === 'leader'));
    expect(tabs.time.now - from).toBeLessThan(4000);
    await writing;
    expect(await c.cluster.get('row/15')).toMatchObject({ version: 1 });
  }),
);

it(
  'a lock survives writes that take 3.3 seconds',
  inTabs(async (tabs) => {
    const [, b] = await tabs.openThree();
    const holder = await hold(b);
    for (let step = 1; step <= 10; step += 1) {
      b.tab.browser.extraDelayMs = 165 * step;
      await tabs.sleep(1000);
    }
    await tabs.sleep(30_000);
    expect(holder.isAborted).toBe(false);
  }),
);

it.each(gateSample(1, [0, 1]))('a lock that tab %i regains after a gap is not lost again', (at) =>
  inTabs(
    async (tabs) => {
      const { tab, cluster } = (await tabs.openThree())[at];
      let holder = new Holder(cluster.locks);
      const losses: number[] = [];
      for (let gapMs = 1000; gapMs <= 9000; gapMs += 200) {
        await holder.granted;
        await cluster.put('awake', '');
        await tabs.sleep(tabs.time.draw([0, 2500]));
        tab.browser.stalledUntil = tabs.time.now + gapMs;
        const recovered = tabs.sleep(gapMs + 6000).then(() => 'recovered');
        let count = 0;
        for (; (await Promise.race([holder.ended, recovered])) !== 'recovered'; count += 1)
          holder = new Holder(cluster.locks);
        losses.push(count);
      }
      expect(Math.max(...losses)).toBe(1);
    },
    { networkMs: [15, 60] },
  )(),
);

it(
  'a joining tab reports download progress within a single large entry',
  inTabs(async (tabs) => {
    const [a] = await slowRoom(tabs);
    await a.cluster.transact(transactionOf(16));
    const { cluster } = await tabs.open();
    const shown = new Set<string>();
    cluster.addEventListener('change', () =>
      shown.add(/([\d.]+) MB so far/.exec(cluster.status.message ?? '')?.[1] ?? ''),
    );
    await cluster.ready();
    await cluster.get('row/0');
    await tabs.sleep(10_000);
    expect([...shown].join(' ')).toMatch(/0.3 0.4 0.5 0.6 0.7 0.8 0.9 1$/);
    expect(cluster.status.message).toBeNull();
  }),
);

it(
  'a disconnected, deposed leader forwards its queued write to the next leader',
  inTabs(async (tabs) => {
    const [a, b] = await slowRoom(tabs);
    const writing = a.cluster.transact(transactionOf(8), { timeoutMs: 120_000 });
    await tabs.sleep(1000);
    a.tab.browser.isOffline = true;
    await tabs.sleep(30_000);
    a.tab.browser.isOffline = false;
    await writing;
    expect(await b.cluster.get('row/7')).toMatchObject({ version: 1 });
  }),
);

it(
  'a lagging member gets the data once, although the leader compacts its log meanwhile',
  inTabs(async (tabs) => {
    const [a, b] = await tabs.gather('ab');
    a.tab.browser.uplink.limit = { mbps: 5, queueMs: 300 };
    for (let at = 0; at < 18; at += 1) await a.cluster.transact(transactionOf(16, `row/${at}`));
    await b.cluster.get('row/17/15');
    expect(replicaOf(a).raft.log.firstIndex).toBeGreaterThan(1);
    expect(sentBy(a) / (18 * 16 * 65_536)).toBeLessThan(1.2);
  }),
);
