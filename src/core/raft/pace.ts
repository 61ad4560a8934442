import type { MemberId } from '../ids.ts';
import { FIRST_LEVEL } from '../level.ts';
import { levelOf } from './levels.ts';
import { placeInCrowd } from './learner-order.ts';
import type { RaftOptions } from './interface.ts';
import type { Configuration } from './log-entry.ts';
import type { Progress } from './progress.ts';
import { configurationInForce, type Raft } from './state.ts';
import { isAway } from './upkeep.ts';

/** How often a leader sends heartbeats, and how long a follower waits for them. */

/** An idle leader's heartbeats are this many times as far apart as a busy leader's. */
const IDLE_FACTOR = 2;
/** An idle leader does not go below this many heartbeats in the shortest election timeout. */
const HEARTBEATS_PER_TIMEOUT = 5;
/** A learner among many gets one of so many heartbeats of an idle leader (docs/decisions/0040). */
const CROWD_FACTOR = 3;
/** Such a learner takes its leader for gone after so many election timeouts. */
const CROWD_PATIENCE = 2;

export function idleHeartbeatTicks({
  heartbeatTicks: usual,
  electionTimeoutTicks: [shortest],
}: RaftOptions): number {
  return Math.max(usual, Math.min(IDLE_FACTOR * usual, Math.floor(shortest / HEARTBEATS_PER_TIMEOUT)));
}

/** How many ticks must lie between two heartbeats to this member. 0: it gets all. */
export function quietTicks(
  raft: Raft,
  configuration: Configuration,
  id: MemberId,
  progress: Progress,
): number {
  if (isAway(raft, configuration, id, progress)) return raft.options.electionTimeoutTicks[0];
  return crowdTicks(raft, configuration, id);
}

/** The same for a member that is there. */
export function crowdTicks(raft: Raft, configuration: Configuration, id: MemberId): number {
  if (placeInCrowd(configuration, id) === null) return 0;
  const ticks = idleHeartbeatTicks(raft.options);
  // The first release has no more patience than a voter.
  const isPatient = levelOf(raft, id) > FIRST_LEVEL;
  return isPatient ? CROWD_FACTOR * ticks : ticks;
}

/** Brings the second heartbeat to a learner among many forward, so that they do not all answer at once. */
export function headStartTicks({ options }: Raft, configuration: Configuration, id: MemberId): number {
  return ((placeInCrowd(configuration, id) ?? 0) % CROWD_FACTOR) * idleHeartbeatTicks(options);
}

/** After how many ticks without a word from its leader this server takes it for gone. */
export function patienceTicks(raft: Raft): number {
  const { configuration } = configurationInForce(raft);
  const isOneOfMany = placeInCrowd(configuration, raft.id) !== null;
  return isOneOfMany ? CROWD_PATIENCE * raft.electionTimeoutTicks : raft.electionTimeoutTicks;
}
