import { isBehind, type Fingerprint } from '../contract/fingerprint.ts';
import type { Base } from './lineage.ts';

/**
 * Absent announcers are evicted only once the map reaches this size, because one that returns does not announce again.
 */
const MAX_KEPT = 100;

/** Another cluster that has this one's data and a quorum. */
export interface OpenSide {
  /** Null: its tabs run release 0.5.0 or older, and have not named it. */
  readonly secret: string | null;
  readonly base: Base | null;
  /** The number of `startAnew()` calls in this side's ancestry. Undefined if its tabs run 0.5.0 or older. */
  readonly generation?: number | undefined;
  /** Undefined: one of its tabs runs release 0.6.0 or older. */
  readonly fingerprint?: Fingerprint | undefined;
  /** The side announces itself as this cluster's successor: some of this cluster's tabs have moved there. */
  readonly isSuccessor: boolean;
}

/**
 * The clusters that are related to this one through `startAnew()`, and have a quorum now. Each makes itself known
 * through announcers: pages that enter a signaling room, send one message, and stay for as long as their tab has a
 * quorum.
 */
export class OpenSides {
  /** Keyed by the announcer's page. */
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
   * The open sides, one per cluster. Each uses its latest announcement, but is a successor if any announcement says so.
   */
  get all(): OpenSide[] {
    const clusters = new Map<string, OpenSide>();
    for (const [page, { side, isOpen }] of this.#sides) {
      if (!isOpen()) continue;
      const earlier = clusters.get(side.secret ?? page);
      const { isSuccessor, base } = earlier?.isSuccessor === true ? earlier : side;
      clusters.set(side.secret ?? page, { ...side, isSuccessor, base });
    }
    return [...clusters.values()];
  }
}

/**
 * Chooses the side that the others should join. Every tab gets the same result: the highest by `compareSides` among
 * those that are not behind another side. If any side runs 0.6.0 or older, only `compareSides` is used, as in those
 * releases.
 */
export function survivorOf(sides: readonly OpenSide[]): OpenSide | undefined {
  const ranked = sides.toSorted((one, other) => compareSides(other, one));
  const fingerprints = ranked.flatMap(({ fingerprint }) => fingerprint ?? []);
  if (fingerprints.length < ranked.length) return ranked[0];
  return (
    ranked[fingerprints.findIndex((one) => !fingerprints.some((other) => isBehind(one, other)))] ?? ranked[0]
  );
}

/**
 * Positive if `one` has the higher generation, or else the higher secret. If a generation is unknown, a successor ranks
 * higher.
 */
function compareSides(one: OpenSide, other: OpenSide): number {
  if (one.generation === undefined || other.generation === undefined)
    return Number(one.isSuccessor) - Number(other.isSuccessor);
  return one.generation - other.generation || ((one.secret ?? '') > (other.secret ?? '') ? 1 : -1);
}
