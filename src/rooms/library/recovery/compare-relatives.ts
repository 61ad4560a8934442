import { memberLock } from '../../../node/platform/claim.ts';
import { STORAGE_KEYS } from '../../../shared/base/storage-keys.ts';
import type { CatalogEntry } from '../../../tab/supervisor/platform.ts';
import type { DiscardTerms } from '../contract/discard-terms.ts';
import type { AppHandle } from '../member/app-handle.ts';
import { DeletionLocks } from '../member/deletion-locks.ts';
import type { RoomTab } from '../member/room-tab.ts';
import { readSeenWrite } from '../member/seen-writes.ts';
import { MAX_ROLLBACKS, Rollbacks, type RollbackStore } from '../rollbacks/rollbacks.ts';
import { listRelatives } from './relatives.ts';

/**
 * The result of comparing an old replica with this room. `contained`: the room has all its writes. `saved`: the room
 * may lack some, and a rollback was saved. `unsaved`: the room may lack some, and no rollback could be saved.
 */
type Finding = 'contained' | 'saved' | 'unsaved';

/**
 * Checks whether this browser's replicas of the room's ancestors and twins have writes that the room lacks. If so, it
 * warns and tries to save a rollback. The user has not agreed to lose data, so no replica is hidden or deleted. Skips
 * the rooms whose secrets are in `skipped`, and returns the Web Locks of the replicas that were in use.
 */
export async function compareRelatives<V>(
  tab: RoomTab<V>,
  run: AppHandle,
  skipped: ReadonlySet<string>,
  warn: (text: string) => void,
): Promise<string[]> {
  const inUse: string[] = [];
  for (const room of await listRelatives(tab, run))
    if (mayHaveOwnWrites(room) && !skipped.has(room.secret))
      inUse.push(...(await compareRoom(tab, run, room, warn)));
  return inUse;
}

/**
 * A redirected room was compared when the redirect was stored. If a tab was still running it, a crash may have undone
 * the note by which `Redirects` detects a later write, so only the replicas can tell.
 */
function mayHaveOwnWrites({ successor, examined = [] }: CatalogEntry): boolean {
  return successor === undefined || examined.some(({ wasInUse }) => wasInUse);
}

async function compareRoom<V>(
  { setup, data, catalog }: RoomTab<V>,
  run: AppHandle,
  { secret, successor, openedAt }: CatalogEntry,
  warn: (text: string) => void,
): Promise<string[]> {
  const { browserStorage, rollbacks } = setup.platform;
  const { clusterId, roomId } = await setup.platform.deriveKeys(secret, setup.app);
  const { target } = run.replica;
  const isRedirected = successor !== undefined;
  const inUse: string[] = [];
  for (const member of await run.node.storedMembers(clusterId)) {
    const key = STORAGE_KEYS.comparedMember.key(target.clusterId, member);
    // A crash can undo the note of a write, but not the catalog's record of the opening in which it was made.
    const version = `${readSeenWrite(browserStorage, clusterId, member)?.index ?? 0} ${openedAt}`;
    if (browserStorage.getItem(key) === version) continue;
    // Do an empty linearizable read first, so that the fingerprint (a summary of the replica) includes all committed
    // writes.
    await data.withOwnTimeout((timeout) => data.items([], { timeout }, 'apart'));
    const survivor = await run.node.fingerprint();
    const savedBefore = isRedirected ? (await rollbacks.index()).map(({ id }) => id) : [];
    // The comparison holds the replica's lock, which a deletion needs for its handover.
    const finding = await new DeletionLocks(setup.platform, setup.app ?? '').unlessDeleting(clusterId, () =>
      compareReplica(run, member, { ...target, clusterId, roomId, survivor }, rollbacks),
    );
    if (finding === null) {
      inUse.push(memberLock(clusterId, member));
      continue;
    }
    // The move that stored a redirect has saved the writes that it found.
    const wasSavedByMove =
      isRedirected &&
      finding === 'saved' &&
      (await rollbacks.index()).every(({ id }) => savedBefore.includes(id));
    if (finding !== 'contained' && !wasSavedByMove) {
      if (isRedirected) await catalog.undoRedirect(secret);
      warn(warningOf(finding, roomId));
    }
    if (finding !== 'unsaved') browserStorage.setItem(key, version);
  }
  return inUse;
}

/**
 * Compares one old replica with the room, and tries to save a rollback if the room lacks its writes. Returns null if
 * another tab is running or comparing the replica.
 */
async function compareReplica(
  run: AppHandle,
  member: string,
  terms: Omit<DiscardTerms, 'ownWrites'>,
  store: RollbackStore,
): Promise<Finding | null> {
  const result = await run.node.discardClosed(member, { ...terms, ownWrites: 'keep' });
  if (result === null) return null;
  if (result === 'discarded') return 'contained';
  const { clusterId } = run.replica.target;
  const existing = (await store.index()).filter(
    ({ clusters }) => clusters.includes(clusterId) || clusters.includes(terms.clusterId),
  );
  // Save nothing if the rollback list is full. A new rollback would evict one that may be the only copy of its writes,
  // whereas this replica remains stored anyway.
  if (existing.length >= MAX_ROLLBACKS) return 'unsaved';
  const saved = await run.node.discardClosed(member, { ...terms, ownWrites: 'save' });
  if (saved === null) return null;
  if (saved !== 'discarded') return 'unsaved';
  return new Rollbacks(store, terms.clusterId).carryTo(clusterId).then(
    () => 'saved',
    () => 'unsaved',
  );
}

function warningOf(finding: Finding, roomId: string): string {
  const remedy =
    finding === 'saved'
      ? 'They were saved as a rollback.'
      : 'No rollback could be saved. Open that room to recover them, and review this room’s invitations.';
  return `This room may lack writes that this browser has in the earlier room ${roomId}. ${remedy}`;
}
