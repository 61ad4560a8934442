import { MARKED_TERMS, type LeaderMark } from './marks.ts';

/**
 * The rules for comparing two copies (each a member's log and state, running or only stored) of one cluster. A browser
 * profile that was copied or reverted can lead a term twice, which Raft's own checks miss. So each leader's first entry
 * is a "mark" with a random number of its run, and logs that share a mark are equal up to it
 * (docs/decisions/copied-replicas.md).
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

/** Where two lists of marks first differ. */
export interface MarkDifference {
  /** The log index of the first mark that only one of the copies has. Infinity: there is none. */
  readonly index: number;
  /** The copies may differ from this entry on. Only a common mark proves that earlier entries are equal. */
  readonly doubtedFrom: number;
  /** Some term has had two leaders. */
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
 * Whether the copies contradict a safety property of Raft (Figure 3). Those hold across time, so the two histories may
 * be from different moments. Uncommitted ends may differ without that, unless a term has had two leaders.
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
 * Whether a copy may have changed the users' data since it diverged from another one. Each message needs a verdict, so
 * this hashes nothing. `Discarder` applies the full test, `hasOwnWrites`, before a copy is discarded.
 */
export function hasWrittenSince({ lastWrite }: CopyHistory, { doubtedFrom }: MarkDifference): boolean {
  return lastWrite >= doubtedFrom;
}

/** Positive if the first log is more up to date (§5.4.1). */
export function compareEnds(one: CopyHistory, other: CopyHistory): number {
  return one.lastTerm - other.lastTerm || one.lastIndex - other.lastIndex;
}

/** What a running node tells another one about its copy. */
export interface CopySummary extends CopyHistory {
  /** The random number of the sender's run. */
  readonly run: number;
  /** The sender has abandoned its copy, and waits for its page to fetch another one. */
  readonly isAbandoned: boolean;
  /** The last term in which the receiver is known to have voted. */
  readonly votedTerm: number;
  /** The receiver is known to have stored the log up to here. */
  readonly storedIndex: number;
}

/**
 * What a node concludes from another's summary.
 *
 * - `shared`: both have one history. Only such nodes exchange Raft messages.
 * - `parted`: the histories contradict each other. This node abandons its copy, and loses no write by that.
 * - `behind`: this node abandons its copy, because it has forgotten a vote or an entry, or another node runs the same
 *   member with a log that is at least as new.
 * - `prevails`: the other node must abandon its copy.
 * - `forked`: each copy has writes that the other lacks, so the user must choose.
 */
export type CopyVerdict = 'shared' | 'parted' | 'behind' | 'prevails' | 'forked';

/**
 * Decides which of two linked nodes, if any, must abandon its copy. They never both do so for each other: a node
 * compares its present log with an earlier one of the other node, and an abandoned log no longer grows.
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
    // If neither has writes, the longer log prevails: lock tokens are log indexes, and must keep rising. `run` breaks a
    // tie.
    const isShorter = (own.lastIndex - other.lastIndex || own.run - other.run) < 0;
    return hasWrittenSince(other, difference) || isShorter ? 'parted' : 'prevails';
  }
  // A copied profile runs one member twice, which could vote twice. Only the node with the newer log continues.
  if (isSameMember) return (compareEnds(own, other) || own.run - other.run) < 0 ? 'behind' : 'prevails';
  // This disk was reverted if it lacks a vote or an entry that the other log shows it once had.
  const hasForgottenVote = own.term < other.votedTerm;
  const hasForgottenEntry = Math.min(own.lastIndex, difference.index - 1) < other.storedIndex;
  return hasForgottenVote || hasForgottenEntry ? 'behind' : 'shared';
}
