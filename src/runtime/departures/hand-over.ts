import type { MemberId } from '../../core/common/ids.ts';
import type { Member } from '../../core/raft/log-entry.ts';
import { allMembers, electorates, isQuorum, isVoter } from '../../core/raft/configuration.ts';
import { nextStep, wantedVoters } from './placement.ts';
import { configurationInForce } from '../../core/raft/state.ts';
import { sleep } from '../../base/clock.ts';
import { placesVotes, type PlacerDeps, type VotePlacer } from './vote-placer.ts';

const POLL_MS = 10;
/** A leader rejects a removal while another change is in progress. */
const RETRY_MS = 100;

/**
 * `removed`: the cluster has removed this member. `alone`: it is the last one, and keeps the cluster. `failed`: it is
 * still a member. `unknown`: its removal was requested, and may still be committed.
 */
export type LeaveResult = 'removed' | 'alone' | 'failed' | 'unknown';

/** Keeps a departing tab open until the leader has moved its vote. */
export class HandOver {
  constructor(
    private readonly deps: PlacerDeps,
    private readonly placer: Pick<VotePlacer, 'members'>,
  ) {}

  /** Resolves once staying longer would not move this member's vote or leadership. */
  async yield(timeoutMs: number): Promise<void> {
    const { raft, clock, request } = this.deps;
    const deadline = clock.now() + timeoutMs;
    // The leader may be promoting this member while its departure intent is in flight. A round trip later, the log
    // shows that.
    if (raft.leader !== null && raft.leadership === null)
      await new Promise((resolve) => request({ kind: 'read' }, timeoutMs / 4, resolve));
    while (this.#hasSomethingToHandOver() && clock.now() < deadline) await sleep(clock, POLL_MS);
  }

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
      if (raft.observers.parent !== null) return 'removed'; // An observer is not a member.
      const hasVote = isVoter(configuration, raft.id);
      // Once this member is removed, no tab knows that its browser has left.
      const { listsStaleCopy } = keepers;
      if (listsStaleCopy) keepers.store();
      // A leader of an earlier release moves a vote only if it is asked to remove the voter.
      const mayRequestRemoval =
        raft.leader !== null && !listsStaleCopy && (!hasVote || !placesVotes(raft, raft.leader));
      if (mayRequestRemoval) {
        const outcome = await this.#requestRemoval(deadline);
        // A voter may be removed through a joint configuration, which still needs it.
        if (outcome === 'ok' && !hasVote) return 'removed';
        if (outcome !== 'failed') result = 'unknown';
      }
      await sleep(clock, mayRequestRemoval ? RETRY_MS : POLL_MS);
    }
    return raft.membership.isRemoved ? 'removed' : result;
  }

  /** A goodbye could overtake the notice of a removal, because it takes another channel. A pong shows that it has arrived. */
  async #awaitPongs(): Promise<void> {
    const { raft, clock, pinger } = this.deps;
    const timeoutMs = raft.election.timeoutRange[0] * raft.options.tickMs;
    const awaited = new Set(raft.membership.linked.filter((id) => pinger.isReachable(id)));
    for (const id of awaited) void pinger.ping(id, timeoutMs).then(() => awaited.delete(id));
    while (raft.membership.linked.some((id) => awaited.has(id))) await sleep(clock, POLL_MS);
  }

  /** The leader may be gone, and a lost change is not repeated. The notice of the removal may also come first. */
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
   * Whether no other browser waits for this member. After the others have left together with it, absent members do not
   * count. A tab that leaves stays linked until it has heard of its removal.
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

  #hasSomethingToHandOver(): boolean {
    const { raft, pinger } = this.deps;
    const { index, configuration } = configurationInForce(raft);
    const reaches = (id: MemberId): boolean => id === raft.id || pinger.isReachable(id);
    if (!isQuorum(electorates(configuration), reaches)) return false;
    if (raft.leader !== null && !placesVotes(raft, raft.leader)) return false;
    if (raft.transfer !== null || configuration.outgoing !== null || index > raft.commitIndex) return true;
    if (!isVoter(configuration, raft.id)) return false;
    // A leader that was just elected does not know yet who has caught up.
    const members = this.placer.members(null);
    const wanted = wantedVoters(members, this.deps.policy());
    if (!wanted.some(({ id }) => id === raft.id)) return true;
    return raft.leadership !== null && nextStep(members, wanted) !== null;
  }
}
