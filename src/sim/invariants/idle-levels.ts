/**
 * The final check of each seed and each signaling server test. A recovery can look complete but leak a timer or part of
 * a quota, which might otherwise show only after many more faults.
 */

import type { Replica } from '../../node/replica/replica.ts';

/** How full a queue, a buffer or a quota is, or how many timers or listeners there are. */
export interface Level {
  readonly what: string;
  readonly now: number;
  /** The highest level expected in an idle system that has had no faults. Defaults to 0. */
  readonly idle?: number;
}

/** A system whose faults have ended. */
export interface HealedSystem {
  /** Does the system's usual work. It resolves with a description of each part that has failed. */
  work(): Promise<readonly string[]>;
  levels(): readonly Level[];
  /** Waits briefly. Resolves with false once the time limit is reached. */
  pause(): Promise<boolean>;
}

/**
 * Checks that the work succeeds, and that each level then falls to its idle value. The levels need not do so at the
 * same moment, because an idle system still sends heartbeats. Returns the failures, or the levels that stayed high.
 */
export async function checkIdle(system: HealedSystem): Promise<readonly string[]> {
  const failures = await system.work();
  if (failures.length > 0) return failures;
  let high = system.levels().filter(isHigh);
  while (high.length > 0 && (await system.pause())) {
    const names = new Set(high.map(({ what }) => what));
    high = system.levels().filter((level) => names.has(level.what) && isHigh(level));
  }
  return high.map(({ what, now, idle = 0 }) => `${what}: ${now}, compared with ${idle} when idle`);
}

function isHigh({ now, idle = 0 }: Level): boolean {
  return now > idle;
}

/**
 * Returns the levels of a node's queues and windows. Only followers in `present`, the running nodes, are counted,
 * because appends to the others stay in flight.
 */
export function levelsOfReplica({ raft, session, locks }: Replica, present: ReadonlySet<string>): Level[] {
  const followers = [...(raft.leadership?.progress ?? [])].flatMap(([id, progress]) =>
    present.has(id) ? progress : [],
  );
  return [
    { what: 'pending requests', now: raft.requests.size },
    { what: 'pending commands', now: Math.max(0, session.lastSequence + 1 - session.lowestPending) },
    { what: 'bytes of pending commands', now: Math.abs(session.sentBytes) },
    { what: 'lock requests', now: Number(locks.isUsed) },
    // Count only waiters at applied indexes. A former leader's clients rightly wait until another entry takes their
    // index.
    {
      what: 'clients that wait for an applied entry',
      now: raft.waiters.where((_, at) => at <= raft.appliedIndex).length,
    },
    { what: 'confirmed reads', now: raft.reads.confirmed.length },
    { what: 'entries that are not applied', now: raft.commitIndex - raft.appliedIndex },
    { what: 'writes to the disk', now: raft.disk.writes.length },
    { what: 'reports of a full disk', now: Number(raft.disk.isShort) },
    { what: 'snapshots being taken', now: Number(raft.snapshots.inFlight !== null) },
    { what: 'snapshots being received', now: Number(raft.snapshots.incoming !== null) },
    { what: 'snapshots being sent', now: followers.filter(({ transfer }) => transfer !== null).length },
    { what: 'appends in flight', now: Math.max(0, ...followers.map(({ inflight }) => inflight.length)) },
    {
      what: 'bytes in flight',
      now: Math.max(0, ...followers.map(({ inflightBytes }) => Math.abs(inflightBytes))),
    },
  ];
}

/** Adds the owner's name to each level's description. */
export function levelsIn(owner: string, levels: readonly Level[]): Level[] {
  return levels.map((level) => ({ ...level, what: `${level.what} in ${owner}` }));
}
