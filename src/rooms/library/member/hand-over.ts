import type { Clock } from '../../../shared/base/clock.ts';
import { TransferProgress } from '../../../shared/base/deadline.ts';
import { nullIfGone } from '../../../tab/supervisor/operation-calls.ts';
import type { RoomRun } from '../common/room-run.ts';
import { electionTimeoutOf, roundTripOf } from '../common/votes.ts';
import type { LeaveResult } from '../contract/room-contract.ts';

/** The time limit of a handover, in election timeouts, so that it scales with network latency. */
const HAND_OVER_TIMEOUTS = 2;
/** The minimum time limit of a handover, in round trips. */
const HAND_OVER_ROUND_TRIPS = 12;
/** Extra time that `leave` allows for reaching a quorum. */
const QUORUM_MS = 3000;
/** For how long `leave` lets a tab connect. That can take a dozen round trips, which it cannot measure yet. */
export const CONNECT_MS = 90_000;
const POLL_MS = 100;
/** How long after the handover's deadline the page keeps waiting for the worker's response. */
const GRACE_MS = 500;

/** Waits for the cluster to move the member's vote (`yield`, which returns null), or to remove the member (`leave`). */
export async function handOver(
  run: RoomRun,
  clock: Clock,
  intent: 'yield' | 'leave',
): Promise<LeaveResult | null> {
  const startedAt = clock.now();
  // The worker decides which transfers extend the handover. The page's deadline only guards against a hung worker.
  const progress = new TransferProgress(clock);
  run.operations.onProgress = () => progress.onAdvanced(startedAt);
  let connectingAt = startedAt;
  const noteConnecting = (): void => {
    if (isConnecting(run) && clock.now() < startedAt + CONNECT_MS) connectingAt = clock.now();
    cancel = clock.after(POLL_MS, noteConnecting);
  };
  let cancel = intent === 'leave' ? clock.after(POLL_MS, noteConnecting) : () => undefined;
  try {
    let result: LeaveResult | null = null;
    let last = { limitMs: 0, connectingAt };
    // Try again if the time limit has grown or restarted during the attempt. The limit depends on round-trip times, and
    // a learner measures its round trips to the voters only after it is promoted.
    while (last.limitMs < limitOf(run, intent) || last.connectingAt < connectingAt) {
      last = { limitMs: limitOf(run, intent), connectingAt };
      const { limitMs } = last;
      const timeoutMs = Math.max(0, Math.max(connectingAt, progress.advancedAt) + limitMs - clock.now());
      const response = run.node.handOver(intent, timeoutMs, limitMs).catch(nullIfGone);
      const attempt = await run.within(progress.timeout(limitMs + GRACE_MS, timeoutMs + GRACE_MS), response);
      // The worker did not respond. It may already have requested the removal, so the outcome is unknown.
      if (attempt === null && intent === 'leave') return 'unknown';
      // Do not replace `unknown` with `failed`, because the earlier removal request may still commit.
      if (result !== 'unknown' || attempt !== 'failed') result = attempt;
      // Retry only after a timeout. The result `alone` is final too: it means that this is the last member, which is
      // never removed.
      if (clock.now() < startedAt + limitMs || result === 'removed' || result === 'alone') break;
    }
    return result;
  } finally {
    cancel();
  }
}

/**
 * Whether the tab expects to reach the server or another tab soon, or does not know the round trip of a link in use.
 * The worker also lists circuits that are still opening, which a sleeping device never answers.
 */
function isConnecting(run: RoomRun): boolean {
  // A link to the other side of a fork carries no pings.
  const apart = run.status?.copies?.apart ?? [];
  const isUnmeasured = (id: string): boolean =>
    !apart.includes(id) &&
    run.status?.links.some(({ link, roundTripMs }) => link === id && roundTripMs === null) === true;
  return (
    awaitsServer(run) ||
    run.peers().some(({ expectsPath, link }) => expectsPath || (link !== null && isUnmeasured(link.id)))
  );
}

export function awaitsServer({ signaling }: RoomRun): boolean {
  return signaling.state === 'connecting' || (signaling.state === 'lost' && signaling.mayBeSlow === true);
}

/** The time limit of a hand-over, from the round trips measured so far. */
function limitOf({ status }: RoomRun, intent: 'yield' | 'leave'): number {
  // For `leave`, use the slowest peer link, because the last voter must wait for learners to take over. `roundTripOf`
  // considers only a majority of the voters.
  const links = intent === 'leave' ? (status?.links ?? []) : [];
  const roundTripMs = Math.max(roundTripOf(status), ...links.map((link) => link.roundTripMs ?? 0));
  return (
    Math.max(HAND_OVER_TIMEOUTS * electionTimeoutOf(status), HAND_OVER_ROUND_TRIPS * roundTripMs) +
    (intent === 'leave' ? QUORUM_MS : 0)
  );
}
