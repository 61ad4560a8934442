import type { MemberId } from '../../core/common/ids.ts';
import { electorates } from '../../core/raft/configuration.ts';
import { configurationInForce } from '../../core/raft/state.ts';
import type { Scheduler } from '../common/scheduler.ts';
import type { SimNode } from './node.ts';

/** How long pages take to connect after a learner has become a voter. */
const REVIEW_MS = 1000;

export interface VoterLinksDeps {
  readonly scheduler: Scheduler;
  nodes(): readonly SimNode[];
  /** Called when the links change. */
  onChange(): void;
}

/** Links the nodes of a large cluster as their pages do: only voters are linked to all nodes (docs/decisions/membership.md). */
export class VoterLinks {
  #voters: ReadonlySet<MemberId> = new Set();

  constructor(private readonly deps: VoterLinksDeps) {}

  areLinked(one: MemberId, other: MemberId): boolean {
    return this.#voters.has(one) || this.#voters.has(other);
  }

  /** Polls the voters, and updates the links. */
  review(): void {
    const { scheduler } = this.deps;
    const known = this.deps.nodes().map(({ raft }) => configurationInForce(raft).configuration);
    const voters = new Set(known.flatMap((configuration) => electorates(configuration).flat()));
    const isNews = voters.size !== this.#voters.size || [...voters].some((id) => !this.#voters.has(id));
    this.#voters = voters;
    if (isNews) this.deps.onChange();
    scheduler.at(scheduler.now + REVIEW_MS, () => this.review());
  }
}
