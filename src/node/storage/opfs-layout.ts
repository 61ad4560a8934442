import { storageError } from './errors.ts';
import { isHeld, removePrivateEntry } from './private-files.ts';
import { StorageError, type StoreIdentity } from './storage.ts';

/** Where members are stored in OPFS. Each has a directory in that of its cluster, with the files of its log. */

export const ROOT = 'tabraft-log';
export const FILES = ['0', '1', 'end'] as const;

/**
 * The name of an entry in `ROOT` that exists while a member is being created. It is outside the cluster's directory,
 * because earlier releases take every entry there for a member.
 */
export function creationMark({ clusterId, memberId }: StoreIdentity): string {
  return `${clusterId} creating ${memberId}`;
}

export async function removeMemberEntries(identity: StoreIdentity): Promise<void> {
  await explained(async () => {
    await removePrivateEntry([ROOT, identity.clusterId], identity.memberId);
    await removePrivateEntry([ROOT], creationMark(identity));
  });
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
