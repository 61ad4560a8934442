import { describe, expect, onTestFinished, test } from 'vitest';
import { createTestNetwork, type TestNetwork } from '../../../src/rooms/test-kits/index.ts';
import { gateSample } from '../../support/gate-sample.ts';

const APP = { app: 'test' };
const PATIENT = { timeoutMs: 300_000 };

async function three(seed: number) {
  const network = createTestNetwork({ seed, latencyMs: [20, 40] });
  onTestFinished(() => network.close());
  const [leader, follower, other] = await network.openTabs(3, APP);
  await network.sleep(3000 + network.random() * 3000);
  return { network, leader, follower, other };
}

async function timeOf(network: TestNetwork, call: Promise<unknown>): Promise<number> {
  const from = network.now;
  await call;
  return network.now - from;
}

describe('when all round trips suddenly rise', () => {
  test.each(gateSample(1, [6000, 1600, 2400, 4000]))(
    'to %i ms, a write takes at most six round trips',
    async (roundTripMs) => {
      for (const seed of [1, 2, 3]) {
        const { network, follower } = await three(seed);
        await network.delay(roundTripMs / 2);
        await network.sleep(3000);
        const tookMs = await timeOf(network, follower.cluster.put('key', 'value', PATIENT));
        expect(tookMs, `seed ${seed}`).toBeLessThanOrEqual(6 * roundTripMs);
      }
    },
  );
});

describe.each(['one tab', 'all tabs'])('with a slow link at %s', (where) => {
  async function slow(roundTripMs: number) {
    const all = await three(1);
    const { network, other } = all;
    const ways = where === 'one tab' ? [{ from: other }, { to: other }] : [{}];
    const faults = await Promise.all(ways.map((way) => network.delay(roundTripMs / 2, way)));
    await network.sleep(10_000 + 6 * roundTripMs);
    return { ...all, heal: () => Promise.all(faults.map((fault) => fault.heal())) };
  }

  test.each(gateSample(1, [2600, 6000]))(
    'and a %i ms round trip, the first presence update and lock take at most three round trips',
    async (roundTripMs) => {
      const { network, other } = await slow(roundTripMs);
      const { cluster } = other;
      let tookMs = 0;
      const from = network.now;
      const held = cluster.locks.request('free', async ({ signal }) => {
        tookMs = network.now - from;
        await network.sleep(15 * roundTripMs);
        return signal.aborted;
      });
      const presenceMs = await timeOf(network, cluster.presence('people').set('Cleo'));
      expect(await held).toBe(false);
      expect(Math.max(presenceMs, tookMs)).toBeLessThanOrEqual(3 * roundTripMs);
    },
  );

  test('and a round trip over the limit, presence and locks fail with too-slow, but writes succeed', async () => {
    const { network, leader, other, heal } = await slow(9000);
    const { cluster } = other;
    const tooSlow = {
      code: 'too-slow',
      outcome: 'failed',
      message: expect.stringMatching(/takes 9\.\d s/) as string,
    };
    const from = network.now;
    await expect(cluster.presence('people').set('Cleo')).rejects.toMatchObject(tooSlow);
    await expect(cluster.locks.request('free', () => undefined)).rejects.toMatchObject(tooSlow);
    expect(network.now - from).toBeLessThan(100);
    await cluster.put('key', 'value', PATIENT);
    await heal();
    await network.sleep(30_000);
    expect(await leader.cluster.entries({ prefix: 'people/' })).toMatchObject([{ value: 'Cleo' }]);
  });
});

test('a slow minority does not extend the other tabs’ ten-second leases', async () => {
  const { network, leader, follower, other } = await three(1);
  await Promise.all([network.delay(4500, { from: other }), network.delay(4500, { to: other })]);
  await network.sleep(30_000);
  await follower.cluster.put('mine', 'value', { ephemeral: true });
  await network.isolate(follower);
  await network.sleep(11_000);
  await network.heal();
  await network.sleep(5000);
  expect(await leader.cluster.get('mine')).toBeNull();
});

test('a leader gets a lock when the only other voter that is left is slow', async () => {
  const { network, leader, follower, other } = await three(1);
  await Promise.all([network.delay(2000, { from: other }), network.delay(2000, { to: other })]);
  await network.sleep(30_000);
  await follower.crash();
  await network.sleep(30_000);
  expect(leader.cluster.status.role).toBe('leader');
  const signal = new AbortController();
  void network.sleep(30_000).then(() => signal.abort());
  expect(await leader.cluster.locks.request('free', { signal: signal.signal }, () => 'held')).toBe('held');
});

test('a silent member counts as unreachable after 18 s, however slow its link was', async () => {
  const { network, leader, other } = await three(1);
  await Promise.all([network.delay(3000, { from: other }), network.delay(3000, { to: other })]);
  await network.sleep(40_000);
  await network.isolate(other);
  await network.sleep(23_000);
  expect(leader.cluster.status.members.map(({ reachable }) => reachable)).toEqual([true, true, false]);
});
