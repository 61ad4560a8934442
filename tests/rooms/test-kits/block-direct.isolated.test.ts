import { expect, onTestFinished, test } from 'vitest';
import type { Cluster } from '../../../src/rooms/library/index.ts';
import { createTestNetwork, explore, type TestNetwork } from '../../../src/rooms/test-kits/index.ts';

const APP = { app: 'test' };

async function three() {
  const network = createTestNetwork();
  onTestFinished(() => network.close());
  const [a, b, c] = await network.openTabs(3, APP);
  return { network, a, b, c };
}

async function pathsOf({ cluster }: { cluster: Cluster }): Promise<string> {
  const { links } = await cluster.diagnose();
  return links
    .map(({ name, path }) => `${name} ${path}`)
    .sort()
    .join(', ');
}

/** The limit is far below the 15 s after which tabs would try WebRTC by themselves. */
const untilPaths = (network: TestNetwork, tab: { cluster: Cluster }, paths: string) =>
  network.until(async () => (await pathsOf(tab)) === paths, { timeoutMs: 3000 });

test('a blocked tab writes over the relay, and reconnects directly once the block is healed', async () => {
  const { network, a, c } = await three();
  const fault = await network.blockDirect(c);
  await untilPaths(network, c, 'A server, B server');
  await c.cluster.put('key', 'relayed');
  expect(await pathsOf(a)).toBe('B direct, C server');
  await fault.heal();
  await untilPaths(network, c, 'A direct, B direct');
  await network.verify();
});

test('a block between two tabs does not affect their other paths, and survives healing another block', async () => {
  const { network, a, b, c } = await three();
  await network.blockDirect({ between: [a, c] });
  const all = await network.blockDirect();
  await untilPaths(network, b, 'A server, C server');
  await all.heal();
  await untilPaths(network, b, 'A direct, C direct');
  // The other end of a connection opens a moment later. So would the blocked pair.
  await network.sleep(1000);
  expect(await pathsOf(a)).toBe('B direct, C server');
  await network.heal();
  await untilPaths(network, a, 'B direct, C direct');
});

test('a block applies to tabs that are reloaded or opened later', async () => {
  const { network, a, c } = await three();
  await network.blockDirect(c);
  await c.reload();
  const cluster = await network
    .openTab()
    .openCluster({ ...APP, signaling: '/', invitation: a.cluster.invitation });
  await network.ready();
  await untilPaths(network, { cluster }, 'A direct, B direct, C server');
  await untilPaths(network, c, 'A server, B server, D server');
});

test('message faults also apply to relayed links', async () => {
  const { network, a, b } = await three();
  await network.blockDirect();
  await untilPaths(network, b, 'A server, C server');
  const local = () => b.cluster.get('key', { consistency: 'local' });

  const hold = await network.hold({ to: b, messages: ['appendRequest'] });
  await a.cluster.put('key', 'held');
  await network.sleep(2000);
  expect(await local()).toBeNull();
  await hold.heal();
  await network.until(local);

  const delay = await network.delay(300, { from: b });
  const start = network.now;
  await b.cluster.put('key', 'delayed');
  expect(network.now - start).toBeGreaterThan(300);
  await delay.heal();

  await network.drop({ from: b });
  await expect(b.cluster.put('key', 'dropped')).rejects.toMatchObject({ name: 'ClusterError' });
  expect(await pathsOf(b)).toBe('A server, C server');
  await network.heal();
  await network.verify();
});

test('verify rejects a block that affected no pair of tabs', async () => {
  const { network, a } = await three();
  await network.blockDirect(network.openTab({ name: 'empty' }));
  await a.cluster.put('key', 'value');
  await expect(network.verify()).rejects.toThrow('The fault blockDirect(empty) hit no message');
});

test('blockDirect rejects invalid arguments with a descriptive error', async () => {
  const { network, a, b } = await three();
  const block = network.blockDirect.bind(network) as (...given: unknown[]) => Promise<unknown>;
  await expect(block([a, b])).rejects.toThrow('expected tabs, or { between: [a, b] } for one pair');
  await expect(block({ between: [a, a] })).rejects.toThrow('between: expected at least two tabs');
  await expect(block({ between: [a, b], from: a })).rejects.toThrow(/blockDirect: .*from/);
  await expect(block(undefined)).rejects.toThrow('Expected a tab of this test.');
});

test('the nemesis blocks direct paths on request, and restores them', async () => {
  const { network, a, b } = await three();
  const seen = new Set<string>();
  const injected = await network.nemesis(
    async (round) => {
      await b.cluster.put('key', `${round}`);
      seen.add(await pathsOf(a));
      await network.sleep(200);
    },
    { faults: ['block-direct'], durationMs: 30_000 },
  );
  expect(new Set(injected.map((what) => what.split(' ')[1]))).toEqual(new Set(['of', 'between']));
  expect([...seen]).toContain('B server, C server');
  await untilPaths(network, a, 'B direct, C direct');
  await network.verify();
});

test('histories stay linearizable while paths switch under other faults', async () => {
  const { seeds, faults } = await explore(
    async (network) => {
      const tabs = await network.openTabs(3, APP);
      for (let round = 0; round < 20; round += 1) {
        await Promise.allSettled(tabs.map(({ cluster }) => cluster.update('count', (now = '') => `${now}x`)));
        await network.sleep(300);
      }
    },
    { seeds: 3, faults: ['block-direct', 'flaky', 'restart'] },
  );
  expect(faults).toBeGreaterThan(2 * seeds);
});
