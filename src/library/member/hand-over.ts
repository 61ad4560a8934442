import type { Clock } from '../../shared/base/clock.ts';
import { nullIfGone } from '../../tab/supervisor/operation-calls.ts';
import type { RoomRun } from '../common/room-run.ts';
import { electionTimeoutOf, roundTripOf } from '../common/votes.ts';
import type { LeaveResult } from '../contract/room-contract.ts';

/** The time limit of a handover, in election timeouts, so that it scales with network latency. */
const HAND_OVER_TIMEOUTS = 2;
/** A hand-over gets at least this many round trips. */
const HAND_OVER_ROUND_TRIPS = 12;
/** `leave` also waits this long for a quorum. */
const QUORUM_MS = 3000;
/** The page gives up on a silent worker this long after the deadline of the hand-over. */
const GRACE_MS = 500;

/** Waits for the cluster to move the member's vote (`yield`, which returns null), or to remove the member (`leave`). */
export async function handOver(
  run: RoomRun,
  clock: Clock,
  intent: 'yield' | 'leave',
): Promise<LeaveResult | null> {
  const startedAt = clock.now();
  let result: LeaveResult | null = null;
  // Repeat while the time limit grows. It can grow because a learner measures its round trips to the voters only after
  // it is promoted.
  for (let limitMs = 0; limitMs < limitOf(run, intent);) {
    limitMs = limitOf(run, intent);
    const timeoutMs = Math.max(0, startedAt + limitMs - clock.now());
    const response = run.node.handOver(intent, timeoutMs).catch(nullIfGone);
    const attempt = await run.within(timeoutMs + GRACE_MS, response);
    // The worker is silent or gone, and may have requested the removal.
    if (attempt === null && intent === 'leave') return 'unknown';
    // Do not replace `unknown` with `failed`, because the earlier removal request may still commit.
    if (result !== 'unknown' || attempt !== 'failed') result = attempt;
    // Only an attempt that has timed out is repeated. `alone`: this is the last member, so it stays in the cluster.
    if (clock.now() < startedAt + limitMs || result === 'removed' || result === 'alone') break;
  }
  return result;
}

/** The time limit of a hand-over, from the round trips measured so far. */
function limitOf({ status }: RoomRun, intent: 'yield' | 'leave'): number {
  // The last voter to leave must wait for learners. `roundTripOf` covers only a majority, so each peer link counts
  // here.
  const links = intent === 'leave' ? (status?.links ?? []) : [];
  const roundTripMs = Math.max(roundTripOf(status), ...links.map((link) => link.roundTripMs ?? 0));
  return (
    Math.max(HAND_OVER_TIMEOUTS * electionTimeoutOf(status), HAND_OVER_ROUND_TRIPS * roundTripMs) +
    (intent === 'leave' ? QUORUM_MS : 0)
  );
}
