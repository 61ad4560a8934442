import { NewerVersionError } from '../../core/common/cluster-version.ts';
import { StorageError } from '../storage/storage.ts';

/**
 * Identifies a stop reason, so that no caller depends on the wording of its message.
 *
 * - `newer-version`, `newer-storage`: the node's cluster, or its storage, is newer than its page.
 * - `storage-failed`: an unexpected I/O error.
 * - `no-space`: the disk is full.
 * - `corrupt`: the member's replica cannot be read.
 */
export type StopCode = 'newer-version' | 'newer-storage' | 'storage-failed' | 'no-space' | 'corrupt';

const STORAGE_CODES: Partial<Record<StorageError['kind'], StopCode>> = {
  'newer-version': 'newer-storage',
  io: 'storage-failed',
  quota: 'no-space',
  corrupt: 'corrupt',
};

/** Returns the stop code for an error, or null if there is none. */
export function stopCodeOf(error: unknown): StopCode | null {
  if (error instanceof StorageError) return STORAGE_CODES[error.kind] ?? null;
  return error instanceof NewerVersionError ? 'newer-version' : null;
}
