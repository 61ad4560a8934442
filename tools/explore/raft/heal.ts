import { configurationInForce, type Raft } from '../../../src/core/raft/state.ts';
import { Violation, type HealingCluster } from '../search/model.ts';
import type { NodeEvent, RaftNode } from './driver.ts';
import { nameOf } from './invariants.ts';

/** Ten election timeouts. */
const MAX_TICKS = 200;

/**
 * The nodes tick in turn, and each tick's messages arrive before the next, so equal timeouts split no votes.
 *
 * Every member must follow one leader that has left any joint configuration, apply its whole log, and answer its open
 * reads and repeatable writes.
 */
export function heal(cluster: HealingCluster<RaftNode, NodeEvent>): void {
  const { nodes } = cluster;
  cluster.settle();
  for (let ticks = 0; ; ticks += 1) {
    for (const node of nodes) {
      cluster.perform(node, 'tick');
      cluster.settle();
    }
    const problem = problemOf(nodes.map(({ raft }) => raft));
    if (problem === null) return;
    if (ticks === MAX_TICKS)
      throw new Violation('liveness', `ten election timeouts after the faults end, ${problem}`);
  }
}

/** Why the cluster has not recovered yet, or null. Nodes that the leader has removed do not matter. */
function problemOf(nodes: readonly Raft[]): string | null {
  const [leader] = nodes.filter(({ role }) => role === 'leader').sort((a, b) => b.term - a.term);
  if (leader === undefined) return 'no node leads';
  const { configuration } = configurationInForce(leader);
  if (configuration.outgoing !== null) return `${leader.id} has not left the joint configuration`;
  const { lastIndex, lastTerm } = leader.log;
  for (const node of nodes.filter(({ id }) => configuration.members.some((member) => member.id === id))) {
    if (node.leader !== leader.id || node.term !== leader.term)
      return `${node.id} does not follow ${leader.id}, the leader of term ${leader.term}`;
    if (node.appliedIndex < lastIndex)
      return `${node.id} has not applied ${leader.id}'s ${nameOf({ index: lastIndex, term: lastTerm })}`;
    // The core retries only these calls. The others may stay open until their deadline.
    for (const [, { operation }] of node.requests) {
      if (operation.kind === 'read') return `${node.id} has not answered a read`;
      if (operation.kind === 'command' && operation.repeatable)
        return `${node.id} has not answered a write that it may retry`;
    }
  }
  return null;
}
