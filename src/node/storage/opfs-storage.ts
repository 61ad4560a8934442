import { deleted, storageError } from './errors.ts';
import { creationMark, explained, FILES, removeMemberEntries, ROOT } from './opfs-layout.ts';
import {
  existingDirectory,
  isPrivateFileThere,
  openPrivateFiles,
  privateDirectory,
  removePrivateEntry,
} from './private-files.ts';
import { StorageError, type FreeSpace, type Storage, type StoreIdentity } from './storage.ts';
import { openLogStorage } from './wal/storage.ts';

const MAX_DEAD_BYTES = 4_194_304;
const WATCH_PERIOD_MS = 1000;

/**
 * Opens or creates a member's log, with exclusive access. With `mustExist`, a missing log is an error. `onLost` is
 * called if the browser closes or deletes the files, after which all storage calls fail.
 */
export async function openOpfsStorage(
  identity: StoreIdentity,
  onLost: (error: StorageError) => void,
  mustExist = false,
  maxDeadBytes = MAX_DEAD_BYTES,
  freeSpace: FreeSpace = () => Promise.resolve(),
): Promise<Storage> {
  const { clusterId, memberId } = identity;
  const path = [ROOT, clusterId, memberId];
  // Without the mark, the files of an interrupted creation would look like a damaged log.
  if (!mustExist) await explained(() => privateDirectory(ROOT, creationMark(identity)));
  const directory = await explained(() => (mustExist ? existingDirectory(path) : privateDirectory(...path)));
  if (directory === null) throw deleted();
  let unwatch = (): void => undefined;
  const findLoss = async (): Promise<StorageError | null> => whyLost(directory);
  try {
    const files = await explained(() => openPrivateFiles(directory, FILES));
    const storage = openLogStorage(
      files,
      { identity, mustExist, maxDeadBytes },
      { onEnd: () => unwatch(), freeSpace, findLoss },
    );
    // A mark that stays is harmless, because the log now has a head. The next start tries again.
    await removePrivateEntry([ROOT], creationMark(identity)).catch(() => undefined);
    unwatch = watch(findLoss, (error) => {
      storage.lose(error);
      onLost(error);
    });
    return storage;
  } catch (error) {
    // Remove a new log that did not fit. A part of its head would later look like a damaged log.
    if (!mustExist && error instanceof StorageError && error.kind === 'quota')
      await removeMemberEntries(identity);
    throw error;
  }
}

/** Returns an error if the log files are gone or inaccessible, and null otherwise. */
async function whyLost(directory: FileSystemDirectoryHandle): Promise<StorageError | null> {
  try {
    return (await isPrivateFileThere(directory, FILES[0])) ? null : deleted();
  } catch (error) {
    return storageError(error);
  }
}

/**
 * Polls to detect that the browser has cleared the site's data. No event reports this, and writes to open files still
 * succeed, although the data is lost when they are closed. Returns a function that stops the polling.
 */
function watch(
  findLoss: () => Promise<StorageError | null>,
  onLost: (error: StorageError) => void,
): () => void {
  let isOver = false;
  const check = async (): Promise<void> => {
    const error = await findLoss();
    // Ignore the result if the storage was closed during the check, because its owner may have wiped it since.
    if (error !== null && !isOver) onLost(error);
  };
  const timer = setInterval(() => void check(), WATCH_PERIOD_MS);
  return () => {
    isOver = true;
    clearInterval(timer);
  };
}
