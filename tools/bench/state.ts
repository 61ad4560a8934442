import { setTimeout as pause } from 'node:timers/promises';
import { statusOf, untilReady } from '../../src/cli/drive/browser.ts';
import { rowOf, type BenchContext, type Benchmark, type Measured, type Row } from './benchmark.ts';
import { watchReady, type ClusterTabs } from './cluster-tabs.ts';
import type { BaselineTabs } from './baseline-tabs.ts';
import { collectGarbage } from './garbage.ts';
import { fill } from './loads.ts';
import { addIdleWorker, watchNextPauses, watchPauses } from './pauses.ts';
import { cpuMsUnder, tabBytesUnder } from './processes.ts';
import { reloadUntilCaughtUp } from './reload.ts';
import { short } from './report.ts';

const TABS = 3;
const KEY_BYTES = 10;
const POLL_MS = 50;
const RELOADS = 3;
/** The browser is idle once it uses less than this share of a CPU for one period. */
const IDLE_SHARE = 0.6;
const IDLE_PERIOD_MS = 3000;
const LONGEST_WAIT_MS = 900_000;
const MAX_PAUSE_MS = 100;
/** Below this size of a value, the overhead of its key dominates the memory. */
const LARGE_VALUE_BYTES = 1000;
/** Below this size of a state, the page itself dominates the memory and the time of a reload. */
const LARGE_STATE_BYTES = 100_000_000;

interface State {
  readonly what: string;
  readonly keys: number;
  readonly valueBytes: number;
  readonly inFlight: number;
}

const SMALL = { valueBytes: 20, inFlight: 1024 };
const LARGE = { valueBytes: 60_000, inFlight: 16 };
const STATES: readonly State[] = [
  { what: '10,000 keys', keys: 10_000, ...SMALL },
  { what: '1,000,000 keys', keys: 1_000_000, ...SMALL },
  { what: '50 MB of 60 KB values', keys: 833, ...LARGE },
  { what: '100 MB of 60 KB values', keys: 1667, ...LARGE },
  { what: '500 MB of 60 KB values', keys: 8333, ...LARGE },
];
const STATES_IF_QUICK: readonly State[] = [{ what: '20 MB of 60 KB values', keys: 333, ...LARGE }];

export const writePauses: Benchmark = {
  name: 'write-pauses',
  about: 'the longest pause of a worker, and leader changes, while a large state is written',
  isLong: true,
  run: (context) => measureStates(context, writePauses.name, [watchWrites]),
};

export const state: Benchmark = {
  name: 'state',
  about: 'large states: memory, a reload, a snapshot and a new tab, each with its pauses',
  isLong: true,
  note: `The targets for memory and reloads apply to states of at least ${LARGE_STATE_BYTES / 1e6} MB, with values of ${LARGE_VALUE_BYTES / 1000} KB or more. For small
values, the table shows the bytes that one tab needs for each key. These are mostly overhead (docs/decisions/snapshots.md).

- Memory covers whole tabs, including the lab's page, its traces and the load. It is measured after the writes, not at its peak.
  The baseline counts only the bytes of keys and values.
- A starting node restores its state and applies its log in short tasks. It builds the log itself in one task, which grows
  with the number of entries. The node has no links at that time. The benchmark does not measure OPFS, whose log is read in one task.
- A new tab is in the foreground while it receives the state. A hidden tab pauses several times as long while it catches up
  with many small entries.`,
  run: (context) => measureStates(context, state.name, [memory, reload, snapshot, join]),
};

/** Returns the states whose name contains `text`. */
export function statesOf(isQuick: boolean, text = ''): State[] {
  return (isQuick ? STATES_IF_QUICK : STATES).filter(({ what }) => what.includes(text));
}

interface Scene {
  readonly context: BenchContext;
  readonly cluster: ClusterTabs;
  readonly baseline: BaselineTabs;
  readonly state: State;
  /** The size of all keys and values. */
  readonly bytes: number;
}

/** Each state is written only once, by the first step, because a million keys take minutes. */
async function measureStates(
  context: BenchContext,
  benchmark: string,
  steps: readonly ((scene: Scene) => Promise<Measured[]>)[],
): Promise<Row[]> {
  const { testbed } = context;
  const rows: Row[] = [];
  for (const state of statesOf(context.isQuick, context.state)) {
    context.checkInterrupt();
    await testbed.endBrowser();
    await using baseline = await testbed.openBaseline(TABS);
    await using cluster = await testbed.openCluster({ tabs: TABS });
    await addIdleWorker(await testbed.showEmptyPage());
    const scene = { context, cluster, baseline, state, bytes: state.keys * (KEY_BYTES + state.valueBytes) };
    for (const step of steps) {
      for (const measured of await step(scene)) {
        const figure = `${state.what}: ${measured.figure}`;
        context.tell(`${figure}: ${measured.values.map(short).join(', ')} ${measured.unit}`);
        rows.push(rowOf(benchmark, { ...measured, figure }));
      }
    }
  }
  return rows;
}

async function write({ context, cluster, state }: Scene): Promise<void> {
  await cluster.run(await cluster.leader(), {
    ...fill(state.keys, state.inFlight, state.valueBytes),
    isRepeated: true,
  });
  await untilIdle(context);
}

async function watchWrites(scene: Scene): Promise<Measured[]> {
  const leader = await scene.cluster.leader();
  const { term } = await statusOf(leader);
  await untilIdle(scene.context);
  const pauses = await pausesDuring(scene, 'while it is written', () => write(scene));
  return [pauses, termsOf('while it is written', (await statusOf(leader)).term - term)];
}

async function memory(scene: Scene): Promise<Measured[]> {
  const empty = await memoryOf(scene);
  await write(scene);
  const full = await memoryOf(scene);
  return [
    memoryFigure(scene, 'memory', full.residentBytes - empty.residentBytes),
    memoryFigure(scene, 'memory without garbage', full.keptBytes - empty.keptBytes),
  ];
}

/** `grownBytes`: the growth of all tabs together. */
function memoryFigure(scene: Scene, figure: string, grownBytes: number): Measured {
  const { state, bytes } = scene;
  if (state.valueBytes < LARGE_VALUE_BYTES)
    return {
      figure: `${figure} for each key`,
      unit: 'bytes',
      values: [grownBytes / TABS / state.keys],
      baseline: { what: 'a key and its value', values: [bytes / state.keys] },
    };
  return {
    figure,
    unit: 'MB',
    values: [grownBytes / 1e6],
    baseline: { what: 'the state, once a tab', values: [(TABS * bytes) / 1e6] },
    ...targetOfLarge(scene),
  };
}

function targetOfLarge({ state, bytes }: Scene): Pick<Measured, 'target'> {
  const isLarge = state.valueBytes >= LARGE_VALUE_BYTES && bytes >= LARGE_STATE_BYTES;
  return isLarge ? { target: { bound: 'at most', limit: 2 } } : {};
}

/** Reloads with the log that the writes have left, without a new snapshot. */
async function reload(scene: Scene): Promise<Measured[]> {
  const { context, cluster, baseline, bytes } = scene;
  const page = await cluster.follower();
  await watchReady(page);
  const baselines: number[] = [];
  const values: number[] = [];
  while (values.length < Math.min(context.runs, RELOADS)) {
    baselines.push((await baseline.run({ kind: 'read', bytes })).p50);
    await untilIdle(context);
    await page.bringToFront();
    values.push(await reloadUntilCaughtUp(page));
    await untilIdle(context);
  }
  // Measuring pauses slows a reload down, so it gets a separate one.
  const endIdle = await watchPauses(await context.testbed.showEmptyPage());
  await page.bringToFront();
  const [end] = await Promise.all([watchNextPauses(page), reloadUntilCaughtUp(page)]);
  return [
    pauseOf('that starts', await end(), await endIdle()),
    {
      figure: 'a reload until it has caught up',
      unit: 'ms',
      values,
      baseline: { what: 'reading the same bytes', values: baselines },
      ...targetOfLarge(scene),
    },
  ];
}

/** The tabs take their snapshots in turn, because on separate devices they would not compete for the CPU. */
async function snapshot(scene: Scene): Promise<Measured[]> {
  const { context, cluster } = scene;
  // Without a new entry, a node that has just taken a snapshot would take none.
  await cluster.runHidden(await cluster.leader(), fill(1, 1));
  await untilIdle(context);
  const values: number[] = [];
  const pauses = await pausesDuring(scene, 'during snapshot()', async () => {
    for (const page of cluster.pages) {
      const begun = performance.now();
      await page.evaluate(() => window.tabraft.raft.snapshot());
      values.push(performance.now() - begun);
    }
  });
  return [{ figure: 'snapshot()', unit: 'ms', values }, pauses];
}

async function join({ context, cluster, baseline, bytes }: Scene): Promise<Measured[]> {
  await untilIdle(context);
  const sent = await baseline.run({ kind: 'transfer', bytes });
  const { commitIndex, term } = await statusOf(await cluster.leader());
  const endIdle = await watchPauses(await context.testbed.showEmptyPage());
  const endSender = await watchPauses(await cluster.leader());
  const begun = performance.now();
  const page = await cluster.addTab();
  const endReceiver = await watchPauses(page);
  await untilReady(page, LONGEST_WAIT_MS);
  while ((await statusOf(page)).appliedIndex < commitIndex) await pause(POLL_MS);
  const ms = performance.now() - begun;
  const idle = await endIdle();
  return [
    {
      figure: 'a new tab until it has caught up',
      unit: 'ms',
      values: [ms],
      baseline: { what: 'the same bytes through a channel', values: [sent.p50] },
    },
    pauseOf('that sends the state', await endSender(), idle),
    pauseOf('that gets the state', await endReceiver(), idle),
    termsOf('while it joins', (await statusOf(page)).term - term),
  ];
}

function termsOf(when: string, changes: number): Measured {
  const target = { bound: 'at most', limit: 0, of: 'value' } as const;
  return { figure: `new terms ${when}`, unit: 'terms', values: [changes], target };
}

/** Returns the longest pause of any worker. */
async function pausesDuring(
  { context, cluster }: Scene,
  when: string,
  work: () => Promise<void>,
): Promise<Measured> {
  const endIdle = await watchPauses(await context.testbed.showEmptyPage());
  const ends = await Promise.all(cluster.pages.map(watchPauses));
  await work();
  const longest = Math.max(...(await Promise.all(ends.map((end) => end()))));
  return pauseOf(when, longest, await endIdle());
}

function pauseOf(when: string, longest: number, idle: number): Measured {
  return {
    figure: `longest pause of a worker ${when}`,
    unit: 'ms',
    values: [longest],
    baseline: { what: 'a worker that does nothing', values: [idle] },
    target: { bound: 'at most', limit: MAX_PAUSE_MS, of: 'value' },
  };
}

/** Hides all tabs, and waits until they have written their snapshots. */
async function untilIdle({ testbed }: BenchContext): Promise<void> {
  await testbed.showEmptyPage();
  const { pid } = await testbed.browser();
  for (let waitedMs = 0; waitedMs < LONGEST_WAIT_MS; waitedMs += IDLE_PERIOD_MS) {
    const before = await cpuMsUnder(pid);
    await pause(IDLE_PERIOD_MS);
    if ((await cpuMsUnder(pid)) - before < IDLE_SHARE * IDLE_PERIOD_MS) return;
  }
  throw new Error('The browser does not become idle.');
}

/** The resident memory of all tabs without mapped files, before and after their garbage is collected. */
interface Memory {
  readonly residentBytes: number;
  readonly keptBytes: number;
}

async function memoryOf({ context, cluster }: Scene): Promise<Memory> {
  const { pid } = await context.testbed.browser();
  const residentBytes = await tabBytesUnder(pid);
  for (const page of cluster.pages) await collectGarbage(page);
  await untilIdle(context);
  return { residentBytes, keptBytes: await tabBytesUnder(pid) };
}
