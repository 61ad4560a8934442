import { MARKED_TERMS, type LeaderMark } from './marks.ts';

/** The rules by which two copies of one cluster are compared (docs/decisions/0073). */

/** The history of one copy, at one moment. */
export interface CopyHistory {
  readonly term: number;
  readonly commitIndex: number;
  readonly lastIndex: number;
  readonly lastTerm: number;
  /** No later entry changes the users' data. */
  readonly lastWrite: number;
  /** Oldest first. Those of uncommitted entries are included. */
  readonly marks: readonly LeaderMark[];
}

/** Where two lists of marks first differ. */
export interface MarkDifference {
  /** The first mark that only one of the copies has. Infinity: there is none. */
  readonly index: number;
  /** The copies may differ from this entry on. Only a common mark proves that earlier entries are equal. */
  readonly doubtedFrom: number;
  /** Some term has had two leaders. */
  readonly hasTwoLeaders: boolean;
}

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
 * Whether the copies contradict a safety property of Raft (Figure 3). Those hold across time, so the two histories may be
 * from different moments. Logs whose uncommitted ends differ have not parted.
 */
export function haveParted(one: CopyHistory, other: CopyHistory, difference: MarkDifference): boolean {
  const { index, hasTwoLeaders } = difference;
  if (index > Math.min(one.lastIndex, other.lastIndex)) return false;
  return hasTwoLeaders || contradictsCommit(one, other, index) || contradictsCommit(other, one, index);
}

/** `other` has committed another entry at this index, or has it from a leader that should have known better. */
function contradictsCommit(one: CopyHistory, other: CopyHistory, index: number): boolean {
  return index <= one.commitIndex && (index <= other.commitIndex || other.lastTerm >= one.term);
}

/** Whether a copy that has parted from another one may hold writes which that one lacks. */
export function hasOwnWrites({ lastWrite }: CopyHistory, { doubtedFrom }: MarkDifference): boolean {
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
  /** The sender has given its copy up. */
  readonly isAbandoned: boolean;
  /** The last term in which the receiver is known to have voted. */
  readonly votedTerm: number;
  /** The receiver is known to have stored the log up to here. */
  readonly storedIndex: number;
}

/**
 * What a node concludes from another's summary. Only `shared` copies exchange messages.
 *
 * - `parted`: the histories have parted, and this copy loses no write if it takes the other one.
 * - `behind`: there is one history, but this disk has gone back, or the other node is the same member.
 * - `prevails`: the other node must give its copy up.
 * - `forked`: each copy has writes of its own.
 */
export type CopyVerdict = 'shared' | 'parted' | 'behind' | 'prevails' | 'forked';

/**
 * A node compares its present log with an earlier one of the other node, and its log stands still once it gives up. So two
 * nodes never both give up for each other.
 */
export function judgeCopy(
  own: CopyHistory & Pick<CopySummary, 'run'>,
  other: CopySummary,
  difference: MarkDifference,
  isSameMember: boolean,
): CopyVerdict {
  if (other.isAbandoned) return 'prevails';
  if (haveParted(own, other, difference)) {
    if (hasOwnWrites(own, difference)) return hasOwnWrites(other, difference) ? 'forked' : 'prevails';
    // Without writes, the longer log prevails, so that lock tokens keep rising.
    const isShorter = (own.lastIndex - other.lastIndex || own.run - other.run) < 0;
    return hasOwnWrites(other, difference) || isShorter ? 'parted' : 'prevails';
  }
  if (isSameMember) return (compareEnds(own, other) || own.run - other.run) < 0 ? 'behind' : 'prevails';
  return own.term < other.votedTerm || Math.min(own.lastIndex, difference.index - 1) < other.storedIndex
    ? 'behind'
    : 'shared';
}
