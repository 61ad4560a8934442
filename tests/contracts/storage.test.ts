import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { KeyValueMachine } from '../../src/core/kv/machine.ts';
import { crc32 } from '../../src/core/raft/checksum.ts';
import { SessionMachine } from '../../src/core/session/machine.ts';
import { applyEntry } from '../../src/node/driver/state-machine.ts';
import { wholeSnapshot } from '../../src/node/storage/extent.ts';
import { MemoryStorage } from '../../src/node/storage/memory.ts';
import { deleted } from '../../src/node/storage/errors.ts';
import type { StorageError } from '../../src/node/storage/storage.ts';
import { openLogStorage } from '../../src/node/storage/wal/storage.ts';
import { fakeFiles } from '../../src/sim/disk/fake-files.ts';
import { FIXTURE_MEMBERS, stateOf, WRITTEN } from '../support/stored-fixtures.ts';
import { batch, entries, storageContract } from './storage-suite.ts';

storageContract('memory', () => Promise.resolve({ storage: new MemoryStorage(), reopen: null }));

const identity = { clusterId: 'cluster-of-tests', memberId: 'member-000000001' };

// Rewritten at nearly every write, now and then, and never.
for (const maxDeadBytes of [0, 200, Number.POSITIVE_INFINITY]) {
  storageContract(`log in files, rewritten above ${maxDeadBytes} dead bytes`, () => {
    let files = fakeFiles();
    return Promise.resolve({
      storage: openLogStorage(files, { identity, mustExist: false, maxDeadBytes }),
      reopen: () => {
        files = fakeFiles(files.map(({ bytes }) => bytes));
        return Promise.resolve(openLogStorage(files, { identity, mustExist: true, maxDeadBytes }));
      },
    });
  });
}

it.each([
  ['lost', 'the browser has closed them', false],
  ['io', 'their disk fails', true],
] as const)('a file-based log reports `%s` if %s', async (kind, _, isOpen) => {
  const files = fakeFiles();
  const storage = openLogStorage(files, { identity, mustExist: false, maxDeadBytes: 0 });
  await storage.load();
  const [file] = files;
  // Chromium throws the same for a file that is closed and for a flush that failed.
  const fail = (): never => {
    throw new DOMException('flush failed', 'InvalidStateError');
  };
  file.flush = fail;
  if (!isOpen) file.getSize = fail;
  await expect(storage.write(batch({ entries: entries(1, 1) }))).rejects.toMatchObject({ kind });
});

it('a file-based log reports that its files were deleted, even if they also look corrupt', async () => {
  const files = fakeFiles();
  const findLoss = (): Promise<StorageError> => Promise.resolve(deleted());
  const options = { identity, mustExist: false, maxDeadBytes: 0 };
  const storage = openLogStorage(files, options, { findLoss });
  await storage.write(batch({ entries: entries(1, 100) }));
  for (const file of files) file.write(new Uint8Array(file.getSize()), { at: 0 });
  await expect(storage.load()).rejects.toMatchObject({ kind: 'deleted' });
  await expect(storage.load()).rejects.toMatchObject({ kind: 'deleted' });
});

it('a file-based log from release 0.0.1 opens and accepts new writes', async () => {
  const files = fakeFiles([Uint8Array.from(readFileSync('tests/fixtures/0.0.1/log.bin')), new Uint8Array()]);
  const options = { identity: FIXTURE_MEMBERS['0.0.1'], mustExist: true, maxDeadBytes: 0 };
  const storage = openLogStorage(files, options);
  expect(await stateOf(storage)).toEqual(WRITTEN);
  await storage.write(batch({ entries: entries(17, 17, 9) }));
  await storage.close();
  const again = fakeFiles(files.map(({ bytes }) => bytes));
  expect((await openLogStorage(again, options).load()).entries.at(-1)?.index).toBe(17);
});

it('a file-based log of version 2 opens, and then accepts chunked snapshots', async () => {
  const files = fakeFiles([Uint8Array.from(readFileSync('tests/fixtures/opfs-log-2/log.bin'))]);
  const member = FIXTURE_MEMBERS['opfs-log-2'];
  const options = { identity: member, mustExist: true, maxDeadBytes: Number.POSITIVE_INFINITY };
  const storage = openLogStorage(files, options);
  const { snapshot, entries: log, hardState } = await storage.load();
  if (snapshot === null) throw new Error('it has a snapshot');
  const values = new KeyValueMachine();
  const machine = new SessionMachine(values);
  machine.restore(wholeSnapshot(snapshot).data);
  for (const entry of log) if (entry.index > snapshot.metadata.index) applyEntry(machine, entry);
  const numbers = Array.from({ length: 10 }, (_, at) => at + 3);
  expect([...values.entries()]).toEqual(numbers.map((n) => [`key ${n}`, `value ${n}`]));
  expect([hardState?.commitIndex, machine.clusterVersion]).toEqual([12, 2]);

  const data = machine.snapshot();
  const metadata = { ...snapshot.metadata, index: 12, bytes: data.length, checksum: crc32(data) };
  const half = Math.ceil(data.length / 2);
  await storage.staging.stage(12, 0, data.slice(0, half));
  const rest = [data.slice(half, -5), data.slice(-5)];
  expect(await storage.staging.stageAll?.(12, half, rest)).toEqual(rest.map((chunk) => crc32(chunk)));
  await storage.write(batch({ snapshot: { metadata, data: null }, compactTo: 12 }));
  await storage.close();
  const found = files.map(({ bytes }) => bytes);
  const again = openLogStorage(fakeFiles(found), options);
  expect(await again.load()).toMatchObject({ snapshot: { metadata, data: null }, entries: [] });
  expect(await again.staging.read(12, 0, data.length)).toEqual(data);
});
