import { interleave, rowOf, type BenchContext, type Benchmark, type Row } from './benchmark.ts';
import type { ClusterTabs } from './cluster-tabs.ts';
import { labCallRows } from './lab-calls.ts';
import { load, PAGE_REPLICATION, pageReplication, warmUp, WRITE_BYTES } from './loads.ts';
import { inLibrary, named, type Stage } from './stage.ts';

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
const TEST_IN_FLIGHT = 64;
const HALF = { bound: 'at least', limit: 0.5 } as const;

const THROUGH_FOLLOWER = `${nameOf(USUAL_DEPTH)} through a follower`;

export const throughput: Benchmark = {
  name: 'throughput',
  about:
    'writes per second with 16, 256 and 2,048 in flight, of 4 KiB, through a follower, and with each of the lab’s algorithms',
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
    rows.push(...(await labCallRows(context)));
    await using lab = await context.testbed.openCluster({ tabs: 3 });
    return [...rows, await scriptRow(context, lab), await performanceTestRow(context, lab)];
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

/** The lab's leader renders in the foreground. The baseline is the library in hidden tabs. */
async function scriptRow(context: BenchContext, lab: ClusterTabs): Promise<Row> {
  const figure = `lab in the foreground, ${nameOf(USUAL_DEPTH)}`;
  context.tell(figure);
  await using app = await context.testbed.openApp();
  const leader = await lab.leader();
  const writes = load(context, 'put', USUAL_DEPTH.inFlight);
  const inApp = async (): Promise<number> => {
    await context.testbed.showEmptyPage();
    return (await app.putLoad('leader', writes)).perSecond;
  };
  const inLab = async (): Promise<number> => (await lab.run(leader, writes)).perSecond;
  await inApp(); // warm-up
  await inLab();
  const { baselines, values } = await interleave(context, inApp, inLab);
  const baseline = { what: 'the library', values: baselines };
  return rowOf('throughput', { figure, unit: 'writes/s', values, baseline, target: HALF });
}

/** The baseline is a script in each tab that makes its share of the test's concurrent writes. */
async function performanceTestRow(context: BenchContext, lab: ClusterTabs): Promise<Row> {
  const figure = 'the lab’s performance test';
  context.tell(figure);
  for (const page of lab.pages) await lab.prepareLoads(page);
  const writes = {
    ...load(context, 'put', Math.round(TEST_IN_FLIGHT / lab.pages.length)),
    bytes: 10,
    keys: TEST_IN_FLIGHT,
  };
  const leader = await lab.leader();
  const { baselines, values } = await interleave(
    context,
    async () => {
      const loads = lab.pages.map((page) => page.evaluate((what) => window.bench.putLoad(what), writes));
      return (await Promise.all(loads)).reduce((sum, { perSecond }) => sum + perSecond, 0);
    },
    async () => {
      const { figures, error } = await leader.evaluate(() => window.tabraft.tests.run('performance'));
      const written = figures.find(({ what }) => what === `write, ${TEST_IN_FLIGHT} in flight`);
      if (written === undefined) throw new Error(`The test has not measured writes: ${error}`);
      return written.perSecond;
    },
  );
  const baseline = { what: 'scripts', values: baselines };
  return rowOf('throughput', { figure, unit: 'writes/s', values, baseline, target: HALF });
}
