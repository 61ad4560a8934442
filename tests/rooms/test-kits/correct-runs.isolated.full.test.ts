import { test } from 'vitest';
import { ClusterError } from '../../../src/rooms/library/index.ts';
import { explore, type ClusterTab, type TestNetwork } from '../../../src/rooms/test-kits/index.ts';

/** Faults make calls fail and locks abort. */
function ignoreFailure(error: unknown): void {
  if (!(error instanceof ClusterError || error instanceof DOMException)) throw error;
}

/** Every write has the same value, so only the revisions tell them apart. */
function randomCall(network: TestNetwork, { cluster }: ClusterTab): Promise<unknown> | undefined {
  const key = network.random() < 0.5 ? 'a' : 'b';
  const work = () => network.sleep(3000 * network.random());
  const calls = [
    () => cluster.put(key, 'same'),
    () => cluster.put(key, 'same', { ephemeral: true }),
    () => cluster.get(key),
    () => cluster.entries({ limit: 1, reverse: true }),
    () => cluster.locks.request('job', work),
    () => cluster.locks.request('job', { mode: 'shared' }, work),
    () => cluster.locks.request('job', { steal: true }, work),
  ];
  return calls[Math.floor(network.random() * calls.length)]?.();
}

test('verify accepts a correct run at any moment of a fault', { timeout: 600_000 }, async () => {
  await explore(
    async (network) => {
      const tabs = await network.openTabs(3, { app: 'test' });
      await network.until(() => tabs[0].cluster.put('a', 'same').catch(ignoreFailure));
      for (let round = 1; round <= 15; round += 1) {
        for (const tab of tabs) void randomCall(network, tab)?.catch(ignoreFailure);
        await network.sleep(2000 * network.random());
        if (round % 3 === 0) await network.verify();
      }
    },
    { seeds: 20, shrink: false },
  );
});
