import type { MemberId } from '../../core/common/ids.ts';
import { voters } from '../../core/raft/configuration.ts';
import { configurationInForce, type Raft } from '../../core/raft/state.ts';
import type { Pinger } from './pinger.ts';

/** The round trips that a node's durations follow (docs/internals/time-and-limits.md). */

type Measured = Pick<Pinger, 'typicalMs' | 'provenMs' | 'cautiousMs' | 'isReachable'>;

/** For the election timeouts. The slowest voter counts: after the loss of another one, the quorum needs it. */
export function slowestRoundTripMs(raft: Raft, pinger: Measured): number {
  const peers = [
    ...voters(configurationInForce(raft).configuration),
    ...(raft.leader === null ? [] : [raft.leader]),
  ];
  return Math.max(0, ...peers.map((id) => pinger.cautiousMs(id)));
}

/**
 * For this node's own writes, which take at most two round trips: one to the leader, and one to a majority. The node
 * knows only its own latency to that majority. A slow minority does not count, unless the majority needs it because
 * others are gone.
 */
export function writeRoundTripMs(
  raft: Raft,
  pinger: Measured,
  measure: 'typicalMs' | 'provenMs' = 'typicalMs',
): number {
  const msTo = (id: MemberId | null): number => (id === null ? 0 : pinger[measure](id));
  const all = voters(configurationInForce(raft).configuration);
  const toPresent = all.filter((id) => id === raft.id || pinger.isReachable(id)).map(msTo);
  const toMajority = toPresent.sort((one, other) => one - other).slice(0, Math.floor(all.length / 2) + 1);
  return Math.max(...toMajority, msTo(raft.leader));
}
