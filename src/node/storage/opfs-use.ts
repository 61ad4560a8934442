import { openDB } from 'idb';
import { listDatabases } from './databases.ts';
import { privateRoot } from './private-files.ts';

/**
 * Tells a browser without OPFS from one whose OPFS has failed. Both reject `getDirectory()`, with the same errors, so an
 * empty database records that the site has used OPFS.
 */

const DATABASE = 'tabraft-opfs';

/** Call this before a member uses OPFS. */
export async function recordOpfsUse(): Promise<void> {
  try {
    (await openDB(DATABASE)).close();
  } catch {
    // A member must start even on a full disk. Its next start tries again.
  }
}

/** False if OPFS is unavailable, and the site has never stored a member there. */
export async function mayHaveOpfsMembers(): Promise<boolean> {
  try {
    await privateRoot();
    return true;
  } catch {
    return (await listDatabases()).includes(DATABASE);
  }
}
