/**
 * The number of log indexes that `startAnew()` skips between the source replica and the successor's log. The old room
 * may have accepted writes that the replica lacks. The gap keeps the successor's revisions and lock tokens above those
 * of such writes.
 *
 * Twins share numbers, because sides that cannot communicate cannot agree on disjoint ones. A random gap would make
 * collisions rare, but tabs derive the common history and the number of recoveries from the gap.
 */
export const REVISION_GAP = 2 ** 24;

/** Summarizes a replica's user data at one moment: its keys, timers, invitations and revocations (see `isUserData`). */
export interface Content {
  /**
   * A SHA-256 hash of the user data. A match lets recovery discard a replica, so a sum of CRCs, which can collide,
   * would not do.
   */
  readonly digest: string;
  /** An upper bound on the index of the last log entry that changed the user data. */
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
  /** The span of each known leader, oldest first. A successor inherits the spans of the replica it was created from. */
  readonly leaders: readonly LeaderSpan[];
  /** The initial content of each room that `startAnew()` created on the way to this one, including this one. */
  readonly bases: readonly BaseContent[];
}

/** Returns the log index up to which both histories are provably equal, or 0 if they have no leader in common. */
export function commonIndex(one: Fingerprint, other: Fingerprint): number {
  const byTerm = new Map(other.leaders.map((span) => [span.term, span]));
  for (const { term, run, lastIndex } of one.leaders.toReversed()) {
    const same = byTerm.get(term);
    if (same?.run === run) return Math.min(lastIndex, same.lastIndex);
  }
  return 0;
}

/**
 * Whether `one` may have a write that `other` lacks. The result is false in two cases:
 *
 * - `other` has the same content as `one`, or had it at a `startAnew()` after the histories diverged.
 * - `one` already had its current content while the histories were still equal.
 *
 * A matching base (the content at a `startAnew()`) that both histories share is ignored. Revoking an invitation can
 * restore that earlier content, and the revocation must still count as a write.
 */
export function hasOwnWrites(one: Fingerprint, other: Fingerprint): boolean {
  const isSame = ({ digest }: Content): boolean => digest === one.digest;
  if ([other, ...ownBases(other, one)].some(isSame)) return false;
  const common = commonIndex(one, other);
  return [one, ...ownBases(one, other).filter(isSame)].every(({ lastWrite }) => lastWrite > common);
}

/**
 * Whether `other` can replace `one` without losing writes, while the reverse would lose some.
 *
 * After hundreds of elections, two rooms no longer record a common leader, so each seems to have its own writes. In
 * that case, `one` counts as behind if it is a successor whose data is unchanged since its creation, and `other` is
 * not.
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
