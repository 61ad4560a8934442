import type { Page } from 'playwright';
import { statusOf } from '../../src/cli/drive/browser.ts';
import { interleave, type BenchContext, type Benchmark, type Row } from './benchmark.ts';
import { latencyRows, sum } from './latency.ts';
import { load, replication, roundTrip, warm } from './loads.ts';
import type { Load } from './load/load.ts';
import { hiddenLab, named, type Stage } from './stage.ts';

const TABS = 3;
/** Few keys, so that reads find written values. */
const KEYS = 100;
const POLL_MS = 100;

export const abd: Benchmark = {
  name: 'abd',
  about: 'writes and reads of the quorum registers, one at a time',
  run: (context) =>
    context.testbed.withBoth({ tabs: TABS }, async (cluster, baseline) => {
      const page = await cluster.leader();
      await warm(context, cluster, baseline);
      await untilRegistersReady(page);
      await cluster.run(page, { ...operation(context, 'abd-put'), durationMs: null, count: KEYS });
      return abdRows(context, hiddenLab(context, cluster, baseline, page));
    }),
};

function operation(context: BenchContext, name: 'abd-put' | 'abd-get'): Load {
  return { ...load(context, name), keys: KEYS };
}

async function abdRows(context: BenchContext, stage: Stage): Promise<Row[]> {
  const { baselines, values } = await interleave(
    context,
    async () => ({
      bare: await stage.baseline(replication(context)),
      trip: await stage.baseline(roundTrip(context)),
    }),
    async () => ({
      write: await stage.cluster(operation(context, 'abd-put')),
      read: await stage.cluster(operation(context, 'abd-get')),
    }),
  );
  return [
    ...latencyRows('abd', {
      what: named(stage, 'write'),
      values: values.map(({ write }) => write),
      baseline: 'bare replication + a round trip',
      baselines: baselines.map(({ bare, trip }) => sum(bare, trip)),
    }),
    ...latencyRows('abd', {
      what: named(stage, 'read'),
      values: values.map(({ read }) => read),
      baseline: 'two round trips',
      baselines: baselines.map(({ trip }) => sum(trip, trip)),
    }),
  ];
}

async function untilRegistersReady(page: Page): Promise<void> {
  while ((await statusOf(page)).registers.ready.length < TABS)
    await new Promise((resolve) => setTimeout(resolve, POLL_MS));
}
