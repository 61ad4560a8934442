import type { MemberId } from '../../../core/common/ids.ts';
import { electorates, isQuorum } from '../../../core/raft/configuration.ts';
import { storedConfigurations } from '../../../core/raft/state.ts';
import { createState } from '../../../node/replica/replica.ts';
import { differenceOf, haveDiverged, type CopyHistory } from './comparison.ts';
import type { CopyGuard } from './copy-guard.ts';
import type { LogCopy } from './log-copy.ts';
import { shortId } from './marks.ts';
import { copyOf, type ReadCopy, type StoredCopies } from './stored-copies.ts';

/**
 * Replaces a node's abandoned copy (its stored log and state) with one that its page has fetched from another node. The
 * fetched copy is stored as a new member, because the old member may have forgotten a vote or an entry. Two copies have
 * "parted" if Raft could not have produced both, as after a browser's profile was copied
 * (docs/decisions/copied-replicas.md).
 */
export class Adoption {
  readonly adopted: ReadCopy;
  #needed: readonly MemberId[] = [];
  readonly #peers: ReturnType<CopyGuard['peers']>;

  /** Call it before the node closes, because it reads the summaries of the node's peer links. */
  constructor(
    private readonly guard: CopyGuard,
    private readonly stored: StoredCopies,
    private readonly copy: LogCopy,
  ) {
    this.adopted = copyOf({ stored: copy, state: createState() });
    this.#peers = guard.peers();
  }

  /**
   * Stores the fetched copy as `newMember`, and only then replaces the node's own member, so that a crash never leaves
   * the browser without a replica. `newMember` is null for a stand-in, which has no tab to continue in.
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
        // If the old member is a needed voter, it still has its replica. Delete the new member to free space for a
        // retry.
        if (this.#needed.includes(own)) await stored.delete(newMember);
        throw error;
      }
    });
  }

  /**
   * Deletes an old member, whose lock the caller holds. If its vote is still needed, it gets the fetched copy instead.
   */
  async replace(member: MemberId, { term }: CopyHistory): Promise<void> {
    const { stored, copy } = this;
    if (!this.#needed.includes(member)) return stored.delete(member);
    // The member may have voted in this term. A vote for itself keeps it from granting another one.
    const hardState = { ...copy.hardState, term: Math.max(term, copy.hardState.term), votedFor: member };
    await stored.replace(member, { ...copy, hardState });
  }

  /**
   * The lost voters without which the adopted history could never elect a leader. They get the copy too, so that
   * stand-ins (extra workers that run closed members) can hand their votes over.
   *
   * A linked voter is lost if its copy is abandoned or has parted from the adopted one. Any other voter is lost if it
   * is among the `members` of this browser, or has elected a leader that only the abandoned history has.
   */
  neededVoters(members: readonly MemberId[]): MemberId[] {
    const { own } = this.guard;
    // A mark is a leader's first entry, and lists the voters that elected it. The marks differ from `index` on.
    const { index } = differenceOf(own, this.adopted.history);
    const electors = this.#isOtherSide(own)
      ? own.marks.flatMap((mark) => (mark.index < index ? [] : mark.voters))
      : [];
    const isLost = (id: MemberId): boolean => {
      const runs = this.#peers.filter(({ member }) => member === id);
      if (runs.length === 0) return members.includes(id) || electors.includes(shortId(id));
      return runs.every(({ summary }) => summary.isAbandoned || this.#isOtherSide(summary));
    };
    // The last configuration may be uncommitted, so the one before counts too. A joint one has two sets of voters.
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
