import { expect, it } from 'vitest';
import { NodeCluster } from '../../../support/node-cluster.ts';

it('registers keep working on the last of three nodes after the other two are removed', async () => {
  const cluster = await NodeCluster.start();
  const put = (value: string): Promise<unknown> =>
    cluster.call('A', 'abd.put', ['key', value, { timeoutMs: 10_000 }]);
  const areHeldBy = (count: number): boolean => {
    const { replicas, ready } = cluster.snapshotOf('A').registers;
    return replicas.length === count && ready.length === count;
  };
  try {
    await cluster.until(() => areHeldBy(3));
    expect(await cluster.remove('C')).toMatchObject({ outcome: 'ok' });
    await cluster.until(() => areHeldBy(2));
    expect(await put('1')).toMatchObject({ outcome: 'ok' });
    // B is gone before it can hand over anything.
    const stopped = cluster.act('crash', 'B');
    expect(await cluster.remove('B')).toMatchObject({ outcome: 'ok' });
    await stopped;
    expect(await put('2')).toMatchObject({ outcome: 'ok' });
    expect(areHeldBy(1)).toBe(true);
  } finally {
    await cluster.close();
  }
});
