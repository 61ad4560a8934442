import { createHash } from 'node:crypto';
import { expect, it, onTestFinished } from 'vitest';
import { createTestNetwork, explore, type NetworkOptions } from '../../../src/rooms/test-kits/index.ts';

const VALUE = createHash('shake256', { outputLength: 46_875 }).digest('base64');

async function roomOf(options: NetworkOptions) {
  const network = createTestNetwork(options);
  onTestFinished(() => network.close());
  const [leader] = await network.openTabs(3, { app: 'test' });
  /** Each value needs one second at 1 Mbit/s, because it goes to two followers. */
  const secondsFor = async (count: number) => {
    const from = network.now;
    await leader.cluster.transact({
      then: Array.from({ length: count }, (_, at) => ({ put: `${at}`, value: VALUE })),
    });
    return (network.now - from) / 1000;
  };
  return { leader, secondsFor };
}

it('the connections of a device share its uplink, until the limit is removed', async () => {
  const { leader, secondsFor } = await roomOf({ uplink: { mbps: 1 } });
  expect(await secondsFor(40)).toSatisfy((seconds: number) => seconds > 40 && seconds < 50);
  leader.browser.setUplink(null);
  expect(await secondsFor(10)).toBeLessThan(1);
});

it('the seed chooses a rate from a range', async () => {
  const times: number[] = [];
  for (const seed of [1, 1, 2, 3])
    times.push(await (await roomOf({ seed, uplink: { mbps: [1, 16] } })).secondsFor(4));
  expect(times[0]).toBe(times[1]);
  expect(Math.max(...times) / Math.min(...times)).toBeGreaterThan(1.3);
});

it('large writes stay linearizable under faults on slow, uneven links', async () => {
  const { operations } = await explore(
    async (network) => {
      const tabs = await network.openTabs(3, { app: 'test' });
      const work = tabs.map(async (tab) => {
        for (let round = 0; round < 3; round += 1)
          await Promise.allSettled([
            tab.cluster.put('key', `${tab.name} ${round} ${VALUE}`),
            tab.cluster.get('key'),
          ]);
      });
      await Promise.all(work);
    },
    { seeds: 4, uplink: { mbps: [1, 3] }, unevenLatency: true },
  );
  expect(operations).toBeGreaterThan(40);
});

it.each([
  [{ uplink: { mbps: 0 } }, 'uplink: expected mbps'],
  [{ uplink: { mbps: [2, 1] } }, 'received 2,1'],
  [{ uplink: { mbps: '1' } }, 'expected mbps'],
  [{ uplink: { mbps: 1, queueMs: -1 } }, 'queueMs'],
  [{ uplink: { rate: 1 } }, 'rate'],
  [{ unevenLatency: 1 }, 'unevenLatency'],
])('%j is rejected', (options, message) => {
  expect(() => createTestNetwork(options as never)).toThrow(message);
});
