import { haveChildrenToWait } from './children.ts';
import { allMembers } from './configuration.ts';
import { nextVersion } from './cluster-versions.ts';
import { learnerQuietTicks, idleHeartbeatTicks, leaderTimeoutTicks } from './pace.ts';
import { configurationInForce, ownKind, type Leadership, type Parent, type Raft } from './state.ts';
import { dueChanges, isAway } from './server-placement.ts';

/**
 * Reduces the work of an idle cluster (docs/decisions/time.md). A leader sends fewer heartbeats once its
 * followers have everything. The driver need not wake for ticks at which nothing is due.
 */

/**
 * Ticks between two heartbeats of this leader. Only an idle leader may wait longer: a busy leader needs the responses
 * to find out that an entry was lost.
 */
export function heartbeatTicks(raft: Raft, leadership: Leadership): number {
  return isIdle(raft, leadership, 0) ? idleHeartbeatTicks(raft.options) : raft.options.heartbeatTicks;
}

/**
 * How many upcoming ticks may be delivered late, in one batch. They change nothing but tick counters, unless other
 * input comes. The driver must deliver them before that input. 0: the next tick may have an effect.
 */
export function uneventfulTicks(raft: Raft): number {
  const { requests, reads, transfer, leadership } = raft;
  // Check `reads.inFlight` separately: a read batch can remain after its requests time out, and needs ticks to expire.
  if (requests.size > 0 || reads.inFlight !== null || transfer !== null) return 0;
  if (haveChildrenToWait(raft)) return 0;
  if (raft.observers.parent !== null)
    return ownKind(raft) === null ? ticksToAsk(raft, raft.observers.parent) : 0;
  if (leadership === null) return ticksToElection(raft);
  const count = idleHeartbeatTicks(raft.options) - raft.heartbeatElapsedTicks - 1;
  return isIdle(raft, leadership, count) ? Math.max(0, count) : 0;
}

function ticksToElection(raft: Raft): number {
  if (raft.role !== 'follower' || raft.leader === null || ownKind(raft) === null) return 0;
  return Math.max(0, leaderTimeoutTicks(raft) - raft.election.elapsedTicks - 1);
}

/** How many ticks can pass before an observer must poll its parent, or drop it for being silent. */
function ticksToAsk(raft: Raft, parent: Parent): number {
  const { ticks, commitIndex, options } = raft;
  const { timeoutRange } = raft.election;
  if (parent.neededIndex > commitIndex) return 0;
  const toAsk = parent.askedAtTick + options.joinTicks - ticks - 1;
  return Math.max(0, Math.min(toAsk, parent.heardAtTick + timeoutRange[1] - ticks));
}

/**
 * Whether the leader is idle, and will stay idle for `ahead` ticks unless a message arrives. Idle means that no read
 * round, upgrade or configuration change is pending, and that every member that is not away has the whole log, has been
 * sent the commit index and has responded recently.
 */
function isIdle(raft: Raft, leadership: Leadership, ahead: number): boolean {
  const { index, configuration } = configurationInForce(raft);
  if (configuration.outgoing !== null || index > raft.commitIndex) return false;
  if (leadership.confirmedRound < leadership.readRound) return false;
  const oldestTick = raft.ticks + ahead - raft.election.timeoutRange[0] / 2;
  const areIdle = allMembers(configuration).every(({ id }) => {
    if (id === raft.id) return true;
    const progress = leadership.progress.get(id);
    if (progress === undefined) return false;
    if (isAway(raft, configuration, id, progress)) return true;
    const { matchIndex, commitIndexSent, heardAtTick } = progress;
    const hasAll = matchIndex === raft.log.lastIndex && commitIndexSent >= raft.commitIndex;
    return hasAll && heardAtTick >= oldestTick - learnerQuietTicks(raft, configuration, id);
  });
  // Test `areIdle` first, so that a busy leader skips the more expensive checks.
  if (!areIdle || nextVersion(raft, leadership, raft.ticks + ahead) !== null) return false;
  return !isChangeDue(raft, leadership, ahead);
}

/**
 * Whether a configuration change is due within `ahead` ticks. Only the first and last tick are checked. Without
 * messages, the members' silence only grows, so a change that needs a responsive learner would be due at the first
 * tick, and a change caused by a timeout would be due at the last.
 */
function isChangeDue(raft: Raft, leadership: Leadership, ahead: number): boolean {
  return [1, ahead].some((later) => dueChanges(raft, leadership, raft.ticks + later).length > 0);
}
