import type { Page } from 'playwright';
import type { Config } from '../../src/shared/config/schema.ts';
import { statusOf } from '../../src/cli/drive/browser.ts';
import { rowOf, type BenchContext, type Benchmark, type Measured, type Row } from './benchmark.ts';
import type { ClusterTabs } from './cluster-tabs.ts';
import type { BaselineTabs } from './baseline-tabs.ts';
import type { Stored } from './load/stored.ts';
import { load, replication, WRITE_BYTES } from './loads.ts';
import { processesUnder } from './processes.ts';

const TABS = 3;
const WRITES = 1_000_000;
const WRITES_IF_QUICK = 20_000;
const IN_FLIGHT = 256;
const SAMPLES = 20;
/** A quarter of the samples. In the first quarter, the bounded logs and traces still grow. */
const PART = SAMPLES / 4;
/** The limit for the trace of each tab. It is so low that it is reached before the second quarter. */
const TRACE_BYTES = 2 * 1024 * 1024;
/** The number of entries between two snapshots, and of those that are kept before one. */
const LOG = { snapshotEntries: 10_000, retainedEntries: 1000 };
const LOG_BYTES = (LOG.snapshotEntries + LOG.retainedEntries) * WRITE_BYTES;

interface Occupied extends Stored {
  /** The number of entries after the snapshot, in the writing tab. */
  readonly logEntries: number;
  /** The resident memory of all processes of the browser. Null: the system does not report it. */
  readonly browserBytes: number | null;
}

interface Sample extends Occupied {
  readonly p50: number;
  /**
   * The median of bare replication with as many writes in flight. It is measured just before, because the machine may
   * slow down over time.
   */
  readonly baselineP50: number;
}

/** Runs small writes for a long time. Neither memory, storage nor latency may grow with the number of writes. */
export const soak: Benchmark = {
  name: 'soak',
  about: `${WRITES.toLocaleString('en')} writes: memory, databases and traces stay bounded, and latency does not drift`,
  isLong: true,
  run: async (context) =>
    context.testbed.withBoth({ tabs: TABS, amend: withBounds }, async (cluster, baseline) =>
      rowsOf(await writeAndSample(context, cluster, baseline)),
    ),
};

async function writeAndSample(
  context: BenchContext,
  cluster: ClusterTabs,
  baseline: BaselineTabs,
): Promise<Sample[]> {
  const samples: Sample[] = [];
  const page = await cluster.leader();
  const count = (context.isQuick ? WRITES_IF_QUICK : WRITES) / SAMPLES;
  while (samples.length < SAMPLES) {
    context.checkInterrupt();
    const { p50: baselineP50 } = await baseline.run(replication(context, IN_FLIGHT));
    const { p50 } = await cluster.run(page, { ...load(context, 'put', IN_FLIGHT), durationMs: null, count });
    const sample = { p50, baselineP50, ...(await occupied(context, page)) };
    samples.push(sample);
    context.tell(
      `${(samples.length * count).toLocaleString('en')} writes: p50 ${p50.toFixed(1)} ms (bare replication ${baselineP50.toFixed(1)}), ` +
        `log ${sample.logEntries} entries, databases ${megabytes(sample.databaseBytes)}, ` +
        `traces ${megabytes(sample.traceBytes)}, browser ${megabytes(sample.browserBytes)}`,
    );
  }
  return samples;
}

async function occupied({ testbed }: BenchContext, page: Page): Promise<Occupied> {
  const { lastIndex, snapshotIndex } = await statusOf(page);
  const stored = await page.evaluate(() => window.bench.storedBytes());
  const processes = await processesUnder((await testbed.browser()).pid);
  const browserBytes = processes?.reduce((sum, { residentBytes }) => sum + residentBytes, 0) ?? null;
  return { logEntries: lastIndex - snapshotIndex, ...stored, browserBytes };
}

function withBounds(config: Config): Config {
  const { limits, trace } = config;
  return { ...config, limits: { ...limits, ...LOG }, trace: { ...trace, bytes: TRACE_BYTES } };
}

/**
 * Compares the last quarter with the second, because bounded logs and traces still grow in the first. Databases and
 * traces are compared with their limits. A database holds up to a whole log. It may hold as much again until the
 * browser compacts it.
 */
function rowsOf(samples: readonly Sample[]): Row[] {
  const before = samples.slice(PART, 2 * PART);
  const last = samples.slice(-PART);
  const atMost = (limit: number, { figure, ...measured }: Measured): Row =>
    rowOf('soak', { figure: `${figure}, last quarter`, ...measured, target: { bound: 'at most', limit } });
  const quarters = (of: (sample: Sample) => number): Pick<Measured, 'values' | 'baseline'> => ({
    values: last.map(of),
    baseline: { what: 'second quarter', values: before.map(of) },
  });
  const bounded = (
    what: string,
    bytes: number,
    of: (sample: Sample) => number,
  ): Omit<Measured, 'figure'> => ({
    unit: 'MB',
    values: last.map((sample) => of(sample) / 1e6),
    baseline: { what, values: [(TABS * bytes) / 1e6] },
  });
  const isKnown = samples.every(({ browserBytes }) => browserBytes !== null);
  const megabytesOfBrowser = quarters(({ browserBytes }) => (browserBytes ?? 0) / 1e6);
  return [
    rowOf('soak', {
      figure: 'p50, last quarter',
      unit: 'ms',
      values: last.map(({ p50 }) => p50),
      baseline: { what: 'bare replication', values: last.map(({ baselineP50 }) => baselineP50) },
    }),
    atMost(1.2, {
      figure: 'p50 beside bare replication',
      unit: '×',
      ...quarters(({ p50, baselineP50 }) => p50 / baselineP50),
    }),
    atMost(3, {
      figure: 'databases',
      ...bounded('what is written to the longest logs', LOG_BYTES, ({ databaseBytes }) => databaseBytes),
    }),
    atMost(1, { figure: 'traces', ...bounded('their bound', TRACE_BYTES, ({ traceBytes }) => traceBytes) }),
    ...(isKnown ? [atMost(1.2, { figure: 'memory of the browser', unit: 'MB', ...megabytesOfBrowser })] : []),
  ];
}

function megabytes(bytes: number | null): string {
  return bytes === null ? '?' : `${(bytes / 1e6).toFixed(0)} MB`;
}
