import type { MemberId } from '../../../../core/common/ids.ts';
import { hasWholeLog, isSettled, membersToQuiesce } from '../../../../core/raft/quiescence.ts';
import type { IdleDeps, IdleMessage } from './idle-deps.ts';

/** A room becomes quiescent after this long without work. */
export const QUIET_MS = 5000;
/**
 * The maximum time from the start of the preparation round, in which members renew their leases, to the start of
 * quiescence. The limit ensures that the leases are still fresh.
 */
const PREPARE_MS = 1500;
/**
 * A room stays awake if a member's round trip exceeds this, because an election would use up a lease's remaining time.
 */
const MAX_ROUND_TRIP_MS = 300;

export interface RoundsDeps extends IdleDeps {
  /** Whether the member's release supports quiescence. */
  canQuiesce(member: MemberId): boolean;
  /** Whether other parts of the node need the room awake. */
  isNeeded(): boolean;
}

interface Round {
  readonly term: number;
  /** The last log index, at which the room is quiescent. 0 in the preparation round. */
  readonly index: number;
  readonly members: readonly MemberId[];
  readonly startedAt: number;
  /** The lease id reported by each member that has responded in this round. */
  readonly leases: Map<MemberId, number>;
}

/**
 * The leader's ping rounds, which start and maintain quiescence (docs/decisions/time.md).
 *
 * The members delay their pongs, because a pause at the leader would need a third message to tell lease holders about
 * the majority. A command that renews all leases would need a new cluster version.
 */
export class IdleRounds {
  #round: Round | null = null;
  /** The number of the newest round. */
  #number = 0;
  #workedAt: number;
  #workCount = 0;

  constructor(
    private readonly deps: RoundsDeps,
    private readonly wake: () => void,
  ) {
    this.#workedAt = deps.clock.now();
  }

  /** Whether the member takes part in the current round. */
  includes(member: MemberId): boolean {
    return this.#round?.members.includes(member) === true;
  }

  /** Cancels the current round, and restarts the wait of `QUIET_MS` before the room may become quiescent. */
  onWork(): void {
    this.#round = null;
    this.#workedAt = this.deps.clock.now();
  }

  onTurn(): void {
    const { raft, values, clock } = this.deps;
    const round = this.#round;
    if (round !== null && round.index > 0) return;
    const workCount = raft.term + values.changeCount + (raft.leadership?.readRound ?? 0);
    const isLate = round !== null && clock.now() - round.startedAt > PREPARE_MS;
    if (workCount !== this.#workCount || raft.leadership === null || isLate) this.onWork();
    else if (round !== null) this.#continue(round);
    else if (clock.now() - this.#workedAt >= QUIET_MS) this.#prepare();
    this.#workCount = workCount;
  }

  onPong({ from, nonce, rest }: IdleMessage): void {
    const round = this.#round;
    if (round?.term !== rest.term || nonce !== this.#number || !this.includes(from)) return;
    round.leases.set(from, rest.lease);
    this.#continue(round);
  }

  #prepare(): void {
    const members = this.#membersToQuiesce();
    if (members !== null) this.#start(0, members);
  }

  /**
   * Starts the next round if all members have responded and the room is still idle. If it is not idle, a quiescent room
   * wakes. A preparation round stays open instead, because the last entries may still be replicating.
   */
  #continue(round: Round): void {
    const { raft, driver, clock } = this.deps;
    if (!this.isComplete(round)) return;
    const isQuiescent = round.index > 0;
    if (this.#mayContinue(round) && (isQuiescent || clock.now() - round.startedAt <= PREPARE_MS)) {
      if (isQuiescent) driver.noteQuiescence(Math.floor(clock.now() - round.startedAt), 'complete');
      this.#start(raft.log.lastIndex, round.members);
    } else if (isQuiescent) this.wake();
  }

  isComplete({ members, leases }: Round): boolean {
    return leases.size === members.length;
  }

  #mayContinue(round: Round): boolean {
    const { raft, driver } = this.deps;
    return (
      driver.isBetweenTurns &&
      isSettled(raft) &&
      round.term === raft.term &&
      this.#membersToQuiesce()?.join() === round.members.join() &&
      round.members.every((member) => hasWholeLog(raft, member)) &&
      // After a long download, a member counts as caught up only from its next heartbeat on. It may then get a vote.
      round.members.every((member) => raft.leadership?.progress.get(member)?.isCaughtUp !== false) &&
      this.hasEachOwnerResponded(round)
    );
  }

  /**
   * Whether every lease that owns a lock or an ephemeral key was reported in this round. If not, its tab is absent, and
   * the room must stay awake so that log time advances and the lease expires.
   */
  hasEachOwnerResponded({ leases }: Round): boolean {
    const responded = new Set(leases.values());
    return [...this.deps.values.owners()].every((lease) => responded.has(lease));
  }

  /**
   * Returns the members that take part in the ping rounds, or null if the room must stay awake. It stays awake unless
   * every reachable tab can take part.
   */
  #membersToQuiesce(): MemberId[] | null {
    const { raft, pinger } = this.deps;
    const members = membersToQuiesce(raft);
    if (members === null) return null;
    const heard = raft.membership.linked.filter((id) => pinger.isReachable(id));
    const areAllFit = heard.every((id) => members.includes(id) && this.isFit(id));
    return areAllFit && heard.length + 1 === members.length && !this.deps.isNeeded() ? members : null;
  }

  isFit(member: MemberId): boolean {
    return this.deps.canQuiesce(member) && this.deps.pinger.typicalMs(member) <= MAX_ROUND_TRIP_MS;
  }

  #start(index: number, members: readonly MemberId[]): void {
    const { raft, clock, send } = this.deps;
    const { id: from, term } = raft;
    this.#number += 1;
    this.#round = { term, index, members, startedAt: clock.now(), leases: new Map() };
    const ping = { type: 'ping', from, nonce: this.#number, rest: { term, index, lease: 0 } } as const;
    for (const to of members) send({ ...ping, to });
  }
}
