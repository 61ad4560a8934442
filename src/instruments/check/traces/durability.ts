import type { MemberId } from '../../../core/common/ids.ts';
import type { TraceEvent } from '../../trace/events/event.ts';

export const DURABILITY_RULES = {
  vote: { name: 'durable votes', section: 'Figure 2' },
  entry: { name: 'durable acknowledgements', section: 'Figure 2' },
  commit: { name: 'commit by a majority', section: '§5.3' },
} as const;

export interface DurabilityViolation {
  readonly rule: keyof typeof DURABILITY_RULES;
  readonly text: string;
}

type EventOf<Kind> = TraceEvent & { kind: Kind };

interface TracedLeadership {
  readonly term: number;
  /** The index of the first entry that the leader appended in this term, or Infinity if there is none yet. */
  firstIndex: number;
  readonly matchIndexes: Map<MemberId, number>;
}

/**
 * Checks that nodes store votes and entries before they rely on them. Breaking this rule loses data only if the node
 * crashes during a write, but the order of its trace events reveals the bug even without a crash.
 *
 * A `write` event does not list its contents, so it is assumed to store all earlier votes and entries. This assumption,
 * like a gap in the trace, can hide a violation but never causes a false report.
 */
export class DurabilityChecker {
  readonly #nodes = new Map<MemberId, NodeDurability>();

  /** Checks the next event. Each node's events must arrive in order. */
  feed(event: TraceEvent): DurabilityViolation | null {
    const known = this.#nodes.get(event.node);
    const node = known?.nextSeq === event.seq ? known : new NodeDurability();
    this.#nodes.set(event.node, node);
    node.nextSeq = event.seq + 1;
    return node.feed(event);
  }
}

/** Checks one node's events for as long as their sequence numbers have no gap. */
class NodeDurability {
  nextSeq = 0;
  /**
   * An upper bound on the term of the node's last vote, or null if unknown. Only a vote in a higher term is certain to
   * be new, and so to require a write.
   */
  #lastVoteTerm: number | null = null;
  #unwrittenVoteTerm: number | null = null;
  /** The lowest index appended since the last storage write, or Infinity if there is none. */
  #unwrittenIndex = Infinity;
  /**
   * The highest term of any append request received. Responses from earlier terms are not checked, because their
   * entries may have been replaced.
   */
  #appendTerm = 0;
  /** A lower bound on the size of a quorum, or 0 if the configuration is unknown. */
  #quorumSize = 0;
  #leadership: TracedLeadership | null = null;

  feed(event: TraceEvent): DurabilityViolation | null {
    if (event.kind === 'start' || event.kind === 'role' || event.kind === 'commit')
      this.#lastVoteTerm ??= event.term;
    if (event.kind === 'send') return this.#checkResponse(event);
    if (event.kind === 'commit') return this.#checkCommit(event);
    this.#followStorage(event);
    this.#followReplication(event);
    return null;
  }

  #followStorage(event: TraceEvent): void {
    switch (event.kind) {
      case 'vote':
        if (event.preVote) return;
        if (event.term > (this.#lastVoteTerm ?? Infinity)) this.#unwrittenVoteTerm = event.term;
        this.#lastVoteTerm = event.term;
        return;
      case 'append':
        this.#unwrittenIndex = Math.min(this.#unwrittenIndex, event.first);
        return;
      case 'write':
        this.#unwrittenVoteTerm = null;
        this.#unwrittenIndex = Infinity;
        return;
      default:
    }
  }

  #followReplication(event: TraceEvent): void {
    const leadership = this.#leadership;
    switch (event.kind) {
      case 'role':
        this.#leadership =
          event.role === 'leader'
            ? { term: event.term, firstIndex: Infinity, matchIndexes: new Map() }
            : null;
        return;
      case 'append':
        if (leadership !== null) leadership.firstIndex = Math.min(leadership.firstIndex, event.first);
        return;
      case 'receive':
        this.#onReceive(event);
        return;
      case 'configuration':
        this.#quorumSize = Math.floor(Math.max(event.voters.length, event.outgoing?.length ?? 0) / 2) + 1;
        return;
      // A truncation or snapshot may change the configuration without an event, so the quorum size becomes unknown.
      case 'truncate':
      case 'snapshot':
        this.#quorumSize = 0;
        return;
      default:
    }
  }

  #onReceive({ from, message, facts: { term, matchIndex } }: EventOf<'receive'>): void {
    if (message === 'appendRequest') this.#appendTerm = Math.max(this.#appendTerm, Number(term));
    if (this.#leadership === null || term !== this.#leadership.term || typeof matchIndex !== 'number') return;
    const { matchIndexes } = this.#leadership;
    matchIndexes.set(from, Math.max(matchIndex, matchIndexes.get(from) ?? 0));
  }

  #checkResponse({ name, node, message, facts }: EventOf<'send'>): DurabilityViolation | null {
    const { term, granted, matchIndex } = facts;
    if (message === 'voteResponse' && granted === true && term === this.#unwrittenVoteTerm)
      return { rule: 'vote', text: `${name ?? node} sends its vote in term ${term} before it has stored it` };
    if (typeof matchIndex === 'number' && term === this.#appendTerm && matchIndex >= this.#unwrittenIndex)
      return {
        rule: 'entry',
        text: `${name ?? node} acknowledges entry ${matchIndex} before it has stored it`,
      };
    return null;
  }

  /**
   * Checks that a quorum has stored the entry that a leader commits. Entries from earlier terms are skipped, because a
   * late response from the previous leader can also commit them.
   */
  #checkCommit({ name, node, to }: EventOf<'commit'>): DurabilityViolation | null {
    if (this.#leadership === null || to < this.#leadership.firstIndex) return null;
    const followers = [...this.#leadership.matchIndexes.values()].filter((index) => index >= to).length;
    const replicas = followers + (to < this.#unwrittenIndex ? 1 : 0);
    if (replicas >= this.#quorumSize) return null;
    const text = `${name ?? node} commits entry ${to} with ${replicas} of the ${this.#quorumSize} stored replicas that it needs`;
    return { rule: 'commit', text };
  }
}
