/** Which member a guest prefers (docs/decisions/guests.md). */

/**
 * An admission is clearly slower than another if it exceeds this multiple of it by `CLEAR_MS`. The factor allows for a
 * follower, which needs three round trips instead of two.
 */
const SLOWER_FACTOR = 1.5;
/** A smaller difference may be noise. */
const CLEAR_MS = 500;

/** What a guest knows about a member before it dials. */
export interface RankedMember {
  readonly member: { readonly isLocal: boolean };
  /** The lowest is preferred. It is random, so the guests spread evenly. A member in this browser has a rank below 0. */
  readonly rank: number;
}

/** What a guest knows about a member after its `welcome`. */
export interface MeasuredMember extends RankedMember {
  /** From the dial to the welcome: two round trips to the member, and its linearizable read. */
  admissionMs: number;
  /** The round trip to the cluster, as reported by the member. A burst of joining guests does not inflate it. */
  clusterTripMs: number;
}

/** Whether a dial could show that `other` is better. */
export function mayBeBetter(other: RankedMember, serving: MeasuredMember): boolean {
  return other.rank < serving.rank || isSlow(serving);
}

/** A member in this browser never counts as slow, because it shares the guest's link. */
export function isSlow({ clusterTripMs, member }: MeasuredMember): boolean {
  return clusterTripMs >= CLEAR_MS && !member.isLocal;
}

/** The rank decides only among members that are about equally quick. */
export function isBetter(other: MeasuredMember, serving: MeasuredMember): boolean {
  if (other.member.isLocal) return true;
  if (other.admissionMs > SLOWER_FACTOR * serving.admissionMs + CLEAR_MS) return false;
  const gainMs = serving.clusterTripMs - other.clusterTripMs;
  return Math.abs(gainMs) >= CLEAR_MS ? gainMs > 0 : other.rank < serving.rank;
}
