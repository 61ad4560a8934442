import { describe, expect, it } from 'vitest';
import { crc32 } from '../../../../../src/core/raft/checksum.ts';
import type { WriteBatch } from '../../../../../src/node/storage/storage.ts';
import { WriteAheadLog, type LogOptions } from '../../../../../src/node/storage/wal/log.ts';
import { openLogStorage } from '../../../../../src/node/storage/wal/storage.ts';
import {
  Countdown,
  Crash,
  crashedFiles,
  FakeFile,
  fakeFiles,
} from '../../../../../src/sim/disk/fake-files.ts';
import { batch, entries, snapshotAt } from '../../../../contracts/storage-suite.ts';
import { loadEarlierNode } from '../../../../support/release-node.ts';
import { hasReleases } from '../../../../support/release-sources.ts';

const identity = { clusterId: 'cluster-of-tests', memberId: 'member-A00000000' };
const NEW: LogOptions = { identity, mustExist: false, maxDeadBytes: Infinity };
const EXISTING: LogOptions = { ...NEW, mustExist: true };
const CORRUPT = expect.objectContaining({ kind: 'corrupt' }) as Error;
const NOTHING = new Uint8Array();

const vote = (term: number) => ({ term, votedFor: null, commitIndex: 0 });
const SCRIPT: readonly WriteBatch[] = [
  batch({ hardState: vote(1), entries: entries(1, 6) }),
  batch({ hardState: vote(2), truncateFrom: 5, entries: entries(5, 8, 2) }),
  batch({ snapshot: snapshotAt(8, 2), compactTo: 8 }),
  batch({ entries: entries(9, 12, 2) }),
  batch({ hardState: vote(3) }),
];

const filesOf = (bytes: readonly Uint8Array[] = [], countdown = new Countdown()) =>
  [...fakeFiles(bytes, countdown), new FakeFile(bytes[2], countdown)] as const;
const bytesOf = (files: readonly FakeFile[]): Uint8Array[] => files.map(({ bytes }) => bytes);
const reopen = (bytes: readonly Uint8Array[]): WriteAheadLog => WriteAheadLog.open(filesOf(bytes), EXISTING);

function written(maxDeadBytes = Infinity): Uint8Array[] {
  const files = filesOf();
  const log = WriteAheadLog.open(files, { ...NEW, maxDeadBytes });
  for (const change of SCRIPT) log.append(change);
  return bytesOf(files);
}

describe('a log with an end file', () => {
  it.each([Infinity, 0])(
    'is corrupt and stays unchanged wherever it is cut (%d dead bytes)',
    (maxDeadBytes) => {
      const whole = written(maxDeadBytes);
      const current = whole.findIndex(({ length }) => length > 0);
      const log = whole[current] ?? NOTHING;
      for (let size = 0; size < log.length; size += 1) {
        const cut = whole.with(current, log.slice(0, size));
        const files = filesOf(cut);
        expect(() => WriteAheadLog.open(files, EXISTING)).toThrow(CORRUPT);
        expect(bytesOf(files)).toEqual(cut);
      }
    },
  );

  it('is corrupt if its last record has changed', () => {
    const [log = NOTHING, ...others] = written();
    expect(() => reopen([log.with(-1, (log.at(-1) ?? 0) ^ 1), ...others])).toThrow(CORRUPT);
  });

  it.each([0, 8])('opens if only the end file is cut to %i bytes, but not if the log is cut too', (size) => {
    const [log = NOTHING, spare = NOTHING, end = NOTHING] = written();
    expect(reopen([log, spare, end.slice(0, size)]).load().hardState).toEqual(vote(3));
    expect(() => reopen([log.slice(0, -3), spare, end.slice(0, size)])).toThrow(CORRUPT);
  });

  it('keeps every acknowledged write, and is never corrupt, after a power failure at any file operation', () => {
    const play = (files: ReturnType<typeof filesOf>, states: unknown[]): void => {
      const log = WriteAheadLog.open(files, { ...NEW, maxDeadBytes: 0 });
      states.push(log.load());
      for (const change of SCRIPT) {
        log.append(change);
        states.push(log.load());
      }
    };
    const states: unknown[] = [];
    const countdown = new Countdown();
    play(filesOf([], countdown), states);
    for (let calls = 0; calls < countdown.made; calls += 1) {
      const files = filesOf([], new Countdown(calls));
      const acknowledged: unknown[] = [];
      expect(() => play(files, acknowledged)).toThrow(Crash);
      const { length } = acknowledged;
      for (let seed = 0; seed < 40 && length > 0; seed += 1)
        expect(states.slice(length - 1, length + 1)).toContainEqual(reopen(crashedFiles(files, seed)).load());
    }
  });

  it('is never corrupt if its worker is killed, and the power fails while the next one opens it', () => {
    const chunk = new Uint8Array(100);
    const play = (files: ReturnType<typeof filesOf>): void => {
      const log = WriteAheadLog.open(files, { ...EXISTING, maxDeadBytes: 0 });
      log.stage(12, 0, chunk, 'first');
      log.append(batch({ hardState: vote(4) }));
      log.stage(12, 100, chunk, 'second');
      log.discard(() => true);
      log.append(batch({ hardState: vote(5) }));
    };
    const bytes = written();
    const whole = new Countdown();
    play(filesOf(bytes, whole));
    for (let calls = 0; calls < whole.made; calls += 1)
      for (let more = 0; more < 6; more += 1) {
        const countdown = new Countdown(calls);
        const files = filesOf(bytes, countdown);
        expect(() => play(files)).toThrow(Crash);
        // The operating system still has the unflushed writes of the killed worker.
        countdown.allowed += more;
        try {
          WriteAheadLog.open(files, EXISTING);
        } catch (error) {
          if (!(error instanceof Crash)) throw error;
        }
        for (let seed = 0; seed < 10; seed += 1)
          expect(reopen(crashedFiles(files, seed)).load().entries).toEqual(entries(9, 12, 2));
      }
  });

  it('opens after the chunks at its end were discarded', () => {
    const files = filesOf(written());
    const log = WriteAheadLog.open(files, EXISTING);
    const chunk = new Uint8Array(100);
    log.stage(12, 0, chunk, String(crc32(chunk)));
    log.discard(() => true);
    expect(reopen(bytesOf(files)).load()).toEqual(log.load());
  });
});

it('a log that has no end file opens with a torn write, and is protected from then on', async () => {
  const old = fakeFiles();
  const storage = openLogStorage(old, NEW);
  for (const change of SCRIPT) await storage.write(change);
  await storage.close();
  const files = filesOf([old[0].bytes.slice(0, -3)]);
  expect(WriteAheadLog.open(files, EXISTING).load().hardState).toEqual(vote(2));
  const [log = NOTHING, ...others] = bytesOf(files);
  expect(() => reopen([log.slice(0, -3), ...others])).toThrow(CORRUPT);
});

it.runIf(hasReleases()).each([
  ['release 2.0.0', 'this release'],
  ['this release', 'release 2.0.0'],
])('the end file of %s tells %s that the log has lost its tail', async (writer) => {
  const earlier = (await loadEarlierNode()).openLogStorage;
  const [write, read] = writer === 'this release' ? [openLogStorage, earlier] : [earlier, openLogStorage];
  const files = filesOf();
  const storage = write(files, NEW);
  for (const change of SCRIPT) await storage.write(change);
  await storage.close();
  const [log = NOTHING, ...others] = bytesOf(files);
  expect(() => read(filesOf([log.slice(0, -3), ...others]), EXISTING)).toThrow(CORRUPT);
  const intact = read(filesOf([log, ...others]), EXISTING);
  expect(await intact.load()).toMatchObject({ hardState: vote(3), entries: entries(9, 12, 2) });
  await intact.close();
});

describe('a read of the log that fails', () => {
  function openFailing(times: number, isClosed = false): WriteAheadLog {
    const files = filesOf(written());
    const [file] = files;
    const read = file.read.bind(file);
    let left = times;
    file.read = (...given) => {
      if (isClosed) file.close();
      left -= 1;
      if (left >= 0) throw new DOMException('It failed.', 'InvalidStateError');
      return read(...given);
    };
    return WriteAheadLog.open(files, EXISTING);
  }

  it('is repeated', () => expect(openFailing(1).load().hardState).toEqual(vote(3)));
  it('makes the log corrupt if it fails again', () => expect(() => openFailing(2)).toThrow(CORRUPT));
  it('is no corruption if the file is closed', () =>
    expect(() => openFailing(2, true)).toThrow('file is closed'));
});
