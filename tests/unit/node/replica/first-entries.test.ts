import { expect, it } from 'vitest';
import { parseConfig } from '../../../../src/shared/config/schema.ts';
import { MemoryStorage } from '../../../../src/node/storage/memory.ts';
import { bootstrapCluster } from '../../../../src/node/replica/options.ts';
import { id } from '../../../support/core-cluster.ts';

it('bootstrapping a cluster again after an interruption writes the first entry only once', async () => {
  const parsed = parseConfig({});
  if (!parsed.ok) throw new Error(parsed.problems.join('; '));
  const storage = new MemoryStorage();
  for (let run = 0; run < 2; run += 1) await bootstrapCluster(storage, id('A'), parsed.config);
  const { entries, hardState } = await storage.load();
  expect(entries.map(({ index }) => index)).toEqual([1]);
  expect(hardState?.term).toBe(1);
});
