import { afterEach, describe, expect, it, vi } from 'vitest';
import { parseConfig } from '../../../../src/shared/config/schema.ts';
import { encodeTransaction } from '../../../../src/core/kv/instruction.ts';
import {
  encodeVersionOnlySnapshot,
  FIRST_CLUSTER_VERSION,
  CLUSTER_VERSION,
} from '../../../../src/core/common/cluster-version.ts';
import { crc32 } from '../../../../src/core/raft/checksum.ts';
import type { LogEntry, Payload } from '../../../../src/core/raft/log-entry.ts';
import { createRandom } from '../../../../src/core/common/random.ts';
import { encodeEnvelope } from '../../../../src/core/session/envelope.ts';
import { createReplica, createState } from '../../../../src/node/replica/replica.ts';
import { loadState } from '../../../../src/node/replica/load-state.ts';
import { raftOptions } from '../../../../src/node/replica/options.ts';
import { applyEntry } from '../../../../src/node/driver/state-machine.ts';
import type { Storage } from '../../../../src/node/storage/storage.ts';
import { Tasks } from '../../../../src/node/storage/tasks.ts';
import { openLogStorage } from '../../../../src/node/storage/wal/storage.ts';
import { fakeFiles } from '../../../../src/sim/disk/fake-files.ts';
import { batch, snapshotAt } from '../../../contracts/storage-suite.ts';
import { id } from '../../../support/core-cluster.ts';
import { ManualClock } from '../../../support/manual-clock.ts';

const SNAPSHOT = 10;
const UPGRADED = 20;
const COMMITTED = 400;
const LAST = 410;

const LOG = Array.from({ length: LAST }, (_, at): LogEntry => ({
  index: at + 1,
  term: 1,
  payload: payloadAt(at + 1),
}));

/** A write without a session counts each time that it is applied. */
function payloadAt(index: number): Payload {
  if (index === UPGRADED) return { kind: 'level', level: CLUSTER_VERSION };
  const command = encodeTransaction([{ op: 'SET', key: `key ${index % 7}`, val: String(index) }]);
  return { kind: 'command', timeMs: index, command: encodeEnvelope({ kind: 'plain', command }) };
}

function stateAt(index: number): Uint8Array<ArrayBuffer> {
  const { machine } = createState();
  for (const entry of LOG.slice(0, index)) applyEntry(machine, entry);
  return machine.snapshot().slice();
}

async function filledStorage(index = SNAPSHOT, data = stateAt(index)): Promise<Storage> {
  const identity = { clusterId: 'cluster-of-tests', memberId: id('A') };
  const storage = openLogStorage(fakeFiles(), { identity, mustExist: false, maxDeadBytes: 1e9 });
  await storage.write(
    batch({ hardState: { term: 1, votedFor: null, commitIndex: COMMITTED }, entries: LOG }),
  );
  await storage.staging.stage(index, 0, data);
  const metadata = { ...snapshotAt(index, 1).metadata, bytes: data.length, checksum: crc32(data) };
  await storage.write(batch({ snapshot: { metadata, data: null } }));
  return storage;
}

afterEach(() => {
  vi.restoreAllMocks();
});

describe('a node that starts from a chunked snapshot', () => {
  it('applies each committed entry after the snapshot once, and no other', async () => {
    const storage = await filledStorage();
    const clock = new ManualClock();
    const parsed = parseConfig({});
    if (!parsed.ok) throw new Error('the defaults are valid');
    const loaded = await loadState(storage);
    expect(loaded.ahead).toEqual({ appliedIndex: COMMITTED, snapshotVersion: FIRST_CLUSTER_VERSION });
    const { raft, machine, driver } = createReplica({
      ...loaded,
      storage,
      clock,
      random: createRandom(1),
      maxPausedMessages: 1,
      options: raftOptions(id('A'), parsed.config, 1),
      send: () => undefined,
    });
    clock.advance(0);
    expect(raft.appliedIndex).toBe(COMMITTED);
    expect(raft.versions.history).toEqual([{ index: UPGRADED, level: CLUSTER_VERSION }]);
    expect(machine.snapshot()).toEqual(stateAt(COMMITTED));
    await driver.close('The test is over.');
  });

  it('loads a snapshot with its own cluster version, even if no committed entry follows', async () => {
    const { state, ahead } = await loadState(await filledStorage(COMMITTED));
    expect(ahead).toEqual({ appliedIndex: COMMITTED, snapshotVersion: CLUSTER_VERSION });
    expect(state.machine.snapshot()).toEqual(stateAt(COMMITTED));
  });

  it('does not read a snapshot of a later cluster version', async () => {
    const storage = await filledStorage(
      SNAPSHOT,
      Uint8Array.of(...encodeVersionOnlySnapshot(CLUSTER_VERSION + 1), 255),
    );
    await expect(loadState(storage)).rejects.toMatchObject({ kind: 'newer-version' });
  });

  it('yields to other tasks if each entry takes a millisecond', async () => {
    const storage = await filledStorage();
    let now = 0;
    vi.spyOn(performance, 'now').mockImplementation(() => (now += 1));
    const tasks = vi.spyOn(Tasks.prototype, 'next');
    await loadState(storage);
    expect(tasks.mock.calls.length).toBeGreaterThan(COMMITTED / 10);
    await storage.close();
  });
});
