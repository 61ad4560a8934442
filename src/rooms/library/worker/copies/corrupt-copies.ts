import type { MemberId } from '../../../../core/common/ids.ts';
import { isQuorum } from '../../../../core/raft/configuration.ts';
import { openTabLock } from '../../../../node/platform/claim.ts';
import type { WorkerPlatform } from '../../../../node/platform/platform.ts';
import type { StoredIdentity } from '../../../../node/platform/stores.ts';
import { StorageError } from '../../../../node/storage/storage.ts';
import type { RoomStatus } from '../../contract/room-contract.ts';
import { StoredCopies } from './stored-copies.ts';

/** How long a node that has just stopped may still hold the lock of a corrupt copy, because it repeats a failed read. */
export const READER_MS = 1500;

/** What a member knew when the room confirmed its removal. */
export interface Removal {
  readonly status: RoomStatus;
  /** The only copies that may be deleted. The voters in `status` may be outdated for any other. */
  readonly checkedCopies: readonly string[];
}

/**
 * Deletes the browser's corrupt copies of a room that a member has left. They can never leave by themselves, and would
 * keep the room listed (docs/decisions/storage.md).
 */
export async function deleteCorruptCopies(
  platform: WorkerPlatform,
  { clusterId, memberId }: StoredIdentity,
  { status, checkedCopies }: Removal,
): Promise<void> {
  // The storage kind matters only for new members.
  const copies = new StoredCopies(platform, clusterId, 'indexeddb');
  const stored = await copies.list();
  const electorates = (status.voting?.electorates ?? []) as readonly (readonly MemberId[])[];
  const isElsewhere = (id: MemberId): boolean => id !== memberId && !stored.includes(id);
  // The removal is no proof that the room works without a copy, because a stand-in may have just voted with it.
  const needed = isQuorum(electorates, isElsewhere) ? [] : electorates.flat();
  const spared = [...needed, ...(status.forkedSiblings ?? []), status.newerSibling];
  const { held } = await platform.queryLocks();
  for (const member of stored.filter((id) => checkedCopies.includes(id))) {
    if (spared.includes(member) || held.includes(openTabLock(clusterId, member))) continue;
    const deleteIfCorrupt = async (): Promise<void> => {
      if (await isCorrupt(copies, member)) await copies.delete(member);
    };
    await copies.ifClosed(member, deleteIfCorrupt, READER_MS);
  }
}

/** Reads the copy again, because an earlier failure may have passed. Other errors say nothing about its data. */
export async function isCorrupt(copies: StoredCopies, member: MemberId): Promise<boolean> {
  try {
    await copies.load(member);
    return false;
  } catch (error) {
    return error instanceof StorageError && error.kind === 'corrupt';
  }
}
