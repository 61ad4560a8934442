import type { MemberId } from '../../core/common/ids.ts';
import { electorates, isQuorum, isVoter } from '../../core/raft/configuration.ts';
import { configurationInForce, type Raft } from '../../core/raft/state.ts';
import type { Pinger } from '../round-trips/pinger.ts';
import type { MemberLink } from '../transport/member-link.ts';

/** Measures each member's lag, and decides whose lag delays a leader's writes (docs/decisions/slow-networks.md). */

/**
 * The bound on a link's lag, in flow control windows. A congested link takes just under a second to send that much. Any
 * other link is faster than its window suggests.
 */
const MAX_LAG_WINDOWS = { congested: 2, clear: 3 };
/**
 * A link is much faster than another if its window is `factor` times as large, plus `slackBytes`. The slack allows for
 * small windows, which vary widely among links that share a line.
 */
const MUCH_FASTER = { factor: 4, slackBytes: 64 * 1024 };
/** A learner is idle once it has not read, written or renewed a lease for this long. */
const IDLE_MS = 20_000;
/** A link with a shorter round trip may stay within the browser or the local network. */
const REMOTE_ROUND_TRIP_MS = 25;

export type Link = Pick<
  MemberLink,
  | 'hasFlowControl'
  | 'windowBytes'
  | 'backlogBytes'
  | 'bytesInFlight'
  | 'isCongested'
  | 'isStalled'
  | 'preloads'
>;

export interface PacingDeps {
  readonly raft: Raft;
  readonly pinger: Pick<Pinger, 'typicalMs'>;
  linkTo(member: MemberId): Link | undefined;
}

export type IsReady = (link: Link, member: MemberId) => boolean;

/** Whether the member's lag would exceed the bound if the leader appended `bytes` more. */
export function isLagging({ raft }: PacingDeps, link: Link, member: MemberId, bytes = 0): boolean {
  const { backlogBytes, bytesInFlight, windowBytes, isCongested } = link;
  const pendingBytes = backlogBytes + Math.min(bytesInFlight, windowBytes) + bytes;
  if (!isCongested) return pendingBytes > MAX_LAG_WINDOWS.clear * windowBytes;
  // The core passes entries to the links of idle learners in batches. A congested link cannot absorb such a burst.
  const nextIndex = raft.leadership?.progress.get(member)?.nextIndex ?? raft.log.lastIndex + 1;
  return pendingBytes + raft.log.bytesAfter(nextIndex - 1) > MAX_LAG_WINDOWS.congested * windowBytes;
}

export function isQuorumReady(deps: PacingDeps, isReady: IsReady): boolean {
  return isQuorum(electorates(configurationInForce(deps.raft).configuration), (id) => {
    const link = deps.linkTo(id);
    return id === deps.raft.id || (link !== undefined && isReady(link, id));
  });
}

/** The leader's links that have flow control, with their members. */
export function pacedLinks(deps: PacingDeps): [Link, MemberId][] {
  const links: [Link, MemberId][] = [];
  for (const member of deps.raft.leadership?.progress.keys() ?? []) {
    const link = deps.linkTo(member);
    if (link?.hasFlowControl === true) links.push([link, member]);
  }
  return links;
}

/**
 * Returns the links that a write waits for: all that are not ready, unless they are stalled. An idle learner may also
 * fall behind if its own line seems to be the limit, because a link that probably uses the uplink is ready, and is either
 * much faster or not congested.
 */
export function awaitedLinks(deps: PacingDeps, isReady: IsReady): Link[] {
  const links = pacedLinks(deps);
  const hasSlowLine = (slow: Link): boolean =>
    links.some(([fast, member]) => {
      const isMuchFaster = fast.windowBytes > MUCH_FASTER.factor * slow.windowBytes + MUCH_FASTER.slackBytes;
      const isRemote = deps.pinger.typicalMs(member) >= REMOTE_ROUND_TRIP_MS;
      return isRemote && isReady(fast, member) && (!fast.isCongested || isMuchFaster);
    });
  return links
    .filter(([link, member]) => !isReady(link, member) && !link.isStalled)
    .filter(([link, member]) => !(isIdleLearner(deps.raft, member) && hasSlowLine(link)))
    .map(([link]) => link);
}

function isIdleLearner(raft: Raft, member: MemberId): boolean {
  const askedAtTick = raft.leadership?.progress.get(member)?.askedAtTick ?? -Infinity;
  const isIdle = (raft.ticks - askedAtTick) * raft.options.tickMs > IDLE_MS;
  return isIdle && !isVoter(configurationInForce(raft).configuration, member);
}
