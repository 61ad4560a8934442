import { isBehind, type Fingerprint } from '../contract/fingerprint.ts';
import type { Base } from './lineage.ts';

/**
 * The map size at which entries for absent pages are evicted. They are kept until then, because a page that reconnects
 * to the signaling room does not repeat its announcement.
 */
const MAX_KEPT = 100;

/** A cluster that is related to this one through `startAnew()`, and currently has a quorum. */
export interface OpenSide {
  readonly secret: string;
  readonly base: Base | null;
  /** The number of `startAnew()` calls in this side's ancestry. */
  readonly generation: number;
  /** A summary of the side's data, for comparing writes. Undefined if it has no quorum, or has sent none. */
  readonly fingerprint?: Fingerprint | undefined;
  /**
   * True if the side announces itself as this cluster's successor, meaning that tabs have moved there from this one.
   */
  readonly isSuccessor: boolean;
}

/**
 * The clusters that are related to this one through `startAnew()`, and have a quorum now. Each makes itself known
 * through announcers: pages that enter a signaling room, send one message, and stay for as long as their tab has a
 * quorum.
 */
export class OpenSides {
  /** The announced clusters, keyed by the id of the page that announced each. */
  readonly #sides = new Map<string, { readonly side: OpenSide; readonly isOpen: () => boolean }>();

  /**
   * Records the cluster that `page` has announced. `isOpen` tells whether that announcer is still there. It is a
   * callback because an announcer may drop out of the signaling room and return without a new message.
   */
  add(page: string, side: OpenSide, isOpen: () => boolean): void {
    if (this.#sides.size >= MAX_KEPT)
      for (const [known, each] of this.#sides) if (!each.isOpen()) this.#sides.delete(known);
    this.#sides.set(page, { side, isOpen });
  }

  /**
   * The open sides, one per cluster. If several pages announced the same cluster, the latest announcement is used,
   * except that `isSuccessor` is true if any of them set it.
   */
  get all(): OpenSide[] {
    const clusters = new Map<string, OpenSide>();
    for (const { side, isOpen } of this.#sides.values()) {
      if (!isOpen()) continue;
      const earlier = clusters.get(side.secret);
      const { isSuccessor, base } = earlier?.isSuccessor === true ? earlier : side;
      clusters.set(side.secret, { ...side, isSuccessor, base });
    }
    return [...clusters.values()];
  }
}

/**
 * Chooses the side of a fork that the others should join, with the same result in every tab. Sides that are merely
 * behind another side are excluded, and `compareSides` ranks the rest. If any side has no fingerprint, none is
 * excluded.
 */
export function survivorOf(sides: readonly OpenSide[]): OpenSide | undefined {
  const ranked = sides.toSorted((one, other) => compareSides(other, one));
  const fingerprints = ranked.flatMap(({ fingerprint }) => fingerprint ?? []);
  if (fingerprints.length < ranked.length) return ranked[0];
  return (
    ranked[fingerprints.findIndex((one) => !fingerprints.some((other) => isBehind(one, other)))] ?? ranked[0]
  );
}

/** Positive if `one` ranks higher. Sides are ranked by generation, with the secret as a tiebreaker. */
function compareSides(one: OpenSide, other: OpenSide): number {
  return one.generation - other.generation || (one.secret > other.secret ? 1 : -1);
}
