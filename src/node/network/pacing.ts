import type { MemberId } from '../../core/common/ids.ts';
import { allMembers, electorates, isQuorum } from '../../core/raft/configuration.ts';
import { configurationInForce, type Raft } from '../../core/raft/state.ts';
import type { Pinger } from '../round-trips/pinger.ts';
import type { MemberLink } from '../transport/member-link.ts';

/** Decides which links a leader's write must wait for (docs/decisions/slow-networks.md). */

/**
 * A link is much slower than another if the other's window is `factor` times as large, plus `slackBytes`. The slack
 * allows for small windows, which vary widely among links that share a line.
 */
const MUCH_SLOWER = { factor: 4, slackBytes: 64 * 1024 };

export type Link = Pick<
  MemberLink,
  | 'hasFlowControl'
  | 'windowBytes'
  | 'backlogBytes'
  | 'bytesInFlight'
  | 'drainedBytes'
  | 'isCongested'
  | 'isStalled'
  | 'preloads'
>;

export interface PacingDeps {
  readonly raft: Raft;
  readonly pinger: Pick<Pinger, 'isReachable'>;
  linkTo(member: MemberId): Link | undefined;
  /** Whether the member runs in this browser. That includes this node. */
  readonly isLocal: (member: MemberId) => boolean;
}

type IsReady = (link: Link, member: MemberId) => boolean;

/** Whether this browser can commit without its uplink, as a sole voter does. */
export function isQuorumLocal({ raft, isLocal }: PacingDeps): boolean {
  return isQuorum(electorates(configurationInForce(raft).configuration), isLocal);
}

export function isQuorumReady(deps: PacingDeps, isReady: IsReady): boolean {
  return isQuorum(electorates(configurationInForce(deps.raft).configuration), (id) => {
    const link = deps.linkTo(id);
    return id === deps.raft.id || (link !== undefined && isReady(link, id));
  });
}

/**
 * Whether the members that depend on this node's uplink are ready, except for stalled and much slower ones. A full uplink
 * congests every link. So if one link is ready without being congested, the others are limited only by their own lines,
 * and a write need not wait for them.
 */
export function isUplinkReady(deps: PacingDeps, isReady: IsReady): boolean {
  const ready: Link[] = [];
  const waiting: Link[] = [];
  for (const { id } of allMembers(configurationInForce(deps.raft).configuration)) {
    const link = deps.linkTo(id);
    if (link?.hasFlowControl !== true || link.isStalled || deps.isLocal(id) || !deps.pinger.isReachable(id))
      continue;
    if (!isReady(link, id)) waiting.push(link);
    else if (link.isCongested) ready.push(link);
    else return true;
  }
  const { factor, slackBytes } = MUCH_SLOWER;
  return waiting.every((slow) =>
    ready.some((fast) => factor * slow.windowBytes + slackBytes < fast.windowBytes),
  );
}
