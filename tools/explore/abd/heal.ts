import { EpochMachine, type Epoch } from '../../../src/core/abd/epochs.ts';
import { Reader } from '../../../src/core/common/bytes.ts';
import { broken } from '../../../src/core/common/assert.ts';
import { Violation, type HealingCluster } from '../search/model.ts';
import type { AbdEvent, LogNode, ReplicaNode } from './driver.ts';

/** Each round resends all unanswered messages. */
const ROUNDS = 4;

/** One member reads. Then all calls must have ended, and the voters must be the ready replicas. */
export function heal(cluster: HealingCluster<ReplicaNode | LogNode, AbdEvent>): void {
  const log = cluster.nodes.find((node) => 'epochs' in node) ?? broken('one node stands for the log');
  const members = cluster.nodes.filter((node) => 'image' in node);
  const gone = departed(log, members);
  const present = members.filter((node) => node !== gone);
  for (const node of present.slice(0, 1)) cluster.perform(node, 'read');
  for (let round = 1; ; round += 1) {
    for (const node of present) cluster.perform(node, 'timeout');
    cluster.settle(({ at }) => at === gone?.id);
    const problem = problemOf(log, present);
    if (problem === null) return;
    if (round < ROUNDS) continue;
    const when =
      gone === undefined ? 'the faults end' : `the faults end and the former replica ${gone.id} leaves`;
    throw new Violation('liveness', `after ${when}, ${problem}`);
  }
}

function epochOf({ epochs }: LogNode): Epoch {
  const machine = new EpochMachine();
  if (epochs !== null) machine.restore(new Reader(epochs));
  return machine.epoch;
}

/**
 * A replica that has lost its vote may leave for good. The new epoch must open without it, provided that the previous
 * epoch had other replicas, and that all of them were ready.
 */
function departed(log: LogNode, members: readonly ReplicaNode[]): ReplicaNode | undefined {
  const { number, replicas, previous } = epochOf(log);
  const former = members.filter(({ id }) => previous?.includes(id));
  if (replicas.join() !== log.voters.join() || former.length < 2) return undefined;
  if (former.some(({ disk }) => disk.state.ready < number - 1)) return undefined;
  return former.find(({ id }) => !replicas.includes(id));
}

function problemOf(log: LogNode, members: readonly ReplicaNode[]): string | null {
  const { number, replicas } = epochOf(log);
  const late = members.find(({ id, disk }) => replicas.includes(id) && disk.state.ready < number);
  if (late !== undefined) return `${late.id} does not become ready for epoch ${number}`;
  if (replicas.join() !== log.voters.join()) return `no epoch starts for ${log.voters.join(', ')}`;
  const waiting = members.find(({ image }) => image?.operations.underWay.length !== 0);
  return waiting === undefined ? null : `${waiting.id} does not answer a call`;
}
