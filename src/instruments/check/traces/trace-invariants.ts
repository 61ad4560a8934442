import type { MemberId } from '../../../core/common/ids.ts';
import { countOf, runOf, type TraceEvent } from '../../trace/events/event.ts';
import { Column } from './column.ts';
import { Recent } from './recent.ts';

/** Identifies an event: its node, and its place in the trace. */
export interface EventReference {
  readonly node: MemberId;
  readonly name: string | null;
  readonly seq: number;
  readonly time: number;
}

export interface TraceViolation {
  readonly text: string;
  /** The events that demonstrate the violation. */
  readonly events: readonly EventReference[];
}

/** The entry, or the term of the votes, that a violation concerns. */
interface Subject {
  readonly index?: number | undefined;
  readonly term?: number | undefined;
}

export interface FoundViolation extends TraceViolation, Subject {
  readonly invariant: TraceInvariant;
  /** The name of the invariant. */
  readonly name: string;
}

export const TRACE_INVARIANTS = {
  electionSafety: { name: 'election safety', section: '§5.2', about: 'at most one leader in a term' },
  oneVote: {
    name: 'one vote a term',
    section: '§5.2',
    about: 'no node votes for two candidates in one term',
  },
  logMatching: {
    name: 'log matching',
    section: '§5.3',
    about: 'entries with the same index and term are equal, and so are all earlier ones',
  },
  leaderCompleteness: {
    name: 'leader completeness',
    section: '§5.4',
    about: 'the leader of a term has all entries committed in earlier terms',
  },
  stateMachineSafety: {
    name: 'state machine safety',
    section: '§5.4.3',
    about: 'no two nodes commit different entries at one index, and committed entries are never removed',
  },
  commitMonotonic: {
    name: 'commit index never falls',
    section: 'Figure 2',
    about: 'within one run of a node',
  },
} as const;
export type TraceInvariant = keyof typeof TRACE_INVARIANTS;

/**
 * The result of checking one invariant. `checked` counts the comparisons, and the verdict is `unknown` if there were
 * none. Events that are missing from the trace may hide a violation, but never cause a false one.
 */
export interface TraceVerdict {
  readonly invariant: TraceInvariant;
  readonly verdict: 'holds' | 'violated' | 'unknown';
  readonly checked: number;
  readonly violations: readonly TraceViolation[];
  /** Present if the checker skipped a comparison, because it had discarded one side to bound its memory. */
  readonly isPartial?: true;
}

const MAX_VIOLATIONS = 20;
/** The minimum number of recent log entries that the checker remembers. Older entries may no longer be compared. */
const KEPT_ENTRIES = 100_000;
/**
 * The smaller number of entries kept for a live view, which needs only recent events and shares the CPU with
 * rendering.
 */
const KEPT_LIVE = 10_000;

/** How many elections are remembered, to compare them with commits that come later. */
const KEPT_ELECTIONS = 16;
/** How many of a new leader's last entries are remembered with its election. */
const KEPT_TAIL = 1000;

/** A node's state, as reconstructed from its trace events. */
interface NodeState {
  name: string | null;
  run: number;
  count: number;
  /** The term of each entry in the node's log, by index. */
  readonly terms: Column;
  /** The last index of the node's log, or null if it is unknown because events are missing. */
  lastIndex: number | null;
  /** The node's commit index since its last restart, or null if it is unknown. */
  commitIndex: number | null;
  /** The term in which the node last started or took a role other than leader, or null if it has led since. */
  resignedIn: number | null;
}

interface KnownEntry {
  readonly term: number;
  readonly digest: number;
  readonly prevTerm: number | null;
  readonly by: EventReference;
  /** The next element of a linked list of entries that have the same index but different terms. */
  other: KnownEntry | null;
}

interface KnownVote {
  readonly candidate: MemberId;
  readonly by: EventReference;
  /** True if the node has sent this vote in a message, which implies that the vote was durable. */
  isTold: boolean;
}

interface Committed {
  readonly term: number;
  /** The term in which the entry was first seen to be committed, or the earlier term of a leader that committed it. */
  readonly inTerm: number;
  /** False if the node may have learned of the commit from a leader of a later term than `inTerm`. */
  readonly isByLeader: boolean;
  readonly by: EventReference;
}

/** A leader's log at the time of its election. */
interface Election {
  readonly term: number;
  readonly by: EventReference;
  readonly lastIndex: number | null;
  /** Returns null if the entry is missing or unknown. */
  termAt(index: number): number | null;
  /** Entries up to this index may be unknown only because they were discarded to save memory. */
  readonly discardedUpTo: number;
}

/**
 * Checks Raft's guarantees (Figure 3) on a trace. Events must be fed in causal order. After a gap in a node's events,
 * the checker discards what it knew about that node's log.
 */
export class TraceInvariants {
  readonly #checked: Record<TraceInvariant, number> = {
    electionSafety: 0,
    oneVote: 0,
    logMatching: 0,
    leaderCompleteness: 0,
    stateMachineSafety: 0,
    commitMonotonic: 0,
  };
  readonly #violations = new Map<TraceInvariant, TraceViolation[]>();
  readonly #found: FoundViolation[] = [];
  readonly #partial = new Set<TraceInvariant>();
  /** The highest term among the elections that no longer fit into `#elections`. */
  #discardedTerm = 0;
  /** The latest elections that have not violated leader completeness yet. */
  #elections: Election[] = [];
  readonly #nodes = new Map<MemberId, NodeState>();
  readonly #leaders = new Map<number, EventReference>();
  /** The leader of each term according to any node, even if the trace lacks its election. */
  readonly #ledBy = new Map<number, MemberId>();
  /** The known votes, keyed by voter and then by term. */
  readonly #votes = new Map<MemberId, Map<number, KnownVote>>();
  /** The known entries by index. */
  readonly #entries: Recent<KnownEntry>;
  readonly #committed: Recent<Committed>;

  /**
   * Set `isSampled` if the trace omits events that do not affect the log, as a live view does. Gaps in the sequence
   * numbers are then ignored.
   */
  constructor(
    private readonly isSampled = false,
    kept = isSampled ? KEPT_LIVE : KEPT_ENTRIES,
  ) {
    this.#entries = new Recent(kept);
    this.#committed = new Recent(kept);
  }

  /** `isEvidence` must accept every event that this method uses. */
  feed(event: TraceEvent): void {
    const node = this.#follow(event);
    switch (event.kind) {
      case 'start':
        this.#onStart(node, event);
        return;
      case 'role':
        this.#onRole(node, event);
        return;
      case 'leader':
        if (event.leader !== null) this.#ledBy.set(event.term, event.leader);
        return;
      case 'vote':
        if (!event.preVote) this.#onVote(event, event.candidate, event.term);
        return;
      case 'send':
        if (event.message === 'voteRequest' || (event.message === 'voteResponse' && event.facts['granted']))
          this.#onVoteTold(event);
        return;
      case 'append':
        this.#onAppend(node, event);
        return;
      case 'truncate':
        this.#onTruncate(node, event);
        return;
      case 'snapshot':
        if (event.origin === 'installed') onInstalled(node, event.index, event.term);
        return;
      case 'commit':
        this.#onCommit(node, event);
        return;
      default:
    }
  }

  /** Discards what is known about a node's log and commit index. Call this when some of its events are missing. */
  forget(id: MemberId): void {
    const node = this.#nodes.get(id);
    if (node === undefined) return;
    forgetLog(node);
    node.commitIndex = null;
  }

  /** The violations in the order in which they were found. Later ones are often consequences of the first. */
  get found(): readonly FoundViolation[] {
    return this.#found;
  }

  verdicts(): TraceVerdict[] {
    return (Object.keys(TRACE_INVARIANTS) as TraceInvariant[]).map((invariant) => {
      const violations = this.#violations.get(invariant) ?? [];
      const checked = this.#checked[invariant];
      const verdict = violations.length > 0 ? 'violated' : checked > 0 ? 'holds' : 'unknown';
      return {
        invariant,
        verdict,
        checked,
        violations,
        ...(this.#partial.has(invariant) && { isPartial: true }),
      };
    });
  }

  /**
   * Returns the state of the event's node, after discarding any parts that a restart or a gap in its events has
   * invalidated.
   */
  #follow({ node: id, name, seq }: TraceEvent): NodeState {
    let node = this.#nodes.get(id);
    if (node === undefined) {
      const terms = new Column();
      node = { name, run: 0, count: 0, terms, lastIndex: null, commitIndex: null, resignedIn: null };
      this.#nodes.set(id, node);
    }
    const run = runOf(seq);
    const count = countOf(seq);
    if (run !== node.run) {
      node.commitIndex = null;
      this.#forgetUntold(id);
    }
    const isWhole = run === node.run ? count === node.count + 1 : count === 1;
    if (!isWhole && !this.isSampled) forgetLog(node);
    node.name = name;
    node.run = run;
    node.count = count;
    return node;
  }

  /**
   * Handles a node's start event, which reports only its last entry. If that entry matches the log known from earlier
   * events, so do all entries before it (§5.3). Otherwise the known log is discarded.
   */
  #onStart(node: NodeState, event: TraceEvent & { kind: 'start' }): void {
    const { lastIndex, lastTerm } = event;
    if (lastTerm === null || node.terms.get(lastIndex) !== lastTerm) node.terms.clear();
    else node.terms.clearFrom(lastIndex + 1);
    if (lastTerm !== null && lastIndex > 0) node.terms.set(lastIndex, lastTerm);
    node.lastIndex = lastIndex;
    node.commitIndex = event.commitIndex;
    node.resignedIn = event.term;
  }

  #onRole(node: NodeState, event: TraceEvent & { kind: 'role' }): void {
    // A candidate votes for itself (§5.2).
    if (event.role === 'candidate') this.#onVote(event, event.node, event.term);
    node.resignedIn = event.role === 'leader' ? null : event.term;
    if (event.role !== 'leader') return;
    this.#ledBy.set(event.term, event.node);
    this.#checked.electionSafety += 1;
    const other = this.#leaders.get(event.term);
    if (other === undefined) this.#leaders.set(event.term, referenceTo(event));
    else if (other.node !== event.node)
      this.#violate(
        'electionSafety',
        `${nameOf(event)} and ${nameOf(other)} are both leaders in term ${event.term}`,
        [other, referenceTo(event)],
        { term: event.term },
      );
    this.#checkCompleteness(node, event);
  }

  /** Checks that a new leader has every entry that is known to have been committed in an earlier term. */
  #checkCompleteness({ terms, lastIndex }: NodeState, event: TraceEvent & { kind: 'role' }): void {
    const election = { term: event.term, by: referenceTo(event), lastIndex };
    const discardedUpTo = terms.hasDropped ? Infinity : 0;
    const whole = { ...election, discardedUpTo, termAt: (index: number) => terms.get(index) };
    if (this.#committed.firstKept > 0) this.#partial.add('leaderCompleteness');
    for (const [index, committed] of this.#committed) if (this.#lacks(whole, index, committed)) return;
    // A deposed leader may commit an entry after this election, when this log has already changed.
    const last = lastIndex ?? 0;
    const tail = Array.from({ length: Math.min(last, KEPT_TAIL) }, (_, back) => terms.get(last - back));
    const termAt = (index: number): number | null => tail[last - index] ?? null;
    this.#elections.push({ ...election, discardedUpTo: last - KEPT_TAIL, termAt });
    if (this.#elections.length > KEPT_ELECTIONS)
      this.#discardedTerm = Math.max(this.#discardedTerm, this.#elections.shift()?.term ?? 0);
  }

  /** Reports a violation, and returns true, if the leader was elected without this entry of an earlier term. */
  #lacks(election: Election, index: number, { term, inTerm, isByLeader, by }: Committed): boolean {
    if (inTerm >= election.term) return false;
    // A live view can receive an election after a commit that followed it.
    if (this.isSampled && !isByLeader && by.time > election.by.time) return false;
    const own = election.termAt(index);
    const isMissing = election.lastIndex !== null && index > election.lastIndex;
    if (own === null && !isMissing) {
      if (index <= election.discardedUpTo) this.#partial.add('leaderCompleteness');
      return false;
    }
    this.#checked.leaderCompleteness += 1;
    if (own === term) return false;
    const has = own === null ? 'its log ends before that' : `it has one of term ${own}`;
    const text = `${nameOf(election.by)}, elected in term ${election.term}, lacks entry ${index} of term ${term}, which was committed in term ${inTerm}: ${has}`;
    this.#violate('leaderCompleteness', text, [by, election.by], { index });
    this.#elections = this.#elections.filter((other) => other !== election);
    return true;
  }

  #onVote(event: TraceEvent, candidate: MemberId, term: number): void {
    const votes = this.#votes.get(event.node) ?? new Map<number, KnownVote>();
    this.#votes.set(event.node, votes);
    const earlier = votes.get(term);
    this.#checked.oneVote += 1;
    if (earlier === undefined) votes.set(term, { candidate, by: referenceTo(event), isTold: false });
    else if (earlier.candidate !== candidate)
      this.#violate(
        'oneVote',
        `${nameOf(event)} votes for two candidates in term ${term}${this.#inTurn(earlier.candidate, candidate)}`,
        [earlier.by, referenceTo(event)],
        { term },
      );
  }

  /** Names both candidates, because a node's state shows only its last vote. Empty if a name is unknown. */
  #inTurn(first: MemberId, second: MemberId): string {
    const [one = null, other = null] = [first, second].map((id) => this.#nodes.get(id)?.name);
    return one === null || other === null ? '' : `, first ${one} and then ${other}`;
  }

  #onVoteTold(event: TraceEvent & { kind: 'send' }): void {
    const { term } = event.facts;
    if (typeof term !== 'number') return;
    // A candidate that starts another election keeps its role, so only its requests show its vote in the new term.
    if (event.message === 'voteRequest' && this.#votes.get(event.node)?.has(term) !== true)
      this.#onVote(event, event.node, term);
    const vote = this.#votes.get(event.node)?.get(term);
    if (vote !== undefined) vote.isTold = true;
  }

  /**
   * Forgets the votes that a node had not sent before it restarted. They may never have been stored, so the node may
   * legitimately vote for another candidate in the same term.
   */
  #forgetUntold(node: MemberId): void {
    const votes = this.#votes.get(node);
    for (const [term, { isTold }] of votes ?? []) if (!isTold) votes?.delete(term);
  }

  #onAppend(node: NodeState, event: TraceEvent & { kind: 'append' }): void {
    const { first, terms, digests } = event;
    node.terms.clearFrom(first);
    const by = referenceTo(event);
    let prevTerm = event.prevTerm;
    for (const [offset, term] of terms.entries()) {
      const index = first + offset;
      this.#match(index, { term, digest: digests[offset] ?? 0, prevTerm, by, other: null });
      node.terms.set(index, term);
      prevTerm = term;
    }
    node.lastIndex = first + terms.length - 1;
  }

  #match(index: number, entry: KnownEntry): void {
    let known = this.#entries.get(index) ?? null;
    if (known === null) {
      if (index < this.#entries.firstKept) this.#partial.add('logMatching');
      this.#entries.set(index, entry);
      return;
    }
    while (known.term !== entry.term && known.other !== null) known = known.other;
    if (known.term !== entry.term) {
      known.other = entry;
      return;
    }
    this.#checked.logMatching += 1;
    const isSameBefore =
      known.prevTerm === null || entry.prevTerm === null || known.prevTerm === entry.prevTerm;
    if (known.digest === entry.digest && isSameBefore) return;
    const what = isSameBefore ? 'hold different commands' : 'follow entries of different terms';
    const where = `at ${nameOf(entry.by)} and at ${nameOf(known.by)}`;
    this.#violate(
      'logMatching',
      `entries ${index} of term ${entry.term} ${where} ${what}`,
      [known.by, entry.by],
      { index },
    );
  }

  #onTruncate(node: NodeState, event: TraceEvent & { kind: 'truncate' }): void {
    const { from } = event;
    if (node.commitIndex !== null && from <= node.commitIndex) {
      const text = `${nameOf(event)} truncates its log from entry ${from}, although it has committed up to ${node.commitIndex}`;
      this.#violate('stateMachineSafety', text, [referenceTo(event)], { index: from });
    }
    node.terms.clearFrom(from);
    node.lastIndex = from - 1;
  }

  #onCommit(node: NodeState, event: TraceEvent & { kind: 'commit' }): void {
    const known = node.commitIndex;
    this.#checked.commitMonotonic += 1;
    if (event.to < event.from || (known !== null && event.to < known)) {
      const text = `the commit index of ${nameOf(event)} falls from ${Math.max(event.from, known ?? 0)} to ${event.to}`;
      this.#violate('commitMonotonic', text, [referenceTo(event)]);
    }
    // Commits whose entries were discarded are compared neither with other commits nor with elections.
    if (node.terms.hasDropped && node.terms.get(event.from + 1) === null)
      this.#partial.add('stateMachineSafety').add('leaderCompleteness');
    // Iterate only over known indexes, because a corrupt event from a file or another tab may claim a huge range.
    for (const index of node.terms.within(event.from + 1, event.to)) this.#commitEntry(node, event, index);
    node.commitIndex = event.to;
  }

  #commitEntry(
    { terms, resignedIn }: NodeState,
    event: TraceEvent & { kind: 'commit' },
    index: number,
  ): void {
    const term = terms.get(index);
    if (term === null) return;
    const other = this.#committed.get(index);
    // Only a leader's term dates a commit. A follower may learn of one from a response, without adopting its term.
    const isByLeader = this.#ledBy.get(event.term) === event.node && resignedIn !== event.term;
    const committed = { term, inTerm: event.term, isByLeader, by: referenceTo(event) };
    if (isByLeader) for (const election of this.#elections) this.#lacks(election, index, committed);
    if (isByLeader && event.term < this.#discardedTerm) this.#partial.add('leaderCompleteness');
    if (index < this.#committed.firstKept) this.#partial.add('stateMachineSafety');
    // Keep the earliest commit, even of another entry, because it binds the most leaders.
    if (
      other === undefined ||
      (isByLeader && (event.term < other.inTerm || (event.term === other.inTerm && !other.isByLeader)))
    )
      this.#committed.set(index, committed);
    if (other === undefined) return;
    this.#checked.stateMachineSafety += 1;
    if (other.term === term) return;
    const text = `${nameOf(event)} has committed entry ${index} of term ${term}, but ${nameOf(other.by)} committed one of term ${other.term}`;
    this.#violate('stateMachineSafety', text, [other.by, referenceTo(event)], { index });
  }

  #violate(
    invariant: TraceInvariant,
    text: string,
    events: readonly EventReference[],
    subject: Subject = {},
  ): void {
    const violations = this.#violations.get(invariant) ?? [];
    this.#violations.set(invariant, violations);
    if (violations.length >= MAX_VIOLATIONS) return;
    violations.push({ text, events });
    this.#found.push({ invariant, name: TRACE_INVARIANTS[invariant].name, text, events, ...subject });
  }
}

function forgetLog(node: NodeState): void {
  node.terms.clear();
  node.lastIndex = null;
}

/** Updates the known log for an installed snapshot. A log without the snapshot's last entry is discarded (§7). */
function onInstalled(node: NodeState, index: number, term: number): void {
  if (node.terms.get(index) !== term) {
    node.terms.clear();
    node.lastIndex = index;
  }
  node.terms.set(index, term);
}

function referenceTo({ node, name, seq, time }: TraceEvent): EventReference {
  return { node, name, seq, time };
}

function nameOf({ name, node }: Pick<EventReference, 'name' | 'node'>): string {
  return name ?? node;
}
