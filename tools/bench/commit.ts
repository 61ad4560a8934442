import { interleave, rowOf, type BenchContext, type Benchmark, type Row } from './benchmark.ts';
import { latencyRows } from './latency.ts';
import { load, PAGE_REPLICATION, pageReplication, replication, WRITE_BYTES } from './loads.ts';
import { inForegroundLab, inLibrary, type Stage } from './stage.ts';

export const commit: Benchmark = {
  name: 'commit',
  about: 'one write at a time through the leader: 100 bytes, three tabs, strict durability',
  pairedLoads: [{ figure: 'p50', inFlight: 1, bytes: WRITE_BYTES, of: 'p50', through: 'leader' }],
  run: async (context) => [
    ...(await inLibrary(context, 'leader', (stage) => libraryRows(context, stage))),
    await inForegroundLab(context, (stage) => labRow(context, stage)),
  ],
};

async function libraryRows(context: BenchContext, stage: Stage): Promise<Row[]> {
  // The two lower rows only explain the baseline, so shorter runs are enough.
  const durationMs = context.durationMs / 3;
  const { baselines, values } = await interleave(
    context,
    async () => ({
      page: await stage.baseline(pageReplication(context)),
      worker: await stage.baseline(replication({ durationMs })),
      write: await stage.baseline({ kind: 'write', bytes: WRITE_BYTES, durationMs }),
    }),
    () => stage.cluster(load(context, 'put')),
  );
  return [
    ...latencyRows('commit', {
      what: stage.name,
      values,
      baseline: PAGE_REPLICATION,
      baselines: baselines.map(({ page }) => page),
    }),
    rowOf('commit', {
      figure: 'bare replication inside the worker: p50',
      unit: 'ms',
      values: baselines.map(({ worker }) => worker.p50),
    }),
    rowOf('commit', {
      figure: 'bare strict write: p50',
      unit: 'ms',
      values: baselines.map(({ write }) => write.p50),
    }),
  ];
}

async function labRow(context: BenchContext, stage: Stage): Promise<Row> {
  const { baselines, values } = await interleave(
    context,
    () => stage.baseline(pageReplication(context)),
    () => stage.cluster(load(context, 'put')),
  );
  return rowOf('commit', {
    figure: `${stage.name}: p50`,
    unit: 'ms',
    values: values.map(({ p50 }) => p50),
    baseline: { what: PAGE_REPLICATION, values: baselines.map(({ p50 }) => p50) },
  });
}
