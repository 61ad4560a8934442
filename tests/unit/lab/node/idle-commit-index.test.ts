import { expect, it, onTestFinished } from 'vitest';
import { NodeCluster } from '../../../support/node-cluster.ts';

it('an idle follower applies its last write after a restart without a leader', async () => {
  const cluster = await NodeCluster.start();
  onTestFinished(() => cluster.close());
  // The registers' setup appends entries, and any later entry would store the commit index too.
  await cluster.until(() => cluster.snapshotOf('A').registers.ready.length === 3);
  const limit = { timeoutMs: 30_000 };
  const written = await cluster.call('A', 'raft.transact', [[{ op: 'SET', key: 'x', val: 'last' }], limit]);
  expect(written).toMatchObject({ outcome: 'ok' });
  const { commitIndex } = cluster.snapshotOf('A').detail.log;
  await expect
    .poll(() => cluster.storedCommitIndexOf('B'), { timeout: limit.timeoutMs })
    .toBeGreaterThanOrEqual(commitIndex);

  await cluster.act('crash', 'A');
  await cluster.act('crash', 'C');
  await cluster.act('restart', 'B');

  const read = await cluster.call('B', 'raft.get', ['x', { consistency: 'local' }, limit]);
  expect(read).toEqual({ outcome: 'ok', value: 'last' });
});
