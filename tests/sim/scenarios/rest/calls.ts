import { HELD_BACK_MS } from '../../../../src/core/raft/idle-learners.ts';
import { learnerPosition } from '../../../../src/core/raft/learner-order.ts';
import { configurationInForce } from '../../../../src/core/raft/state.ts';
import { ClusterError } from '../../../../src/rooms/library/index.ts';
import { ROUND_TRIPS } from '../waits/limits.ts';
import type { IdleJudge } from './judge.ts';
import { PATIENT, type IdleRoom, type IdleVisit } from './room.ts';

const KEY = 'count';
/** Disks and ports take at most this long for a call. It is less than a tick. */
const LOCAL_MS = 35;
/** After a fault, a call may also wait for a few ticks. */
const TICKS_MS = 250;

/** Makes single calls, and checks their results and their times. */
export class IdleCalls {
  /** The revision of the newest value that a call has written or read. */
  #revision = 0;
  readonly #shown = new Map<IdleVisit, () => number>();

  constructor(
    private readonly room: IdleRoom,
    private readonly judge: IdleJudge,
  ) {}

  add(visit: IdleVisit): void {
    const view = visit.cluster.live({ key: KEY });
    this.#shown.set(visit, () => view.getSnapshot().entries[0]?.revision ?? 0);
  }

  /**
   * Makes the first call in a quiescent room without faults. Checks that neither the call nor any view waits for a
   * timer.
   */
  async makeFirst(visit: IdleVisit): Promise<void> {
    const { room } = this;
    const kind = room.pick(['read', 'write', 'write', visit.act === null ? 'write' : 'action'] as const);
    const wasQuiescent = room.isQuiescent;
    const tookMs = await this.#make(visit, kind);
    const limitMs = LOCAL_MS + ROUND_TRIPS.member[kind] * room.roundTripMs;
    room.referee.check(tookMs <= limitMs, 'noTimer', `the ${kind} of ${visit.name} takes ${tookMs} ms`);
    if (kind !== 'write') return;
    const revision = this.#revision;
    await room.sleep(LOCAL_MS + (visit === room.leader ? 0.5 : 1) * room.roundTripMs);
    const lacksWrite = (other: IdleVisit): boolean => (this.#shown.get(other)?.() ?? 0) < revision;
    const late = room.visits.filter(lacksWrite);
    // A room on slow links stays active, so a lease renewal may have just started a learner's batching period.
    if (!wasQuiescent && late.length > 0 && late.every(getsBatches)) await room.sleep(HELD_BACK_MS);
    for (const other of late)
      room.referee.check(!lacksWrite(other), 'noTimer', `${other.name} sees the write too late`);
  }

  /**
   * Makes a call during a fault. If the tab keeps its majority, the call may wait only for the elections that an active
   * room would also need.
   */
  async makeInFault(visit: IdleVisit): Promise<void> {
    const { room, judge } = this;
    const kind = room.pick(['read', 'write'] as const);
    const fate = judge.fateOf(visit);
    const tookMs = await this.#make(visit, kind);
    if (fate.lackedMs > 0 || fate.mayLose) return;
    const limitMs =
      TICKS_MS + (ROUND_TRIPS.member[kind] + 2) * judge.roundTripMs + judge.elections * judge.electionMs;
    room.referee.check(tookMs <= limitMs, 'prompt', `the ${kind} of ${visit.name} takes ${tookMs} ms`);
  }

  /** Returns how long the call took. */
  async #make({ name, cluster, act }: IdleVisit, kind: 'read' | 'write' | 'action'): Promise<number> {
    const { referee, now: calledAt } = this.room;
    const before = this.#revision;
    referee.note('call', `${kind} of ${name}`);
    try {
      if (kind === 'action') await act?.();
      else {
        const call = kind === 'read' ? cluster.get(KEY, PATIENT) : cluster.put(KEY, `${calledAt}`, PATIENT);
        const revision = (await call)?.revision ?? 0;
        referee.check(revision >= before, 'fresh', `${name} gets revision ${revision} after ${before}`);
        this.#revision = Math.max(this.#revision, revision);
      }
      referee.note('answer', `${kind} of ${name}`);
    } catch (error) {
      const isExcused = error instanceof ClusterError && !this.judge.isCalm;
      referee.check(isExcused, 'works', `the ${kind} of ${name}: ${String(error)}`);
    }
    return this.room.now - calledAt;
  }
}

/** Whether the tab is one of many learners, to which the leader sends entries in batches. */
function getsBatches({ tab }: IdleVisit): boolean {
  const raft = tab.worker?.replica?.raft;
  return raft !== undefined && learnerPosition(configurationInForce(raft).configuration, raft.id) !== null;
}
