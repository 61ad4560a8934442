import { INVITATIONS_PREFIX, NAMES_PREFIX } from '../../library/contract/room-keys.ts';
import { deletionOf, FAILURES_KEY, TIMERS_PREFIX } from '../../library/actions/stored-state.ts';
import { VERSION_KEY, VERSION_MARKERS, type Instruction } from '../../library/addon.ts';
import type { MemberTarget } from './target.ts';
import { failureOf, type WriteFailure } from './write-outcome.ts';

export type ResetResult = { readonly outcome: 'ok' } | WriteFailure;

/**
 * A reset is one log entry, so it is atomic, and an offline member applies it when it catches up.
 *
 * It keeps the receipts of actions, without which a pending call could run twice. It also keeps the keys with which
 * members listen for guests, so that a guest learns that its link has ended instead of waiting for a host forever.
 */
const RESET: readonly Instruction[] = [
  { op: 'DELETE_PREFIX', key: TIMERS_PREFIX },
  { op: 'DELETE_PREFIX', key: INVITATIONS_PREFIX },
  { op: 'DELETE_PREFIX', key: NAMES_PREFIX },
  deletionOf(FAILURES_KEY),
  deletionOf(VERSION_KEY),
  { op: 'DELETE_PREFIX', key: VERSION_MARKERS },
  { op: 'DELETE_PREFIX', key: '' },
];

const FORKED = 'The room is forked, so a reset would not reach all devices. Resolve the fork first.';

/** Deletes the room's keys, timers, invitations and actions version on all devices. */
export async function resetRoom({ room, seam, data }: MemberTarget): Promise<ResetResult> {
  try {
    checkNotForked(room);
    // Confirm the majority first. A reset that starts during an outage then fails, and cannot take effect later.
    await seam.read([VERSION_KEY], {});
    // The tab may have detected a fork while it waited for the majority.
    checkNotForked(room);
    // Deleting a large room can take longer than the timeout of an ordinary write.
    await data.commit(RESET, data.startTimeout({}, data.longTimeoutMs));
    return { outcome: 'ok' };
  } catch (error) {
    return failureOf(error);
  }
}

function checkNotForked({ status }: MemberTarget['room']): void {
  if (status.isForked) throw new Error(FORKED);
}
