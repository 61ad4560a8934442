import { interleave, rowOf, type BenchContext, type Benchmark, type Row } from './benchmark.ts';
import { load, PAGE_REPLICATION, pageReplication, warmUp, WRITE_BYTES } from './loads.ts';
import { inForegroundLab, inLibrary, named, type Stage } from './stage.ts';

interface Depth {
  readonly inFlight: number;
  readonly bytes: number;
}

const DEPTHS: readonly Depth[] = [
  { inFlight: 16, bytes: WRITE_BYTES },
  { inFlight: 256, bytes: WRITE_BYTES },
  { inFlight: 2048, bytes: WRITE_BYTES },
  { inFlight: 256, bytes: 4096 },
];
/** The load through a follower, and through the lab. */
const USUAL_DEPTH: Depth = { inFlight: 256, bytes: WRITE_BYTES };

const THROUGH_FOLLOWER = `${nameOf(USUAL_DEPTH)} through a follower`;

export const throughput: Benchmark = {
  name: 'throughput',
  about:
    'writes per second with 16, 256 and 2,048 in flight, with 256 of 4 KiB, and with 256 through a follower',
  pairedLoads: [
    ...DEPTHS.map(
      (depth) => ({ ...depth, figure: nameOf(depth), through: 'leader', of: 'perSecond' }) as const,
    ),
    { ...USUAL_DEPTH, figure: THROUGH_FOLLOWER, through: 'follower', of: 'perSecond' },
  ],
  run: async (context) => {
    const rows: Row[] = [];
    await inLibrary(context, 'leader', async (stage) => {
      for (const depth of DEPTHS) rows.push(...(await throughputRows(context, stage, depth)));
      rows.push(await followerRow(context, stage));
    });
    const [rate] = await inForegroundLab(context, (stage) => throughputRows(context, stage, USUAL_DEPTH));
    return [...rows, rate];
  },
};

function nameOf({ inFlight, bytes }: Depth): string {
  const size = bytes === WRITE_BYTES ? '' : `, ${bytes / 1024} KiB`;
  return `${inFlight.toLocaleString('en')} in flight${size}`;
}

async function throughputRows(context: BenchContext, stage: Stage, depth: Depth): Promise<[Row, Row]> {
  const { inFlight, bytes } = depth;
  const what = named(stage, nameOf(depth));
  context.tell(what);
  const { baselines, values } = await interleave(
    context,
    () => stage.baseline(pageReplication(context, inFlight, bytes)),
    () => stage.cluster(load(context, 'put', inFlight, bytes)),
  );
  return [
    rowOf('throughput', {
      figure: what,
      unit: 'writes/s',
      values: values.map(({ perSecond }) => perSecond),
      baseline: { what: PAGE_REPLICATION, values: baselines.map(({ perSecond }) => perSecond) },
    }),
    rowOf('throughput', {
      figure: `${what}: p99`,
      unit: 'ms',
      values: values.map(({ p99 }) => p99),
      baseline: { what: PAGE_REPLICATION, values: baselines.map(({ p99 }) => p99) },
    }),
  ];
}

/** The baseline is the same load through the leader of the same cluster. */
async function followerRow(context: BenchContext, stage: Stage): Promise<Row> {
  const figure = named(stage, THROUGH_FOLLOWER);
  context.tell(figure);
  const writes = load(context, 'put', USUAL_DEPTH.inFlight, USUAL_DEPTH.bytes);
  await stage.cluster(warmUp(context), 'follower');
  const { baselines, values } = await interleave(
    context,
    async () => (await stage.cluster(writes, 'leader')).perSecond,
    async () => (await stage.cluster(writes, 'follower')).perSecond,
  );
  return rowOf('throughput', {
    figure,
    unit: 'writes/s',
    values,
    baseline: { what: 'through the leader', values: baselines },
    target: { bound: 'at least', limit: 0.8 },
  });
}
