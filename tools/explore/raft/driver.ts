import { encoded } from '../../../src/core/common/bytes.ts';
import { CLUSTER_VERSION, writeClusterVersion } from '../../../src/core/common/cluster-version.ts';
import { messageOf } from '../../../src/core/common/error-text.ts';
import type { MemberId } from '../../../src/core/common/ids.ts';
import { electorates } from '../../../src/core/raft/configuration.ts';
import type {
  Effect,
  InitialState,
  Input,
  RaftEvent,
  RaftOptions,
} from '../../../src/core/raft/interface.ts';
import type { LogEntry } from '../../../src/core/raft/log-entry.ts';
import type { Operation, RaftMessage } from '../../../src/core/raft/message.ts';
import { step } from '../../../src/core/raft/raft.ts';
import { RULES } from '../../../src/core/raft/rules.ts';
import {
  configurationInForce,
  createRaft,
  NO_VALUE,
  ownKind,
  type Raft,
} from '../../../src/core/raft/state.ts';
import type { Mutant } from '../../../src/sim/common/mutant.ts';
import type { Event, Output } from '../search/model.ts';
import type { Fact } from './invariants.ts';

type EffectOf<Type> = Extract<Effect, { type: Type }>;

export interface RaftNode {
  /** Has no options or rules between events, because they never change. */
  raft: Raft;
  disk: InitialState;
  writes: EffectOf<'persist'>[];
  /** Messages that wait for a write. */
  held: EffectOf<'send'>[];
  /** How many more inputs the node queues in `inbox`, before it takes them all in one turn with the next. */
  busy: number;
  inbox: Input[];
}

export type Action =
  | { readonly type: 'request'; readonly request: number; readonly operation: Operation }
  | { readonly type: 'expire'; readonly request: number }
  | { readonly type: 'campaign' }
  | { readonly type: 'compact' }
  | { readonly type: 'hurry'; readonly member: MemberId | null }
  | { readonly type: 'busy' }
  | { readonly type: 'tick' }
  | { readonly type: 'heartbeat' }
  | { readonly type: 'timeout' };

export type NodeEvent = Event<RaftMessage, Action>;

/** The state machine has no state, because the invariants compare the applied entries. */
const SNAPSHOT = encoded((writer) => {
  writeClusterVersion(writer, CLUSTER_VERSION);
  writer.integer(0);
});

export function startNode(options: RaftOptions, disk: InitialState): RaftNode {
  return { raft: createRaft(options, disk), disk, writes: [], held: [], busy: 0, inbox: [] };
}

/** Passes one event to the real core, and carries out its effects. */
export class Turn implements Output<NodeEvent, Fact> {
  readonly events: NodeEvent[] = [];
  readonly facts: Fact[] = [];
  readonly #inputs: Input[] = [];

  constructor(
    private readonly node: RaftNode,
    private readonly options: RaftOptions,
    private readonly members: readonly MemberId[],
    private readonly mutant: Mutant | null,
  ) {}

  run(event: NodeEvent): this {
    const { node, options, mutant } = this;
    if (event.kind === 'crash') Object.assign(node, startNode(options, node.disk));
    const { raft } = node;
    Object.assign(raft, {
      options,
      rules: mutant?.rules ? { ...RULES, ...mutant.rules(() => raft) } : RULES,
    });
    mutant?.prepare?.(raft);
    try {
      this.#handle(event);
    } catch (error) {
      this.#violate('assertions', `stops with the error "${messageOf(error)}"`);
    }
    // Neither value affects behavior: all timeouts are equal, and sequence numbers only order pending writes.
    raft.random.state = 0;
    if (
      node.writes.length === 0 &&
      node.held.length === 0 &&
      node.inbox.length === 0 &&
      raft.disk.termSequence <= raft.disk.lastSequence
    )
      Object.assign(raft.disk, { lastSequence: 0, durableSequence: 0, termSequence: 0, snapshotSequence: 0 });
    Object.assign(raft, { options: null, rules: null });
    return this;
  }

  #handle(event: NodeEvent): void {
    if (event.kind === 'message') this.#receive({ type: 'message', message: event.message });
    else if (event.kind === 'disk') this.#completeWrite();
    else if (event.kind === 'action') this.#act(event.action);
    else
      this.#step(...this.members.map((member): Input => ({ type: 'level', member, level: CLUSTER_VERSION })));
  }

  #act(action: Action): void {
    if (
      action.type === 'request' &&
      action.operation.kind !== 'change' &&
      action.operation.kind !== 'transfer'
    )
      this.facts.push({ kind: 'called', request: action.request, isRead: action.operation.kind === 'read' });
    if (action.type === 'busy') this.node.busy += 1;
    else if (action.type === 'heartbeat' || action.type === 'timeout') this.#wait(action.type);
    else if (action.type === 'tick') this.#tick();
    else this.#receive(action);
  }

  #wait(until: 'heartbeat' | 'timeout'): void {
    const { raft } = this.node;
    const { role, leader } = raft;
    for (let left = this.options.electionTimeoutTicks[1]; left >= 0; left -= 1) {
      this.#tick();
      if (raft.role !== role || raft.leader !== leader) break;
      if (until === 'heartbeat' && raft.heartbeatElapsedTicks === 0) break;
    }
    // A leader times out only if its heartbeats go unanswered, so its messages are lost.
    if (until === 'timeout' && role === 'leader')
      this.events.push(...this.events.splice(0).filter(({ kind }) => kind === 'disk'));
  }

  #tick(): void {
    const { node } = this;
    const { raft } = node;
    const { term } = raft;
    const hasNews = node.inbox.length > 0;
    node.busy = 0;
    this.#receive({ type: 'tick' });
    if (hasNews || raft.term === term) return;
    const voters = electorates(configurationInForce(raft).configuration).flat();
    if (voters.some((id) => id !== raft.id))
      this.#violate('stable terms', 'raises its term although no other voter has answered it');
  }

  #receive(input: Input): void {
    const { node } = this;
    node.inbox.push(input);
    if (node.busy > 0) node.busy -= 1;
    else this.#step(...node.inbox.splice(0));
  }

  #completeWrite(): void {
    const { node } = this;
    const write = node.writes.shift();
    if (write === undefined) throw new Error('no write is pending');
    const kept = node.disk.entries.filter(({ index }) => index < (write.truncateFrom ?? Infinity));
    node.disk = {
      hardState: write.hardState ?? node.disk.hardState,
      snapshot: write.snapshot ?? node.disk.snapshot,
      entries: [...kept, ...write.entries].filter(({ index }) => index > (write.compactTo ?? 0)),
    };
    for (const effect of node.held.splice(0)) this.#send(effect, write.sequence);
    this.#receive({ type: 'persisted', sequence: write.sequence });
  }

  #step(...inputs: Input[]): void {
    const { raft } = this.node;
    for (let next = inputs; next.length > 0; next = this.#inputs.splice(0)) {
      const { commitIndex } = raft;
      for (const effect of (this.mutant?.step ?? step)(raft, next)) this.#carryOut(effect);
      // With such an index, the core would never finish applying entries.
      if (!Number.isInteger(raft.commitIndex)) throw new Error(`the commit index is ${raft.commitIndex}`);
      if (raft.commitIndex < commitIndex)
        this.#violate('monotonic commit index', `lowers its commit index from ${commitIndex}`);
      if (raft.role === 'leader' && ownKind(raft) !== 'voter')
        this.#violate('only voters lead', 'leads although the committed configuration gives it no vote');
    }
    for (const { readIndex, term } of raft.reads.confirmed)
      if (term < raft.term && readIndex > raft.commitIndex)
        this.facts.push({ kind: 'waits', at: raft.id, readIndex });
  }

  #violate(invariant: string, what: string): void {
    this.facts.push({ kind: 'violation', invariant, detail: `${this.node.raft.id} ${what}` });
  }

  #carryOut(effect: Effect): void {
    const { id: at, term, appliedIndex } = this.node.raft;
    switch (effect.type) {
      case 'persist':
        this.node.writes.push(effect);
        this.events.push({ kind: 'disk', at });
        return;
      case 'send':
        this.#send(effect, 0);
        return;
      case 'snapshot':
        this.#inputs.push({ type: 'snapshotTaken', index: effect.index, data: SNAPSHOT });
        return;
      case 'apply': {
        const { entries, wanted } = effect;
        const answers = entries
          .filter(({ index }) => wanted.includes(index))
          .map(({ index, term }) => ({ index, term, value: NO_VALUE }));
        this.facts.push({ kind: 'applied', at, term, entries });
        this.#inputs.push({ type: 'applied', index: entries.at(-1)?.index ?? 0, answers });
        return;
      }
      case 'reply':
        this.facts.push({
          kind: 'replied',
          at,
          request: effect.request,
          result: effect.result,
          appliedIndex,
        });
        return;
      case 'trace':
        this.#observe(effect.event);
        return;
      case 'restore':
        return;
      default:
        throw new Error(`the explorer does not support the effect ${effect.type}`);
    }
  }

  #send(effect: EffectOf<'send'>, durableSequence: number): void {
    const { message, awaits } = effect;
    if (awaits > durableSequence) this.node.held.push(effect);
    else this.events.push({ kind: 'message', at: message.to, from: message.from, message });
  }

  /** Time that no entry records may have passed under another leader too, and must not count twice. */
  #checkLogTime(entries: readonly LogEntry[]): void {
    const { leadership, snapshot, logTimeMs, ticks } = this.node.raft;
    if (leadership === null) return;
    const times = entries.map(({ payload }) => (payload.kind === 'command' ? payload.timeMs : 0));
    const ledMs = (ticks - leadership.electedAtTick) * this.options.tickMs;
    const aheadMs = logTimeMs - ledMs - Math.max(snapshot?.metadata.timeMs ?? 0, ...times);
    if (aheadMs > 0) this.#violate('log time', `starts its term ${aheadMs} ms ahead of the time in its log`);
  }

  #observe(event: RaftEvent): void {
    const { id: at, snapshot, log } = this.node.raft;
    if (event.kind === 'role' && event.role === 'leader') {
      const { entries } = log.image();
      this.facts.push({ kind: 'elected', at, term: event.term, log: { snapshot, entries } });
      this.#checkLogTime(entries);
    }
    if (event.kind === 'snapshot' && snapshot !== null)
      this.facts.push({ kind: 'snapshot', at, index: snapshot.metadata.index, term: snapshot.metadata.term });
  }
}
