import fc from 'fast-check';
import { beforeAll, describe, expect, it } from 'vitest';
import { concatenate } from '../../../../../src/core/common/bytes.ts';
import type { MemberId } from '../../../../../src/core/common/ids.ts';
import type { StoredRegisters } from '../../../../../src/core/abd/register.ts';
import {
  encodeHead,
  LOG_VERSION,
  OLDEST_LOG_VERSION,
  readHead,
} from '../../../../../src/node/storage/wal/format.ts';
import { FileReader } from '../../../../../src/node/storage/wal/file.ts';
import { crc32 } from '../../../../../src/core/raft/checksum.ts';
import { WriteAheadLog, type LogOptions } from '../../../../../src/node/storage/wal/log.ts';
import type { StoredState, WriteBatch } from '../../../../../src/node/storage/storage.ts';
import { batch, entries, snapshotAt } from '../../../../contracts/storage-suite.ts';
import type { FakeFile } from '../../../../../src/sim/disk/fake-files.ts';
import { Countdown, Crash, crashedFiles, fakeFiles } from '../../../../../src/sim/disk/fake-files.ts';

const MEMBER = 'member-A00000000' as MemberId;
const identity = { clusterId: 'cluster-of-tests', memberId: MEMBER };
const options: LogOptions = { identity, mustExist: false, maxDeadBytes: Number.POSITIVE_INFINITY };
const existing: LogOptions = { ...options, mustExist: true };

const register = (key: string, counter: number) => ({
  key,
  tag: { counter, writer: MEMBER, operation: 1 },
  value: `value ${counter}`,
});
const vote = (term: number) => ({ term, votedFor: MEMBER, commitIndex: term });

/** Every kind of change, and every kind of record. */
const SCRIPT: readonly WriteBatch[] = [
  batch({ hardState: vote(1), entries: entries(1, 1) }),
  batch({ entries: entries(2, 6), registers: [register('a', 1), register('b', 1)] }),
  batch({ hardState: vote(2), truncateFrom: 5, entries: entries(5, 8, 2) }),
  batch({ registers: [register('a', 2)], replica: { ready: 2, sealed: 1 } }),
  batch({ snapshot: snapshotAt(6, 2), compactTo: 4 }),
  batch({ entries: entries(9, 12, 2) }),
  batch({ truncateFrom: 11 }),
  batch({ hardState: vote(7), truncateFrom: 1, snapshot: snapshotAt(20, 7), entries: entries(18, 22, 7) }),
  batch({ entries: entries(23, 30, 8), registers: [register('c', 3)] }),
  batch({ snapshot: snapshotAt(29, 8), compactTo: 29 }),
  batch({ hardState: vote(9), entries: entries(31, 31, 9) }),
];

type Stored = readonly [StoredState, StoredRegisters];

function contentOf(log: WriteAheadLog): Stored {
  const { state, registers } = log.loadRegisters();
  return [log.load(), { state, registers: [...registers].sort((a, b) => (a.key < b.key ? -1 : 1)) }];
}

const reopened = (bytes: readonly Uint8Array[], as = existing): WriteAheadLog =>
  WriteAheadLog.open(fakeFiles(bytes), as);

/** `bytes`: of the file, while it was never rewritten. `ends`: of its records; `states`: before each, and at the end. */
interface Written {
  readonly bytes: Uint8Array;
  readonly ends: readonly number[];
  readonly states: readonly Stored[];
}

function write(script: readonly WriteBatch[]): Written {
  const files = fakeFiles();
  const log = WriteAheadLog.open(files, options);
  const states = [contentOf(log)];
  const ends = [files[0].getSize()];
  for (const change of script) {
    log.append(change);
    states.push(contentOf(log));
    ends.push(files[0].getSize());
  }
  return { bytes: files[0].bytes, ends, states };
}

let written: Written;
beforeAll(() => {
  written = write(SCRIPT);
});
/** Of the records that end by there. */
const stateAt = ({ ends, states }: Written, size: number): Stored | undefined =>
  states[ends.filter((end) => end <= size).length - 1];

const flipped = (bytes: Uint8Array, at: number, bit: number): Uint8Array =>
  bytes.map((byte, position) => (position === at ? byte ^ (1 << bit) : byte));

describe('a truncated log', () => {
  it('recovers all complete records wherever it is truncated, and appends after them', () => {
    const [headEnd = 0] = written.ends;
    for (let size = headEnd; size <= written.bytes.length; size += 1) {
      const files = fakeFiles([written.bytes.slice(0, size)]);
      const log = WriteAheadLog.open(files, existing);
      expect(contentOf(log)).toEqual(stateAt(written, size));
      log.append(batch({ hardState: vote(99) }));
      const after = files[0].bytes;
      expect(contentOf(reopened([after]))).toEqual(contentOf(log));
      // Nor is what is written there taken for whole, or for older than it is, if it is torn in turn.
      const torn = reopened([flipped(after, after.length - 1, 0)]);
      expect(contentOf(torn)).toEqual(stateAt(written, size));
    }
  });

  it('is made durable before it is read, even if its last record was never flushed', () => {
    const files = fakeFiles();
    files[0].write(written.bytes, { at: 0 });
    expect(contentOf(WriteAheadLog.open(files, existing))).toEqual(written.states.at(-1));
    for (let seed = 0; seed < 20; seed += 1)
      expect(contentOf(reopened(crashedFiles(files, seed)))).toEqual(written.states.at(-1));
  });

  it('is not recognised as a log if its header is truncated', () => {
    const [headEnd = 0] = written.ends;
    for (let size = 0; size < headEnd; size += 1) {
      const bytes = [written.bytes.slice(0, size)];
      expect(() => reopened(bytes)).toThrow(expect.objectContaining({ kind: 'corrupt' }) as Error);
    }
  });

  it('is created for a new member, but not for a member whose log must already exist', () => {
    expect(contentOf(reopened([], options))[0]).toEqual({ hardState: null, snapshot: null, entries: [] });
    expect(() => reopened([])).toThrow('missing or empty');
  });
});

describe('a log with corrupt bytes', () => {
  it('is rejected if records follow the corruption, and truncated there otherwise', () => {
    const lastBegin = written.ends.at(-2) ?? 0;
    for (let at = 0; at < written.bytes.length; at += 1) {
      const open = (): WriteAheadLog => reopened([flipped(written.bytes, at, at % 8)]);
      if (at < lastBegin) expect(open).toThrow(expect.objectContaining({ kind: 'corrupt' }) as Error);
      else expect(contentOf(open())).toEqual(written.states.at(-2));
    }
  });

  it.each([1, 16, 100, 5000])('is truncated if %i bytes of garbage follow the last record', (length) => {
    fc.assert(
      fc.property(fc.uint8Array({ minLength: length, maxLength: length }), (tail) => {
        const bytes = Uint8Array.from([...written.bytes, ...tail]);
        expect(contentOf(reopened([bytes]))).toEqual(written.states.at(-1));
      }),
      { numRuns: 30 },
    );
    const zeros = Uint8Array.from([...written.bytes, ...new Uint8Array(length)]);
    expect(contentOf(reopened([zeros]))).toEqual(written.states.at(-1));
  });

  it('is rejected if its last two records are damaged, because the first of them was once complete', () => {
    const [at = 0, last = 0] = written.ends.slice(-3);
    for (const damaged of [at, at + 10, at + 20]) {
      const torn = flipped(written.bytes.slice(0, last + 20), damaged, 3);
      expect(() => reopened([torn])).toThrow(expect.objectContaining({ kind: 'corrupt' }) as Error);
    }
  });

  it('does not accept a record embedded in a value or moved to another offset', () => {
    const inner = written.bytes.slice(written.ends[0]);
    const command = { index: 1, term: 1, payload: { kind: 'command' as const, command: inner, timeMs: 1 } };
    const outer = write([batch({ hardState: vote(1) }), batch({ entries: [command] })]);
    const begin = outer.ends.at(-2) ?? 0;
    for (let size = begin; size < outer.bytes.length; size += 7)
      expect(contentOf(reopened([outer.bytes.slice(0, size)]))).toEqual(outer.states.at(-2));
    for (let at = begin; at < begin + 40; at += 1)
      expect(contentOf(reopened([flipped(outer.bytes, at, 0)]))).toEqual(outer.states.at(-2));
  });
});

describe('a log that belongs to another member or version', () => {
  const headOf = (changes: object): Uint8Array =>
    encodeHead({ version: LOG_VERSION, generation: 1, identity, ...changes });

  it.each([
    ['a newer version', { version: LOG_VERSION + 1 }, 'newer-version'],
    ['an older version', { version: OLDEST_LOG_VERSION - 1 }, 'older-version'],
    ['another member', { identity: { ...identity, memberId: 'member-B00000000' } }, 'corrupt'],
    ['another cluster', { identity: { ...identity, clusterId: 'another' } }, 'corrupt'],
  ])('is rejected: %s', (_, changes, kind) => {
    for (const bytes of [[headOf(changes)], [written.bytes, headOf({ generation: 0, ...changes })]])
      expect(() => reopened(bytes)).toThrow(expect.objectContaining({ kind }) as Error);
  });

  it('keeps an old version until it is rewritten', () => {
    const versionAfter = (maxDeadBytes: number): unknown[] => {
      const files = fakeFiles([headOf({ version: 1 })]);
      const log = WriteAheadLog.open(files, { ...existing, maxDeadBytes });
      for (const change of SCRIPT) log.append(change);
      expect(contentOf(reopened(files.map(({ bytes }) => bytes)))).toEqual(written.states.at(-1));
      const heads = files.map((file) => readHead(new FileReader(file)));
      return heads.flatMap((found) => (typeof found === 'string' ? [] : found.head.version));
    };
    expect([versionAfter(Infinity), versionAfter(0)]).toEqual([[1], [LOG_VERSION]]);
  });

  it('is rejected if both files claim to be the newest', () => {
    expect(() => reopened([written.bytes, headOf({})])).toThrow('both of its files have the same generation');
  });
});

describe('a log in a process that crashes', () => {
  /** How each crash is followed by a failure of power, which takes another part of what was not flushed. */
  const SEEDS = 12;
  const small: LogOptions = { ...options, maxDeadBytes: 0 };

  /** Runs the script; `states` gets what is stored before each step that is begun, and at the end. */
  function run(files: readonly [FakeFile, FakeFile], as: LogOptions, states: Stored[] = []): Stored[] {
    const log = WriteAheadLog.open(files, as);
    states.push(contentOf(log));
    for (const change of SCRIPT) {
      log.append(change);
      states.push(contentOf(log));
    }
    return states;
  }

  it('recovers the state before or after the current call, after a crash at any file operation', () => {
    const countdown = new Countdown();
    const states = run(fakeFiles([], countdown), small);
    const withoutRewriting = new Countdown();
    run(fakeFiles([], withoutRewriting), options);
    expect(countdown.made).toBeGreaterThan(2 * withoutRewriting.made);
    for (let calls = 0; calls < countdown.made; calls += 1) {
      for (let seed = 0; seed < SEEDS; seed += 1) {
        const files = fakeFiles([], new Countdown(calls));
        const acknowledged: Stored[] = [];
        expect(() => run(files, small, acknowledged)).toThrow(Crash);
        // It was not even created.
        if (acknowledged.length === 0) continue;
        const log = reopened(crashedFiles(files, seed * 1000 + calls), { ...small, mustExist: true });
        const found = contentOf(log);
        expect(states.slice(acknowledged.length - 1, acknowledged.length + 1)).toContainEqual(found);
        log.append(batch({ hardState: vote(99) }));
        expect(log.load()).toEqual({ ...found[0], hardState: vote(99) });
      }
    }
  });

  it('loses nothing if opening it is interrupted repeatedly', () => {
    const torn = written.bytes.slice(0, -3);
    // A rewriting that was complete but for the old file, which is still there, with a torn record at its end.
    const replaced = fakeFiles();
    const expected = run(replaced, small).at(-1);
    const newer = replaced.map(({ bytes }) => bytes).find(({ length }) => length > 0) ?? new Uint8Array();
    for (const [bytes, state] of [
      [[torn], written.states.at(-2)],
      [[torn, newer], expected],
      [[newer, torn], expected],
      [[newer, new Uint8Array(500)], expected],
    ] as const) {
      let found: readonly Uint8Array[] = bytes;
      for (let calls = 0; calls < 8; calls += 1) {
        const files = fakeFiles(found, new Countdown(calls));
        try {
          WriteAheadLog.open(files, existing);
        } catch (error) {
          if (!(error instanceof Crash)) throw error;
        }
        found = crashedFiles(files, calls);
        expect(contentOf(reopened(found))).toEqual(state);
      }
    }
  });

  it('never returns to its state from before a rewrite', () => {
    const replaced = fakeFiles();
    run(replaced, small);
    const heads = replaced.map(({ bytes }) => flipped(bytes, 10, 0));
    expect(() => reopened(heads)).toThrow(expect.objectContaining({ kind: 'corrupt' }) as Error);
    const newer = replaced.map(({ bytes }) => bytes).find(({ length }) => length > 0) ?? new Uint8Array();
    const files = fakeFiles([written.bytes, newer]);
    WriteAheadLog.open(files, existing).append(batch({ hardState: vote(99) }));
    const [older, current] = files.map(({ bytes }) => bytes);
    const damaged = flipped(current ?? newer, 10, 0);
    expect(() => reopened([older ?? newer, damaged])).toThrow(
      expect.objectContaining({ kind: 'corrupt' }) as Error,
    );
  });

  it('keeps its file size and write amplification bounded', () => {
    const files = fakeFiles();
    const log = WriteAheadLog.open(files, { ...options, maxDeadBytes: 10_000 });
    let largest = 0;
    for (let index = 1; index <= 5000; index += 1) {
      const isDue = index % 200 === 0;
      log.append(
        batch({
          hardState: { term: 1, votedFor: null, commitIndex: index },
          entries: entries(index, index),
          ...(isDue ? { snapshot: snapshotAt(index), compactTo: index - 50 } : {}),
        }),
      );
      largest = Math.max(largest, ...files.map((file) => file.getSize()));
    }
    expect(largest).toBeLessThan(20_000);
    const appended = 5000 * 60;
    const writtenBytes = files.reduce((sum, file) => sum + file.bytesWritten, 0);
    expect(writtenBytes).toBeLessThan(2 * appended);
    expect(log.load().entries.length).toBeLessThan(400);
  });
});

describe('a log with snapshots in chunks', () => {
  const chunk = (letter: string): Uint8Array => new Uint8Array(300).fill(letter.charCodeAt(0));

  /** Stages a chunk for each letter. */
  const staged =
    (index: number, letters: string) =>
    (log: WriteAheadLog): void => {
      Array.from(letters).forEach((letter, at) => log.stage(index, at * 300, chunk(letter), letter));
    };
  const named =
    (index: number, letters: string, changes: Partial<WriteBatch> = {}) =>
    (log: WriteAheadLog): void => {
      const data = concatenate(Array.from(letters, chunk));
      const metadata = { ...snapshotAt(index).metadata, bytes: data.length, checksum: crc32(data) };
      log.append(batch({ snapshot: { metadata, data: null }, ...changes }));
    };
  const one = (letter: string, index: number, at: number) => (log: WriteAheadLog) => {
    log.stage(index, at * 300, chunk(letter), letter);
  };

  /** The index of the snapshot, and its letters. */
  function lettersIn(log: WriteAheadLog): string {
    const { snapshot } = log.load();
    if (snapshot === null) return '';
    const { index, bytes } = snapshot.metadata;
    const data = snapshot.data ?? log.read(index, 0, bytes) ?? new Uint8Array();
    const letters = Array.from({ length: data.length / 300 }, (_, at) => data[at * 300] ?? 0);
    return `${index}: ${String.fromCharCode(...letters)}`;
  }

  const STEPS: readonly ((log: WriteAheadLog) => void)[] = [
    (log) => log.append(batch({ entries: entries(1, 9) })),
    one('a', 4, 0),
    one('b', 4, 1),
    one('a', 4, 2),
    named(4, 'aba'),
    one('x', 6, 0),
    one('b', 6, 1),
    one('c', 6, 2),
    one('d', 6, 3),
    named(6, 'xbcd', { compactTo: 6 }),
    (log) => log.append(batch({ entries: entries(10, 12) })),
    one('c', 10, 0),
    one('y', 10, 1),
    named(10, 'cy', { compactTo: 9 }),
    (log) => log.append(batch({ hardState: vote(3) })),
  ];

  it('stores a chunk shared by two snapshots once, and reads any range of either', () => {
    const log = WriteAheadLog.open(fakeFiles(), options);
    STEPS[0]?.(log);
    staged(4, 'aba')(log);
    named(4, 'aba')(log);
    expect(lettersIn(log)).toBe('4: aba');
    expect(log.read(4, 299, 2)).toEqual(new TextEncoder().encode('ab'));
    expect(log.read(4, 890, 100)?.length).toBe(10);
    expect(log.read(5, 0, 1)).toBeNull();
    staged(6, 'xb')(log);
    named(6, 'xb', { inTransfer: [4] })(log);
    expect([lettersIn(log), log.read(4, 0, 900)?.length]).toEqual(['6: xb', 900]);
    staged(7, 'x')(log);
    named(7, 'x')(log);
    expect([lettersIn(log), log.read(4, 0, 900)]).toEqual(['7: x', null]);
  });

  it('recovers the old or the new snapshot after a crash at any file operation', () => {
    for (const as of [options, { ...options, maxDeadBytes: 0, copiedBytes: 1 }]) {
      const run = (files: readonly [FakeFile, FakeFile], found: string[] = []): string[] => {
        const log = WriteAheadLog.open(files, as);
        found.push(lettersIn(log));
        for (const take of STEPS) {
          take(log);
          found.push(lettersIn(log));
        }
        return found;
      };
      const countdown = new Countdown();
      const states = run(fakeFiles([], countdown));
      expect(states.at(-1)).toBe('10: cy');
      for (let calls = 0; calls < countdown.made; calls += 1)
        for (let seed = 0; seed < 6; seed += 1) {
          const files = fakeFiles([], new Countdown(calls));
          const acknowledged: string[] = [];
          expect(() => run(files, acknowledged)).toThrow(Crash);
          if (acknowledged.length === 0) continue;
          const log = reopened(crashedFiles(files, seed * 1000 + calls), { ...as, mustExist: true });
          const next = states.slice(acknowledged.length - 1, acknowledged.length + 1);
          expect(next).toContain(lettersIn(log));
          log.append(batch({ hardState: vote(99) }));
          staged(20, 'abz')(log);
          expect(next).toContain(lettersIn(log));
        }
    }
  });

  it('moves to the other file incrementally, copying only a little per call', () => {
    const files = fakeFiles();
    const log = WriteAheadLog.open(files, { ...options, maxDeadBytes: 2000, copiedBytes: 300 });
    log.append(batch({ entries: entries(1, 2) }));
    const letters = 'abcdefghijklmnopqrstuvwxyz';
    staged(1, letters)(log);
    named(1, letters)(log);
    let most = 0;
    let moved = 0;
    for (let index = 3; index < 400; index += 1) {
      const before = files[0].bytesWritten + files[1].bytesWritten;
      const sizes = files.map((file) => file.getSize());
      log.append(batch({ entries: entries(index, index), snapshot: null }));
      if (index % 20 === 0) {
        staged(index, letters)(log);
        named(index, letters, { compactTo: index })(log);
      }
      most = Math.max(most, files[0].bytesWritten + files[1].bytesWritten - before);
      if (files.some((file, at) => file.getSize() < (sizes[at] ?? 0))) moved += 1;
      expect(lettersIn(log)).toContain(letters);
    }
    expect(moved).toBeGreaterThan(0);
    expect(most).toBeLessThan((letters.length * 300) / 2);
  });

  it('throws instead of returning a corrupt chunk', () => {
    const files = fakeFiles();
    const log = WriteAheadLog.open(files, options);
    STEPS[0]?.(log);
    staged(4, 'ab')(log);
    named(4, 'ab')(log);
    const file = files.find((each) => each.getSize() > 0);
    const at = file?.bytes.indexOf('b'.charCodeAt(0), 600) ?? 0;
    file?.write(new Uint8Array(10), { at: at + 20 });
    expect(() => log.read(4, 0, 600)).toThrow('a piece of its snapshot is damaged');
  });
});
