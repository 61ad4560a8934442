import { expect, it } from 'vitest';
import { NodeCluster } from '../../../support/node-cluster.ts';

it('registers recover after a ready replica is removed while another one has never become ready', async () => {
  const cluster = await NodeCluster.start(0, [
    { id: 'late', kind: 'drop', messages: ['registerTransferResponse'], to: 'C' },
  ]);
  const registers = () => cluster.snapshotOf('A').registers;
  try {
    await cluster.until(() => registers().replicas.length === 3 && registers().ready.length === 2);
    expect(await cluster.call('A', 'abd.put', ['key', 'hello', { timeoutMs: 4000 }])).toMatchObject({
      outcome: 'ok',
    });
    expect(registers().ready).not.toContain('C');
    await cluster.act('crash', 'B');
    expect(await cluster.remove('B')).toMatchObject({ outcome: 'ok' });
    await cluster.until(() => cluster.snapshotOf('C').registers.replicas.length === 2);
    await cluster.clearRules(['late']);
    expect(await cluster.call('C', 'abd.get', ['key', { timeoutMs: 4000 }])).toMatchObject({
      outcome: 'ok',
      value: 'hello',
    });
  } finally {
    await cluster.close();
  }
});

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
