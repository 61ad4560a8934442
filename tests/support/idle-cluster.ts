import type { RaftOptions } from '../../src/core/raft/interface.ts';
import { MOVING_VOTES } from '../../src/core/raft/profiles.ts';
import { command, configuration, CoreCluster, logOf } from './core-cluster.ts';

const APP: Partial<RaftOptions> = {
  tickMs: 50,
  electionTimeoutTicks: [20, 40],
  targetVoters: 3,
  ...MOVING_VOTES,
  replaceVoterTicks: null,
  removeLearnerTicks: 1000,
};

/** A leads, and all have its one command. */
export function idleCluster(voters = 'ABC', learners = ''): CoreCluster {
  const cluster = new CoreCluster();
  const entries = logOf(configuration(voters, learners));
  const hardState = { term: 1, votedFor: null, commitIndex: 0 };
  for (const name of voters + learners) cluster.add(name, { hardState, entries }, APP);
  cluster.elect('A');
  cluster.tick(10);
  cluster.request('A', command(1));
  cluster.tick(10);
  return cluster;
}
