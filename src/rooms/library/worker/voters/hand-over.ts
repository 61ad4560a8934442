import type { MemberId } from '../../../../core/common/ids.ts';
import type { Member } from '../../../../core/raft/log-entry.ts';
import { allMembers, electorates, isQuorum, isVoter } from '../../../../core/raft/configuration.ts';
import type { LeaveResult } from '../../contract/room-contract.ts';
import { nextStep, wantedVoters, type PlacedMember } from '../../../../core/session/placement.ts';
import { configurationInForce } from '../../../../core/raft/state.ts';
import { sleep } from '../../../../shared/base/clock.ts';
import { leftMsOf, type SlidingDeadline } from '../../../../shared/base/deadline.ts';
import type { PlacerDeps, VotePlacer } from './vote-placer.ts';

const POLL_MS = 10;
/** The delay before retrying a removal, which the leader rejects while another change is in progress. */
const RETRY_MS = 100;
/** For how long after its transfer was interrupted a member is expected to reconnect. The deadline still applies. */
const RECONNECT_MS = 10_000;

/**
 * Keeps a departing tab's node running until the leader has moved its vote, so that the others keep their quorum. The
 * tab has already announced its intent: to `yield` (it closes, and stays a member) or to `leave` (it ends its
 * membership).
 */
export class HandOver {
  /** The browser's copies that were locked when this leaving member learned who votes (`#catchUp`). */
  checkedCopies: readonly string[] = [];
  #hasRead = false;
  /** When each member's transfer last made progress. */
  readonly #advancedAt = new Map<MemberId, number>();

  constructor(
    private readonly deps: PlacerDeps,
    private readonly placer: Pick<VotePlacer, 'members'>,
    private readonly copies: { stopped(): readonly string[]; lock(): Promise<readonly string[]> },
  ) {}

  /** Call this whenever a transfer to or from `member` has made progress, even before a handover. */
  onProgress(member: MemberId): void {
    const { raft, clock } = this.deps;
    this.#advancedAt.set(member, clock.now());
    for (const id of this.#advancedAt.keys())
      if (raft.leadership?.progress.has(id) !== true) this.#advancedAt.delete(id);
  }

  /**
   * Waits for the leader to move this member's vote and leadership. Call this before the tab closes or stops its node.
   * Resolves once waiting longer would not help, or once the deadline has passed.
   */
  async yield(deadline: SlidingDeadline): Promise<void> {
    const { raft, clock, request } = this.deps;
    // The leader may promote this member before it learns that the tab is closing. Wait for one round trip to the
    // leader, by making a read, so that any such promotion appears in the log. The short timeout leaves most of the
    // time for the handover.
    if (raft.leader !== null && raft.leadership === null)
      await new Promise((resolve) => request({ kind: 'read' }, leftMsOf(deadline, clock.now()) / 4, resolve));
    while (this.#hasSomethingToHandOver() && clock.now() < deadline.at) await sleep(clock, POLL_MS);
  }

  /**
   * Waits until the leader has moved this member's vote, and then requests its removal until that succeeds or times
   * out. The last member is not removed.
   */
  async leave(deadline: SlidingDeadline): Promise<LeaveResult> {
    const { raft, clock, keepers } = this.deps;
    let result: LeaveResult = 'failed';
    while (!raft.membership.isRemoved && clock.now() < deadline.at) {
      const { configuration } = configurationInForce(raft);
      if (this.#isLast()) {
        await this.#awaitPongs();
        return 'alone';
      }
      if (raft.observers.parent !== null) return 'removed'; // This tab only observes, and is no member.
      if (!this.#hasRead && raft.leader !== null && this.copies.stopped().length > 0) {
        await this.#catchUp(deadline);
        continue;
      }
      // Before requesting the removal, take this browser's closed members off the keeper list. Afterwards, no tab would
      // know that this browser has left.
      const { listsStaleCopy } = keepers;
      if (listsStaleCopy) keepers.store();
      const mayRequestRemoval = raft.leader !== null && !listsStaleCopy && !isVoter(configuration, raft.id);
      if (mayRequestRemoval) {
        const outcome = await this.#requestRemoval(deadline.at);
        // If this member was promoted meanwhile, `ok` is for a joint configuration, which may still need its vote.
        if (outcome === 'ok' && !isVoter(configurationInForce(raft).configuration, raft.id)) return 'removed';
        if (outcome !== 'failed') result = 'unknown';
      }
      await sleep(clock, mayRequestRemoval ? RETRY_MS : POLL_MS);
    }
    return raft.membership.isRemoved ? 'removed' : result;
  }

  /**
   * Learns the current voters, which decide whether the room needs a corrupt copy (`corrupt-copies.ts`). The removal
   * does not reveal them, because the leader may remove a member that lags. The short wait leaves most of the time for
   * the handover, but a read that succeeds later still counts.
   */
  async #catchUp(deadline: SlidingDeadline): Promise<void> {
    const { clock, request } = this.deps;
    this.#hasRead = true;
    await new Promise<void>((resolve) => {
      const cancel = clock.after(leftMsOf(deadline, clock.now()) / 4, resolve);
      void this.copies.lock().then((locked) =>
        request({ kind: 'read' }, deadline, ({ outcome }) => {
          if (outcome === 'ok') this.checkedCopies = locked;
          cancel();
          resolve();
        }),
      );
    });
  }

  /**
   * Pings every reachable peer, and waits until each has responded, disconnected or timed out. The last member calls
   * this before closing, because it may just have sent removal notices to other leaving tabs. Its goodbye uses a
   * different channel, and could overtake those notices. Pings use the same link, so a pong proves that the notice has
   * arrived.
   */
  async #awaitPongs(): Promise<void> {
    const { raft, clock, pinger } = this.deps;
    const timeoutMs = raft.election.timeoutRange[0] * raft.options.tickMs;
    const awaited = new Set(raft.membership.linked.filter((id) => pinger.isReachable(id)));
    for (const id of awaited) void pinger.ping(id, timeoutMs).then(() => awaited.delete(id));
    while (raft.membership.linked.some((id) => awaited.has(id))) await sleep(clock, POLL_MS);
  }

  /**
   * Sends one request to remove this member, and resolves with the outcome. The request times out after at most one
   * election timeout, so that the caller can retry if the leader is gone. If this node learns of its removal before the
   * response arrives, the outcome is `ok`.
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
   * Whether this is the last member, which must keep the cluster's data instead of being removed.
   *
   * An unreachable learner cannot take over, and is ignored (`isExcused`) if it belongs to this browser or if another
   * tab has recently announced that it is leaving. The result is false during a joint configuration. It is also false
   * while another leaving tab is reachable, because that tab may still need to learn of its own removal.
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
   * waiting is useless, because no quorum is reachable.
   */
  #hasSomethingToHandOver(): boolean {
    const { raft, pinger } = this.deps;
    const { index, configuration } = configurationInForce(raft);
    const reaches = (id: MemberId): boolean => id === raft.id || pinger.isReachable(id);
    if (!isQuorum(electorates(configuration), reaches)) return false;
    if (raft.transfer !== null || configuration.outgoing !== null || index > raft.commitIndex) return true;
    if (!isVoter(configuration, raft.id)) return false;
    // Passing null skips the check of the members' logs, because a follower or a new leader does not know their
    // progress.
    const members = this.placer.members(null);
    const wanted = wantedVoters(members, this.deps.policy());
    if (!wanted.some(({ id }) => id === raft.id)) return true;
    const expected = members.map((member) => this.#asExpected(member));
    if (!wantedVoters(expected, this.deps.policy()).some(({ id }) => id === raft.id)) return true;
    // This member keeps its vote, so wait only if it is the leader and has a step left, such as a leadership transfer.
    return raft.leadership !== null && nextStep(members, wanted) !== null;
  }

  /**
   * Treats a member as available if it will probably be so in a moment, unless its tab has closed:
   *
   * - It is reachable, but has only just joined, so its announcement has not arrived.
   * - Its transfer has recently made progress. A broken link ends the pacing of a large write, so an app that awaits
   *   the write and then closes does so just when its successor is reconnecting.
   */
  #asExpected(member: PlacedMember): PlacedMember {
    const { clock, roster } = this.deps;
    const isRecent = clock.now() - (this.#advancedAt.get(member.id) ?? -Infinity) < RECONNECT_MS;
    if (!(isRecent || member.attendance === 'here') || roster.closedForMs(member.id) !== null) return member;
    return { ...member, attendance: 'here', isCaughtUp: true };
  }
}
