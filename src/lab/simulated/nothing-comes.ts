import type { Milestone } from '../../sim/steered/steered-run.ts';
import type { World } from '../../sim/world/world.ts';
import * as text from './texts/player.ts';

/** Explains why the milestone will not be reached soon, and what the user can do to reach it. */
export function whyNothingComes(until: Milestone, world: World): string {
  const [leader] = world
    .members()
    .filter(({ isUp, driver, raft }) => isUp && !driver.isPaused && raft.role === 'leader')
    .sort((one, other) => other.raft.term - one.raft.term);
  if (until === 'message') return text.nothingComes.message;
  if (until === 'election') {
    if (world.isPlain) return text.noElection.withoutTimers;
    return leader === undefined ? text.noElection.withoutMajority : text.nothingComes.election;
  }
  if (leader === undefined) return world.isPlain ? text.noCommit.withoutTimers : text.noCommit.withoutLeader;
  if (leader.raft.log.lastIndex > world.invariants.commitIndex) return text.noCommit.withoutMajority;
  return world.isPlain ? text.noCommit.withoutWrite : text.nothingComes.commit;
}
