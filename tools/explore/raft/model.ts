import { APP_DEFAULTS, NODE_DEFAULTS } from '../../../src/shared/config/node-config.ts';
import { CLUSTER_VERSION } from '../../../src/core/common/cluster-version.ts';
import type { MemberId } from '../../../src/core/common/ids.ts';
import { voters as votersOf } from '../../../src/core/raft/configuration.ts';
import type { InitialState, RaftOptions } from '../../../src/core/raft/interface.ts';
import type { Configuration, LogEntry, Member } from '../../../src/core/raft/log-entry.ts';
import type { ConfigurationChange, Operation } from '../../../src/core/raft/message.ts';
import { PROFILES } from '../../../src/core/raft/profiles.ts';
import { RULES } from '../../../src/core/raft/rules.ts';
import { configurationInForce, createRaft, type Raft } from '../../../src/core/raft/state.ts';
import { raftOptions } from '../../../src/node/replica/options.ts';
import type { Mutant } from '../../../src/sim/common/mutant.ts';
import { OPERATIONS, otherSubsets, type Model, type OperationKind, type Topology } from '../search/model.ts';
import { startNode, Turn, type Action, type NodeEvent, type RaftNode } from './driver.ts';
import { heal } from './heal.ts';
import { checkRestart, record, type Fact, type History } from './invariants.ts';
import { narrate } from './narrate.ts';

export const RAFT_OPERATIONS = OPERATIONS.filter((kind) => kind !== 'delete');

/** Starts with a cluster in which the first voter leads, and every member has applied the whole log. */
export function raftModel(
  profile: 'lab' | 'room',
  topology: Topology,
  mutant: Mutant | null,
): Model<RaftNode, NodeEvent, History, Fact> {
  const { voters, learners } = topology;
  const ids = [...voters, ...learners];
  const leader = voters.slice(0, 1);
  const optionsOf = memoize((id: MemberId) => shippedOptions(id, profile, voters.length));
  const run = (node: RaftNode, event: NodeEvent): Turn =>
    new Turn(node, optionsOf(event.at), ids, mutant).run(event);
  const restarters = ids.map((id) =>
    memoize((disk: InitialState) => {
      const raft: Raft = createRaft(
        optionsOf(id),
        disk,
        mutant?.rules ? { ...RULES, ...mutant.rules(() => raft) } : RULES,
      );
      return raft;
    }, new WeakMap()),
  );
  const disk = firstDisk(topology);
  return {
    ids,
    setup: [
      ...ids.map((at): NodeEvent => ({ kind: 'crash', at })),
      ...leader.flatMap((at) => eventsOf(at, [{ type: 'campaign' }, { type: 'heartbeat' }])),
    ],
    emptyHistory: { committed: [], leaders: {}, calls: {} },
    hasStarted: ({ committed }) => committed.length > disk.entries.length,
    createNode: (id) => startNode(optionsOf(id), disk),
    choices: ({ raft }, kind, request) =>
      kind === 'crash' ? [{ kind, at: raft.id }] : eventsOf(raft.id, actionsOf(raft, kind, request)),
    run,
    record,
    checkDisks: (disks, history) =>
      checkRestart(
        disks.flatMap((each, at) => restarters[at]?.(each) ?? []),
        history,
      ),
    narrate: (node, event) => narrate(node, event, run),
    labelOf,
    isReliable: ({ kind }) => kind !== 'message',
    heal,
  };
}

function memoize<Key, Value>(
  compute: (key: Key) => Value,
  values: { get(key: Key): Value | undefined; set(key: Key, value: Value): unknown } = new Map<Key, Value>(),
): (key: Key) => Value {
  return (key) => {
    const value = values.get(key) ?? compute(key);
    values.set(key, value);
    return value;
  };
}

function shippedOptions(id: MemberId, profile: 'lab' | 'room', targetVoters: number): RaftOptions {
  const options = raftOptions(id, profile === 'lab' ? NODE_DEFAULTS : APP_DEFAULTS, 0, PROFILES[profile]);
  const [timeout] = options.electionTimeoutTicks;
  // The search decides who times out. Without retained entries, one missed entry is enough for a snapshot transfer.
  return {
    ...options,
    targetVoters,
    electionTimeoutTicks: [timeout, timeout],
    retainedEntries: 0,
  };
}

function firstDisk({ voters, learners }: Topology): InitialState {
  const members = [...voters, ...learners].map((id): Member => ({
    id,
    name: id,
    kind: voters.includes(id) ? 'voter' : 'learner',
  }));
  const configuration = { members, outgoing: null, namesAssigned: members.length };
  const entries: LogEntry[] = [
    { index: 1, term: 1, payload: { kind: 'configuration', configuration } },
    { index: 2, term: 1, payload: { kind: 'level', level: CLUSTER_VERSION } },
  ];
  return { hardState: { term: 1, votedFor: null, commitIndex: 2 }, snapshot: null, entries };
}

function eventsOf(at: MemberId, actions: readonly Action[]): NodeEvent[] {
  return actions.map((action) => ({ kind: 'action', at, action }));
}

function actionsOf(raft: Raft, kind: OperationKind, request: number): Action[] {
  const call = (operation: Operation): Action => ({ type: 'request', request, operation });
  const { configuration } = configurationInForce(raft);
  const isLeader = raft.role === 'leader';
  switch (kind) {
    case 'write':
    case 'repeatable':
      // The command is one byte, which must identify the request.
      if (request > 0xff) return [];
      return [call({ kind: 'command', command: Uint8Array.of(request), repeatable: kind === 'repeatable' })];
    case 'read':
      return [call({ kind })];
    case 'campaign':
    case 'busy':
    case 'tick':
      return [{ type: kind }];
    case 'hurry':
      return isLeader ? [] : [{ type: kind, member: raft.leader }];
    case 'snapshot':
      return [{ type: 'compact' }];
    case 'timeout': {
      const deadlines = Array.from(raft.requests, ([open]): Action => ({ type: 'expire', request: open }));
      return [{ type: kind }, ...deadlines, ...(isLeader ? [{ type: 'heartbeat' } as const] : [])];
    }
    case 'change':
      return isLeader ? changesOf(configuration).map((changes) => call({ kind, changes })) : [];
    case 'toggle':
      return isLeader
        ? configuration.members.map(({ id, kind: was }) =>
            call({ kind: 'change', changes: [{ kind: was === 'voter' ? 'demote' : 'promote', id }] }),
          )
        : [];
    case 'remove':
      return isLeader
        ? configuration.members.map(({ id }) => call({ kind: 'change', changes: [{ kind, id }] }))
        : [];
    case 'transfer':
      return isLeader
        ? configuration.members.filter(({ id }) => id !== raft.id).map(({ id }) => call({ kind, to: id }))
        : [];
    default:
      return [];
  }
}

function labelOf(event: NodeEvent): string {
  if (event.kind === 'message') return event.message.type;
  if (event.kind !== 'action') return event.kind;
  if (event.action.type !== 'request') return event.action.type;
  const { operation } = event.action;
  return operation.kind === 'command' ? operation.kind : JSON.stringify(operation);
}

/** The changes to every other set of voters. */
function changesOf(configuration: Configuration): ConfigurationChange[][] {
  const ids = configuration.members.map(({ id }) => id);
  const current = votersOf(configuration);
  return otherSubsets(ids, current).map((next) =>
    ids
      .filter((id) => next.includes(id) !== current.includes(id))
      .map((id): ConfigurationChange => ({ kind: next.includes(id) ? 'promote' : 'demote', id })),
  );
}
