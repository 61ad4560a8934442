import type { MemberId } from '../../core/common/ids.ts';
import { electorates, isQuorum } from '../../core/raft/configuration.ts';
import { storedConfigurations } from '../../core/raft/state.ts';
import { differenceOf, haveParted, type CopyHistory } from './comparison.ts';
import type { CopyGuard } from './copy-guard.ts';
import type { LogCopy } from './log-copy.ts';
import { shortId } from './marks.ts';
import { historyOf, type StoredCopies } from './stored-copies.ts';

/**
 * Replaces a node's abandoned copy (its stored log and state) with one that its page has fetched from another node. The
 * fetched copy is stored as a new member, because the old member may have forgotten a vote or an entry. Two copies have
 * "parted" if Raft could not have produced both, as after a browser's profile was copied (docs/decisions/0073).
 */
export class Adoption {
  /** The history of the fetched copy. */
  readonly #history: CopyHistory;
  readonly #peers: ReturnType<CopyGuard['peers']>;

  /** Call it before the node closes, because it reads the summaries of the node's peer links. */
  constructor(
    private readonly guard: CopyGuard,
    private readonly stored: StoredCopies,
    private readonly copy: LogCopy,
  ) {
    this.#history = historyOf(copy, []);
    this.#peers = guard.peers();
  }

  /**
   * Stores the fetched copy as `newMember`, if given, and only then deletes the old member `self`. An old member whose
   * vote is still needed is stored again, with the fetched copy. The node must have released its storage, but not its
   * lock. `newMember` is null for a stand-in (an extra worker that runs a closed member), which has no tab to continue
   * in.
   */
  async replace(self: MemberId, newMember: MemberId | null): Promise<void> {
    const { guard, stored, copy } = this;
    const needed = this.neededVoters(await stored.list());
    const replace = async (member: MemberId, { term }: CopyHistory): Promise<void> => {
      await stored.delete(member);
      // The member may have voted in this term. A vote for itself keeps it from granting another one.
      const hardState = { ...copy.hardState, term: Math.max(term, copy.hardState.term), votedFor: member };
      if (needed.includes(member)) await stored.create(member, { ...copy, hardState });
    };
    // `ifClosed` is called only to hold the member's lock. No worker runs the new member yet.
    if (newMember !== null) await stored.ifClosed(newMember, () => stored.create(newMember, copy));
    await replace(self, guard.own);
    // A closed copy (one that no worker runs) of the side that the user has left would bring the fork back. A snapshot
    // that is too large to read is assumed to have this node's leaders (`marks`).
    if (guard.wasRejectedByUser) await stored.forEachParted(this.#history, guard.own.marks, replace);
  }

  /**
   * The lost voters without which the adopted history could never elect a leader. They get the copy too, so that
   * stand-ins (extra workers that run closed members) can hand their votes over.
   *
   * A linked voter is lost if its copy is abandoned or has parted from the adopted one. Any other voter is lost if it is
   * among the `members` of this browser, or has elected a leader that only the abandoned history has.
   */
  neededVoters(members: readonly MemberId[]): MemberId[] {
    const { own } = this.guard;
    // A mark is a leader's first entry, and lists the voters that elected it. The marks differ from `index` on.
    const { index } = differenceOf(own, this.#history);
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
    return haveParted(history, this.#history, differenceOf(history, this.#history));
  }
}
