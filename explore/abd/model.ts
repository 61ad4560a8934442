import { NO_REGISTERS } from '../../src/core/abd/register.ts';
import type { Mutant } from '../../src/sim/common/mutant.ts';
import {
  otherSubsets,
  sentence,
  wordsOf,
  type Model,
  type OperationKind,
  type Output,
  type Topology,
} from '../search/model.ts';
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
import { checkDurability, record, type Fact, type History } from './invariants.ts';

type AbdNode = ReplicaNode | LogNode;

export const ABD_OPERATIONS: readonly OperationKind[] = [
  'write',
  'read',
  'timeout',
  'crash',
  'change',
  'duplicate',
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
        : { id, disk, image: null, writes: [], held: [], announced: 0 },
    choices: (node, kind, request) => {
      if ('epochs' in node) return kind === 'change' ? otherSubsets(members, node.voters).map(change) : [];
      if (kind === 'crash') return [{ kind, at: node.id }];
      return inputsOf(node, kind, request).map((action) => ({ kind: 'action', at: node.id, action }));
    },
    run,
    record,
    checkDisks: (disks, history) => checkDurability((id) => disks[members.indexOf(id)] ?? disk, history),
    narrate: (node, event) =>
      sentence(event.at, describeEvent(event), run(node, event).facts.flatMap(describeFact)),
  };
}

function inputsOf({ image }: ReplicaNode, kind: OperationKind, request: number): AbdInput[] {
  if (kind === 'read') return [{ type: 'request', request, operation: { kind, key: KEY } }];
  if (kind === 'write')
    return [{ type: 'request', request, operation: { kind, key: KEY, value: String(request) } }];
  if (kind !== 'timeout') return [];
  const open = image?.operations.underWay ?? [];
  return [{ type: 'tick' }, ...open.map((call): AbdInput => ({ type: 'expire', request: call.request }))];
}

function describeEvent(event: AbdEvent): string {
  const input = inputOf(event);
  switch (input?.type) {
    case 'request':
      return `is asked to ${input.operation.kind === 'read' ? 'read' : `write ${String(input.operation.value)}`}`;
    case 'message': {
      const { from, type, epoch } = input.message;
      return `receives ${from}'s ${wordsOf(type)} in epoch ${epoch}`;
    }
    case 'epoch':
      return `learns of epoch ${input.epoch.number}`;
    case 'voters':
      return `changes the voters to ${input.voters.join(', ')}`;
    case 'command':
      return `records that another replica is ready for epoch ${input.command.number}`;
    case 'tick':
      return 'resends its unanswered messages';
    case 'expire':
      return 'reaches the deadline of a call';
    default:
      return event.kind === 'crash' ? 'crashes and restarts' : 'completes a write to its disk';
  }
}

function describeFact(fact: Fact): string[] {
  if (fact.kind === 'epoch') return [`starts epoch ${fact.epoch.number}`];
  if (fact.kind !== 'replied') return [];
  const { result } = fact;
  return [
    `tells its client "${result.outcome}"${result.outcome === 'ok' ? ` with the value ${String(result.value)}` : ''}`,
  ];
}
