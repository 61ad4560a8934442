import { storageError } from './common/errors.ts';
import { isHeld, privateEntries, privateEntriesInPage, removePrivateEntry } from './common/private-files.ts';
import { StorageError, type StoreIdentity } from './common/storage.ts';

/** Lists and deletes the members stored in OPFS. Each member has a directory with the files of its log. */

export const ROOT = 'tabraft-log';

/** The members of a cluster whose logs this browser holds in private files. */
export async function listOpfsMembers(clusterId: string): Promise<string[]> {
  return explained(() => privateEntries(ROOT, clusterId));
}

/** Like `listOpfsMembers`, but also works outside a worker. */
export async function opfsMembersInPage(clusterId: string): Promise<string[]> {
  return privateEntriesInPage(ROOT, clusterId);
}

export async function deleteOpfsMember({ clusterId, memberId }: StoreIdentity): Promise<void> {
  await explained(() => removePrivateEntry([ROOT, clusterId], memberId));
}

/** Deletes all members of a cluster. A page may call this. Rejects if a worker keeps its files open. */
export async function deleteOpfsCluster(clusterId: string): Promise<void> {
  await removePrivateEntry([ROOT], clusterId);
}

/** Turns every error of `call` into a `StorageError`. */
export async function explained<T>(call: () => Promise<T>): Promise<T> {
  try {
    return await call();
  } catch (error) {
    if (!isHeld(error)) throw storageError(error);
    const text = 'Another tab still uses this tab’s storage. Close or reload the others.';
    throw new StorageError('blocked', text, { cause: error });
  }
}
