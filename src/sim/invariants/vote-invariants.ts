import type { MemberId } from '../../core/common/ids.ts';
import type { RaftMessage } from '../../core/raft/message.ts';
import type { SimNode } from '../nodes/node.ts';
import type { InvariantName } from '../common/invariant-names.ts';

/** Checks the votes and terms in every message, also in those that get lost. */
export class VoteInvariants {
  /** The vote of each voter in each term of the run (§5.2). */
  readonly #votes = new Map<string, MemberId>();

  constructor(
    private readonly nodeOf: (id: MemberId) => SimNode | undefined,
    private readonly violate: (invariant: InvariantName, detail: string, about: { term: number }) => void,
  ) {}

  /** One vote per term (§5.2), including votes in lost messages. A candidate votes for itself. */
  onSend(message: RaftMessage): void {
    this.#checkVoteStored(message);
    if (message.type === 'voteRequest') this.#onVote(message.from, message.from, message.term);
    if (message.type === 'voteResponse' && message.granted)
      this.#onVote(message.from, message.to, message.term);
  }

  /** Figure 2: a server stores its term and its vote before it sends anything that depends on them. */
  #checkVoteStored(message: RaftMessage): void {
    const { type, from, term } = message;
    // Skip pre-votes, which carry a future term that need not be stored.
    if (type === 'preVoteRequest' || type === 'preVoteResponse') return;
    const stored = this.nodeOf(from)?.disk.image.hardState ?? { term: 0, votedFor: null };
    const vote =
      type === 'voteRequest' ? from : type === 'voteResponse' && message.granted ? message.to : null;
    const isVoteStored = vote === null || stored.term > term || stored.votedFor === vote;
    if (stored.term >= term && isVoteStored) return;
    const what = isVoteStored ? 'its term' : 'its vote';
    this.violate('a vote is durable', `${from} sends a ${type} of term ${term} before ${what} is durable`, {
      term,
    });
  }

  #onVote(voter: MemberId, candidate: MemberId, term: number): void {
    const key = `${voter}/${term}`;
    const chosen = this.#votes.get(key);
    if (chosen === undefined) this.#votes.set(key, candidate);
    else if (chosen !== candidate)
      this.violate('one vote a term', `${voter} votes for ${chosen} and for ${candidate} in term ${term}`, {
        term,
      });
  }
}
