import type { MemberId } from '../../core/common/ids.ts';
import type { SimNode } from '../nodes/node.ts';
import type { InvariantName } from '../common/invariant-names.ts';

/** Checks that an observer gets only entries that a member has committed (docs/decisions/membership.md). */
export class ObserverInvariants {
  /** The highest commit index of any member. */
  #committed = 0;

  /** The parent of each observer. */
  readonly #parents = new Map<MemberId, MemberId | null>();

  constructor(
    private readonly violate: (invariant: InvariantName, detail: string) => void,
    private readonly onParent: () => void,
  ) {}

  onTurn({ id, raft }: SimNode): void {
    const parent = raft.observers.parent?.id ?? null;
    if (parent !== null && parent !== this.#parents.get(id)) this.onParent();
    this.#parents.set(id, parent);
    if (raft.observers.parent === null) this.#committed = Math.max(this.#committed, raft.commitIndex);
    else if (raft.commitIndex > this.#committed)
      this.violate(
        'observers have committed entries only',
        `${id} has committed entry ${raft.commitIndex}, but the members have committed only up to ${this.#committed}`,
      );
  }
}
