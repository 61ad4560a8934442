import type { Diagnosis } from '../library/index.ts';
import type { RoomBackups } from './backups.ts';
import type { KeptState } from './room-state.ts';

const LOST = 'The browser has lost its copy of the room.';
const CURE =
  'Unless other members can write without this keeper, call startAnew() in a member’s tab, or use --restore.';
const FETCHED = 'The browser lost its copy of the room and downloaded it again from other members.';
const PERHAPS_LOST = 'If this profile was that keeper, it has lost its copy.';

/**
 * Extends a room's reported state if the browser has lost the room's data, and names the newest backup. The library
 * detects lost databases (`wasLost`), except if the browser's whole folder is gone. An empty log together with existing
 * backups then only suggests a loss, because the keeper may have left the room on purpose.
 */
export async function withLostCopy(
  seen: KeptState,
  { storage, node, hasSuccessor, outage }: Diagnosis,
  backups: Pick<RoomBackups, 'newest'>,
): Promise<KeptState> {
  if (seen.state === 'ready' && storage.wasLost) return { state: 'ready', message: seen.message ?? FETCHED };
  // Only a keeper that waits with an empty log needs advice. If the room was started anew, `seen` has the advice already.
  if (seen.state !== 'joining' || node?.lastIndex !== 0 || hasSuccessor) return seen;
  // Report the room's state even if the backup folder cannot be read.
  const newest = await backups.newest().catch(() => null);
  const backup = newest === null ? 'No backup was found.' : `The newest backup is ${newest}.`;
  if (storage.wasLost || storage.unreadableReplicas !== undefined)
    return { state: 'lost', message: `${LOST} ${backup} ${CURE}` };
  // The loss is unconfirmed, so add a hint only if a backup exists and the room already reports a problem.
  if (newest === null || seen.message === null) return seen;
  // `keeper-away`: the members wait for a keeper's vote, which may be the one that this profile had.
  const hints = outage?.cause === 'keeper-away' ? [PERHAPS_LOST, backup] : [backup];
  return { state: seen.state, message: [seen.message, ...hints].join(' ') };
}
