import type { MemberId } from '../../core/common/ids.ts';
import { settledVoters } from '../../core/raft/membership.ts';
import { isCaughtUp, silentTicks } from '../../core/raft/server-placement.ts';
import { configurationInForce, type Leadership, type Raft } from '../../core/raft/state.ts';
import { nextStep, wantedVoters, type PlacedMember } from '../../core/session/placement.ts';
import type { Scheduler } from '../common/scheduler.ts';
import type { SimNode } from './node.ts';

const REVIEW_MS = 100;
const STEP_TIMEOUT_MS = 2000;

/** The effect of tabs that open and close: the room wants this many voters, and one member may give up its vote. */
export interface VoteMove {
  readonly voters: number;
  readonly yielding: MemberId | null;
}

/**
 * In a room, the core moves votes only on request. This class makes those requests by the product's placement rules. It
 * replaces `VotePlacer`, which needs the announcements of pages. Each node counts as a separate browser.
 */
export class RoomVotes {
  #move: VoteMove | null = null;

  constructor(
    private readonly scheduler: Scheduler,
    private readonly nodes: () => readonly SimNode[],
  ) {
    this.#reviewLater();
  }

  /**
   * Starts a vote move. Returns a function that restores the usual placement, unless another move has started by then.
   */
  move(move: VoteMove): () => void {
    this.#move = move;
    this.#review();
    return () => {
      if (this.#move === move) this.#move = null;
    };
  }

  #reviewLater(): void {
    this.scheduler.at(this.scheduler.now + REVIEW_MS, () => {
      this.#review();
      this.#reviewLater();
    });
  }

  #review(): void {
    for (const { raft, driver, process, isUp } of this.nodes()) {
      if (raft.leadership === null || !isUp || process.isFrozen) continue;
      if (settledVoters(raft) === null || raft.transfer !== null) continue;
      const members = this.#membersOf(raft, raft.leadership);
      const quorum = this.#move === null ? 'fixed' : 'dynamic';
      const voters = this.#move?.voters ?? raft.options.targetVoters;
      const step = nextStep(members, wantedVoters(members, { quorum, voters }));
      if (step !== null) driver.request(step, STEP_TIMEOUT_MS, () => undefined);
    }
  }

  /** The leader comes first, so that it keeps its vote unless it yields. */
  #membersOf(raft: Raft, leadership: Leadership): PlacedMember[] {
    const members = configurationInForce(raft).configuration.members.map(({ id, kind }): PlacedMember => ({
      id,
      isVoter: kind === 'voter',
      isLeader: id === raft.id,
      browser: id,
      attendance: this.#attendanceOf(id, raft, leadership),
      wish: id === this.#move?.yielding ? 'yield' : 'stay',
      isCaughtUp: id === raft.id || isCaughtUp(raft, leadership, id),
      isSteady: true,
      isKeeper: false,
    }));
    return members.sort((a, b) => Number(b.isLeader) - Number(a.isLeader));
  }

  /** A wiped member counts as gone immediately. Giving it a vote could lose the quorum permanently. */
  #attendanceOf(id: MemberId, raft: Raft, leadership: Leadership): PlacedMember['attendance'] {
    const silent = silentTicks(leadership, id, raft.ticks);
    const isWiped = this.nodes().every((node) => node.id !== id);
    if (isWiped || silent > (raft.options.replaceVoterTicks ?? Infinity)) return 'gone';
    return silent > raft.election.timeoutRange[0] ? 'quiet' : 'here';
  }
}
