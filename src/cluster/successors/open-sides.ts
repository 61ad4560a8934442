import type { Base } from './lineage.ts';

/** An announcer that wakes up does not repeat its message. So those that have gone are kept, up to this number. */
const MAX_KEPT = 100;

/** Another cluster that has this one's data and a quorum. */
export interface OpenSide {
  /** Null: its tabs run release 0.5.0 or older, and have not named it. */
  readonly secret: string | null;
  readonly base: Base | null;
  /** How often its data was started anew. Undefined: its tabs run release 0.5.0 or older. */
  readonly generation?: number | undefined;
  /** It calls this cluster's tabs, because some of them have moved there. */
  readonly isSuccessor: boolean;
}

/**
 * The other clusters that have a quorum now. A `SuccessorAnnouncer` sends its message once, and stays in the signaling
 * room for as long as its tab has a quorum.
 */
export class OpenSides {
  /** By the announcer's page. */
  readonly #sides = new Map<string, { readonly side: OpenSide; readonly isOpen: () => boolean }>();

  add(page: string, side: OpenSide, isOpen: () => boolean): void {
    if (this.#sides.size >= MAX_KEPT)
      for (const [known, each] of this.#sides) if (!each.isOpen()) this.#sides.delete(known);
    this.#sides.set(page, { side, isOpen });
  }

  get all(): OpenSide[] {
    return [...this.#sides.values()].flatMap(({ side, isOpen }) => (isOpen() ? side : []));
  }

  /** Whether a successor began with a copy that had this revision. */
  hasRevision(revision: number): boolean {
    return this.all.some(({ isSuccessor, base }) => isSuccessor && revision <= (base?.lastIndex ?? Infinity));
  }
}

/**
 * Positive if the tabs of `other` should move to `one`. Every tab finds the same order, so exactly one side of a fork
 * stays: the latest successor, and of two such the one with the higher secret.
 */
export function compareSides(one: OpenSide, other: OpenSide): number {
  if (one.generation === undefined || other.generation === undefined || one.secret === other.secret)
    return Number(one.isSuccessor) - Number(other.isSuccessor);
  return one.generation - other.generation || ((one.secret ?? '') > (other.secret ?? '') ? 1 : -1);
}
