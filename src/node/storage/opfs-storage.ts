import { deleted, storageError } from './common/errors.ts';
import { deleteOpfsMember, explained, ROOT } from './opfs.ts';
import { isPrivateFileThere, openPrivateFiles, privateDirectory } from './common/private-files.ts';
import { StorageError, type FreeSpace, type Storage, type StoreIdentity } from './common/storage.ts';
import { openLogStorage } from './wal/storage.ts';

const FILES = ['0', '1'] as const;
const MAX_DEAD_BYTES = 4_194_304;
const WATCH_PERIOD_MS = 1000;

/**
 * Opens a member's log, or creates it. A member that is known to exist (`mustExist`) is never recreated. No other tab
 * can open the log until it is closed. `onLost` reports that the browser has closed or deleted the files. Every later
 * call fails then.
 */
export async function openOpfsStorage(
  identity: StoreIdentity,
  onLost: (error: StorageError) => void,
  mustExist = false,
  maxDeadBytes = MAX_DEAD_BYTES,
  freeSpace: FreeSpace = () => Promise.resolve(),
): Promise<Storage> {
  const { clusterId, memberId } = identity;
  const directory = await explained(() => privateDirectory(ROOT, clusterId, memberId));
  const files = await explained(() => openPrivateFiles(directory, FILES));
  let unwatch = (): void => undefined;
  const findLoss = async (): Promise<StorageError | null> => whyLost(directory);
  try {
    const storage = openLogStorage(
      files,
      { identity, mustExist, maxDeadBytes },
      { onEnd: () => unwatch(), freeSpace, findLoss },
    );
    unwatch = watch(findLoss, (error) => {
      storage.lose(error);
      onLost(error);
    });
    return storage;
  } catch (error) {
    // Only empty files are left. Delete them, so that the member is no longer listed.
    if (error instanceof StorageError && error.kind === 'deleted') await deleteOpfsMember(identity);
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
 * Notices that the browser has cleared the site's data. Open files can still be written to then, but they are gone
 * once they are closed, and no event reports it. Returns a function that ends the watch.
 */
function watch(
  findLoss: () => Promise<StorageError | null>,
  onLost: (error: StorageError) => void,
): () => void {
  let isOver = false;
  const check = async (): Promise<void> => {
    const error = await findLoss();
    // The storage may have been closed, or even wiped, during the check.
    if (error !== null && !isOver) onLost(error);
  };
  const timer = setInterval(() => void check(), WATCH_PERIOD_MS);
  return () => {
    isOver = true;
    clearInterval(timer);
  };
}
