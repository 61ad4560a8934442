import { deleteDB } from 'idb';
import { roomPrefix } from '../../../shared/base/storage-keys.ts';
import { listDatabases } from '../../../node/storage/databases.ts';
import { deleteOpfsCluster, listOpfsMembers } from '../../../node/storage/opfs.ts';
import { deleteRecords } from './record-database.ts';
import { deleteSelfId } from './self-ids.ts';

export async function listReplicas(clusterId: string): Promise<string[]> {
  const members = (await databasesOf(clusterId)).map((name) => name.slice(roomPrefix(clusterId).length));
  return [...members, ...(await listOpfsMembers(clusterId))];
}

export async function hasReplica(clusterId: string): Promise<boolean> {
  return (await listReplicas(clusterId)).length > 0;
}

/**
 * Deletes a cluster's data from this browser. Its databases and Web Storage keys are found by their common prefix. The
 * keys are deleted last, because a closing tab can write some until its replica is gone.
 */
export async function eraseRoom(clusterId: string, beforeStep?: () => void): Promise<void> {
  for (const name of await databasesOf(clusterId)) {
    beforeStep?.();
    await deleteDB(name);
  }
  beforeStep?.();
  await deleteOpfsCluster(clusterId);
  beforeStep?.();
  await deleteRecords(clusterId);
  beforeStep?.();
  await deleteSelfId(clusterId);
  beforeStep?.();
  for (const open of [() => localStorage, () => sessionStorage]) {
    try {
      for (const key of Object.keys(open()))
        if (key.startsWith(roomPrefix(clusterId))) open().removeItem(key);
    } catch {
      // Ignore blocked storage, which holds nothing to delete.
    }
  }
}

async function databasesOf(clusterId: string): Promise<string[]> {
  return (await listDatabases()).filter((name) => name.startsWith(roomPrefix(clusterId)));
}
