import type { PageMesh } from '../supervisor/platform.ts';
import type { Base } from './lineage.ts';

/**
 * The successors that have a quorum now. A `SuccessorAnnouncer` sends its message once, and stays in this cluster's
 * signaling room for as long as its tab has a quorum.
 */
export class LiveSuccessors {
  /** By the announcer's page. Null: it does not know the base. */
  readonly #bases = new Map<string, Base | null>();

  constructor(private readonly mesh: Pick<PageMesh, 'isPresent'>) {}

  add(page: string, base: Base | null): void {
    for (const known of this.#bases.keys()) if (!this.mesh.isPresent(known)) this.#bases.delete(known);
    this.#bases.set(page, base);
  }

  /** Whether one of them began with a copy that had this revision. */
  hasRevision(revision: number): boolean {
    return [...this.#bases].some(
      ([page, base]) => this.mesh.isPresent(page) && revision <= (base?.lastIndex ?? Infinity),
    );
  }
}
