import { interleave, rowOf, type BenchContext, type Benchmark, type Row } from './benchmark.ts';
import { latencyRows } from './latency.ts';
import { load, roundTrip } from './loads.ts';
import { inLibrary, named, type Stage, type Through } from './stage.ts';

const ROUND_TRIP = 'channel round trip';

export const read: Benchmark = {
  name: 'read',
  about: 'linearizable reads, one at a time and 256 in flight, through the leader and a follower',
  note: `The baseline starts in the worker, but an app's read starts in the page. A read at the leader also wakes three workers for one round of
ReadIndex messages. A lease would save that round, but a frozen tab would break it (docs/decisions/consensus.md).`,
  run: async (context) => {
    const rows: Row[] = [];
    for (const through of ['leader', 'follower'] as const)
      await inLibrary(context, through, async (stage) => {
        await stage.cluster(load({ durationMs: context.durationMs / 2 }, 'get', 256)); // warm-up
        for (const inFlight of [1, 256]) rows.push(...(await readRows(context, stage, through, inFlight)));
        if (through === 'follower') rows.push(await pageRow(context, stage));
      });
    return rows;
  },
};

async function readRows(
  context: BenchContext,
  stage: Stage,
  through: Through,
  inFlight: number,
): Promise<Row[]> {
  const what = named(stage, `${through}, ${inFlight} in flight`);
  context.tell(what);
  const { baselines, values } = await interleave(
    context,
    () => stage.baseline(roundTrip(context, inFlight)),
    () => stage.cluster(load(context, 'get', inFlight)),
  );
  // No user feels the time of a single local read.
  const targets = inFlight === 1 ? {} : { p50: 1.5 };
  return latencyRows('read', { what, values, baseline: ROUND_TRIP, baselines, targets });
}

/** Shows how much of a read the way between page and worker takes. */
async function pageRow(context: BenchContext, stage: Stage): Promise<Row> {
  const brief = { durationMs: context.durationMs / 3 };
  const { baselines, values } = await interleave(
    context,
    () => stage.baseline(roundTrip(brief)),
    () => stage.baseline(roundTrip(brief, 1, 'page')),
  );
  return rowOf('read', {
    figure: `a ${ROUND_TRIP} from the page: p50`,
    unit: 'ms',
    values: values.map(({ p50 }) => p50),
    baseline: { what: ROUND_TRIP, values: baselines.map(({ p50 }) => p50) },
  });
}
