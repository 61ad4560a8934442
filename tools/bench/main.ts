import { join } from 'node:path';
import { InvalidArgumentError, Option } from 'commander';
import { ROOT } from '../../scripts/setup/setup.mjs';
import { messageOf } from '../../src/core/common/error-text.ts';
import { parseJson } from '../../src/shared/text/json.ts';
import { readWhole } from '../../src/cli/commands/read-text.ts';
import { exitStatusOf, toolCommand, UsageError } from '../../src/cli/commands/usage.ts';
import { duration, integer, parse } from '../../src/cli/common/flags.ts';
import { against, REGRESSION_FACTOR } from './against.ts';
import type { BenchContext, Benchmark, Row } from './benchmark.ts';
import { BENCHMARKS } from './catalog.ts';
import { findCommit, type Commit } from './earlier.ts';
import { HEADLINE_BENCHMARKS, HEADLINE_DEFAULTS } from './headlines.ts';
import type { Testbed } from './testbed.ts';
import {
  comparisonOf,
  conclusionOf,
  machine,
  savedResultsOf,
  savedTargetsOf,
  tableOf,
  type Results,
} from './report.ts';
import { readSaved, save, writePages } from './save.ts';

const LONG = BENCHMARKS.filter(({ isLong }) => isLong);
const PAIRED = BENCHMARKS.filter(({ pairedLoads }) => pairedLoads !== undefined);
const DEFAULTS = { runs: 7, durationMs: 1500 };
const QUICK_DEFAULTS = { runs: 3, durationMs: 300 };

const DESCRIPTION =
  'Measures a cluster in real browser tabs and prints a table. Each figure is the median of several runs. Most have a baseline, such as the same tabs without Raft, which is measured alternately in the same browser.';

const NOTES = `Benchmarks:
${BENCHMARKS.map(({ name, about }) => `  ${name.padEnd(14)}${about}`).join('\n')}

With --against, the ratio is this checkout's figure divided by the commit's. The default benchmarks,
${namesOf(PAIRED)}, alternate between the builds and compare only the library. Others run completely in one
build, then in the other. A figure is a regression if two measurements find it more than ${REGRESSION_FACTOR} times worse
and outside the commit's range. With --quick, no regressions are reported.

The page is built first. Progress goes to standard error.
Exit status: 0 success; 1 a benchmark failed, or --against found a regression; 2 bad usage; 130 interrupted.`;

const COMMAND = toolCommand('bench', DESCRIPTION, NOTES)
  .argument('[name...]', `the benchmarks to run (default: all except the long ones, ${namesOf(LONG)})`)
  .option('--all', 'include the long benchmarks, but skip those whose packages are not installed')
  .option('--headlines', 'run the benchmarks of the performance page, which takes about 15 minutes')
  .option(
    '--quick',
    'check that a benchmark works, with too few runs and too little data for meaningful figures',
  )
  .option(
    '--runs <n>',
    `runs per figure (default: ${DEFAULTS.runs}; --headlines: ${HEADLINE_DEFAULTS.runs}; --quick: ${QUICK_DEFAULTS.runs})`,
    integer(1),
  )
  .option(
    '--duration <time>',
    `length of each run under load (default: ${DEFAULTS.durationMs}ms; --headlines: ${HEADLINE_DEFAULTS.durationMs}ms; --quick: ${QUICK_DEFAULTS.durationMs}ms)`,
    duration(300, 60_000),
  )
  .option('--json', 'print one JSON object instead of the table (use npm run -s to silence npm)')
  .option(
    '--compare <file>',
    'compare each figure with the one in this file, which --json or --save wrote',
    readResults,
  )
  .addOption(
    new Option(
      '--save',
      'after each benchmark, update docs/performance/results.json and the figures in the docs',
    ).conflicts('quick'),
  )
  .addOption(
    new Option(
      '--against <commit>',
      "build this commit in a temporary folder with this checkout's packages, and measure both builds; requires git",
    ).conflicts(['save', 'compare']),
  )
  .option('--results', 'print the saved results with their method, without measuring')
  .option('--targets', 'print which targets the saved results meet, without measuring')
  .option('--pages', 'update the figures in the docs from the saved results, without measuring');

/** These flags use the saved results, and measure nothing. */
const SAVED_MODES = ['results', 'targets', 'pages'] as const;

interface SavedOptions {
  readonly mode: (typeof SAVED_MODES)[number];
  readonly chosen: readonly Benchmark[];
}

interface Options {
  readonly chosen: readonly Benchmark[];
  readonly isQuick: boolean;
  readonly runs: number;
  readonly durationMs: number;
  readonly json: boolean;
  readonly before: Results | null;
  readonly commit: Commit | null;
  readonly isSaved: boolean;
}

const STARTED_AT = new Date().toISOString();

let isInterrupted = false;

process.exitCode = await exitStatusOf('bench', main);

async function main(): Promise<number> {
  const options = readOptions();
  if ('mode' in options) {
    await useSaved(options);
    return 0;
  }
  const { rows, hasFailed } = await inTestbed((testbed) => runAll(testbed, options));
  if (isInterrupted) {
    tell('interrupted');
    return 130;
  }
  report(rows, options);
  const regressions = rows.filter(({ isRegression }) => isRegression);
  for (const { benchmark, figure } of regressions) tell(`Regression: ${benchmark}: ${figure}`);
  return hasFailed || regressions.length > 0 ? 1 : 0;
}

async function useSaved({ mode, chosen }: SavedOptions): Promise<void> {
  if (mode === 'pages') return writePages(ROOT);
  const rows = (await readSaved(ROOT)).filter((row) => chosen.some(({ name }) => name === row.benchmark));
  console.log((mode === 'results' ? savedResultsOf(rows, chosen) : savedTargetsOf(rows)).join('\n'));
}

/** Loads the browser and the bundler only when something is measured. */
async function inTestbed<T>(use: (testbed: Testbed) => Promise<T>): Promise<T> {
  const { Testbed } = await import('./testbed.ts');
  const testbed = new Testbed(tell);
  for (const signal of ['SIGINT', 'SIGTERM'] as const)
    process.once(signal, () => {
      isInterrupted = true;
      // This ends the running benchmark, because its calls to the browser fail.
      void testbed.close();
    });
  try {
    return await use(testbed);
  } finally {
    await testbed.close();
  }
}

function readOptions(): Options | SavedOptions {
  const flags = parse(COMMAND).opts();
  const mode = SAVED_MODES.find((flag) => flags[flag]);
  if (mode !== undefined) return savedOptionsOf(mode, COMMAND.args);
  const names = flags.headlines ? [...HEADLINE_BENCHMARKS, ...COMMAND.args] : COMMAND.args;
  if (flags.all && names.length > 0)
    throw new UsageError('--all cannot be combined with --headlines or a name');
  const defaults = flags.quick ? QUICK_DEFAULTS : flags.headlines ? HEADLINE_DEFAULTS : DEFAULTS;
  return {
    chosen: flags.all ? installedBenchmarks() : choose(names, flags.against !== undefined),
    isQuick: flags.quick ?? false,
    runs: flags.runs ?? defaults.runs,
    durationMs: flags.duration ?? defaults.durationMs,
    json: flags.json ?? false,
    before: flags.compare ?? null,
    commit: flags.against === undefined ? null : findCommit(flags.against),
    isSaved: flags.save ?? false,
  };
}

function savedOptionsOf(mode: SavedOptions['mode'], names: readonly string[]): SavedOptions {
  const otherArguments = process.argv.length - 3;
  if (mode === 'pages' && otherArguments > 0) throw new UsageError('--pages takes no other arguments');
  if (otherArguments > names.length) throw new UsageError(`--${mode} takes only benchmark names`);
  return { mode, chosen: names.length === 0 ? BENCHMARKS : names.map(benchmarkNamed) };
}

function choose(names: readonly string[], isAgainst: boolean): readonly Benchmark[] {
  if (names.length > 0) return [...new Set(names)].map(installedBenchmarkNamed);
  return isAgainst ? PAIRED : BENCHMARKS.filter(({ isLong }) => !isLong);
}

/** Tells the user which benchmarks it leaves out. */
function installedBenchmarks(): Benchmark[] {
  return BENCHMARKS.filter(({ name, findMissing }) => {
    const missing = findMissing?.() ?? null;
    if (missing !== null) tell(`${name}: skipped. ${missing}`);
    return missing === null;
  });
}

function namesOf(benchmarks: readonly Benchmark[]): string {
  return benchmarks.map(({ name }) => name).join(', ');
}

function benchmarkNamed(name: string): Benchmark {
  const benchmark = BENCHMARKS.find((other) => other.name === name);
  if (benchmark === undefined)
    throw new UsageError(`There is no benchmark "${name}", only ${namesOf(BENCHMARKS)}.`);
  return benchmark;
}

function installedBenchmarkNamed(name: string): Benchmark {
  const benchmark = benchmarkNamed(name);
  const missing = benchmark.findMissing?.() ?? null;
  if (missing !== null) throw new UsageError(`${name}: ${missing}`);
  return benchmark;
}

function readResults(file: string): Results {
  try {
    const results = parseJson(readWhole(file)) as Results;
    if (Array.isArray(results.rows)) return results;
  } catch (error) {
    throw new InvalidArgumentError(`It cannot be read: ${messageOf(error)}`);
  }
  throw new InvalidArgumentError('It holds no results from npm run bench -- --json.');
}

/** Runs the chosen benchmarks. If one fails, the others still run. */
async function runAll(
  testbed: Testbed,
  { chosen, isQuick, runs, durationMs, commit, isSaved }: Options,
): Promise<{ rows: Row[]; hasFailed: boolean }> {
  const rows: Row[] = [];
  let hasFailed = false;
  for (const benchmark of chosen) {
    const { name, run } = benchmark;
    const context: BenchContext = {
      isQuick,
      runs,
      durationMs,
      testbed,
      tell: (text) => tell(`${name}: ${text}`),
      checkInterrupt: () => {
        if (isInterrupted) throw new Error('interrupted');
      },
    };
    context.tell('starting');
    const begun = performance.now();
    try {
      rows.push(...(await (commit === null ? run(context) : against(context, benchmark, commit))));
      context.tell(`took ${Math.round((performance.now() - begun) / 1000)} s`);
    } catch (error) {
      if (isInterrupted) break;
      hasFailed = true;
      context.tell(`failed: ${messageOf(error)}`);
      // The browser may have crashed, or may still run tabs that would slow down the next benchmark.
      await testbed.endBrowser();
      continue;
    }
    // An interrupted run keeps what it has measured.
    if (isSaved) await save(ROOT, resultsOf(rows, isQuick), BENCHMARKS);
  }
  return { rows, hasFailed };
}

function resultsOf(rows: readonly Row[], isQuick: boolean): Results {
  const measured = STARTED_AT.slice(0, 10);
  const { version } = parseJson(readWhole(join(ROOT, 'package.json'))) as { version: string };
  return {
    machine: machine(),
    startedAt: STARTED_AT,
    isQuick,
    rows: rows.map((row) => ({ ...row, measured, release: version })),
  };
}

function report(rows: readonly Row[], { chosen, isQuick, json, before, commit }: Options): void {
  const results = resultsOf(rows, isQuick);
  const table =
    commit === null
      ? [...tableOf(rows, before), ...chosen.flatMap((benchmark) => conclusionOf(benchmark, rows))]
      : comparisonOf(rows, commit.name);
  if (json) console.log(JSON.stringify(results, null, 2));
  else console.log([results.machine, '', ...table].join('\n'));
}

function tell(text: string): void {
  console.error(text);
}
