import type { StoredRegisters } from '../../../core/abd/register.ts';
import { storageError, takenAway } from '../common/errors.ts';
import { stageWithSpace, writeWithSpace, type SpaceSources } from '../common/full-disk.ts';
import { digestOf, stageInTurn } from '../common/chunks.ts';
import {
  StorageError,
  type FreeSpace,
  type StagingStorage,
  type Storage,
  type StoredState,
  type WriteBatch,
} from '../common/storage.ts';
import { Tasks } from '../common/tasks.ts';
import type { LogFile } from './file.ts';
import { WriteAheadLog, type LogFiles, type LogOptions } from './log.ts';

export interface LogHost {
  /** Called when the storage is closed or fails. */
  readonly onEnd: () => void;
  readonly freeSpace: FreeSpace;
  /** Why the storage has lost its files, or null. Called after a failure, because a deleted file reads as corrupt. */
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
    for (const file of files) file.close();
    throw storageError(error);
  }
}

export class LogStorage implements Storage {
  #failure: StorageError | null = null;
  #lastCall: Promise<unknown> = Promise.resolve();
  /**
   * Gives each call a task of its own. The log blocks its thread during a flush. Messages that came meanwhile are
   * handled before the next task, so that their writes share the next flush.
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
   * Ends the storage after its files were lost. It does not close them: in Chromium, closing such a file never returns.
   * The files end with the worker.
   */
  lose(error: StorageError): void {
    this.#end(error, []);
  }

  /** Each call begins once the one before has ended, in a task of its own. */
  async #inOrder<T>(call: () => T | Promise<T>): Promise<T> {
    const result = this.#lastCall.then(() => this.#guard(call));
    this.#lastCall = result.catch(() => undefined); // the caller gets the error through `result`
    return result;
  }

  /** After any failure, all later calls fail too: the log may not be what the node believes. */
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
      for (const file of this.files) file.getSize();
      return false;
    } catch {
      return true;
    }
  }

  /** Closes the files at once, so that they can be deleted. Returns the reason why the storage has ended. */
  #end(failure: StorageError, files: readonly LogFile[] = this.files): StorageError {
    if (this.#failure !== null) return this.#failure;
    this.#failure = failure;
    this.#tasks.close();
    this.host.onEnd();
    for (const file of files) file.close();
    return failure;
  }
}
