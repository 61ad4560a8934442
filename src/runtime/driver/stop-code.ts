import { NewerVersionError } from '../../core/common/cluster-version.ts';
import { StorageError } from '../../storage/common/storage.ts';

/**
 * A reason to stop on which a page acts. `newer-version`: the node's cluster or storage is newer than its page, so a
 * reload may help.
 */
export type StopCode = 'newer-version';

/** Null: the error has no code. */
export function stopCodeOf(error: unknown): StopCode | null {
  const isNewer =
    error instanceof StorageError ? error.kind === 'newer-version' : error instanceof NewerVersionError;
  return isNewer ? 'newer-version' : null;
}
