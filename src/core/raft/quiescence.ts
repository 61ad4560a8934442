import type { MemberId } from '../common/ids.ts';
import { nextVersion } from './cluster-versions.ts';
import { electorates, isQuorum } from './configuration.ts';
import type { Input } from './interface.ts';
import { leaderTimeoutTicks } from './pace.ts';
import type { Progress } from './progress.ts';
import { dueChanges } from './server-placement.ts';
import { configurationInForce, isFull, resetElectionTimer, type Raft } from './state.ts';

/**
 * The core of a quiescent room gets no ticks (docs/decisions/time.md). To Raft that is a pause, which is always
 * safe. This file decides when ticks can stop, and adjusts the timers and log time when they resume.
 */

/** A silent member prevents quiescence for this long, which gives it time to return or to be demoted. */
const ABSENT_MS = 10_000;
/**
 * The cap on the time that a new leader adds to log time after quiescence (`msSinceQuiescence`). It keeps sessions from
 * expiring just because the room had no leader for a long time.
 */
const MAX_ADDED_MS = 10_000;

/** Whether this server has applied its whole log, and waits for nothing. */
export function isSettled({ log, appliedIndex, requests, reads, transfer }: Raft): boolean {
  return (
    appliedIndex === log.lastIndex && requests.size === 0 && reads.inFlight === null && transfer === null
  );
}

/**
 * Returns the responsive members, including this leader, that can become quiescent together. Returns null if this
 * server is not the leader, a change is pending, a member has only recently fallen silent, or the responsive members
 * are not a quorum. A full room never becomes quiescent, because observers keep polling their parents.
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
    // One of many learners normally waits longer, because it gets fewer heartbeats. It gets every ping round, however, so
    // a missed round uses up that extra time.
    const extraTicks = outcome === 'unanswered' ? leaderTimeoutTicks(raft) - raft.election.timeoutTicks : 0;
    raft.election.elapsedTicks = Math.max(overdueTicks, extraTicks);
    raft.election.leaderHeardAtTick = raft.ticks - overdueTicks;
    raft.lastRest = { index: raft.log.lastIndex, tick: raft.ticks - ticks };
    return;
  }
  // Treat the members that took part in quiescence as just heard from. Absent members keep their old `heardAtTick`. If
  // the room is waking, backdate the new value by half an election timeout, so that the leader sends heartbeats at the
  // busy rate until every member has responded.
  const doubtTicks = outcome === 'complete' ? 0 : raft.election.timeoutRange[0] / 2;
  for (const progress of raft.leadership.progress.values()) {
    if (!isPresent(raft, progress)) continue;
    progress.heardAtTick = raft.ticks + ticks - Math.ceil(doubtTicks);
    progress.roundBeganAtTick += ticks;
    // Only a lease renewal can be this recent when a room becomes quiescent. Pings replace the renewals, so it stays recent.
    if (progress.askedAtTick !== null && raft.ticks - progress.askedAtTick <= raft.election.timeoutRange[1])
      progress.askedAtTick += ticks;
  }
  raft.ticks += ticks;
  raft.heartbeatElapsedTicks += ticks;
  raft.logTimeMs = outcome === 'complete' ? raft.delivered.timeMs : raft.logTimeMs + ms;
}

/**
 * Returns the time that a new leader adds to log time, which stood still during quiescence. This is the time since it
 * last answered a ping as a follower, or 0 if its log has changed since.
 *
 * Adding it cannot expire a lease early, because none was renewed in that time. A renewal needs either another ping
 * round, which this server must answer, or a new quiescent period, which starts with a new log entry if a lease exists.
 */
export function msSinceQuiescence({ lastRest, log, ticks, options }: Raft): number {
  if (lastRest?.index !== log.lastIndex) return 0;
  return Math.min((ticks - lastRest.tick) * options.tickMs, MAX_ADDED_MS);
}
