import type { Diagnosis } from '../../cluster/index.ts';
import type { RoomBackups } from './backups.ts';
import type { KeptState } from './room-state.ts';

const LOST = 'The browser has lost its copy of the room.';
const CURE =
  'Unless other members can write without this keeper, start anew in a member’s tab, or use --restore.';
const FETCHED = 'The browser had lost its copy of the room, and has got it again from other members.';
const PERHAPS_LOST = 'If this profile was that keeper, it has lost its copy.';

/**
 * Adds to a room's state what is known of a lost copy. The library notices lost databases. If the browser's whole folder is
 * gone, or the app has release 0.5.0, only the backups show that the room was here. It may also have been released.
 */
export async function withLostCopy(
  seen: KeptState,
  { storage, node, hasSuccessor, outage }: Diagnosis,
  backups: Pick<RoomBackups, 'newest'>,
): Promise<KeptState> {
  if (seen.state === 'ready' && storage.wasLost) return { state: 'ready', message: seen.message ?? FETCHED };
  if (seen.state !== 'joining' || node?.lastIndex !== 0 || hasSuccessor) return seen;
  // The room's state matters more than a folder that cannot be read.
  const newest = await backups.newest().catch(() => null);
  const backup = newest === null ? 'No backup was found.' : `The newest backup is ${newest}.`;
  if (storage.wasLost) return { state: 'lost', message: `${LOST} ${backup} ${CURE}` };
  if (newest === null || seen.message === null) return seen;
  const hints = outage?.cause === 'keeper-away' ? [PERHAPS_LOST, backup] : [backup];
  return { state: seen.state, message: [seen.message, ...hints].join(' ') };
}
