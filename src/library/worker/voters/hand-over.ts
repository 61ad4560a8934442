import type { MemberId } from '../../../core/common/ids.ts';
import type { Member } from '../../../core/raft/log-entry.ts';
import { allMembers, electorates, isQuorum, isVoter } from '../../../core/raft/configuration.ts';
import type { LeaveResult } from '../../contract/room-contract.ts';
import { nextStep, wantedVoters } from './placement.ts';
import { configurationInForce } from '../../../core/raft/state.ts';
import { sleep } from '../../../shared/base/clock.ts';
import { placesVotes, type PlacerDeps, type VotePlacer } from './vote-placer.ts';

const POLL_MS = 10;
/** The delay before retrying a removal, which the leader rejects while another change is in progress. */
const RETRY_MS = 100;

/**
 * Keeps a departing tab's node running until the leader has moved its vote, so that the others keep their quorum. The
 * tab has already announced its intent: to `yield` (it closes, and stays a member) or to `leave` (it ends its
 * membership).
 */
export class HandOver {
  constructor(
    private readonly deps: PlacerDeps,
    private readonly placer: Pick<VotePlacer, 'members'>,
  ) {}

  /**
   * Call it before the tab closes or stops its node. Resolves once staying longer would not move this member's vote or
   * leadership, or after `timeoutMs`, even if nothing has moved.
   */
  async yield(timeoutMs: number): Promise<void> {
    const { raft, clock, request } = this.deps;
    const deadline = clock.now() + timeoutMs;
    // The leader may be promoting this member while its departure intent is in flight. A round trip later, the log
    // shows that. The read serves only as that round trip, and leaves most of the time for the hand-over.
    if (raft.leader !== null && raft.leadership === null)
      await new Promise((resolve) => request({ kind: 'read' }, timeoutMs / 4, resolve));
    while (this.#hasSomethingToHandOver() && clock.now() < deadline) await sleep(clock, POLL_MS);
  }

  /**
   * Waits until the leader has moved this member's vote, and then requests its removal until that succeeds or times
   * out. The last member is not removed.
   */
  async leave(timeoutMs: number): Promise<LeaveResult> {
    const { raft, clock, keepers } = this.deps;
    const deadline = clock.now() + timeoutMs;
    let result: LeaveResult = 'failed';
    while (!raft.membership.isRemoved && clock.now() < deadline) {
      const { configuration } = configurationInForce(raft);
      if (this.#isLast()) {
        await this.#awaitPongs();
        return 'alone';
      }
      if (raft.observers.parent !== null) return 'removed'; // This tab only observes, and is no member.
      const hasVote = isVoter(configuration, raft.id);
      // Take this browser's closed members off the list of keepers first. Keepers are browsers that stay open and hold
      // all votes. Once this member is removed, no tab knows that its browser has left.
      const { listsStaleCopy } = keepers;
      if (listsStaleCopy) keepers.store();
      // A leader of an earlier release moves a vote only if it is asked to remove the voter.
      const mayRequestRemoval =
        raft.leader !== null && !listsStaleCopy && (!hasVote || !placesVotes(raft, raft.leader));
      if (mayRequestRemoval) {
        const outcome = await this.#requestRemoval(deadline);
        // A voter keeps running until it is removed, because a joint configuration may still need its vote.
        if (outcome === 'ok' && !hasVote) return 'removed';
        if (outcome !== 'failed') result = 'unknown';
      }
      await sleep(clock, mayRequestRemoval ? RETRY_MS : POLL_MS);
    }
    return raft.membership.isRemoved ? 'removed' : result;
  }

  /**
   * The last member calls this before it closes. As leader, it may just have removed other leaving tabs, and sent each
   * a notice of that. Its page's goodbye takes another channel, and could overtake the notice. A ping follows the
   * notice on the same peer link, so this waits until each reachable peer has answered one, has disconnected or has
   * timed out.
   */
  async #awaitPongs(): Promise<void> {
    const { raft, clock, pinger } = this.deps;
    const timeoutMs = raft.election.timeoutRange[0] * raft.options.tickMs;
    const awaited = new Set(raft.membership.linked.filter((id) => pinger.isReachable(id)));
    for (const id of awaited) void pinger.ping(id, timeoutMs).then(() => awaited.delete(id));
    while (raft.membership.linked.some((id) => awaited.has(id))) await sleep(clock, POLL_MS);
  }

  /**
   * Asks the leader once to remove this member, and resolves with the outcome. It waits at most an election timeout,
   * because the leader may be gone and only the caller retries. A notice of the removal that precedes the response
   * counts as `ok`.
   */
  async #requestRemoval(deadline: number): Promise<string> {
    const { raft, clock, request } = this.deps;
    const timeoutMs = Math.min(deadline - clock.now(), raft.election.timeoutRange[0] * raft.options.tickMs);
    const outcomes: string[] = [];
    request({ kind: 'change', changes: [{ kind: 'remove', id: raft.id }] }, timeoutMs, ({ outcome }) => {
      outcomes.push(outcome);
    });
    while (outcomes.length === 0 && !raft.membership.isRemoved) await sleep(clock, POLL_MS);
    return outcomes[0] ?? 'ok';
  }

  /**
   * Whether this is the last member, which must keep the cluster's data instead of being removed. An unreachable
   * learner cannot take over. It is not counted (`isExcused`) if it is of this browser, or if another tab has recently
   * announced that it leaves too. The result is false during a joint configuration, and while another leaving tab is
   * linked and reachable: that tab may not have heard of its removal.
   */
  #isLast(): boolean {
    const { raft, roster, pinger } = this.deps;
    const { configuration } = configurationInForce(raft);
    const others = allMembers(configuration).filter(({ id }) => id !== raft.id);
    const isExcused = ({ id, kind }: Member): boolean =>
      kind === 'learner' &&
      !pinger.isReachable(id) &&
      (roster.hasSeenRecentLeave || roster.browserOf(id) === roster.browserOf(raft.id));
    const isLeaving = (id: MemberId): boolean => roster.intentOf(id) === 'leave' && pinger.isReachable(id);
    return (
      configuration.outgoing === null && others.every(isExcused) && !raft.membership.linked.some(isLeaving)
    );
  }

  /**
   * Whether a change is in progress, or the leader is expected to move this member's vote or leadership. False if
   * waiting is useless: no quorum is reachable, or the leader's release does not place votes.
   */
  #hasSomethingToHandOver(): boolean {
    const { raft, pinger } = this.deps;
    const { index, configuration } = configurationInForce(raft);
    const reaches = (id: MemberId): boolean => id === raft.id || pinger.isReachable(id);
    if (!isQuorum(electorates(configuration), reaches)) return false;
    if (raft.leader !== null && !placesVotes(raft, raft.leader)) return false;
    if (raft.transfer !== null || configuration.outgoing !== null || index > raft.commitIndex) return true;
    if (!isVoter(configuration, raft.id)) return false;
    // Count each reachable member as caught up, because a follower or a new leader does not know who is.
    const members = this.placer.members(null);
    const wanted = wantedVoters(members, this.deps.policy());
    if (!wanted.some(({ id }) => id === raft.id)) return true;
    // This member keeps its vote. As leader, it still stays for its next step, such as the transfer of its leadership.
    return raft.leadership !== null && nextStep(members, wanted) !== null;
  }
}
