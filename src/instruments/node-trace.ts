import type { FaultRule } from '../shared/config/fault-rule.ts';
import { unreachable } from '../core/common/assert.ts';
import type { MemberId } from '../core/common/ids.ts';
import type { Message } from '../core/message.ts';
import { findMember } from '../core/raft/configuration.ts';
import type { Effect, RaftEvent } from '../core/raft/interface.ts';
import type { Configuration, LogEntry } from '../core/raft/log-entry.ts';
import { configurationInForce, snapshotIndex, type Raft } from '../core/raft/state.ts';
import type { FaultCount } from './proxy/proxy.ts';
import { concerns } from './proxy/rules.ts';
import type { DriverEvent } from '../node/driver/driver.ts';
import type { Storage, WriteBatch } from '../node/storage/storage.ts';
import { payloadDigest } from './trace/events/digest.ts';
import type { TraceDetail } from './trace/events/event.ts';
import { millis } from './trace/events/fields.ts';
import type { OperationTrace } from './trace/events/operations.ts';
import type { Stamp, Tracer } from './trace/log/tracer.ts';
import { actOf } from './proxy-acts.ts';

/** The maximum number of entries in an `append` event, so that its JSON line fits into a message to another tab. */
const MAX_EVENT_ENTRIES = 500;

/** Records what happens in a node as typed events. */
export class NodeTrace {
  #commitIndex: number;
  #rules: readonly string[] = [];
  #linked: readonly MemberId[] = [];

  constructor(
    private readonly tracer: Tracer,
    private readonly raft: Raft,
  ) {
    const { term, commitIndex, log } = raft;
    this.#commitIndex = commitIndex;
    this.#rename(configurationInForce(raft).configuration);
    tracer.record({
      kind: 'start',
      term,
      commitIndex,
      snapshotIndex: snapshotIndex(raft),
      lastIndex: log.lastIndex,
      lastTerm: log.termAt(log.lastIndex),
    });
  }

  now(): number {
    return this.tracer.now();
  }

  /**
   * Records a step of the core. Call it before performing the effects, so that their events come later in the trace.
   */
  onStep(effects: readonly Effect[], time: number): void {
    for (const effect of effects) {
      if (effect.type === 'trace') this.#onRaftEvent(effect.event, time);
      else if (effect.type === 'persist') this.#onAppended(effect.entries, time);
      else if (effect.type === 'apply') this.#onApply(effect.entries, time);
    }
    this.#onCommit(time);
  }

  /**
   * Records the entries that a step has appended for storage. Their digests are computed immediately, while the entries
   * are still in the CPU cache.
   */
  #onAppended(entries: readonly LogEntry[], time: number): void {
    for (let told = 0; told < entries.length; told += MAX_EVENT_ENTRIES) {
      const some =
        entries.length <= MAX_EVENT_ENTRIES ? entries : entries.slice(told, told + MAX_EVENT_ENTRIES);
      const first = some[0]?.index ?? 0;
      const prevTerm = this.raft.log.termAt(first - 1);
      const terms = some.map(({ term }) => term);
      const digests = some.map(({ payload }) => payloadDigest(payload));
      this.tracer.record({ kind: 'append', first, prevTerm, terms, digests }, time);
    }
  }

  /** Records the driver's own events. Raft events are ignored here, because `onStep` records them. */
  onDriverEvent(event: DriverEvent): void {
    switch (event.kind) {
      case 'gap':
        this.tracer.record({ kind: 'gap', ms: event.gapMs });
        return;
      case 'paused':
      case 'resumed':
        this.tracer.record({ kind: event.kind });
        return;
      case 'overflow':
        this.onRejected('overflow', null, event.what);
        return;
      case 'close-failed':
        this.tracer.record({ kind: 'error', message: `Could not close the storage: ${event.reason}` });
        return;
      default:
    }
  }

  onFault(what: FaultCount, message: Message, stamp: Stamp): void {
    this.tracer.proxied(actOf(what), message, stamp);
  }

  onRejected(what: string, from: MemberId | null, reason: string): void {
    this.tracer.record({ kind: 'refused', what, from, reason });
  }

  /** Records a completed write. `begun` is the time at which the batch was handed to storage. */
  onWritten({ entries, registers }: WriteBatch, begun: number): void {
    const now = this.now();
    const ms = millis(now - begun);
    this.tracer.record(
      { kind: 'write', ms, entries: entries.length, registers: registers?.length ?? 0 },
      now,
    );
  }

  onRules(rules: readonly FaultRule[]): void {
    const ids = rules.map(({ id }) => id);
    if (ids.length === this.#rules.length && ids.every((id, at) => id === this.#rules[at])) return;
    this.#rules = ids;
    this.tracer.record(faultsEvent(rules, this.tracer.name));
  }

  onLinks(linked: readonly MemberId[]): void {
    for (const peer of linked)
      if (!this.#linked.includes(peer)) this.tracer.record({ kind: 'link', peer, state: 'open' });
    for (const peer of this.#linked)
      if (!linked.includes(peer)) this.tracer.record({ kind: 'link', peer, state: 'closed' });
    this.#linked = linked;
  }

  get operations(): OperationTrace {
    return this.tracer.operations;
  }

  onStop(reason: string): void {
    this.tracer.record({ kind: 'stop', reason });
  }

  #onRaftEvent(event: RaftEvent, time: number): void {
    const { tracer } = this;
    switch (event.kind) {
      case 'role':
      case 'leader':
      case 'vote':
      case 'truncate':
      case 'quorum-lost':
      case 'transfer':
      case 'removed':
      case 'refused':
        tracer.record(event, time);
        return;
      case 'snapshot': {
        const term = this.raft.snapshot?.metadata.term ?? 0;
        tracer.record({ ...event, term }, time);
        return;
      }
      case 'configuration':
        this.#rename(event.configuration);
        tracer.record({ kind: 'configuration', index: event.index, ...namesIn(event.configuration) }, time);
        return;
      default:
        unreachable(event);
    }
  }

  #onCommit(time: number): void {
    const { commitIndex, term } = this.raft;
    if (commitIndex === this.#commitIndex) return;
    this.tracer.record({ kind: 'commit', from: this.#commitIndex, to: commitIndex, term }, time);
    this.#commitIndex = commitIndex;
  }

  #onApply(entries: readonly LogEntry[], time: number): void {
    const [head] = entries;
    const last = entries.at(-1);
    if (head === undefined || last === undefined) return;
    // Record the commit first, so that the trace never shows an entry as applied before it is committed.
    this.#onCommit(time);
    this.tracer.record({ kind: 'apply', from: head.index, to: last.index }, time);
  }

  #rename(configuration: Configuration): void {
    this.tracer.name = findMember(configuration, this.raft.id)?.name ?? this.tracer.name;
  }
}

function namesIn(configuration: Configuration): {
  voters: string[];
  learners: string[];
  outgoing: string[] | null;
} {
  const { members, outgoing } = configuration;
  const names = (kind: 'voter' | 'learner'): string[] =>
    members.filter((member) => member.kind === kind).map(({ name }) => name);
  const leaving = outgoing?.filter(({ kind }) => kind === 'voter').map(({ name }) => name) ?? null;
  return { voters: names('voter'), learners: names('learner'), outgoing: leaving };
}

/** Wraps `storage` so that each write and its duration are recorded in `trace`. */
export function timed(storage: Storage, trace: NodeTrace | null): Storage {
  if (trace === null) return storage;
  return {
    load: () => storage.load(),
    loadRegisters: () => storage.loadRegisters(),
    close: () => storage.close(),
    ...(storage.staging && { staging: storage.staging }),
    async write(batch) {
      const begun = trace.now();
      await storage.write(batch);
      trace.onWritten(batch, begun);
    },
  };
}

/** The event with which the member called `name` records its fault rules. */
export function faultsEvent(rules: readonly FaultRule[], name: string | null): TraceDetail {
  const own = rules.filter((rule) => concerns(rule, name));
  return { kind: 'faults', rules: rules.map(({ id }) => id), own: own.map(({ id }) => id) };
}
