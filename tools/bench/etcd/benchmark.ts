import {
  interleave,
  rowOf,
  type BenchContext,
  type Benchmark,
  type Measured,
  type Row,
} from '../benchmark.ts';
import { allocationRows } from './allocation-rows.ts';
import { load, PAGE_REPLICATION, pageReplication, warmUp } from '../loads.ts';
import { cpuMsUnder } from '../processes.ts';
import type { LoadResult } from '../samples.ts';
import { inLibrary, type Stage } from '../stage.ts';
import { EtcdCluster, etcdVersion } from './cluster.ts';

const IN_FLIGHT = 256;

export const etcd: Benchmark = {
  name: 'etcd',
  about:
    'writes through the leader of three tabs, compared with three etcd nodes and bare replication (Linux)',
  note: `All write 100-byte values durably to the same disk, in turn. The CPU time covers the whole browser, including the
page that makes the calls, but only the servers of etcd. The bytes per write come from a sampling heap profile that
includes garbage, but not the contents of large buffers.`,
  isLong: true,
  findMissing: () =>
    etcdVersion() === null ? 'Install etcd, for example the Debian package etcd-server.' : null,
  run: async (context) => [...(await timingRows(context)), ...(await allocationRows(context, IN_FLIGHT))],
};

function timingRows(context: BenchContext): Promise<Row[]> {
  return inLibrary(context, 'leader', async (stage) => {
    await using servers = await EtcdCluster.open();
    await servers.putLoad(warmUp(context));
    const many = await measure(context, stage, servers, IN_FLIGHT);
    const single = await measure(context, stage, servers, 1);
    const rate = { figure: `${IN_FLIGHT} in flight`, unit: 'writes/s', of: 'perSecond' } as const;
    const latency = { figure: 'one write: p50', unit: 'ms', of: 'p50' } as const;
    const cpu = { figure: `${IN_FLIGHT} in flight: CPU time`, unit: 'µs/write', of: 'cpuUs' } as const;
    return [
      compared(many, 'etcd', { ...rate, target: { bound: 'at least', limit: 2.5 } }),
      compared(many, 'bare', { ...rate, target: { bound: 'at least', limit: 0.8 } }),
      compared(many, 'etcd', cpu),
      compared(many, 'bare', cpu),
      compared(single, 'etcd', latency),
      compared(single, 'bare', { ...latency, target: { bound: 'at most', limit: 1.25 } }),
    ];
  });
}

interface Result extends LoadResult {
  /** The CPU time per write, in microseconds. */
  readonly cpuUs: number;
}

type Results = Readonly<Record<'tabs' | 'etcd' | 'bare', readonly Result[]>>;

async function measure(
  context: BenchContext,
  stage: Stage,
  servers: EtcdCluster,
  inFlight: number,
): Promise<Results> {
  const writes = load(context, 'put', inFlight);
  const browser = [(await context.testbed.browser()).pid];
  const { baselines, values } = await interleave(
    context,
    async () => ({
      etcd: await withCpu(servers.pids, () => servers.putLoad(writes)),
      bare: await withCpu(browser, () => stage.baseline(pageReplication(context, inFlight))),
    }),
    () => withCpu(browser, () => stage.cluster(writes)),
  );
  return { tabs: values, etcd: baselines.map((one) => one.etcd), bare: baselines.map((one) => one.bare) };
}

async function withCpu(pids: readonly number[], run: () => Promise<LoadResult>): Promise<Result> {
  const usedMs = async (): Promise<number> =>
    (await Promise.all(pids.map(cpuMsUnder))).reduce((sum, cpuMs) => sum + cpuMs, 0);
  const before = await usedMs();
  const result = await run();
  return { ...result, cpuUs: (1000 * ((await usedMs()) - before)) / result.count };
}

function compared(
  results: Results,
  other: 'etcd' | 'bare',
  { of, figure, ...rest }: Pick<Measured, 'figure' | 'unit' | 'target'> & { readonly of: keyof Result },
): Row {
  const what = other === 'etcd' ? `etcd ${etcdVersion()}` : PAGE_REPLICATION;
  return rowOf('etcd', {
    ...rest,
    figure: `${figure}, against ${other === 'etcd' ? 'etcd' : 'bare replication'}`,
    values: results.tabs.map((result) => result[of]),
    baseline: { what, values: results[other].map((result) => result[of]) },
  });
}
