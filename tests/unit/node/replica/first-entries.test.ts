import { expect, it } from 'vitest';
import { CLUSTER_VERSION } from '../../../../src/core/common/cluster-version.ts';
import { parseConfig } from '../../../../src/shared/config/schema.ts';
import { MemoryStorage } from '../../../../src/node/storage/memory.ts';
import { bootstrapCluster } from '../../../../src/node/replica/options.ts';
import { id } from '../../../support/core-cluster.ts';

it('a cluster starts at the newest version, and bootstrapping it again adds no entries', async () => {
  const parsed = parseConfig({});
  if (!parsed.ok) throw new Error(parsed.problems.join('; '));
  const storage = new MemoryStorage();
  for (let run = 0; run < 2; run += 1) await bootstrapCluster(storage, id('A'), parsed.config);
  const { entries, hardState } = await storage.load();
  expect(entries.map(({ payload }) => payload)).toMatchObject([
    { kind: 'configuration' },
    { level: CLUSTER_VERSION },
  ]);
  expect(hardState?.term).toBe(1);
});
