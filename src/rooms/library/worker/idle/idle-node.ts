import type { MemberId } from '../../../../core/common/ids.ts';
import { isSettled } from '../../../../core/raft/quiescence.ts';
import { RENEW_MS, type ConfirmTerm } from '../../../../node/session/lease.ts';
import type { IdleDeps, IdleMessage } from './idle-deps.ts';

/**
 * How long a quiescent member waits before answering the leader's ping, which sets the length of a ping round. Rounds
 * replace lease renewals, so they use the same interval.
 */
export const ROUND_MS = RENEW_MS;
/**
 * How long a member waits after its pong for the leader's next ping, before it wakes. This is shorter than any election
 * timeout.
 */
export const GRACE_MS = 600;
/** The nonce reserved for pings whose only purpose is to wake the receiver. */
export const WAKE_NONCE = 0;
/**
 * How long a woken follower waits before waking the other members. A message from the leader cancels the wait, because
 * the leader wakes them itself.
 */
const TELL_MS = 100;

/** Describes the last ping round that this node responded to. */
interface Responded {
  readonly term: number;
  readonly round: number;
  /**
   * `confirm` extends this node's lease by a duration measured from the last pong. `confirmEarlier` measures from the
   * pong before that.
   */
  readonly confirm: ConfirmTerm;
  readonly confirmEarlier: ConfirmTerm | null;
}

/** One node's side of quiescence (docs/decisions/time.md). The leader runs it too, and receives its own pings. */
export class IdleNode {
  #responded: Responded | null = null;
  /**
   * The moment from which `idleMs` measures the log time that passed during quiescence. For a leader, this is its last
   * ping. For a follower, it is its last pong while quiescent, or else the start of quiescence. The pong of the
   * preparation round is not used, because other leases may have been renewed after it.
   */
  #logTimeFrom = 0;
  /** Cancels the pending timer, which sends the next pong, detects an overdue round, or wakes the other members. */
  #cancel = (): void => undefined;

  constructor(
    private readonly deps: IdleDeps,
    private readonly onWake: () => void,
  ) {}

  onPing(ping: IdleMessage): void {
    if (!this.isFromLeader(ping)) return;
    if (ping.rest.index === 0) {
      this.wake();
      this.#responded = null;
      // Measure the round-trip time now, because the election timeout depends on it and measurements stop during
      // quiescence. The result arrives before the first quiescent round.
      void this.deps.pinger.ping(ping.from, GRACE_MS);
      this.deps.lease.renewNow(() => this.#respond(ping));
    } else if (this.mayQuiesce(ping)) this.#quiesce(ping);
    else {
      this.wake();
      // Wake the leader explicitly, because it sends no heartbeats while quiescent.
      this.#sendWake([ping.from]);
      this.#setTimer(TELL_MS, () => this.wakeOthers());
    }
  }

  isFromLeader({ from, rest }: IdleMessage): boolean {
    const { raft } = this.deps;
    return rest.term === raft.term && from === raft.leader;
  }

  /** Whether this node responded to the previous round and has been idle since. */
  mayQuiesce({ nonce, rest }: IdleMessage): boolean {
    const { raft, driver } = this.deps;
    const isNext = this.#responded?.term === rest.term && this.#responded.round + 1 === nonce;
    const isIdle = driver.isQuiescent || (driver.isBetweenTurns && isSettled(raft));
    return isNext && isIdle && raft.appliedIndex === rest.index;
  }

  #quiesce(ping: IdleMessage): void {
    const { clock, raft, driver, pinger, lease } = this.deps;
    const isLeader = raft.leadership !== null;
    if (isLeader || !driver.isQuiescent) this.#logTimeFrom = clock.now();
    if (driver.isQuiescent) this.#responded?.confirmEarlier?.(this.leaseMs());
    else {
      driver.quiesce(() => this.wake());
      pinger.quiesce();
      lease.quiesce();
    }
    this.#setTimer(this.pauseMs(), () => {
      if (!isLeader) this.#logTimeFrom = clock.now();
      this.#setTimer(GRACE_MS, () => this.wake('unanswered'));
      this.#respond(ping);
    });
  }

  pauseMs(): number {
    return ROUND_MS;
  }

  /**
   * How long this node's lease is guaranteed to last, measured from its second-to-last pong. A full round has completed
   * since that pong, so all participants still followed this leader `ROUND_MS` later. The leader then reset its log
   * time to that of the newest entry, at which the lease has `leftMsOf` remaining (docs/decisions/time.md).
   */
  leaseMs(): number {
    const { machine, lease } = this.deps;
    return ROUND_MS + machine.leftMsOf(lease.id ?? 0);
  }

  #respond({ from, nonce, rest }: IdleMessage): void {
    const { raft, lease, send } = this.deps;
    const confirmEarlier = this.#responded?.confirm ?? null;
    this.#responded = {
      term: rest.term,
      round: nonce,
      confirm: lease.startTerm(),
      confirmEarlier,
    };
    send({ type: 'pong', from: raft.id, to: from, nonce, rest: { ...rest, lease: lease.id ?? 0 } });
  }

  /** The log time that passed during quiescence. It is capped at about one round, in case the device slept. */
  idleMs(): number {
    return Math.floor(Math.min(this.deps.clock.now() - this.#logTimeFrom, ROUND_MS + GRACE_MS));
  }

  wake(outcome: 'unanswered' | 'woken' = 'woken'): void {
    const { raft, driver, pinger, lease } = this.deps;
    if (!driver.isQuiescent) return;
    const isOverdue = outcome === 'unanswered' && raft.leadership === null;
    driver.noteQuiescence(isOverdue ? GRACE_MS : this.idleMs(), outcome);
    this.#responded = null;
    pinger.wake();
    lease.wake();
    this.#setTimer(isOverdue ? 0 : TELL_MS, () => this.wakeOthers());
    this.onWake();
  }

  /**
   * Wakes all linked members, so that they can hold an election if the leader hangs. A leader skips this, because its
   * heartbeats wake them.
   */
  wakeOthers(): void {
    const { raft } = this.deps;
    if (raft.leadership === null) this.#sendWake(raft.membership.linked);
  }

  /**
   * Cancels the pending `wakeOthers`. Call this on receiving a message that the leader sends to all members, because
   * that message already wakes them.
   */
  onLeaderHeard(): void {
    if (!this.deps.driver.isQuiescent) this.#cancel();
  }

  close(): void {
    this.wake();
    this.#cancel();
  }

  #sendWake(members: readonly MemberId[]): void {
    const { raft, send } = this.deps;
    for (const to of members) send({ type: 'ping', from: raft.id, to, nonce: WAKE_NONCE });
  }

  #setTimer(delayMs: number, callback: () => void): void {
    this.#cancel();
    this.#cancel = this.deps.clock.after(delayMs, callback);
  }
}
