import { expect, onTestFinished, test, vi } from 'vitest';
import { ClusterLocks } from '../../../src/cluster/data/locks/locks.ts';
import { SharedData } from '../../../src/cluster/data/writes/shared-data.ts';
import type { Cluster } from '../../../src/cluster/index.ts';
import { createTestNetwork } from '../../../src/testing/index.ts';

// The verdict is worth something only if a wrong library fails it.

async function three() {
  const network = createTestNetwork();
  onTestFinished(() => {
    network.close();
    vi.restoreAllMocks();
  });
  const [a, b, c] = await network.openTabs(3, { app: 'test' });
  return { network, a, b, c };
}

const READS: Record<string, (cluster: Cluster) => Promise<unknown>> = {
  'a key': (cluster) => cluster.get('a/2'),
  'a prefix': (cluster) => cluster.entries({ prefix: 'a/' }),
  'a range': (cluster) => cluster.entries({ from: 'a/1', to: 'a/3' }),
  'a range with a limit': (cluster) => cluster.entries({ limit: 2, reverse: true }),
};
const WRITES: Record<string, (cluster: Cluster) => Promise<unknown>> = {
  'a put': (cluster) => cluster.put('a/2', 'new'),
  'a delete of a prefix': (cluster) => cluster.delete({ prefix: 'a/' }),
};

for (const [read, doRead] of Object.entries(READS))
  for (const [write, doWrite] of Object.entries(WRITES))
    test(`a read of ${read} that misses ${write} is not linearizable`, async () => {
      // eslint-disable-next-line @typescript-eslint/unbound-method
      const { items } = SharedData.prototype;
      vi.spyOn(SharedData.prototype, 'items').mockImplementation(function (this: SharedData<unknown>, of) {
        return items.call(this, of, { consistency: 'local' });
      });
      const { network, a, c } = await three();
      for (const key of ['a/1', 'a/2']) await c.cluster.put(key, 'old');
      await network.isolate(c);
      await doWrite(a.cluster);
      await doRead(c.cluster);
      await network.heal();
      await network.sleep(3000);
      await expect(network.verify()).rejects.toThrow(
        /is not linearizable.\n.*no valid order exists.*\n +tab 3/,
      );
    });

test('two holders of one lock are not linearizable', async () => {
  let token = 0;
  vi.spyOn(ClusterLocks.prototype, 'request').mockImplementation(async (name, _, callback) =>
    (callback as (lock: object) => Promise<unknown>)({
      name,
      token: (token += 1),
      signal: new AbortController().signal,
    }),
  );
  const { network, a, b } = await three();
  await Promise.all([a, b].map(({ cluster }) => cluster.locks.request('job', () => network.sleep(100))));
  await expect(network.verify()).rejects.toThrow(/is not linearizable.\n +lock "job"/);
});
