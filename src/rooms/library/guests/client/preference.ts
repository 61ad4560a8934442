/** The rules by which a guest chooses among members (docs/decisions/guests.md). */

/**
 * A guest does not switch to a member whose admission took longer than `SLOWER_FACTOR` times the serving member's, plus
 * `CLEAR_MS`. The factor allows for a follower, which needs three round trips where the leader needs two.
 */
const SLOWER_FACTOR = 1.5;
/** The smallest latency difference that is considered significant. */
const CLEAR_MS = 500;

/** The information about a member that is available before dialling it. */
export interface RankedMember {
  readonly member: { readonly isLocal: boolean };
  /**
   * Guests prefer the lowest rank. Ranks are random, to spread guests evenly, and negative for members in this browser.
   */
  readonly rank: number;
}

/** A member with the latencies that are known after its `welcome`. */
export interface MeasuredMember extends RankedMember {
  /** The time from dialling to the `welcome`. It covers two round trips to the member, and one linearizable read. */
  admissionMs: number;
  /**
   * The member's reported round trip to its cluster. Unlike `admissionMs`, it is not inflated when many guests join.
   */
  clusterTripMs: number;
}

/**
 * Returns true if `other` is worth dialling, because it might be better than the serving member. A slow admission alone
 * is no reason, or an arriving crowd would dial every member.
 */
export function mayBeBetter(other: RankedMember, serving: MeasuredMember): boolean {
  return other.rank < serving.rank || isSlow(serving);
}

/**
 * Returns true if the member has a slow connection to its cluster. A member in this browser never counts as slow,
 * because the guest uses the same network connection.
 */
export function isSlow({ clusterTripMs, member }: MeasuredMember): boolean {
  return clusterTripMs >= CLEAR_MS && !member.isLocal;
}

/** Whether the guest should switch to `other`. Local and clearly faster members win, and the rank breaks ties. */
export function isBetter(other: MeasuredMember, serving: MeasuredMember): boolean {
  if (other.member.isLocal) return true;
  if (other.admissionMs > SLOWER_FACTOR * serving.admissionMs + CLEAR_MS) return false;
  const gainMs = serving.clusterTripMs - other.clusterTripMs;
  return Math.abs(gainMs) >= CLEAR_MS ? gainMs > 0 : other.rank < serving.rank;
}
