import { ALGORITHM_IDS } from '../cluster/algorithms.ts';
import type { Algorithm, CustomStatus } from '../cluster/api.ts';

export interface TestDescription {
  readonly name: string;
  /** A description of the test for the user. */
  readonly about: string;
  readonly algorithms: readonly Algorithm[];
  /** The minimum number of voters that the test needs. */
  readonly voters: number;
}

/** Distinguishes a test's fault rules from the user's. */
export const RULE_PREFIX = 'test:';

const RAFT_SCENARIO = { algorithms: ['raft'], voters: 3 } as const;

/** Each scenario forces the message order that one safety rule guards against. Scenarios require tracing. */
export const SCENARIOS = [
  {
    name: 'competing-candidates',
    about: 'a second candidate requests votes in a term that has a winner (§5.2)',
    ...RAFT_SCENARIO,
  },
  {
    name: 'stale-candidate',
    about: 'candidates that lack a committed entry campaign, with a shorter and a longer log (§5.4.1)',
    ...RAFT_SCENARIO,
  },
  {
    name: 'conflicting-tails',
    about: 'a new leader overwrites the uncommitted entries of its predecessor (§5.3)',
    ...RAFT_SCENARIO,
  },
  {
    name: 'figure-8',
    about: 'an entry of an earlier term reaches a majority, and is then overwritten (§5.4.2)',
    ...RAFT_SCENARIO,
  },
  {
    name: 'deposed-leader',
    about: 'reads at a leader whose successor has overwritten the key (§8)',
    ...RAFT_SCENARIO,
  },
  {
    name: 'new-leader',
    about: 'reads at a new leader that has not learned the commit index yet (§8)',
    ...RAFT_SCENARIO,
  },
  {
    name: 'duplicated-replies',
    about: 'delivers a heartbeat late, and a write and a vote twice (Figure 2, §5.2)',
    ...RAFT_SCENARIO,
  },
] as const;

/**
 * All tests, in the order that `tabraft client` runs them. Their implementations are kept separately in `runner.ts`, so
 * that the page can list the tests without loading them.
 */
export const TESTS = [
  {
    name: 'simulation',
    about: 'runs your algorithm under faults in the simulator, as `tabraft sim` does, but in the browser',
    algorithms: ['custom'],
    voters: 1,
  },
  {
    name: 'read-after-write',
    about: 'writes, updates and deletes a key on each node, and immediately reads it from every node',
    algorithms: ALGORITHM_IDS,
    voters: 1,
  },
  ...SCENARIOS,
  {
    name: 'fault-tolerant-linearizability',
    about: 'isolates each voter in turn and writes without it, then reconnects it and reads from it',
    algorithms: ALGORITHM_IDS,
    voters: 3,
  },
  {
    name: 'eventual-consistency',
    about: 'isolates a node, writes, heals, and polls local reads until all nodes agree',
    algorithms: ALGORITHM_IDS,
    voters: 3,
  },
  {
    name: 'partial-write',
    about:
      'reads a write that reached one member, first through a majority with that member, then without it',
    algorithms: ['custom'],
    voters: 3,
  },
  {
    name: 'concurrent-writes',
    about: 'writes at two members that cannot hear each other, and reads through every majority',
    algorithms: ['custom'],
    voters: 3,
  },
  {
    name: 'durability',
    about: 'writes, crashes and restarts all voters, and reads',
    algorithms: ALGORITHM_IDS,
    voters: 1,
  },
  {
    name: 'state-machine',
    about:
      'appends Fibonacci numbers with compare-and-swap, from one client and then from several concurrently',
    algorithms: ['raft', 'custom'],
    voters: 1,
  },
  {
    name: 'nemesis',
    about: 'checks reads and writes under random faults; with Raft, also transactions, watches and locks',
    algorithms: ALGORITHM_IDS,
    voters: 3,
  },
  {
    name: 'performance',
    about: 'measures pings, writes and reads on all nodes, sequentially and with 64 in flight',
    algorithms: ALGORITHM_IDS,
    voters: 1,
  },
] as const satisfies readonly TestDescription[];

export type TestName = (typeof TESTS)[number]['name'];
/** The tests that run on the cluster's tabs. */
export type ClusterTestName = Exclude<TestName, 'simulation'>;

/** Returns why a user's module cannot take a test, or null if it can. */
export function whyUnfit(
  name: string,
  { workload, hasCas }: Pick<CustomStatus, 'workload' | 'hasCas'>,
): string | null {
  if (name === 'simulation' || name === 'nemesis') return null;
  if (workload !== 'register') return 'it is only for the workload "register"';
  return name === 'state-machine' && !hasCas ? 'the algorithm has no cas' : null;
}

/** Looks up a test by name. Returns an error message if it does not exist or does not support the algorithm. */
export function findTest(name: string, algorithm: string): (TestDescription & { name: TestName }) | string {
  const test = TESTS.find((candidate) => candidate.name === name);
  if (test === undefined)
    return `There is no test "${name}", only ${TESTS.map((known) => known.name).join(', ')}.`;
  if (!test.algorithms.some((known) => known === algorithm))
    return `The test ${name} is for ${test.algorithms.join(' and ')}, not for "${algorithm}".`;
  return test;
}
