import type { MemberId } from '../../core/common/ids.ts';
import { electorates, isQuorum, isVoter } from '../../core/raft/configuration.ts';
import { isHeldBack } from '../../core/raft/idle-learners.ts';
import { configurationInForce, type Raft } from '../../core/raft/state.ts';
import type { Pinger } from '../round-trips/pinger.ts';
import type { MemberLink } from '../transport/member-link.ts';

/** Measures each member's lag, and decides whose lag delays a leader's writes (docs/decisions/slow-networks.md). */

/** The bound on a link's lag, in flow control windows. A congested link takes just under a second to send that much. */
const MAX_LAG_WINDOWS = 2;
/** The slowest supported uplink sends this much in under a second. It is enough for one value of the maximum size. */
const HARMLESS_BYTES = 72 * 1024;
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
  readonly pinger: Pick<Pinger, 'typicalMs' | 'isReachable'>;
  linkTo(member: MemberId): Link | undefined;
}

export type PacedLink = readonly [Link, MemberId];
export type IsReady = (link: Link, member: MemberId) => boolean;

/** What the member's link still has to send of the leader's log, without the bytes in flight. */
function queuedBytes({ raft }: PacingDeps, link: Link, member: MemberId): number {
  const progress = raft.leadership?.progress.get(member);
  if (progress === undefined) return link.backlogBytes;
  // The core passes entries to the links of idle learners in batches, which only a congested link cannot absorb.
  const isBatched =
    !link.isCongested && isHeldBack(raft, configurationInForce(raft).configuration, member, progress);
  return link.backlogBytes + (isBatched ? 0 : raft.log.bytesAfter(progress.nextIndex - 1));
}

/** Whether the member's lag would exceed the bound if the leader appended `bytes` more. */
export function isLagging(deps: PacingDeps, link: Link, member: MemberId, bytes = 0): boolean {
  const { bytesInFlight, windowBytes } = link;
  const lagBytes = queuedBytes(deps, link, member) + Math.min(bytesInFlight, windowBytes) + bytes;
  return lagBytes > MAX_LAG_WINDOWS * windowBytes;
}

export function isQuorumReady(deps: PacingDeps, isReady: IsReady): boolean {
  return isQuorum(electorates(configurationInForce(deps.raft).configuration), (id) => {
    const link = deps.linkTo(id);
    return id === deps.raft.id || (link !== undefined && isReady(link, id));
  });
}

/** The leader's links that have flow control, with their members. */
export function pacedLinks(deps: PacingDeps): PacedLink[] {
  const links: PacedLink[] = [];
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
export function awaitedLinks(deps: PacingDeps, isReady: IsReady): PacedLink[] {
  const links = pacedLinks(deps);
  const hasSlowLine = (slow: Link): boolean =>
    links.some(([fast, member]) => {
      const isMuchFaster = fast.windowBytes > MUCH_FASTER.factor * slow.windowBytes + MUCH_FASTER.slackBytes;
      const isRemote = deps.pinger.typicalMs(member) >= REMOTE_ROUND_TRIP_MS;
      return isRemote && isReady(fast, member) && (!fast.isCongested || isMuchFaster);
    });
  return links
    .filter(([link, member]) => !isReady(link, member) && !link.isStalled && deps.pinger.isReachable(member))
    .filter(([link, member]) => !(isIdleLearner(deps.raft, member) && hasSlowLine(link)));
}

/**
 * Whether these links would be within the bound on any supported uplink, once they have queued their `unsentBytes`. A single
 * value then need not wait for a distant or frozen member. A congested link is already known to be slow.
 */
export function isLagHarmless(
  deps: PacingDeps,
  links: readonly PacedLink[],
  unsentBytes: (link: Link) => number,
): boolean {
  const lagBytes = ([link, member]: PacedLink): number =>
    link.isCongested ? Infinity : queuedBytes(deps, link, member) + link.bytesInFlight + unsentBytes(link);
  return links.reduce((sum, each) => sum + lagBytes(each), 0) <= HARMLESS_BYTES;
}

function isIdleLearner(raft: Raft, member: MemberId): boolean {
  const askedAtTick = raft.leadership?.progress.get(member)?.askedAtTick ?? -Infinity;
  const isIdle = (raft.ticks - askedAtTick) * raft.options.tickMs > IDLE_MS;
  return isIdle && !isVoter(configurationInForce(raft).configuration, member);
}
