import { FLOOR_MS, RECOVERY, ROUND_TRIPS, type CallKind, type Limit } from './limits.ts';
import { isSoleVoter, type Opening } from './opening.ts';
import type { WaitingPerson, WaitRoom } from './room.ts';

const POLL_MS = 50;

/** Makes calls, and checks that each finishes in time and that the status explains any long wait. */
export class Stopwatch {
  /** The room's only voter is away. Calls have no time limit meanwhile, but the status must explain their wait. */
  isVoterAway = false;
  /** When the last fault ends. */
  #calmAt = 0;
  /** The Raft term before the last fault, or null once the cluster has recovered. */
  #termBefore: number | null = null;
  /** The longest round trip since the last recovery. The tabs may not have measured a shorter one yet. */
  #roundTripMs: number;

  constructor(private readonly room: WaitRoom) {
    this.#roundTripMs = room.roundTripMs;
  }

  msOf({ floorMs, roundTrips }: Limit): number {
    this.#roundTripMs = Math.max(this.#roundTripMs, this.room.roundTripMs);
    return floorMs + roundTrips * this.#roundTripMs;
  }

  /** Call durations are measured from the end of the fault. */
  onFault(forMs = 0): void {
    this.#calmAt = Math.max(this.#calmAt, this.room.referee.time.now + forMs);
    this.#termBefore ??= this.room.term;
  }

  onRecovered(): void {
    this.#roundTripMs = this.room.roundTripMs;
    this.#termBefore = null;
  }

  async time({ opening, role, name }: WaitingPerson, kind: CallKind): Promise<void> {
    const { referee } = this.room;
    const { time } = referee;
    const call = opening?.calls[kind];
    if (opening === null || call === undefined) return;
    const what = `the ${kind} of ${name}`;
    const usual = { floorMs: FLOOR_MS, roundTrips: (ROUND_TRIPS[role] as Record<CallKind, number>)[kind] };
    const calledAt = time.now;
    const state = { hasEnded: false, isConnecting: true, connectedAt: calledAt, explainedAt: calledAt };
    referee.note(`${role} ${kind}`);
    referee.note('call', what);
    call()
      .catch((error: unknown) => referee.check(false, 'works', `${what}: ${String(error)}`))
      .finally(() => (state.hasEnded = true));
    while (!state.hasEnded) {
      const { phase, message } = opening.cluster.status;
      if (this.isVoterAway) this.onFault();
      // A tab may need a moment to notice that a fault has ended its connections.
      state.isConnecting =
        !isConnected(opening) && (state.isConnecting || time.now < this.#calmAt + FLOOR_MS);
      if (state.isConnecting) state.connectedAt = time.now;
      // No caller waits for a timer, so its delay needs no explanation.
      if (phase !== 'ready' || message !== null || kind === 'timer') state.explainedAt = time.now;
      const usualMs = this.msOf(usual);
      const limitMs = usualMs + this.#recoveryMs();
      const waitedMs = time.now - Math.max(state.connectedAt, this.#calmAt);
      referee.check(waitedMs <= limitMs, 'prompt', `${what} takes more than ${limitMs} ms`);
      referee.check(
        time.now - state.explainedAt <= usualMs,
        'explained',
        `${what} waits for ${usualMs} ms without a message`,
      );
      await time.sleep(POLL_MS);
    }
    referee.note('answer', `${what} after ${time.now - calledAt} ms`);
  }

  #recoveryMs(): number {
    if (this.#termBefore === null) return 0;
    return Math.max(1, this.room.term - this.#termBefore) * this.msOf(RECOVERY);
  }
}

function isConnected(opening: Opening): boolean {
  const { status } = opening.cluster;
  if (!('members' in status)) return status.path !== null;
  return isSoleVoter(opening) || status.members.filter(({ reachable }) => reachable).length > 1;
}
