import type { StoredRegisters } from '../../../core/abd/register.ts';
import { storageError, takenAway } from '../errors.ts';
import { stageWithSpace, writeWithSpace, type SpaceSources } from '../full-disk.ts';
import { digestOf, stageInTurn } from '../chunks.ts';
import {
  StorageError,
  type FreeSpace,
  type StagingStorage,
  type Storage,
  type StoredState,
  type WriteBatch,
} from '../storage.ts';
import { Tasks } from '../tasks.ts';
import type { LogFile } from './file.ts';
import { WriteAheadLog, type LogFiles, type LogOptions } from './log.ts';

export interface LogHost {
  /** Called when the storage is closed or fails. */
  readonly onEnd: () => void;
  readonly freeSpace: FreeSpace;
  /**
   * Returns an error if the files are gone or inaccessible, and null otherwise. Called after a failure, so that a
   * deleted file is not reported as corrupt.
   */
  readonly findLoss: () => Promise<StorageError | null>;
}

const NO_HOST: LogHost = {
  onEnd: () => undefined,
  freeSpace: () => Promise.resolve(),
  findLoss: () => Promise.resolve(null),
};

/** Opens the log in `files`, or creates it. The files are closed when the storage is closed or fails. */
export function openLogStorage(
  files: LogFiles,
  options: LogOptions,
  host: Partial<LogHost> = {},
): LogStorage {
  try {
    return new LogStorage(WriteAheadLog.open(files, options), files, { ...NO_HOST, ...host });
  } catch (error) {
    for (const file of files) file?.close();
    throw storageError(error);
  }
}

export class LogStorage implements Storage {
  #failure: StorageError | null = null;
  #lastCall: Promise<unknown> = Promise.resolve();
  /**
   * Runs each call in a new task. A flush blocks the worker, so messages queue up during it. Yielding lets the worker
   * handle them first, so that their writes can share one flush.
   */
  readonly #tasks = new Tasks();
  readonly #space: SpaceSources = {
    freeSpace: () => this.host.freeSpace(),
    discard: (isChosen) => this.log.discard(isChosen),
  };

  constructor(
    private readonly log: WriteAheadLog,
    private readonly files: LogFiles,
    private readonly host: LogHost,
  ) {}

  readonly staging: StagingStorage = {
    stage: async (index, offset, chunk, isNeeded = false) => {
      const digest = await digestOf(chunk);
      const stage = (): number => this.log.stage(index, offset, chunk, digest);
      return this.#inOrder(() =>
        stageWithSpace(index, isNeeded, this.#space, () => this.log.withSpace(stage)),
      );
    },
    stageAll: (index, offset, chunks) =>
      this.#inOrder(() =>
        stageWithSpace(index, false, this.#space, () =>
          stageInTurn(offset, chunks, (...chunk) => {
            if (this.#failure !== null) throw this.#failure; // the files were lost between two chunks
            return this.log.withSpace(() => this.log.stage(index, ...chunk));
          }),
        ),
      ),
    read: (...range) => this.#inOrder(() => this.log.read(...range)),
  };

  async load(): Promise<StoredState> {
    return this.#inOrder(() => this.log.load());
  }

  async loadRegisters(): Promise<StoredRegisters> {
    return this.#inOrder(() => this.log.loadRegisters());
  }

  async write(batch: WriteBatch): Promise<void> {
    return this.#inOrder(() =>
      writeWithSpace(
        batch,
        this.#space,
        (fitting) => this.log.withSpace(() => this.log.append(fitting)) !== null,
      ),
    );
  }

  async close(): Promise<void> {
    await this.#lastCall;
    this.#end(new StorageError('lost', 'The storage was closed.'));
  }

  /**
   * Marks the storage as failed after its files were lost. The handles stay open until the worker ends, because closing
   * a lost file hangs in Chromium.
   */
  lose(error: StorageError): void {
    this.#end(error, []);
  }

  /** Runs calls one at a time, each in a new task. */
  async #inOrder<T>(call: () => T | Promise<T>): Promise<T> {
    const result = this.#lastCall.then(() => this.#guard(call));
    this.#lastCall = result.catch(() => undefined); // the caller gets the error through `result`
    return result;
  }

  /** Runs `call` unless a call has failed before. Failures are permanent, because the stored log is then uncertain. */
  async #guard<T>(call: () => T | Promise<T>): Promise<T> {
    if (this.#failure === null) await this.#tasks.next();
    if (this.#failure !== null) throw this.#failure;
    try {
      return await call();
    } catch (error) {
      const loss = await this.host.findLoss();
      if (loss !== null) this.lose(loss);
      throw this.#end(this.#hasLostFiles() ? takenAway({ cause: error }) : storageError(error));
    }
  }

  /**
   * Whether the browser has closed the files, in which case even `getSize` throws. If they are still open, the disk
   * itself is failing, and reopening would not help.
   */
  #hasLostFiles(): boolean {
    try {
      for (const file of this.files) file?.getSize();
      return false;
    } catch {
      return true;
    }
  }

  /** Marks the storage as failed, and closes the files so that they can be deleted. Returns the first failure. */
  #end(failure: StorageError, files: readonly (LogFile | undefined)[] = this.files): StorageError {
    if (this.#failure !== null) return this.#failure;
    this.#failure = failure;
    this.#tasks.close();
    this.host.onEnd();
    for (const file of files) file?.close();
    return failure;
  }
}
