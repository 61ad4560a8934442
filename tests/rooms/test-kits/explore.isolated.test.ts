import { expect, onTestFinished, test, vi } from 'vitest';
import { ClusterError, type Cluster, type Json } from '../../../src/rooms/library/index.ts';
import { explore, type ExploreOptions, type TestNetwork } from '../../../src/rooms/test-kits/index.ts';

const APP = { app: 'test', codec: 'json' } as const;
const KEYS = ['a/1', 'a/2', 'a/3', 'b/1'];

/** One random call. Together they use every kind of read, condition, change and lock. */
function randomCall(network: TestNetwork, cluster: Cluster<Json>): Promise<unknown> {
  const pick = <T>(list: readonly T[]) => list[Math.floor(network.random() * list.length)] as T;
  const key = pick(KEYS);
  const other = pick(KEYS);
  const number = pick([1, 2, 3]);
  const value = pick([
    { x: number, y: 0 },
    { y: 0, x: number },
  ]);
  const then = [{ put: other, value }];
  const fenced = (token: number) => cluster.transact({ if: [{ lock: 'job', token }], then });
  return pick<() => Promise<unknown>>([
    () => cluster.get(key),
    () => cluster.put(key, value),
    () => cluster.put(key, value, { ephemeral: true }),
    () => cluster.delete(pick([key, { prefix: 'a/' }])),
    () => cluster.entries({ prefix: pick(['', 'a/']) }),
    () => cluster.entries({ from: key, limit: number, reverse: pick([true, false]) }),
    () => cluster.transact({ if: [{ key, value }], then, else: [{ delete: other }] }),
    () => cluster.transact({ if: [{ key, version: number }], then }),
    () => cluster.update(key, () => value),
    () => cluster.runTransaction(async (tx) => tx.put(key, (await tx.entries({ prefix: 'a/' })).length)),
    () => cluster.runTransaction(async (tx) => [await tx.get(key), await tx.get(other)]),
    () =>
      cluster.locks.request('job', { mode: pick(['shared', 'exclusive'] as const) }, ({ token }) =>
        fenced(token),
      ),
    () => cluster.locks.request('job', { ifAvailable: true }, (lock) => lock && fenced(lock.token)),
    () => cluster.locks.request('prize', { steal: pick([true, false]) }, () => network.sleep(300)),
    () => cluster.presence('a').set(value),
  ])();
}

function expected(error: unknown): void {
  if (!(error instanceof ClusterError || (error instanceof DOMException && error.name === 'AbortError')))
    throw error;
}

test('every kind of call gives a linearizable history under random faults', async () => {
  const seeds = 8;
  const { faults, operations } = await explore(
    async (network) => {
      const tabs = await network.openTabs(3, APP);
      const work = async ({ cluster }: (typeof tabs)[number]) => {
        for (let count = 0; count < 15; count += 1) {
          await randomCall(network, cluster).catch(expected);
          await network.sleep(300 * network.random());
        }
      };
      await Promise.all([...tabs, ...tabs].map(work));
    },
    { seeds },
  );
  expect(faults).toBeGreaterThan(2 * seeds);
  expect(operations).toBeGreaterThan(60 * seeds);
});

test('a cluster created from a backup or by startAnew() is checked from its initial state', async () => {
  await explore(
    async (network) => {
      const [a, b, c] = await network.openTabs(3, APP);
      await network.sleep(1500);
      await network.heal();
      await network.ready();
      for (const key of [...KEYS, 'a/1']) await a.cluster.put(key, 2);
      await a.cluster.put('a/here', true, { ephemeral: true });
      const restored = await network.openTab().createCluster({ ...APP, from: await c.cluster.export() });
      await Promise.all([a.crash(), b.crash()]);
      await network.until(() => c.cluster.status.outage?.needed);
      await c.cluster.startAnew();
      for (const cluster of [restored, c.cluster]) {
        await cluster.ready();
        const [first] = await cluster.entries();
        const { applied } = await cluster.transact({ if: [{ key: 'a/1', version: first?.version ?? 0 }] });
        expect([first?.value, applied]).toEqual([2, true]);
        await cluster.update('a/2', () => 3);
        while ((await cluster.get('a/here')) !== null) await network.sleep(1000);
      }
    },
    { seeds: 2 },
  );
});

/** Fails if a fault makes a write fail. */
async function fragile(network: TestNetwork): Promise<void> {
  const [a] = await network.openTabs(3, APP);
  await network.sleep(200);
  await a.cluster.put('key', 1, { timeoutMs: 500 });
}

test('a failure reports its seed and faults, and that seed reproduces it', async () => {
  const failure = (await explore(fragile).catch((error: unknown) => error)) as Error & {
    seed: number;
    keep: number[];
  };
  const { seed, keep, message, cause } = failure;
  expect(cause).toBeInstanceOf(ClusterError);
  expect(message).toMatch(new RegExp(`^Seed ${seed} fails: .*\\nFaults: \\w+.*\\n.*TABRAFT_SEED=${seed}`));
  await expect(explore(fragile, { seed })).rejects.toThrow(message);
  vi.stubEnv('TABRAFT_SEED', `${seed}`);
  onTestFinished(() => void vi.unstubAllEnvs());
  await expect(explore(fragile, { seeds: 1000 })).rejects.toThrow(message);
  vi.stubEnv('TABRAFT_SEED', `${seed}:${keep.join()}`);
  await expect(explore(fragile)).rejects.toThrow(message.slice(message.indexOf('To repeat')));
  expect(message).toMatch(/s {2}fault \d: [^]*s {2}tab 1: put key = 1 → (unknown|failed) \(\d+ ms\)/);
  vi.stubEnv('TABRAFT_SEED', 'seven');
  await expect(explore(fragile)).rejects.toThrow('TABRAFT_SEED: expected an integer');
});

test('a scenario fails if it encounters no fault, makes no call, or never ends', async () => {
  const alone = async (network: TestNetwork) => (await network.openTabs(1, APP))[0].cluster.put('key', 1);
  await expect(explore(alone, { seeds: 2 })).rejects.toThrow('No fault hit anything in 2 seeds');
  await expect(explore((network) => network.openTabs(2, APP))).rejects.toThrow('The history is empty');
  await expect(explore(() => new Promise(() => undefined))).rejects.toThrow('has not ended after 10 minutes');
});

test('the latency varies by seed, unless it is given', async () => {
  const writeMs = async (options: ExploreOptions): Promise<number> => {
    let tookMs = 0;
    const scenario = async (network: TestNetwork) => {
      const [, b] = await network.openTabs(2, APP);
      const start = network.now;
      await b.cluster.put('key', 1);
      tookMs = network.now - start;
    };
    await explore(scenario, { ...options, keep: [] });
    return tookMs;
  };
  expect(await writeMs({ seed: 3 })).toBeLessThan(80);
  expect(await writeMs({ seed: 5 })).toBeGreaterThan(160);
  expect(await writeMs({ seed: 5, latencyMs: 1 })).toBeLessThan(80);
  await expect(explore(fragile, { seed: 1, keep: [999] })).rejects.toThrow('without fault 999');
  await expect(explore(fragile, { keep: [1] })).rejects.toThrow('together with seed');
});
