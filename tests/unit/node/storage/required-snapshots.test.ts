import { expect, it } from 'vitest';
import { APP_DEFAULTS } from '../../../../src/shared/config/node-config.ts';
import type { MemberId } from '../../../../src/core/common/ids.ts';
import { encodeTransaction } from '../../../../src/core/kv/instruction.ts';
import { encodeEnvelope } from '../../../../src/core/session/envelope.ts';
import { bootstrapCluster } from '../../../../src/node/replica/options.ts';
import { createState } from '../../../../src/node/replica/replica.ts';
import { mergeBatches } from '../../../../src/node/driver/disk.ts';
import { fakeFiles } from '../../../../src/sim/disk/fake-files.ts';
import { writeWithSpace, type SpaceSources } from '../../../../src/node/storage/full-disk.ts';
import { openLogStorage } from '../../../../src/node/storage/wal/storage.ts';
import { batch, entries, snapshotAt } from '../../../contracts/storage-suite.ts';

const identity = { clusterId: 'cluster-of-tests', memberId: 'member-A00000000' as MemberId };

/** The real OPFS log, on files that refuse to grow beyond 1,000 bytes. */
function smallLog() {
  const files = fakeFiles();
  for (const file of files) {
    const write = file.write.bind(file);
    file.write = (bytes, options) =>
      (options?.at ?? 0) + bytes.byteLength > 1000 ? 0 : write(bytes, options);
  }
  return openLogStorage(files, { identity, mustExist: false, maxDeadBytes: Infinity });
}

it('creating a cluster fails if its initial state does not fit', async () => {
  const { machine } = createState();
  const command = encodeTransaction([{ op: 'SET', key: 'k', val: 'v'.repeat(5000) }]);
  machine.apply(encodeEnvelope({ kind: 'plain', command }), 1, 0);
  const state = { index: 1, term: 1, timeMs: 0, data: machine.snapshot(), registers: [] };
  const founding = bootstrapCluster(smallLog(), identity.memberId, APP_DEFAULTS, state);
  await expect(founding).rejects.toMatchObject({ kind: 'quota' });
});

it('a received snapshot is still required after it is merged with a new member’s first entries', async () => {
  const { metadata } = snapshotAt(100, 1);
  const snapshot = { metadata: { ...metadata, bytes: 5000 }, data: new Uint8Array(5000) };
  const merged = mergeBatches([batch({ entries: entries(1, 3) }), batch({ snapshot, truncateFrom: 1 })]);
  await expect(smallLog().write(merged)).rejects.toMatchObject({ kind: 'quota' });
});

it('a merged batch’s snapshot is optional only if all merged snapshots were optional', () => {
  const required = batch({ snapshot: snapshotAt(1) });
  const optional = batch({ snapshot: snapshotAt(2), isSnapshotOptional: true });
  expect(mergeBatches([optional, batch({}), optional]).isSnapshotOptional).toBe(true);
  expect(mergeBatches([required, optional]).isSnapshotOptional).toBeUndefined();
  expect(mergeBatches([optional, required]).isSnapshotOptional).toBeUndefined();
});

it('a large snapshot that does not fit leaves no chunks behind', async () => {
  let unfinished: number[] = [];
  const space: SpaceSources = {
    freeSpace: () => Promise.resolve(),
    discard: (isChosen) => {
      unfinished = unfinished.filter((index) => !isChosen(index));
    },
  };
  const writing = writeWithSpace(batch({ snapshot: snapshotAt(7) }), space, () => {
    unfinished.push(7);
    return false;
  });
  await expect(writing).rejects.toMatchObject({ kind: 'quota' });
  expect(unfinished).toEqual([]);
});
