import { MARKED_TERMS, type LeaderMark } from './marks.ts';

/**
 * The rules for comparing two copies of one cluster. A copy is a member's log and state.
 *
 * If a browser profile is copied or reverted, its member can become leader twice in the same term, which Raft does not
 * detect. Each leader therefore starts with a "mark": an entry with a random number chosen when its node started. Logs
 * that share a mark are equal up to that entry (docs/decisions/recovery.md).
 */

/** The history of one copy, at one moment. */
export interface CopyHistory {
  readonly term: number;
  readonly commitIndex: number;
  readonly lastIndex: number;
  readonly lastTerm: number;
  /** The index of the last entry that may change the users' data. */
  readonly lastWrite: number;
  /** The leaders' marks, oldest first, including uncommitted ones. */
  readonly marks: readonly LeaderMark[];
}

/** The result of comparing the marks of two copies. */
export interface MarkDifference {
  /** The log index of the first mark that only one of the copies has, or Infinity if their marks are equal. */
  readonly index: number;
  /**
   * The first index at which the logs may differ. It is `index` if the copies share a mark, and otherwise 1, because
   * only a shared mark proves that earlier entries are equal.
   */
  readonly doubtedFrom: number;
  /** True if the copies have different marks for the same term, which means that the term had two leaders. */
  readonly hasTwoLeaders: boolean;
}

/**
 * Finds where the marks of two copies first differ. It skips the old terms whose marks either copy may have dropped.
 */
export function differenceOf(one: CopyHistory, other: CopyHistory): MarkDifference {
  const forgotten = Math.max(one.lastTerm, other.lastTerm) - MARKED_TERMS;
  const ones = one.marks.filter(({ term }) => term > forgotten);
  const others = other.marks.filter(({ term }) => term > forgotten);
  let common = 0;
  for (const { term, run } of ones) {
    if (others[common]?.term !== term || others[common]?.run !== run) break;
    common += 1;
  }
  const index = Math.min(ones[common]?.index ?? Infinity, others[common]?.index ?? Infinity);
  const laterTerms = new Set(ones.slice(common).map(({ term }) => term));
  const hasTwoLeaders = others.slice(common).some(({ term }) => laterTerms.has(term));
  return { index, doubtedFrom: common > 0 ? index : 1, hasTwoLeaders };
}

/**
 * Whether the two copies together violate a safety property of Raft (Figure 3). The histories need not be captured at
 * the same moment, because the properties hold across time. Logs that differ only in uncommitted entries have not
 * diverged, unless a term had two leaders.
 */
export function haveDiverged(one: CopyHistory, other: CopyHistory, difference: MarkDifference): boolean {
  const { index, hasTwoLeaders } = difference;
  // One log ends before the difference, so it may only be lagging.
  if (index > Math.min(one.lastIndex, other.lastIndex)) return false;
  return hasTwoLeaders || contradictsCommit(one, other, index) || contradictsCommit(other, one, index);
}

/**
 * Whether `one` has committed the entry at `index`, where the logs differ, and `other` contradicts that. If `other` has
 * committed its own entry there, that violates State Machine Safety. If its log comes from a leader of `one`'s term or
 * a later one, that violates Leader Completeness.
 */
function contradictsCommit(one: CopyHistory, other: CopyHistory, index: number): boolean {
  return index <= one.commitIndex && (index <= other.commitIndex || other.lastTerm >= one.term);
}

/**
 * Whether a copy may have changed user data since it diverged from another one. This compares only indexes, because it
 * can run for every message. Before a copy is discarded, `Discarder` also compares content hashes (`hasOwnWrites`).
 */
export function hasWrittenSince({ lastWrite }: CopyHistory, { doubtedFrom }: MarkDifference): boolean {
  return lastWrite >= doubtedFrom;
}

/** Positive if the first log is more up to date (§5.4.1). */
export function compareEnds(one: CopyHistory, other: CopyHistory): number {
  return one.lastTerm - other.lastTerm || one.lastIndex - other.lastIndex;
}

/** The description of its copy that a node sends to each peer. */
export interface CopySummary extends CopyHistory {
  /** The random number that the sender chose when it started. */
  readonly run: number;
  /** True if the sender has abandoned its copy, and is waiting for its page to fetch another one. */
  readonly isAbandoned: boolean;
  /** The last term in which the receiver is known to have voted. */
  readonly votedTerm: number;
  /** The index up to which the receiver is known to have stored the log. */
  readonly storedIndex: number;
}

/**
 * The result of comparing this node's copy with a peer's summary.
 *
 * - `shared`: the nodes have the same history. Only in this case do they exchange Raft messages.
 * - `parted`: the histories have diverged. This node has no writes since then, and must abandon its copy.
 * - `behind`: this node must abandon its copy, because it has lost a vote or an entry, or because the peer runs the
 *   same member with a log that is at least as new.
 * - `prevails`: the peer must abandon its copy.
 * - `forked`: each copy has writes that the other lacks, so the user must choose.
 */
export type CopyVerdict = 'shared' | 'parted' | 'behind' | 'prevails' | 'forked';

/**
 * Decides which of two linked nodes, if any, must abandon its copy. Each node runs this separately, but they never both
 * give way to each other. A node gives way only if its current log loses against the peer's earlier summary. Its log
 * then stops growing, so it cannot win a later comparison.
 */
export function judgeCopy(
  own: CopyHistory & Pick<CopySummary, 'run'>,
  other: CopySummary,
  difference: MarkDifference,
  isSameMember: boolean,
): CopyVerdict {
  if (other.isAbandoned) return 'prevails';
  if (haveDiverged(own, other, difference)) {
    if (hasWrittenSince(own, difference)) return hasWrittenSince(other, difference) ? 'forked' : 'prevails';
    // If neither copy has new writes, keep the longer log, because lock tokens are log indexes and must not decrease.
    // The random `run` breaks a tie.
    const isShorter = (own.lastIndex - other.lastIndex || own.run - other.run) < 0;
    return hasWrittenSince(other, difference) || isShorter ? 'parted' : 'prevails';
  }
  // After a browser profile is copied, two nodes can run the same member and vote twice. Only the node with the newer
  // log may continue.
  if (isSameMember) return (compareEnds(own, other) || own.run - other.run) < 0 ? 'behind' : 'prevails';
  // Detect reverted storage: this node lacks a vote or an entry that, according to the peer's log, it once stored.
  const hasForgottenVote = own.term < other.votedTerm;
  const hasForgottenEntry = Math.min(own.lastIndex, difference.index - 1) < other.storedIndex;
  return hasForgottenVote || hasForgottenEntry ? 'behind' : 'shared';
}
