import type { MemberId } from '../../core/common/ids.ts';
import { allMembers } from '../../core/raft/configuration.ts';
import { configurationInForce } from '../../core/raft/state.ts';
import type { SimNode } from '../nodes/node.ts';

/**
 * Returns why a leader must not upgrade the cluster to this version now, or null if it may. Every member must support
 * the version, unless it has been silent for so long that a voter would be replaced.
 */
export function whyTooEarly(
  leader: SimNode,
  clusterVersion: number,
  nodeOf: (id: MemberId) => SimNode | undefined,
): string | null {
  const { raft } = leader;
  const maxSilenceTicks = raft.options.replaceVoterTicks ?? Number.POSITIVE_INFINITY;
  for (const { id } of allMembers(configurationInForce(raft).configuration)) {
    const { heardAtTick = raft.ticks } = raft.leadership?.progress.get(id) ?? {};
    const isGone = id !== leader.id && raft.ticks - heardAtTick > maxSilenceTicks;
    const read = nodeOf(id)?.level ?? clusterVersion;
    if (!isGone && read < clusterVersion)
      return `${leader.id} raises the cluster version to ${clusterVersion}, but ${id} supports only ${read}`;
  }
  return null;
}
