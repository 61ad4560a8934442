import { describe, expect, it } from 'vitest';
import type { MemberId } from '../../../../../src/core/common/ids.ts';
import { WriteAheadLog, type LogOptions } from '../../../../../src/node/storage/wal/log.ts';
import { openLogStorage } from '../../../../../src/node/storage/wal/storage.ts';
import {
  Countdown,
  FakeFile,
  fakeFiles,
  FULL_WRITES,
  type FakeSpace,
} from '../../../../../src/sim/disk/fake-files.ts';
import { batch, entries, snapshotAt } from '../../../../contracts/storage-suite.ts';

const identity = { clusterId: 'cluster-of-tests', memberId: 'member-A00000000' as MemberId };
const options: LogOptions = { identity, mustExist: false, maxDeadBytes: Number.POSITIVE_INFINITY };

const filesOn = (disk: FakeSpace): readonly [FakeFile, FakeFile] => fakeFiles([], new Countdown(), disk);

const reopened = (files: readonly FakeFile[]) =>
  WriteAheadLog.open(fakeFiles(files.map(({ bytes }) => bytes)), { ...options, mustExist: true }).load();

describe.each(FULL_WRITES)('a log on a full disk whose writes end with %s', (fullWrite) => {
  it('writes a batch once the reserved space has been freed', async () => {
    const disk = { freeBytes: 300, fullWrite };
    const files = filesOn(disk);
    const calls: string[] = [];
    const storage = openLogStorage(files, options, {
      freeSpace: () => {
        calls.push('room');
        disk.freeBytes += 10_000;
        return Promise.resolve();
      },
    });
    await storage.write(batch({ entries: entries(1, 5) }));
    expect(calls).toEqual([]);
    await storage.write(batch({ entries: entries(6, 100) }));
    await storage.write(batch({ entries: entries(101, 102) }));
    expect(calls).toEqual(['room']);
    expect(reopened(files).entries).toEqual(entries(1, 102));
  });

  it('keeps its writes in order while it waits for space', async () => {
    const disk = { freeBytes: 400, fullWrite };
    const files = filesOn(disk);
    const storage = openLogStorage(files, options, {
      freeSpace: async () => {
        // Long enough for the second write, if it did not wait.
        for (let tasks = 0; tasks < 10; tasks += 1) await new Promise((resolve) => setTimeout(resolve));
        disk.freeBytes += 10_000;
      },
    });
    await storage.write(batch({ entries: entries(1, 5) }));
    const vote = (term: number) => ({ hardState: { term, votedFor: identity.memberId, commitIndex: 0 } });
    const first = storage.write(batch({ ...vote(1), entries: entries(6, 100) }));
    await Promise.all([first, storage.write(batch(vote(2)))]);
    expect(reopened(files)).toMatchObject({ ...vote(2), entries: entries(1, 100) });
  });

  it('skips a snapshot that does not fit, and keeps the entries that it would replace', async () => {
    const disk = { freeBytes: 2000, fullWrite };
    const files = filesOn(disk);
    const storage = openLogStorage(files, options);
    await storage.write(batch({ entries: entries(1, 10) }));
    const { metadata } = snapshotAt(8, 1);
    const snapshot = { metadata: { ...metadata, bytes: 5000 }, data: new Uint8Array(5000) };
    await storage.write(
      batch({ snapshot, isSnapshotOptional: true, compactTo: 8, entries: entries(11, 12) }),
    );
    await storage.write(batch({ entries: entries(13, 13) }));
    expect(reopened(files)).toMatchObject({ snapshot: null, entries: entries(1, 13) });
  });

  it('reports a quota error if no space can be freed, and keeps its previous contents', async () => {
    const disk = { freeBytes: 1000, fullWrite };
    const files = filesOn(disk);
    const storage = openLogStorage(files, options);
    await storage.write(batch({ entries: entries(1, 5) }));
    const full = { kind: 'quota', message: expect.stringContaining('What it has stored is safe') as string };
    await expect(storage.write(batch({ entries: entries(6, 500) }))).rejects.toMatchObject(full);
    expect(reopened(files).entries).toEqual(entries(1, 5));
  });

  it('frees the space used by a snapshot that does not fit', async () => {
    const disk = { freeBytes: 5000, fullWrite };
    const files = filesOn(disk);
    const storage = openLogStorage(files, options);
    await storage.write(batch({ entries: entries(1, 10) }));
    expect(await storage.staging.stage(8, 0, new Uint8Array(2000).fill(1))).not.toBeNull();
    const before = disk.freeBytes;
    expect(await storage.staging.stage(8, 2000, new Uint8Array(4000).fill(2))).toBeNull();
    expect(disk.freeBytes).toBeGreaterThan(before + 2000);
    await storage.write(batch({ entries: entries(11, 12) }));
    expect(reopened(files)).toMatchObject({ snapshot: null, entries: entries(1, 12) });
  });

  it('discards an unfinished snapshot if a write needs the space', async () => {
    const disk = { freeBytes: 10_000, fullWrite };
    const files = filesOn(disk);
    const storage = openLogStorage(files, options);
    await storage.write(batch({ entries: entries(1, 10) }));
    await storage.staging.stage(8, 0, new Uint8Array(4000).fill(1));
    disk.freeBytes = 0;
    await storage.write(batch({ entries: entries(11, 12) }));
    expect(await storage.staging.stage(8, 4000, new Uint8Array(10))).toBeNull();
    expect(reopened(files).entries).toEqual(entries(1, 12));
  });

  it('keeps using its current file if it cannot be rewritten', () => {
    const disk = { freeBytes: 100_000, fullWrite };
    const files = filesOn(disk);
    const log = WriteAheadLog.open(files, { ...options, maxDeadBytes: 500 });
    log.append(batch({ entries: entries(1, 50) }));
    disk.freeBytes = 900;
    for (let term = 1; term <= 25; term += 1)
      log.append(batch({ hardState: { term, votedFor: null, commitIndex: 0 } }));
    expect(files[1].getSize()).toBe(0);
    disk.freeBytes = 100_000;
    for (let term = 26; term <= 200; term += 1)
      log.append(batch({ hardState: { term, votedFor: null, commitIndex: 0 } }));
    expect(log.load()).toMatchObject({ hardState: { term: 200 }, entries: entries(1, 50) });
  });

  it('keeps exactly the acknowledged writes, wherever the space ends', async () => {
    const counts = new Set<number>();
    for (let freeBytes = 0; freeBytes < 1200; freeBytes += 7) {
      const disk = { freeBytes: Number.POSITIVE_INFINITY, fullWrite };
      const files = [...filesOn(disk), new FakeFile(undefined, new Countdown(), disk)] as const;
      const storage = openLogStorage(files, { ...options, maxDeadBytes: 0 });
      disk.freeBytes = freeBytes;
      let last = 0;
      const writeUntilFull = async (): Promise<void> => {
        for (; last < 200; last += 1) {
          const hardState = { term: 1, votedFor: null, commitIndex: last };
          await storage.write(batch({ hardState, entries: entries(last + 1, last + 1) }));
        }
      };
      await expect(writeUntilFull()).rejects.toMatchObject({ kind: 'quota' });
      const bytes = files.map((file) => file.bytes);
      const log = WriteAheadLog.open([...fakeFiles(bytes), new FakeFile(bytes[2])], {
        ...options,
        mustExist: true,
      });
      expect(log.load().entries).toEqual(entries(1, last));
      counts.add(last);
    }
    expect(counts.size).toBeGreaterThan(5);
  });

  it('is not created if its head does not fit', () => {
    expect(() => openLogStorage(filesOn({ freeBytes: 10, fullWrite }), options)).toThrow('no space left');
  });
});

describe('a count that the browser returns', () => {
  /** Chromium's code for a failure without a known cause. */
  const FAILED = 2 ** 32 - 1;

  it.each([FAILED, -8, Number.NaN, 1000])(
    'fails a write if it is %d, without blaming a full disk',
    async (count) => {
      const files = fakeFiles();
      const storage = openLogStorage(files, options);
      await storage.write(batch({ entries: entries(1, 5) }));
      files[0].write = () => count;
      await expect(storage.write(batch({ entries: entries(6, 6) }))).rejects.toMatchObject({
        kind: 'io',
        message: expect.stringContaining(`returned ${count} for a write`) as string,
      });
      expect(reopened(files).entries).toEqual(entries(1, 5));
    },
  );

  it.each([
    ['read', 0],
    ['read', FAILED],
    ['getSize', FAILED],
  ] as const)('never shortens the log if %s returns %d', async (method, count) => {
    const written = fakeFiles();
    await openLogStorage(written, options).write(batch({ entries: entries(1, 5) }));
    const files = fakeFiles(written.map(({ bytes }) => bytes));
    files[0][method] = () => count;
    expect(() => openLogStorage(files, options)).toThrow('cannot read a part of it');
    expect(reopened(files).entries).toEqual(entries(1, 5));
  });
});
