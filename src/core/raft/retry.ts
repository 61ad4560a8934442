import type { MemberId } from '../common/ids.ts';
import type { Raft } from './state.ts';

/**
 * Decides when to resend data in flight (docs/decisions/slow-networks.md). Heartbeats and their responses overtake
 * entries and snapshots, so a response does not show that those are lost. A server that sent them again at once would
 * fill a slow link with copies, and make it slower still.
 */

/** The link speed assumed for retries. Without flow control, a slower link gets needless retransmissions. */
const SLOWEST_BYTES_PER_MS = 128;
/**
 * The cap on the extra wait: the time that the slowest link needs for one message of the default maximum size. Messages
 * queued behind the first do not delay its response.
 */
const LONGEST_WAIT_MS = 2000;

/** How long the first response to this many bytes may take beyond a round trip. 0 for small messages. */
export function transitTicks({ options }: Raft, bytes: number): number {
  return Math.floor(Math.min(LONGEST_WAIT_MS, bytes / SLOWEST_BYTES_PER_MS) / options.tickMs);
}

export function retryTick(raft: Raft, bytesInFlight: number): number {
  return raft.ticks + transitTicks(raft, bytesInFlight);
}

/**
 * The link to `member` is still delivering, so the wait for a response starts anew. Requests that the core retries by
 * itself are exempt: they are lease renewals and the like, which do not wait behind bulk data.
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
