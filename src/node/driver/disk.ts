import type { Register } from '../../core/abd/register.ts';
import { totalBytes } from '../../core/raft/log.ts';
import type { Storage, WriteBatch } from '../storage/storage.ts';

interface Waiting {
  readonly batch: WriteBatch;
  readonly onDurable: () => void;
}

/**
 * The limit on entry bytes in a merged batch. Passing a write to the storage blocks the worker, so it must stay small.
 */
const MAX_JOINED_BYTES = 512 * 1024;

/**
 * Writes batches in order, one storage write at a time. Batches that arrive during a write go into the next one
 * together (group commit).
 */
export class Disk {
  #waiting: Waiting[] = [];
  #written: Promise<void> | null = null;
  #isWriting = false;
  #isClosed = false;

  constructor(
    private readonly storage: Storage,
    private readonly onError: (error: unknown) => void,
  ) {}

  write(batch: WriteBatch, onDurable: () => void): void {
    this.#waiting.push({ batch, onDurable });
    if (!this.#isWriting) this.#written = this.#writeAll();
  }

  /** Resolves once all queued writes have finished, or one has failed. */
  async drained(): Promise<void> {
    await this.#written;
  }

  /** Closes the storage. Pending writes are no longer reported as durable. */
  async close(): Promise<void> {
    this.#isClosed = true;
    await this.storage.close();
  }

  async #writeAll(): Promise<void> {
    this.#isWriting = true;
    try {
      while (this.#waiting.length > 0 && !this.#isClosed) {
        const waiting = this.#takeNext();
        await this.storage.write(mergeBatches(waiting.map(({ batch }) => batch)));
        this.#report(waiting);
      }
    } catch (error) {
      if (!this.#isClosed) this.onError(error);
    } finally {
      this.#isWriting = false;
    }
  }

  #takeNext(): Waiting[] {
    const waiting = this.#waiting;
    let count = 0;
    let bytes = 0;
    for (const { batch } of waiting) {
      bytes += totalBytes(batch.entries);
      if (bytes > MAX_JOINED_BYTES && count > 0) break;
      count += 1;
    }
    this.#waiting = waiting.slice(count);
    return waiting.slice(0, count);
  }

  #report(waiting: readonly Waiting[]): void {
    for (const { onDurable } of waiting) if (!this.#isClosed) onDurable();
  }
}

/**
 * Merges batches into one with the same effect. It has the newest hard state, the newest snapshot, and the entries that
 * no later batch truncates. Its snapshot is optional only if every snapshot in `batches` is, because it takes their
 * place.
 */
export function mergeBatches(batches: readonly WriteBatch[]): WriteBatch {
  const [only] = batches;
  if (only !== undefined && batches.length === 1) return only;
  let hardState: WriteBatch['hardState'] = null;
  let snapshot: Pick<WriteBatch, 'snapshot' | 'inTransfer' | 'isSnapshotOptional'> = { snapshot: null };
  let isSnapshotOptional = true;
  let compactTo: number | null = null;
  let truncateFrom: number | null = null;
  let entries: WriteBatch['entries'] = [];
  const registers = new Map<string, Register>();
  let replica: WriteBatch['replica'] = null;
  // The lowest index that the batches so far have appended or truncated. No stored entry survives from this index on.
  let ownFrom = Number.POSITIVE_INFINITY;
  for (const batch of batches) {
    hardState = batch.hardState ?? hardState;
    if (batch.snapshot !== null) {
      isSnapshotOptional &&= batch.isSnapshotOptional === true;
      snapshot = {
        snapshot: batch.snapshot,
        ...(isSnapshotOptional && { isSnapshotOptional }),
        ...(batch.inTransfer && { inTransfer: batch.inTransfer }),
      };
    }
    replica = batch.replica ?? replica;
    for (const register of batch.registers ?? []) registers.set(register.key, register);
    if (batch.compactTo !== null) compactTo = Math.max(compactTo ?? 0, batch.compactTo);
    const from = batch.truncateFrom;
    if (from !== null) {
      entries = entries.filter((entry) => entry.index < from);
      // The filter above drops unwritten entries. Truncate the store too if `from` reaches back into stored entries.
      if (from < ownFrom) truncateFrom = from;
    }
    ownFrom = Math.min(ownFrom, from ?? ownFrom, batch.entries[0]?.index ?? ownFrom);
    entries = entries.length === 0 ? batch.entries : [...entries, ...batch.entries];
  }
  const log = { hardState, ...snapshot, compactTo, truncateFrom, entries };
  if (registers.size === 0 && replica === null) return log;
  return { ...log, registers: [...registers.values()], replica };
}
