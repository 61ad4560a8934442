/**
 * A successor's log starts this far after its base. The old cluster may have continued after that copy, and no revision
 * or lock token of the successor may be lower than one of the old cluster's.
 */
export const REVISION_GAP = 2 ** 24;

/** The user data of a replica at one moment: its keys, timers, invitations and revocations (`isUserData`). */
export interface Content {
  /** A SHA-256 hash of that data. */
  readonly digest: string;
  /** No later log entry has changed that data. The index may be too high, but is never too low. */
  readonly lastWrite: number;
}

/**
 * The content with which `startAnew()` created a room. `id` is random, and tells apart two rooms with equal content.
 */
export interface BaseContent extends Content {
  readonly id: string;
}

/** States that a history contains one leader's log up to `lastIndex`. `term` and `run` come from that leader's mark. */
export interface LeaderSpan {
  readonly term: number;
  readonly run: number;
  readonly lastIndex: number;
}

/** Describes a replica well enough to compare it with a replica of any related room. */
export interface Fingerprint extends Content {
  /** Oldest first. A successor's history includes that of its base. */
  readonly leaders: readonly LeaderSpan[];
  /** One for each `startAnew()` that led to this room. */
  readonly bases: readonly BaseContent[];
}

/** The index up to which both histories are proven to be equal. 0: they have no leader in common. */
export function commonIndex(one: Fingerprint, other: Fingerprint): number {
  const byTerm = new Map(other.leaders.map((span) => [span.term, span]));
  for (const { term, run, lastIndex } of one.leaders.toReversed()) {
    const same = byTerm.get(term);
    if (same?.run === run) return Math.min(lastIndex, same.lastIndex);
  }
  return 0;
}

/**
 * Whether `one` may have a write that `other` lacks. It has none if the other side has had the same content since the
 * two histories diverged, or if its content was last changed in their common history.
 *
 * Bases from before the divergence prove nothing: revoking a link can restore an earlier content, and is still a write.
 */
export function hasOwnWrites(one: Fingerprint, other: Fingerprint): boolean {
  const isSame = ({ digest }: Content): boolean => digest === one.digest;
  if ([other, ...ownBases(other, one)].some(isSame)) return false;
  const common = commonIndex(one, other);
  return [one, ...ownBases(one, other).filter(isSame)].every(({ lastWrite }) => lastWrite > common);
}

/**
 * Whether `one` has nothing to lose by moving to `other`, while the reverse move would lose writes. After hundreds of
 * elections, two rooms remember no common leader. A successor that is unchanged since its creation then still ranks
 * lower.
 */
export function isBehind(one: Fingerprint, other: Fingerprint): boolean {
  if (!hasOwnWrites(other, one)) return false;
  if (!hasOwnWrites(one, other)) return true;
  return commonIndex(one, other) === 0 && isUnused(one, other) && !isUnused(other, one);
}

function isUnused(one: Fingerprint, other: Fingerprint): boolean {
  return ownBases(one, other)[0]?.digest === one.digest;
}

function ownBases(one: Fingerprint, other: Fingerprint): BaseContent[] {
  return one.bases.filter(({ id }) => !other.bases.some((base) => base.id === id));
}
