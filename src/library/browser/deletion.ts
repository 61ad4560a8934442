import { deleteDB } from 'idb';
import { roomPrefix } from '../../shared/base/storage-keys.ts';
import { deleteOpfsCluster, hasOpfsMember } from '../../node/storage/opfs.ts';
import { sleep } from '../../shared/base/clock.ts';
import { pageClock } from '../../tab/browser/page-clock.ts';
import { deleteSelfId } from './self-ids.ts';

/**
 * How long `erase` waits for open tabs to hand over their votes and stop. Tabs of earlier releases stop only when their
 * database is deleted.
 */
const CLOSING_MS = 8000;
const POLL_MS = 50;

export async function hasReplica(clusterId: string): Promise<boolean> {
  const databases = await indexedDB.databases();
  return databases.some(({ name }) => name?.startsWith(roomPrefix(clusterId))) || hasOpfsMember(clusterId);
}

/**
 * Waits a few seconds for a cluster's nodes to stop, and then deletes its data from this browser. Its locks, databases
 * and Web Storage keys are found by their common prefix.
 */
export async function erase(clusterId: string): Promise<void> {
  const isOwn = (name = ''): boolean => name.startsWith(roomPrefix(clusterId));
  const isRunning = async (): Promise<boolean> =>
    (await navigator.locks.query()).held?.some(({ name }) => isOwn(name)) === true;
  for (const end = pageClock.now() + CLOSING_MS; pageClock.now() < end && (await isRunning());)
    await sleep(pageClock, POLL_MS);
  for (const open of [() => localStorage, () => sessionStorage]) {
    try {
      for (const key of Object.keys(open()).filter(isOwn)) open().removeItem(key);
    } catch {
      // Ignore blocked storage, which holds nothing to delete.
    }
  }
  for (const { name = '' } of await indexedDB.databases()) if (isOwn(name)) await deleteDB(name);
  await deleteOpfsCluster(clusterId);
  await deleteSelfId(clusterId);
}
