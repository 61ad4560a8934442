import type { MemberId } from '../../../../core/common/ids.ts';
import { electorates, isQuorum } from '../../../../core/raft/configuration.ts';
import { storedConfigurations } from '../../../../core/raft/state.ts';
import { createState } from '../../../../node/replica/replica.ts';
import { differenceOf, haveDiverged, type CopyHistory } from './comparison.ts';
import type { CopyGuard } from './copy-guard.ts';
import type { LogCopy } from './log-copy.ts';
import { shortId } from './marks.ts';
import { copyOf, type ReadCopy, type StoredCopies } from './stored-copies.ts';

/**
 * Replaces a node's abandoned copy (its stored log and state) with one that its page has fetched from another node. The
 * fetched copy is stored under a new member id, because the old member may have lost a vote or an entry that others
 * rely on. This can happen when a browser profile is copied or reverted (docs/decisions/recovery.md).
 *
 * A new member that started empty instead could join the wrong side, or be left without data if the other tab closed.
 */
export class Adoption {
  readonly adopted: ReadCopy;
  #needed: readonly MemberId[] = [];
  readonly #peers: ReturnType<CopyGuard['peers']>;

  /** Create the instance before closing the node, because closing discards the peer summaries that are read here. */
  constructor(
    private readonly guard: CopyGuard,
    private readonly stored: StoredCopies,
    private readonly copy: LogCopy,
  ) {
    this.adopted = copyOf({ stored: copy, state: createState() });
    this.#peers = guard.peers();
  }

  /**
   * Stores the fetched copy as `newMember`, and only then deletes or overwrites the old member `own`, so that a crash
   * never leaves the browser without a replica. `newMember` is null for a stand-in, because no tab would run a new
   * member.
   *
   * The browser briefly needs space for two replicas, or for three while a needed voter is overwritten.
   */
  async replaceOwn(own: MemberId, newMember: MemberId | null): Promise<void> {
    const { stored, copy, guard } = this;
    this.#needed = this.neededVoters(await stored.list());
    if (newMember === null) return this.replace(own, guard.own);
    // `ifClosed` is called only to hold the member's lock. No worker runs the new member yet.
    await stored.ifClosed(newMember, async () => {
      await stored.create(newMember, copy);
      try {
        await this.replace(own, guard.own);
      } catch (error) {
        // A needed voter is overwritten atomically, so its replica has survived the error. The new member can therefore
        // be deleted, which frees space for a retry.
        if (this.#needed.includes(own)) await stored.delete(newMember);
        throw error;
      }
    });
  }

  /**
   * Deletes an old member or, if the cluster still needs its vote, overwrites its replica with the fetched copy. The
   * caller must hold the member's lock.
   */
  async replace(member: MemberId, { term }: CopyHistory): Promise<void> {
    const { stored, copy } = this;
    if (!this.#needed.includes(member)) return stored.delete(member);
    // The member may already have voted in this term. Record a vote for itself, so that it cannot vote again.
    const hardState = { ...copy.hardState, term: Math.max(term, copy.hardState.term), votedFor: member };
    await stored.replace(member, { ...copy, hardState });
  }

  /**
   * Returns the lost voters that the adopted history needs in order to elect a leader. `replace` gives them the fetched
   * copy instead of deleting them, so that stand-ins can run them and hand over their votes.
   *
   * A connected voter counts as lost if its copy is abandoned or has diverged from the adopted one. An unconnected
   * voter counts as lost if it is one of this browser's `members`, or voted for a leader that appears only in the
   * abandoned history.
   */
  neededVoters(members: readonly MemberId[]): MemberId[] {
    const { own } = this.guard;
    // Collect the voters that elected a leader after the histories diverged at `index`. Each leader's mark lists them.
    const { index } = differenceOf(own, this.adopted.history);
    const electors = this.#isOtherSide(own)
      ? own.marks.flatMap((mark) => (mark.index < index ? [] : mark.voters))
      : [];
    const isLost = (id: MemberId): boolean => {
      const runs = this.#peers.filter(({ member }) => member === id);
      if (runs.length === 0) return members.includes(id) || electors.includes(shortId(id));
      return runs.every(({ summary }) => summary.isAbandoned || this.#isOtherSide(summary));
    };
    // Check the last two configurations, because the last one may be uncommitted. Return the lost voters of every voter
    // set that has no majority without them.
    return storedConfigurations(this.copy)
      .slice(-2)
      .flatMap(({ configuration }) => electorates(configuration))
      .filter((voters) => !isQuorum([voters], (id) => !isLost(id)))
      .flatMap((voters) => voters.filter(isLost));
  }

  #isOtherSide(history: CopyHistory): boolean {
    return haveDiverged(history, this.adopted.history, differenceOf(history, this.adopted.history));
  }
}
