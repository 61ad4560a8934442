import type { Base } from './lineage.ts';

/** An announcer that wakes up does not repeat its message. So absent ones are forgotten only once the map has this size. */
const MAX_KEPT = 100;

/** Another cluster that has this one's data and a quorum. */
export interface OpenSide {
  /** Null: its tabs run release 0.5.0 or older, and have not named it. */
  readonly secret: string | null;
  readonly base: Base | null;
  /** How often its data was started anew. Undefined: its tabs run release 0.5.0 or older. */
  readonly generation?: number | undefined;
  /** It announces itself as this cluster's successor: some of this cluster's tabs have moved there. */
  readonly isSuccessor: boolean;
}

/**
 * The clusters that are related to this one through `startAnew()`, and have a quorum now. Each makes itself known through
 * announcers: pages that enter a signaling room, send one message, and stay for as long as their tab has a quorum.
 */
export class OpenSides {
  /** By the announcer's page. */
  readonly #sides = new Map<string, { readonly side: OpenSide; readonly isOpen: () => boolean }>();

  /**
   * Records the cluster that `page` has announced. `isOpen` tells whether that announcer is still there. It is a callback
   * because an announcer may drop out of the signaling room and return without a new message.
   */
  add(page: string, side: OpenSide, isOpen: () => boolean): void {
    if (this.#sides.size >= MAX_KEPT)
      for (const [known, each] of this.#sides) if (!each.isOpen()) this.#sides.delete(known);
    this.#sides.set(page, { side, isOpen });
  }

  get all(): OpenSide[] {
    return [...this.#sides.values()].flatMap(({ side, isOpen }) => (isOpen() ? side : []));
  }

  /**
   * Whether an open successor began with a copy (its `base`) that had this revision. An unknown base counts as having it.
   * Guests are sent on to a successor only if it has the revision of their invitation.
   */
  hasRevision(revision: number): boolean {
    return this.all.some(({ isSuccessor, base }) => isSuccessor && revision <= (base?.lastIndex ?? Infinity));
  }
}

/**
 * Positive if the tabs of `other` should move to `one`. Every tab finds the same order, so exactly one side of a fork
 * stays: the higher generation, and then the higher secret. If a generation is unknown, the successor stays. Of two
 * announcements of one cluster, that as a successor ranks higher.
 */
export function compareSides(one: OpenSide, other: OpenSide): number {
  if (one.generation === undefined || other.generation === undefined || one.secret === other.secret)
    return Number(one.isSuccessor) - Number(other.isSuccessor);
  return one.generation - other.generation || ((one.secret ?? '') > (other.secret ?? '') ? 1 : -1);
}
