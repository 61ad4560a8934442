import type { HeldSnapshot } from '../../core/raft/log-entry.ts';
import { createRandom, nextInteger, type Random } from '../../core/common/random.ts';
import type { StoredImage } from '../../node/storage/memory.ts';
import { StorageError, type WriteBatch } from '../../node/storage/storage.ts';
import { FileReader } from '../../node/storage/wal/file.ts';
import { FRAME_BYTES, readHead } from '../../node/storage/wal/format.ts';
import { WriteAheadLog, type LogFiles } from '../../node/storage/wal/log.ts';
import { isDeepEqual } from './deep-equal.ts';
import { Countdown, Crash, fakeFiles, FULL_WRITES, type FakeFile } from './fake-files.ts';
import { digestOf } from './chunks.ts';

/** Index and offset of a chunk, and its bytes. */
export type StagedChunk = readonly [number, number, Uint8Array];

const IDENTITY = { clusterId: 'simulated', memberId: 'simulated' };
/** A write that rewrites the log makes about this many calls. */
const MAX_CALLS = 14;
/** The offset of the byte to corrupt. It lies in the part of the log's header that the checksum covers. */
const DAMAGED_BYTE = 10;

export interface SimLogOptions {
  readonly seed: number;
  /** A mutant may change what the files do. */
  readonly files: (files: LogFiles) => LogFiles;
}

/**
 * The OPFS log of one member. A crash loses or tears unflushed data. `image` holds the acknowledged writes, and the log
 * must hold the same.
 */
export class SimLog {
  readonly #random: Random;
  readonly #maxDeadBytes: number;
  #countdown = new Countdown();
  #files: readonly [FakeFile, FakeFile] = fakeFiles([], this.#countdown);
  #log: WriteAheadLog;

  constructor(
    private readonly image: StoredImage,
    private readonly options: SimLogOptions,
  ) {
    this.#random = createRandom(options.seed);
    this.#maxDeadBytes = nextInteger(this.#random, 200, 4000);
    this.#log = this.#open(this.#files, false);
  }

  stage(...chunk: StagedChunk): void {
    const [index, offset, bytes] = chunk;
    this.#log.stage(index, offset, bytes, digestOf(bytes));
  }

  read(...range: Parameters<WriteAheadLog['read']>): ReturnType<WriteAheadLog['read']> {
    return this.#log.read(...range);
  }

  /** Throws if the log rejects the batch. */
  append(batch: WriteBatch): void {
    this.#log.append(batch);
  }

  /**
   * Writes `batch` to a copy of the log on a full disk, once for each way in which browsers report that. Throws unless
   * the log refuses the batch and keeps its content.
   */
  checkFullDisk(batch: WriteBatch): void {
    // Opening the copy drops the staged chunks that such a batch needs.
    if (batch.snapshot?.data === null) return;
    const bytes = this.#files.map((file) => file.bytes);
    for (const fullWrite of FULL_WRITES) {
      const space = { freeBytes: Number.POSITIVE_INFINITY, fullWrite };
      const files = fakeFiles(bytes, new Countdown(), space);
      const log = this.#open(files, true);
      // Only a part of a record fits.
      space.freeBytes = FRAME_BYTES;
      if (log.withSpace(() => log.append(batch)) !== null)
        throw new Error(`the log acknowledged a write that ended with ${fullWrite}`);
      if (!holds(this.#open(files, true), this.image)) throw new Error('a full disk damaged the log');
    }
  }

  /**
   * Crashes the process while it writes `batch`, a chunk or nothing. `whole` is the batch with the data of its
   * snapshot. Returns whether the batch has become durable. Throws if the log has lost anything else.
   */
  crash(batch: WriteBatch | null, whole: WriteBatch | null, chunk: StagedChunk | null): boolean {
    if (batch !== null) this.#interrupt(() => this.#log.append(batch));
    else if (chunk !== null) this.#interrupt(() => this.stage(...chunk));
    const hasPower = nextInteger(this.#random, 0, 1) === 1;
    const found = this.#files.map((file) => (hasPower ? file.bytes : file.crashed(this.#random)));
    this.#countdown = new Countdown();
    this.#files = fakeFiles(found, this.#countdown);
    this.#log = this.#open(this.#files, true);
    const isUnchanged = holds(this.#log, this.image);
    if (!isUnchanged && whole !== null) this.image.apply(whole);
    if (!isUnchanged && !holds(this.#log, this.image)) throw new Error('the log lost acknowledged data');
    this.#checkDamaged(found);
    return !isUnchanged;
  }

  #interrupt(write: () => void): void {
    this.#countdown.allowed = this.#countdown.made + nextInteger(this.#random, 0, MAX_CALLS);
    try {
      write();
    } catch (error) {
      if (!(error instanceof Crash)) throw error;
    }
  }

  /** If the newest head is corrupt, opening the log must fail. An older log must not take its place. */
  #checkDamaged(files: readonly Uint8Array[]): void {
    const generations = fakeFiles(files).map((file) => {
      const found = readHead(new FileReader(file));
      return typeof found === 'object' ? found.head.generation : 0;
    });
    const newest = generations.indexOf(Math.max(...generations));
    const damaged = files.map((bytes, at) =>
      bytes.map((byte, position) => (at === newest && position === DAMAGED_BYTE ? byte ^ 1 : byte)),
    );
    let opened: WriteAheadLog;
    try {
      opened = this.#open(fakeFiles(damaged), true);
    } catch (error) {
      if (error instanceof StorageError && error.kind === 'corrupt') return;
      throw error;
    }
    if (!holds(opened, this.image)) throw new Error('an older log took the place of a damaged one');
  }

  #open(files: LogFiles, mustExist: boolean): WriteAheadLog {
    // The limits are so low that a rewrite of the log takes several calls.
    const options = { identity: IDENTITY, mustExist, maxDeadBytes: this.#maxDeadBytes, copiedBytes: 1 };
    return WriteAheadLog.open(this.options.files(files), options);
  }

  load(): ReturnType<WriteAheadLog['load']> {
    return this.#log.load();
  }

  loadRegisters(): ReturnType<WriteAheadLog['loadRegisters']> {
    return this.#log.loadRegisters();
  }
}

function wholeOf({ metadata, data }: HeldSnapshot, log: WriteAheadLog): HeldSnapshot {
  return { metadata, data: data ?? log.read(metadata.index, 0, metadata.bytes) };
}

/** Whether the log's content matches the image. The log may also have entries that it was allowed to remove. */
function holds(
  log: WriteAheadLog,
  { hardState, snapshot, entries, lastIndex, replica, registers }: StoredImage,
): boolean {
  const stored = log.load();
  const found = stored.snapshot && wholeOf(stored.snapshot, log);
  const { state, registers: storedRegisters } = log.loadRegisters();
  const storedLast = stored.entries.at(-1)?.index ?? stored.snapshot?.metadata.index ?? 0;
  return (
    storedLast === lastIndex &&
    isDeepEqual(stored.hardState, hardState) &&
    isDeepEqual(found, snapshot) &&
    isDeepEqual(stored.entries.slice(stored.entries.length - entries.length), entries) &&
    isDeepEqual(state, replica) &&
    isDeepEqual(new Map(storedRegisters.map((register) => [register.key, register])), registers)
  );
}
