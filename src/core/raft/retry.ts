import type { MemberId } from '../common/ids.ts';
import type { Raft } from './state.ts';

/**
 * Decides when to resend data in flight (docs/decisions/network.md). Heartbeats can overtake entries and snapshot
 * chunks, so a heartbeat response does not prove that unacknowledged data was lost. Resending immediately would fill a
 * slow link with duplicates, and make it even slower.
 */

/** The link speed assumed for retries. Without flow control, a slower link gets needless retransmissions. */
const SLOWEST_BYTES_PER_MS = 128;
/**
 * The cap on `transitTicks`, in milliseconds. It is about the time that the slowest link needs for one message of the
 * default maximum size. That is enough for any amount of data, because the sender waits only for the first response.
 */
const LONGEST_WAIT_MS = 2000;

/** Estimates how many ticks a slow link needs to transmit `bytes`, excluding latency. Small messages take 0 ticks. */
export function transitTicks({ options }: Raft, bytes: number): number {
  return Math.floor(Math.min(LONGEST_WAIT_MS, bytes / SLOWEST_BYTES_PER_MS) / options.tickMs);
}

export function retryTick(raft: Raft, bytesInFlight: number): number {
  return raft.ticks + transitTicks(raft, bytesInFlight);
}

/**
 * Restarts the retry timers for `member`, because the link is still delivering earlier messages. Requests without
 * `reportsLoss`, such as lease renewals, keep their timers, because they do not queue behind bulk data.
 */
export function postponeRetries(raft: Raft, member: MemberId): void {
  const receiver = raft.leadership?.progress.get(member) ?? raft.observers.children.get(member);
  if (receiver !== undefined)
    receiver.retryAtTick = Math.max(receiver.retryAtTick, raft.ticks + raft.election.timeoutRange[0]);
  for (const [, pending] of raft.requests) {
    const { stage, reportsLoss } = pending;
    if (reportsLoss && stage.kind === 'forwarded' && stage.to === member)
      pending.stage = { ...stage, atTick: raft.ticks };
  }
}
