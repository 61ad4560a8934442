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
  readonly replicas: Map<MemberId, Replica>;
}

interface Replica {
  readonly matchIndex: number;
  /** The follower's name, or null if the trace does not show it. Configurations list names instead of ids. */
  readonly name: string | null;
}

/** Returns the name of a message's sender, if its trace has been read up to that message. */
type SenderName = (event: EventOf<'receive'>) => string | null;

/**
 * Checks that nodes store votes and entries before they rely on them. Breaking this rule loses data only if the node
 * crashes during a write, but the order of its trace events reveals the bug even without a crash.
 *
 * A `write` event does not list its contents, so it is assumed to store all earlier votes and entries. This assumption,
 * like a gap in the trace, can hide a violation but never causes a false report.
 *
 * A `start` event does not list the voters. After a restart or a gap, a node's commits are therefore not checked until
 * its next `configuration` event.
 */
export class DurabilityChecker {
  readonly #nodes = new Map<MemberId, NodeDurability>();
  readonly #senderName: SenderName = ({ from, sent }) => {
    const sender = this.#nodes.get(from);
    return sender !== undefined && sent !== null && sent < sender.nextSeq ? sender.name : null;
  };

  /** Checks the next event. Each node's events must arrive in order. */
  feed(event: TraceEvent): DurabilityViolation | null {
    const known = this.#nodes.get(event.node);
    const node = known?.nextSeq === event.seq ? known : new NodeDurability(this.#senderName);
    this.#nodes.set(event.node, node);
    node.nextSeq = event.seq + 1;
    node.name = event.name;
    return node.feed(event);
  }
}

/** Checks one node's events for as long as their sequence numbers have no gap. */
class NodeDurability {
  nextSeq = 0;
  name: string | null = null;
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
  /** The known configurations in the node's log, in order, from the last committed one on. */
  #configurations: EventOf<'configuration'>[] = [];
  #leadership: TracedLeadership | null = null;

  constructor(private readonly senderName: SenderName) {}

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
        if (!event.preVote) this.#onVote(event.term);
        return;
      case 'role':
        // A candidate votes for itself (§5.2).
        if (event.role === 'candidate') this.#onVote(event.term);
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

  #onVote(term: number): void {
    if (term > (this.#lastVoteTerm ?? Infinity)) this.#unwrittenVoteTerm = term;
    this.#lastVoteTerm = term;
  }

  #followReplication(event: TraceEvent): void {
    const leadership = this.#leadership;
    switch (event.kind) {
      case 'role':
        this.#leadership =
          event.role === 'leader' ? { term: event.term, firstIndex: Infinity, replicas: new Map() } : null;
        return;
      case 'append':
        if (leadership !== null) leadership.firstIndex = Math.min(leadership.firstIndex, event.first);
        return;
      case 'receive':
        this.#onReceive(event);
        return;
      // An installed snapshot also causes this event, and replaces the configurations from its index on.
      case 'configuration':
        this.#configurations = [...this.#configurations.filter(({ index }) => index < event.index), event];
        return;
      case 'truncate':
        this.#configurations = this.#configurations.filter(({ index }) => index < event.from);
        return;
      default:
    }
  }

  #onReceive(event: EventOf<'receive'>): void {
    const { from, message } = event;
    const { term, matchIndex } = event.facts;
    if (message === 'appendRequest') this.#appendTerm = Math.max(this.#appendTerm, Number(term));
    if (this.#leadership === null || term !== this.#leadership.term || typeof matchIndex !== 'number') return;
    const { replicas } = this.#leadership;
    if (matchIndex > (replicas.get(from)?.matchIndex ?? 0))
      replicas.set(from, { matchIndex, name: this.senderName(event) });
  }

  #checkResponse({ name, node, message, facts }: EventOf<'send'>): DurabilityViolation | null {
    const { term, granted, matchIndex } = facts;
    const isVote = message === 'voteRequest' || (message === 'voteResponse' && granted === true);
    if (isVote && term === this.#unwrittenVoteTerm)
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
    const committed = this.#configurations.findLastIndex(({ index }) => index <= to);
    if (committed === -1) return null;
    this.#configurations.splice(0, committed);
    if (this.#leadership === null || to < this.#leadership.firstIndex) return null;
    const followers = [...this.#leadership.replicas.values()].filter(({ matchIndex }) => matchIndex >= to);
    let lack: string | null = null;
    // A commit is recorded at the end of its step, so it may have preceded the configurations after entry `to`.
    for (const configuration of this.#configurations) {
      lack = lackIn(configuration, to < this.#unwrittenIndex ? [name] : [], followers);
      if (lack === null) return null;
    }
    return {
      rule: 'commit',
      text: `${name ?? node} commits entry ${to} with ${lack} stored replicas that it needs`,
    };
  }
}

/**
 * Returns a text such as "2 of the 3" if the replicas are not a majority of each set of voters (§6), and otherwise
 * null. `own` has the leader's name if it has stored the entry. A follower that cannot be identified counts as a voter.
 */
function lackIn(
  { voters, learners, outgoing }: EventOf<'configuration'>,
  own: readonly (string | null)[],
  followers: readonly Replica[],
): string | null {
  const members = [...voters, ...learners, ...(outgoing ?? [])];
  const names = [...own, ...followers.map(({ name }) => members.find((member) => member === name) ?? null)];
  for (const electorate of outgoing === null ? [voters] : [voters, outgoing]) {
    const stored = names.filter((name) => name === null || electorate.includes(name)).length;
    const needed = Math.floor(electorate.length / 2) + 1;
    if (stored < needed) return `${stored} of the ${needed}`;
  }
  return null;
}
