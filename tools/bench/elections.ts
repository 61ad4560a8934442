import type { Cluster } from '../../src/library/index.ts';
import { createRandom, drawOne, nextInteger } from '../../src/core/common/random.ts';
import type { Raft } from '../../src/core/raft/state.ts';
import { TabNetwork } from '../../src/sim/platform/network.ts';
import type { SimTab } from '../../src/sim/platform/tab.ts';
import { rowOf, type Benchmark } from './benchmark.ts';
import { percentile } from './samples.ts';

const SEEDS = 100;
const SEEDS_IF_QUICK = 2;
const ONE_WAY_MS = [70, 80] as const;
const STALLS = 10;
const MAX_STALL_MS = 3000;
const MAX_RUN_MS = 600_000;

export const elections: Benchmark = {
  name: 'elections',
  about: 'simulated tabs: write downtime after the leader fails silently, and elections on a bad network',
  note: `Each of ${SEEDS} seeds has three devices, and runs in virtual time. A round trip to the server or to another device takes 150 ms,
so one through the relay takes 300 ms. The bad network uses direct links. It stalls one device at a time, for up to ${MAX_STALL_MS / 1000} s, and no tab fails.`,
  importsSources: true,
  run: async ({ isQuick, checkInterrupt }) => {
    const pauses: number[] = [];
    let needless = 0;
    for (let seed = 1; seed <= (isQuick ? SEEDS_IF_QUICK : SEEDS); seed += 1) {
      checkInterrupt();
      pauses.push(await pauseAfterSilentLoss(seed));
      needless += await electionsUnderStalls(seed);
    }
    return [
      rowOf('elections', {
        figure: 'relayed tabs write again after the silent loss of the leader, p95',
        unit: 'ms',
        values: [percentile(Float64Array.from(pauses).sort(), 0.95)],
        baseline: { what: 'the median', values: pauses },
        target: { bound: 'at most', limit: 1.5 },
      }),
      rowOf('elections', {
        figure: 'on a bad network, in 100 stalls',
        unit: 'elections',
        values: [(100 * needless) / (STALLS * pauses.length)],
      }),
    ];
  },
};

function pauseAfterSilentLoss(seed: number): Promise<number> {
  const network = new TabNetwork({ seed, networkMs: ONE_WAY_MS });
  const { time } = network;
  const measure = async (): Promise<number> => {
    const [leader, follower] = await openVoters(network, 'relayed');
    await follower.cluster.put('key', 'before');
    const lostAt = time.now;
    leader.tab.browser.stalledUntil = MAX_RUN_MS;
    await follower.cluster.put('key', 'after', { timeoutMs: 60_000 });
    return time.now - lostAt;
  };
  return time.run(measure(), MAX_RUN_MS);
}

function electionsUnderStalls(seed: number): Promise<number> {
  const nodes: Raft[] = [];
  const network = new TabNetwork({ seed, networkMs: ONE_WAY_MS, onReplica: ({ raft }) => nodes.push(raft) });
  const { time } = network;
  const newestTerm = (): number => Math.max(...nodes.map(({ term }) => term));
  // The stalls have a generator of their own, so that each build gets the same ones.
  const random = createRandom(seed);
  const measure = async (): Promise<number> => {
    const voters = await openVoters(network, 'direct');
    const firstTerm = newestTerm();
    for (let stall = 0; stall < STALLS; stall += 1) {
      const { tab } = drawOne(random, voters) ?? voters[0];
      tab.browser.stalledUntil = time.now + nextInteger(random, 0, MAX_STALL_MS);
      await time.sleep(MAX_STALL_MS);
    }
    return newestTerm() - firstTerm;
  };
  return time.run(measure(), MAX_RUN_MS);
}

interface Voter {
  readonly tab: SimTab;
  readonly cluster: Cluster;
}

/** The first one leads. */
async function openVoters(network: TabNetwork, path: 'direct' | 'relayed'): Promise<[Voter, Voter, Voter]> {
  const { time, links } = network;
  const open = async (invitation: string): Promise<Voter> => {
    const tab = network.openTab();
    if (path === 'relayed') links.paths.blockDirect(tab.browser);
    const cluster = await tab.openCluster({ app: 'bench', signaling: '/signaling', invitation });
    await cluster.ready();
    return { tab, cluster };
  };
  const first = await open('');
  const second = await open(first.cluster.invitation);
  const third = await open(first.cluster.invitation);
  while (third.cluster.status.members.filter(({ kind }) => kind === 'voter').length < 3) await time.sleep(50);
  await time.sleep(time.draw([1000, 4000]));
  return [first, second, third];
}
