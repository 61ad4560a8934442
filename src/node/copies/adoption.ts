import type { MemberId } from '../../core/common/ids.ts';
import { electorates, isQuorum } from '../../core/raft/configuration.ts';
import { storedConfigurations } from '../../core/raft/state.ts';
import { differenceOf, haveParted, type CopyHistory } from './comparison.ts';
import type { CopyGuard } from './copy-guard.ts';
import type { LogCopy } from './log-copy.ts';
import { shortId } from './marks.ts';
import { historyOf, type StoredCopies } from './stored-copies.ts';

/** Replaces the copy that a node has given up by that of another node (docs/decisions/0073). */
export class Adoption {
  readonly #history: CopyHistory;
  readonly #peers: ReturnType<CopyGuard['peers']>;

  /** The node must still have its links. */
  constructor(
    private readonly guard: CopyGuard,
    private readonly stored: StoredCopies,
    private readonly copy: LogCopy,
  ) {
    this.#history = historyOf(copy, []);
    this.#peers = guard.peers();
  }

  /** The node must have released its storage, but not its lock. `newMember` gets the copy before anything is deleted. */
  async replace(self: MemberId, newMember: MemberId | null): Promise<void> {
    const { guard, stored, copy } = this;
    const needed = this.neededVoters(await stored.list());
    const replace = async (member: MemberId, { term }: CopyHistory): Promise<void> => {
      await stored.delete(member);
      // It may have voted in this term.
      const hardState = { ...copy.hardState, term: Math.max(term, copy.hardState.term), votedFor: member };
      if (needed.includes(member)) await stored.create(member, { ...copy, hardState });
    };
    if (newMember !== null) await stored.ifClosed(newMember, () => stored.create(newMember, copy));
    await replace(self, guard.own);
    // A closed copy of the side that the user has left would bring the fork back.
    if (guard.wasRejectedByUser) await stored.forEachParted(this.#history, guard.own.marks, replace);
  }

  /**
   * The lost voters without which the adopted history could never elect a leader. They get the copy too, so that stand-ins
   * can hand their votes over. All `members` of this browser count as lost, and so do those that have elected a leader of
   * the history that is given up.
   */
  neededVoters(members: readonly MemberId[]): MemberId[] {
    const { own } = this.guard;
    const { index } = differenceOf(own, this.#history);
    const electors = this.#isOtherSide(own)
      ? own.marks.flatMap((mark) => (mark.index < index ? [] : mark.voters))
      : [];
    const isLost = (id: MemberId): boolean => {
      const runs = this.#peers.filter(({ member }) => member === id);
      if (runs.length === 0) return members.includes(id) || electors.includes(shortId(id));
      return runs.every(({ summary }) => summary.isAbandoned || this.#isOtherSide(summary));
    };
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
