import { sampleAllocations } from '../allocations.ts';
import type { AppTabs } from '../app-tabs.ts';
import { rowOf, type BenchContext, type Row } from '../benchmark.ts';
import type { Load } from '../load/load.ts';
import { load } from '../loads.ts';

/** The loads have a fixed count, so that the code is equally warm on a slow machine. */
const WRITES = 20_000;
const QUICK_WRITES = 1000;
const WARM_UP_LOADS = 3;
const RUNS = 3;

const FIGURES = {
  all: 'all three tabs',
  page: 'the leader’s page',
  worker: 'the leader’s worker',
  follower: 'each follower',
};

type Bytes = Record<keyof typeof FIGURES, number>;

/** Measures the bytes that each write allocates. Sampling slows the tabs down, so it gets its own cluster. */
export async function allocationRows(context: BenchContext, inFlight: number): Promise<Row[]> {
  await using tabs = await context.testbed.openApp();
  await context.testbed.showEmptyPage();
  const count = context.isQuick ? QUICK_WRITES : WRITES;
  const writes = { ...load(context, 'put', inFlight), durationMs: null, count };
  await tabs.putLoad('leader', { ...writes, count: WARM_UP_LOADS * count });
  const runs: Bytes[] = [];
  while (runs.length < RUNS) {
    context.checkInterrupt();
    runs.push(await bytesPerWrite(tabs, writes));
  }
  return Object.entries(FIGURES).map(([of, where]) =>
    rowOf('etcd', {
      figure: `${inFlight} in flight: allocated in ${where}`,
      unit: 'bytes/write',
      values: runs.map((run) => run[of as keyof Bytes]),
    }),
  );
}

async function bytesPerWrite(tabs: AppTabs, writes: Load): Promise<Bytes> {
  const others = tabs.pages.filter((page) => page !== tabs.leader);
  const stopLeader = await sampleAllocations(tabs.leader);
  const stopFollowers = await Promise.all(others.map(sampleAllocations));
  const { count } = await tabs.putLoad('leader', writes);
  const leader = await stopLeader();
  const page = leader.page / count;
  const worker = leader.worker / count;
  const followers = await Promise.all(stopFollowers.map((stop) => stop()));
  const rest = followers.reduce((sum, each) => sum + each.page + each.worker, 0) / count;
  return { all: page + worker + rest, page, worker, follower: rest / others.length };
}
