import type { StoredRegisters } from '../../core/abd/register.ts';
import { createRandom, nextFraction, nextInteger, type Random } from '../../core/common/random.ts';
import { totalBytes } from '../../core/raft/log.ts';
import type { HeldSnapshot, RaftSnapshot } from '../../core/raft/log-entry.ts';
import type { StateMachine } from '../../node/driver/state-machine.ts';
import { StoredImage } from '../../node/storage/memory.ts';
import {
  StorageError,
  type StagingStorage,
  type Storage,
  type StoredState,
  type WriteBatch,
} from '../../node/storage/storage.ts';
import type { StoredChunks } from '../../node/storage/chunks.ts';
import { SimLog, type SimLogOptions, type StagedChunk } from './log.ts';
import { SimChunks } from './chunks.ts';
import type { Process, Scheduler } from '../common/scheduler.ts';

export interface DiskOptions {
  readonly latencyMs: readonly [number, number];
  /** Also keeps everything in an OPFS log. Null: the disk writes each batch atomically. */
  readonly log: SimLogOptions | null;
  /** The seed for the random delays of snapshot chunk I/O. */
  readonly seed: number;
  /** The time to write one chunk. The default is long enough that faults often interrupt a snapshot. */
  readonly chunkMs?: readonly [number, number];
  /** Creates the process's in-memory index of the stored chunks. Mutants use this to replace it. */
  readonly createChunks?: () => StoredChunks;
  /** Called when a batch or the store violates the storage contract. */
  onBreach(error: unknown): void;
}

/** The time to write one chunk. It is long, because simulated snapshots have few chunks, and faults should hit them. */
const CHUNK_MS = [1, 600] as const;
/**
 * The time to read one chunk. A node reads a snapshot with locks in hundreds of chunks, and must finish before the run
 * ends.
 */
const READ_MS = [1, 40] as const;

/** How many bytes of a snapshot a starting node reads at once. */
const READ_BYTES = 70;

/**
 * What a crash did to the write in flight: it is lost, rolled back (`torn-batch`), or durable without the node knowing
 * it (`unacknowledged-write`).
 */
export type CrashOutcome = 'no-write' | 'lost-write' | 'torn-batch' | 'unacknowledged-write';

/**
 * The durable storage of one member. It outlives the processes that open it. A write is atomic, like an IndexedDB
 * transaction: a crash leaves all of it or nothing. With an OPFS log, the log's code must ensure that.
 */
export class SimDisk {
  readonly image = new StoredImage();
  /** The next write fails as if the quota were exceeded. */
  failNext = false;
  /** Extra time that every write takes. */
  slowMs = 0;
  #inFlight: WriteBatch | null = null;
  /** The snapshot chunk that is being written. */
  #stagedNow: StagedChunk | null = null;
  readonly #chunks: SimChunks;
  readonly #chunkRandom: Random;
  readonly #log: SimLog | null;

  constructor(
    private readonly scheduler: Scheduler,
    private readonly random: Random,
    private readonly options: DiskOptions,
  ) {
    this.#log = options.log && new SimLog(this.image, options.log);
    this.#chunks = new SimChunks(options.createChunks);
    this.#chunkRandom = createRandom(options.seed);
  }

  get stored(): StoredState {
    if (this.#log !== null) return this.#log.load();
    const { hardState, snapshot: whole, entries } = this.image;
    const snapshot = whole && this.#chunks.areNamed ? { metadata: whole.metadata, data: null } : whole;
    return { hardState, snapshot, entries: [...entries] };
  }

  /** Restores the stored snapshot into a new state machine, chunk by chunk. */
  restore({ metadata: { index, bytes } }: HeldSnapshot, machine: Pick<StateMachine, 'restoring'>): void {
    const restoring = machine.restoring();
    try {
      for (let at = 0; at < bytes; at += READ_BYTES)
        restoring.add(this.read(index, at, READ_BYTES) ?? new Uint8Array());
      restoring.finish();
    } catch (error) {
      this.options.onBreach(error);
    }
  }

  /** A synchronous `StagingStorage.read`. */
  read(...range: Parameters<StagingStorage['read']>): Uint8Array | null {
    try {
      return this.#log === null ? this.#chunks.read(...range) : this.#log.read(...range);
    } catch (error) {
      this.options.onBreach(error);
      return null;
    }
  }

  get storedRegisters(): StoredRegisters {
    if (this.#log !== null) return this.#log.loadRegisters();
    return { state: this.image.replica, registers: [...this.image.registers.values()] };
  }

  /** Whether the entry (`index`, `term`) is durable, in the log or in the snapshot. */
  holds(index: number, term: number): boolean {
    const { snapshot, entries } = this.image;
    if (index <= (snapshot?.metadata.index ?? 0)) return true;
    const [first] = entries;
    return first !== undefined && entries[index - first.index]?.term === term;
  }

  /** An estimate of the space that this disk's content would use in a database. */
  get bytes(): number {
    const { snapshot, entries } = this.image;
    const whole = this.#chunks.areNamed ? 0 : (snapshot?.metadata.bytes ?? 0);
    return this.#chunks.bytes + whole + totalBytes(entries);
  }

  /** Deletes the chunks of the chosen unfinished snapshots. Chunks in an OPFS log stay. */
  discard(isChosen: (index: number) => boolean): void {
    this.#chunks.discard(isChosen);
  }

  get isWriting(): boolean {
    return this.#inFlight !== null;
  }

  /** Returns a batch that recreates this disk's durable log on an empty disk. */
  toBatch(): WriteBatch {
    const { hardState, snapshot, entries } = this.image;
    const later = entries.filter(({ index }) => index > (snapshot?.metadata.index ?? 0));
    return { hardState, snapshot, compactTo: null, truncateFrom: null, entries: later };
  }

  /** Stores the initial state of a member that creates the cluster. */
  bootstrap(batch: WriteBatch): void {
    this.#apply(batch);
  }

  open(process: Process, onDurable: () => void): Storage {
    this.#chunks.open(this.image.snapshot?.metadata.index ?? 0);
    const staging: StagingStorage = {
      stage: (...chunk) => this.#stage(process, chunk, onDurable),
      read: (...range) => this.#later(process, READ_MS, () => this.read(...range), onDurable),
    };
    return {
      staging,
      load: () => Promise.resolve(this.stored),
      loadRegisters: () => Promise.resolve(this.storedRegisters),
      write: (batch) => this.#write(process, batch, onDurable),
      close: () => Promise.resolve(),
    };
  }

  /** Discards the write in flight, so that none of it can survive the next crash. */
  loseWrite(): void {
    this.#inFlight = null;
  }

  /** Simulates a crash of the process that has the disk open, and decides how much of its write in flight survives. */
  crash(): CrashOutcome {
    const batch = this.#inFlight;
    const chunk = this.#stagedNow;
    this.#inFlight = null;
    this.#stagedNow = null;
    if (chunk !== null && nextFraction(this.#chunkRandom) < 0.5) this.#chunks.leave(chunk[2]);
    const outcome = this.#crash(batch, chunk);
    this.#wholeSnapshot();
    return outcome;
  }

  #wholeSnapshot(): RaftSnapshot | null {
    try {
      this.#chunks.check(this.image.snapshot);
    } catch (error) {
      this.options.onBreach(error);
    }
    return this.image.snapshot;
  }

  #crash(batch: WriteBatch | null, chunk: StagedChunk | null): CrashOutcome {
    const fate = batch === null ? 0 : nextFraction(this.random);
    const isBegun = fate >= 0.4;
    if (this.#log !== null) {
      const isDurable = this.#crashLog(this.#log, isBegun ? batch : null, chunk);
      if (isBegun) return isDurable ? 'unacknowledged-write' : 'torn-batch';
    }
    if (batch === null) return 'no-write';
    if (!isBegun) return 'lost-write';
    // Half of the batch had reached the disk. The transaction was incomplete and is rolled back.
    if (fate < 0.7) return 'torn-batch';
    this.#apply(batch);
    return 'unacknowledged-write';
  }

  #crashLog(log: SimLog, batch: WriteBatch | null, chunk: StagedChunk | null): boolean {
    try {
      const isDurable = log.crash(batch, batch && this.#chunks.whole(batch), chunk);
      if (isDurable && batch !== null) this.#chunks.apply(batch);
      return isDurable;
    } catch (error) {
      this.options.onBreach(error);
      return false;
    }
  }

  #checkFullDisk(batch: WriteBatch): void {
    try {
      this.#log?.checkFullDisk(batch);
    } catch (error) {
      this.options.onBreach(error);
    }
  }

  /** Writes the batch at once. */
  #apply(batch: WriteBatch): void {
    try {
      const whole = this.#chunks.apply(batch);
      this.#log?.append(batch);
      this.image.apply(whole);
    } catch (error) {
      this.options.onBreach(error);
    }
  }

  /** Writes a snapshot chunk, which may be interleaved with the log's batches. */
  async #stage(
    process: Process,
    [index, offset, chunk, isNeeded = false]: Parameters<StagingStorage['stage']>,
    onDone: () => void,
  ): Promise<number | null> {
    this.#stagedNow = [index, offset, chunk];
    return this.#later(
      process,
      this.options.chunkMs ?? CHUNK_MS,
      () => {
        this.#stagedNow = null;
        if (this.#chunks.isDiscarded(index, offset)) return null;
        // A needed chunk is written despite `failNext`, as if the space reserve had been freed for it.
        if (!this.failNext || isNeeded) {
          this.#log?.stage(index, offset, chunk);
          return this.#chunks.stage(index, offset, chunk);
        }
        this.failNext = false;
        return null;
      },
      onDone,
    );
  }

  #later<T>(
    process: Process,
    [min, max]: readonly [number, number],
    act: () => T,
    onDone: () => void,
  ): Promise<T> {
    return new Promise((resolve) => {
      this.scheduler.at(this.scheduler.now + nextInteger(this.#chunkRandom, min, max) + this.slowMs, () => {
        if (!process.isAlive) return;
        const result = act();
        process.run(() => {
          resolve(result);
          onDone();
        });
      });
    });
  }

  #write(process: Process, batch: WriteBatch, onDurable: () => void): Promise<void> {
    const [min, max] = this.options.latencyMs;
    const delayMs = nextInteger(this.random, min, max) + this.slowMs;
    this.#inFlight = batch;
    return new Promise((resolve, reject) => {
      this.scheduler.at(this.scheduler.now + delayMs, () => {
        if (!process.isAlive || this.#inFlight !== batch) return;
        this.#inFlight = null;
        if (this.failNext) {
          this.failNext = false;
          this.#checkFullDisk(batch);
          process.run(() => {
            reject(new StorageError('quota', 'There is no space left.'));
            onDurable();
          });
          return;
        }
        this.#apply(batch);
        process.run(() => {
          resolve();
          onDurable();
        });
      });
    });
  }
}
