import type { MemberId } from '../common/ids.ts';
import { nextVersion } from './cluster-versions.ts';
import { electorates, isQuorum } from './configuration.ts';
import type { Input } from './interface.ts';
import type { Progress } from './progress.ts';
import { dueChanges } from './server-placement.ts';
import { configurationInForce, isFull, resetElectionTimer, type Raft } from './state.ts';

/**
 * The core of a quiescent room gets no ticks (docs/decisions/idle-rooms.md). To Raft that is a pause, which is always
 * safe. This file decides when ticks can stop, and adjusts the timers and log time when they resume.
 */

/** A silent member prevents quiescence for this long, which gives it time to return or to be demoted. */
const ABSENT_MS = 10_000;
/** A new leader adds at most this much to log time. Sessions should not expire while a room has no leader. */
const MAX_ADDED_MS = 10_000;

/** Whether this server has applied its whole log, and waits for nothing. */
export function isSettled({ log, appliedIndex, requests, reads, transfer }: Raft): boolean {
  return (
    appliedIndex === log.lastIndex && requests.size === 0 && reads.inFlight === null && transfer === null
  );
}

/**
 * The members that would become quiescent together with this leader, including itself. They form a quorum. Null: this
 * server does not lead, or must keep watching a member. Observers keep asking their parents, so a full room stays
 * awake.
 */
export function membersToQuiesce(raft: Raft): MemberId[] | null {
  const { leadership, ticks, options } = raft;
  const { configuration } = configurationInForce(raft);
  if (leadership === null || configuration.outgoing !== null || isFull(raft)) return null;
  if (nextVersion(raft, leadership) !== null || dueChanges(raft, leadership).length > 0) return null;
  const members = [raft.id];
  for (const { id } of configuration.members) {
    const progress = leadership.progress.get(id);
    if (progress === undefined) continue;
    if (isPresent(raft, progress)) members.push(id);
    else if ((ticks - progress.heardAtTick) * options.tickMs < ABSENT_MS) return null;
  }
  return isQuorum(electorates(configuration), (id) => members.includes(id)) ? members : null;
}

function isPresent({ ticks, election }: Raft, { heardAtTick }: Progress): boolean {
  return ticks - heardAtTick <= election.timeoutRange[1];
}

/** Whether the leader has nothing left to send to this member. */
export function hasWholeLog({ id, leadership, log }: Raft, member: MemberId): boolean {
  const progress = leadership?.progress.get(member);
  return (
    member === id || (progress?.matchIndex === log.lastIndex && progress.commitIndexSent === log.lastIndex)
  );
}

export function handleRested(raft: Raft, { ms, outcome }: Extract<Input, { type: 'rested' }>): void {
  const ticks = Math.floor(ms / raft.options.tickMs);
  if (raft.leadership === null) {
    const overdueTicks = outcome === 'unanswered' ? ticks : 0;
    resetElectionTimer(raft);
    raft.election.elapsedTicks = overdueTicks;
    raft.election.leaderHeardAtTick = raft.ticks - overdueTicks;
    raft.lastRest = { index: raft.log.lastIndex, tick: raft.ticks - ticks };
    return;
  }
  // Reset the silence of members that took part in quiescence, and let that of absent members grow. If the room is
  // waking, backdate the reset by half a timeout, so that heartbeats use the busy rate until everyone has responded.
  const doubtTicks = outcome === 'complete' ? 0 : raft.election.timeoutRange[0] / 2;
  for (const progress of raft.leadership.progress.values()) {
    if (!isPresent(raft, progress)) continue;
    progress.heardAtTick = raft.ticks + ticks - Math.ceil(doubtTicks);
    progress.roundBeganAtTick += ticks;
  }
  raft.ticks += ticks;
  raft.heartbeatElapsedTicks += ticks;
  raft.logTimeMs = outcome === 'complete' ? raft.delivered.timeMs : raft.logTimeMs + ms;
}

/**
 * The time that a new leader adds to log time: how long ago it last answered a quiescent ping, or 0 if its log has
 * changed since. No lease can have been renewed in that time, because a later ping round needs this server's response,
 * and a later quiescent period with a lease starts with a new entry.
 */
export function msSinceQuiescence({ lastRest, log, ticks, options }: Raft): number {
  if (lastRest?.index !== log.lastIndex) return 0;
  return Math.min((ticks - lastRest.tick) * options.tickMs, MAX_ADDED_MS);
}
