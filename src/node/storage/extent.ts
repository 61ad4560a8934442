import type { HeldSnapshot, RaftSnapshot } from '../../core/raft/log-entry.ts';
import { StorageError, type WriteBatch } from './storage.ts';

/**
 * The index range of a stored log, against which each `WriteBatch` is validated. In an empty log, `firstIndex` is the
 * index of the next entry.
 */
export interface LogExtent {
  readonly snapshotIndex: number;
  readonly firstIndex: number;
  readonly lastIndex: number;
}

/** Checks the contract of `WriteBatch` against what is stored. Returns the extent of the log after the batch. */
export function checkBatch(batch: WriteBatch, stored: LogExtent): LogExtent {
  const { truncateFrom, compactTo, entries } = batch;
  const snapshotIndex = batch.snapshot?.metadata.index ?? stored.snapshotIndex;
  if (batch.replacesHistory === true) {
    if (!batch.snapshot?.data || truncateFrom !== 1)
      throw contractError('a history is replaced only in part');
  } else if (snapshotIndex < stored.snapshotIndex) throw contractError('a snapshot replaces a newer one');
  if (compactTo !== null && compactTo > snapshotIndex)
    throw contractError(`entries up to ${compactTo} are removed, but the snapshot ends at ${snapshotIndex}`);
  if (truncateFrom !== null && (truncateFrom < 1 || truncateFrom > stored.lastIndex + 1))
    throw contractError(`a log of ${stored.lastIndex} entries is truncated at ${truncateFrom}`);
  let lastIndex = truncateFrom === null ? stored.lastIndex : truncateFrom - 1;
  let { firstIndex } = stored;
  if (lastIndex < firstIndex) {
    // The log is now empty, so it may restart at any index up to `snapshotIndex + 1`.
    firstIndex = Math.min(entries[0]?.index ?? snapshotIndex + 1, snapshotIndex + 1);
    lastIndex = firstIndex - 1;
  }
  entries.forEach(({ index }) => {
    if (index !== lastIndex + 1) throw contractError(`entry ${index} follows entry ${lastIndex}`);
    lastIndex = index;
  });
  if (lastIndex < snapshotIndex)
    throw contractError(`the entries end at ${lastIndex}, before the end of the snapshot`);
  return { snapshotIndex, firstIndex, lastIndex };
}

/** Returns the snapshot for a store that does not support chunks. Throws if its data is not inline. */
export function wholeSnapshot({ metadata, data }: HeldSnapshot): RaftSnapshot {
  if (data === null) throw contractError('a snapshot without its data cannot be written here');
  return { metadata, data };
}

function contractError(what: string): StorageError {
  return new StorageError(
    'contract',
    `A write does not fit the stored log: ${what}. This is a bug; please report it.`,
  );
}
