import type { MemberId } from '../../core/common/ids.ts';
import { electorates } from '../../core/raft/configuration.ts';
import { configurationInForce, type Raft } from '../../core/raft/state.ts';
import type { Pinger } from './pinger.ts';

/** The round-trip estimates on which a node's timeouts are based (docs/decisions/time.md). */

type Measured = Pick<Pinger, 'typicalMs' | 'provenMs' | 'cautiousMs' | 'isReachable'>;

/**
 * The round trip on which election timeouts are based. It is that of the slowest voter, which the quorum may need if
 * another voter fails. In a joint configuration, the outgoing voters count too.
 */
export function slowestRoundTripMs(raft: Raft, pinger: Measured): number {
  const peers = [
    ...electorates(configurationInForce(raft).configuration).flat(),
    ...(raft.leader === null ? [] : [raft.leader]),
  ];
  return Math.max(0, ...peers.map((id) => pinger.cautiousMs(id)));
}

/**
 * The round-trip time on which write timeouts are based. A write takes one round trip to the leader, and one from the
 * leader to a majority. This returns the longer of the two, estimating the second from this node's own latency to the
 * fastest majority.
 */
export function writeRoundTripMs(
  raft: Raft,
  pinger: Measured,
  measure: 'typicalMs' | 'provenMs' = 'typicalMs',
): number {
  const msTo = (id: MemberId | null): number => (id === null ? 0 : pinger[measure](id));
  const toMajorities = electorates(configurationInForce(raft).configuration).flatMap((all) => {
    const toPresent = all.filter((id) => id === raft.id || pinger.isReachable(id)).map(msTo);
    return toPresent.sort((one, other) => one - other).slice(0, Math.floor(all.length / 2) + 1);
  });
  return Math.max(...toMajorities, msTo(raft.leader));
}
