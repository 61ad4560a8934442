import { isPrivateFileEmpty, privateEntries, removePrivateEntry } from './private-files.ts';
import type { StoreIdentity } from './storage.ts';
import { creationMark, explained, FILES, removeMemberEntries, ROOT } from './opfs-layout.ts';
import { mayHaveOpfsMembers } from './opfs-use.ts';

/** Lists and deletes the members stored in OPFS. */

/** Lists the cluster's members that have a log in this browser's OPFS. It works in pages as well as workers. */
export async function listOpfsMembers(clusterId: string): Promise<string[]> {
  if (!(await mayHaveOpfsMembers())) return [];
  return explained(async () => {
    const members = await privateEntries(ROOT, clusterId);
    const marks = members.length === 0 ? [] : await privateEntries(ROOT);
    const created: string[] = [];
    for (const memberId of members) {
      const identity = { clusterId, memberId };
      // A power failure can bring back the mark of a member that has run, so the mark alone is not enough.
      const isUnfinished = marks.includes(creationMark(identity)) && (await hasEmptyLog(identity));
      if (!isUnfinished) created.push(memberId);
    }
    return created;
  });
}

async function hasEmptyLog({ clusterId, memberId }: StoreIdentity): Promise<boolean> {
  const path = [ROOT, clusterId, memberId];
  return (await isPrivateFileEmpty(path, FILES[0])) && isPrivateFileEmpty(path, FILES[1]);
}

export async function deleteOpfsMember(identity: StoreIdentity): Promise<void> {
  if (await mayHaveOpfsMembers()) await removeMemberEntries(identity);
}

/** Deletes all members of a cluster. A page may call this. Rejects if a worker keeps its files open. */
export async function deleteOpfsCluster(clusterId: string): Promise<void> {
  if (!(await mayHaveOpfsMembers())) return;
  await removePrivateEntry([ROOT], clusterId);
  const prefix = creationMark({ clusterId, memberId: '' });
  for (const name of await privateEntries(ROOT))
    if (name.startsWith(prefix)) await removePrivateEntry([ROOT], name);
}
