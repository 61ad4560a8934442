import { expect, it } from 'vitest';
import { createRandom } from '../../../../src/core/common/random.ts';
import { createReplica } from '../../../../src/node/replica/replica.ts';
import { fakeFiles } from '../../../../src/sim/disk/fake-files.ts';
import { MemoryStorage } from '../../../../src/node/storage/memory.ts';
import { openLogStorage } from '../../../../src/node/storage/wal/storage.ts';
import { id, options } from '../../../support/core-cluster.ts';
import { ManualClock } from '../../../support/manual-clock.ts';

const identity = { clusterId: 'cluster-of-tests', memberId: id('A') };

it.each([
  ['memory', new MemoryStorage(), undefined],
  ['a log', openLogStorage(fakeFiles(), { identity, mustExist: false, maxDeadBytes: 1e9 }), 1000],
])(
  'a node in %s takes its snapshots in chunks only if its storage can stage them',
  async (_, storage, chunkBytes) => {
    const { raft, driver } = createReplica({
      stored: await storage.load(),
      storage,
      options: options('A', { chunkBytes: 1000 }),
      clock: new ManualClock(),
      random: createRandom(1),
      maxPausedMessages: 1,
      send: () => undefined,
    });
    expect(raft.options.chunkBytes).toBe(chunkBytes);
    await driver.close('closed');
  },
);
