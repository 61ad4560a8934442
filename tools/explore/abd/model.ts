import { NO_REGISTERS } from '../../../src/core/abd/register.ts';
import type { Mutant } from '../../../src/sim/common/mutant.ts';
import { otherSubsets, type Model, type OperationKind, type Output, type Topology } from '../search/model.ts';
import {
  inputOf,
  LOG,
  ReplicaTurn,
  runLog,
  type AbdEvent,
  type AbdInput,
  type LogNode,
  type ReplicaNode,
} from './driver.ts';
import { heal } from './heal.ts';
import { checkDurability, record, type Fact, type History } from './invariants.ts';
import { narrate } from './narrate.ts';

type AbdNode = ReplicaNode | LogNode;

export const ABD_OPERATIONS: readonly OperationKind[] = [
  'write',
  'read',
  'timeout',
  'crash',
  'change',
  'duplicate',
  'delete',
  'busy',
];

const KEY = 'x';

/** Starts with an empty register, whose replicas in the first epoch are the voters. */
export function abdModel(
  { voters, learners }: Topology,
  mutant: Mutant | null,
): Model<AbdNode, AbdEvent, History, Fact> {
  const members = [...voters, ...learners];
  const change = (next: typeof voters): AbdEvent => ({
    kind: 'action',
    at: LOG,
    action: { type: 'voters', voters: next },
  });
  const run = (node: AbdNode, event: AbdEvent): Output<AbdEvent, Fact> =>
    'epochs' in node ? runLog(node, event, members) : new ReplicaTurn(node, mutant).run(event);
  const disk = NO_REGISTERS;
  return {
    ids: [...members, LOG],
    setup: [change(voters)],
    emptyHistory: { calls: [], epochs: [], latest: null },
    hasStarted: ({ epochs }) => epochs.length > 0,
    createNode: (id) =>
      id === LOG
        ? { disk, voters, epochs: null }
        : { id, disk, image: null, writes: [], held: [], announced: 0, busy: 0, inbox: [] },
    choices: (node, kind, request) => {
      if ('epochs' in node) return kind === 'change' ? otherSubsets(members, node.voters).map(change) : [];
      if (kind === 'crash') return [{ kind, at: node.id }];
      return inputsOf(node, kind, request).map((action) => ({ kind: 'action', at: node.id, action }));
    },
    run,
    record,
    checkDisks: (disks, history) => checkDurability((id) => disks[members.indexOf(id)] ?? disk, history),
    narrate: (node, event) => narrate(node, event, run),
    labelOf,
    isReliable: (event) => event.kind !== 'message' || event.from === LOG || event.at === LOG,
    heal,
  };
}

function inputsOf({ image }: ReplicaNode, kind: OperationKind, request: number): AbdInput[] {
  if (kind === 'read') return [{ type: 'request', request, operation: { kind, key: KEY } }];
  if (kind === 'write')
    return [{ type: 'request', request, operation: { kind, key: KEY, value: String(request) } }];
  if (kind === 'delete')
    return [{ type: 'request', request, operation: { kind: 'write', key: KEY, value: null } }];
  if (kind === 'busy') return [{ type: kind }];
  if (kind !== 'timeout') return [];
  const open = image?.operations.underWay ?? [];
  return [{ type: 'tick' }, ...open.map((call): AbdInput => ({ type: 'expire', request: call.request }))];
}

function labelOf(event: AbdEvent): string {
  const input = inputOf(event);
  if (input?.type === 'voters') return input.voters.join();
  return input?.type === 'message' ? input.message.type : (input?.type ?? event.kind);
}
