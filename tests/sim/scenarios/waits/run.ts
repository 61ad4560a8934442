import type { SeedOptions, RunResult } from '../../../../src/sim/invariants/result.ts';
import { checkIdleTabs, type IdleTab } from '../../workload/idle-tabs.ts';
import { Episodes, EPISODE_KINDS } from './episodes.ts';
import { ROUND_TRIPS } from './limits.ts';
import { WaitRoom } from './room.ts';

const EPISODES = 3;
const LIMIT_MS = 3_600_000;
/** The resources that an idle tab may hold. A member has a second socket for its guests. */
const IDLE: IdleTab = { pageTimers: 3, listeners: 3, sockets: 2, workerTimers: 6 };

export const MUST_HAPPEN_IN_WAITS = [
  ...EPISODE_KINDS,
  ...Object.entries(ROUND_TRIPS).flatMap(([role, kinds]) =>
    Object.keys(kinds).map((kind) => `${role} ${kind}`),
  ),
];

/**
 * Runs one seed of timed calls. Each episode has one fault, calls in all tabs, and a recovery period.
 *
 * Once its tab is connected and a quorum is open, a call must finish within the documented bound. No call may wait
 * longer while the status is `ready` without a message.
 */
export async function runWaits(options: SeedOptions): Promise<RunResult> {
  const { seed, mutant } = options;
  const room = new WaitRoom(options);
  const { referee } = room;
  const episodes = new Episodes(room);
  const playAll = async (): Promise<void> => {
    await room.form();
    await episodes.rest();
    for (let count = 0; count < EPISODES; count += 1) await episodes.play();
    const tabs = room.people.map(({ name, tab, opening }) => {
      const cluster = opening !== null && 'invite' in opening.cluster ? opening.cluster : null;
      return { name, tab, cluster };
    });
    await checkIdleTabs(referee, room.network, tabs, IDLE);
  };
  await referee.play(playAll, mutant, LIMIT_MS);
  return referee.resultOf({
    seed,
    elections: room.term - 1,
    committed: Math.max(...room.replicas.map(({ raft }) => raft.commitIndex)),
    faults: episodes.counts,
  });
}
