import type { MemberId } from '../common/ids.ts';
import { FIRST_CLUSTER_VERSION } from '../common/cluster-version.ts';
import { versionOf } from './cluster-versions.ts';
import { learnerPosition } from './learner-order.ts';
import type { RaftOptions } from './interface.ts';
import type { Configuration } from './log-entry.ts';
import type { Progress } from './progress.ts';
import { configurationInForce, type Raft } from './state.ts';
import { isAway } from './server-placement.ts';

/** How often a leader sends heartbeats, and how long a follower waits for them. */

/** An idle leader's heartbeats are this many times as far apart as a busy leader's. */
const IDLE_FACTOR = 2;
/** An idle leader sends at least this many heartbeats in the shortest election timeout. */
const HEARTBEATS_PER_TIMEOUT = 5;
/** In a configuration with many learners, a learner considers its leader gone after this many election timeouts. */
const LEARNER_TIMEOUT_FACTOR = 2;

/**
 * The minimum election timeout, in round trips. It leaves time to retransmit a lost packet a few times, because
 * heartbeats are blocked until that packet arrives.
 */
const TIMEOUT_ROUND_TRIPS = 8;
/** The width of the timeout range, in round trips. It allows for a pre-vote and a vote, so votes rarely split. */
const SPREAD_ROUND_TRIPS = 4;
/**
 * Election timeouts grow with the round-trip time up to this limit. Slower links do not need longer timeouts, because
 * latency delays heartbeats without widening the gaps between them.
 */
export const MAX_ROUND_TRIP_MS = 1500;

/**
 * Returns the election timeout range for the given round-trip time. The timeouts are never shorter than the configured
 * ones (docs/decisions/network.md).
 */
export function timeoutsFor(
  { electionTimeoutTicks: [min, max], tickMs }: RaftOptions,
  roundTripMs: number,
): readonly [number, number] {
  const ticks = Math.min(roundTripMs, MAX_ROUND_TRIP_MS) / tickMs;
  const shortest = Math.max(min, Math.ceil(TIMEOUT_ROUND_TRIPS * ticks));
  return [shortest, shortest + Math.max(max - min, Math.ceil(SPREAD_ROUND_TRIPS * ticks))];
}

/** Adapts the range of election timeouts, and shifts the current timeout with it. */
export function handleRoundTrip(raft: Raft, roundTripMs: number): void {
  const range = timeoutsFor(raft.options, roundTripMs);
  raft.election.timeoutTicks += range[0] - raft.election.timeoutRange[0];
  raft.election.timeoutRange = range;
}

export function idleHeartbeatTicks({
  heartbeatTicks: usual,
  electionTimeoutTicks: [shortest],
  idleHeartbeatTicks: configured,
}: RaftOptions): number {
  return (
    configured ??
    Math.max(usual, Math.min(IDLE_FACTOR * usual, Math.floor(shortest / HEARTBEATS_PER_TIMEOUT)))
  );
}

/**
 * Returns the factor by which a learner's heartbeat interval exceeds the idle interval, in a cluster with many learners
 * (docs/decisions/membership.md).
 */
function learnerHeartbeatFactor(options: RaftOptions): number {
  return options.idleHeartbeatTicks === undefined ? 3 : 2;
}

/** The minimum number of ticks between two heartbeats to this member. 0 if it gets every heartbeat. */
export function quietTicks(
  raft: Raft,
  configuration: Configuration,
  id: MemberId,
  progress: Progress,
): number {
  if (isAway(raft, configuration, id, progress)) return raft.election.timeoutRange[0];
  return learnerQuietTicks(raft, configuration, id);
}

/** Like `quietTicks`, for a member that is not away. */
export function learnerQuietTicks(raft: Raft, configuration: Configuration, id: MemberId): number {
  if (learnerPosition(configuration, id) === null) return 0;
  const ticks = idleHeartbeatTicks(raft.options);
  // A learner gets every idle heartbeat until it has announced its version, and with it its longer timeout.
  const waitsForever = versionOf(raft, id) > FIRST_CLUSTER_VERSION;
  return waitsForever ? learnerHeartbeatFactor(raft.options) * ticks : ticks;
}

/**
 * Returns the number of ticks by which to shorten a learner's first heartbeat interval. The offset varies between
 * learners, so that their heartbeats and responses are spread over time.
 */
export function headStartTicks({ options }: Raft, configuration: Configuration, id: MemberId): number {
  return (
    ((learnerPosition(configuration, id) ?? 0) % learnerHeartbeatFactor(options)) *
    idleHeartbeatTicks(options)
  );
}

/** After how many ticks without a message from its leader this server considers it gone. */
export function leaderTimeoutTicks(raft: Raft): number {
  const { configuration } = configurationInForce(raft);
  const isOneOfMany = learnerPosition(configuration, raft.id) !== null;
  return isOneOfMany ? LEARNER_TIMEOUT_FACTOR * raft.election.timeoutTicks : raft.election.timeoutTicks;
}
