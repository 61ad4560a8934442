import type { MemberId } from '../common/ids.ts';
import { learnerPosition } from './learner-order.ts';
import type { RaftOptions } from './interface.ts';
import type { Configuration } from './log-entry.ts';
import type { Progress } from './progress.ts';
import type { Raft } from './state.ts';

/**
 * Idle learners must not slow the voters down (docs/decisions/membership.md). In a cluster with more than a few learners, the
 * leader sends them new entries in batches.
 */

/**
 * The maximum time for which the leader delays entries for an idle learner. If the learner has been sent none for this
 * long, the next entry is sent immediately.
 */
export const HELD_BACK_MS = 500;
/** If more than this many entries are waiting for an idle learner, the leader sends them immediately. */
const MAX_HELD_BACK = 100;
/** A learner counts as active for this long after it has forwarded a write or a read. */
const USED_MS = 1000;

/** How many entries may be delayed. It is capped so that compaction never removes a delayed entry. */
export function mostHeldBack({ retainedEntries }: RaftOptions): number {
  return Math.min(MAX_HELD_BACK, retainedEntries);
}

/** Whether the leader delays the next entries for this member. */
export function isHeldBack(
  raft: Raft,
  configuration: Configuration,
  id: MemberId,
  progress: Progress,
): boolean {
  const place = learnerPosition(configuration, id);
  if (place === null || progress.state !== 'replicate' || !progress.isCaughtUp) return false;
  const { ticks, log, options } = raft;
  const isDiskShort = raft.disk.isShort;
  // Never delay a change of voters, because the learners must connect to the new voters.
  if (options.hurriesVoterChanges && configuration.outgoing !== null) return false;
  const waiting = log.lastIndex - progress.nextIndex + 1;
  if (waiting === 0 || waiting > (isDiskShort ? 0 : mostHeldBack(options))) return false;
  const isUsed = progress.askedAtTick !== null && ticks - progress.askedAtTick < USED_MS / options.tickMs;
  if (isUsed) return false;
  // Stagger the learners across the ticks of the period, so that they do not all write to disk at once.
  const period = Math.max(1, Math.round(HELD_BACK_MS / options.tickMs));
  const waited = ticks - progress.suppliedAtTick;
  return waited < period && (waited === 0 || ticks % period !== place % period);
}
