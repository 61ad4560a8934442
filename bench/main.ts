import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { ROOT } from '../scripts/setup/setup.mjs';
import { messageOf } from '../src/core/common/error-text.ts';
import { parseJson } from '../src/text/json.ts';
import { readWhole } from '../src/tools/cli/read-text.ts';
import { durationOf, exitStatusOf, integerOf, UsageError } from '../src/tools/cli/usage.ts';
import { against, REGRESSION_FACTOR } from './against.ts';
import type { BenchContext, Benchmark, Row } from './benchmark.ts';
import { BENCHMARKS } from './catalog.ts';
import { findCommit, type Commit } from './earlier.ts';
import type { Testbed } from './testbed.ts';
import { comparisonOf, machine, tableOf, withFormerFields, type Results } from './report.ts';
import { save, writePages } from './save.ts';
import { statesOf } from './state.ts';

const LONG = BENCHMARKS.filter(({ isLong }) => isLong);
const PAIRED = BENCHMARKS.filter(({ pairedLoads }) => pairedLoads !== undefined);
const PAGES = join(ROOT, 'docs/performance');

const HELP = `Usage: npm run bench [-- [--quick] [--runs N] [--duration TIME] [--json] [--compare FILE] [--save] [--all | NAME...]]
       npm run bench -- --against COMMIT [--quick] [--runs N] [--duration TIME] [--json] [--all | NAME...]
       npm run bench -- --pages

Measures the performance of a cluster in real tabs of an installed browser, and prints a table. Each figure is
the median of its runs, with their range. Beside it is its baseline, such as the same tabs without Raft. Both
are measured alternately in the same browser.

${BENCHMARKS.map(({ name, about }) => `  ${name.padEnd(16)}${about}`).join('\n')}

Without a NAME, it runs all benchmarks except ${namesOf(LONG)}, one after the other.

  --all           run all benchmarks, also the long ones, except those whose packages are not installed
  --state TEXT    in write-pauses and state, measure only the states whose name contains TEXT, such as "100 MB"
  --quick         few runs and little data: shows whether a benchmark works, not how fast the cluster is
  --runs N        the number of runs for each figure (default: 7; with --quick: 3)
  --duration TIME the length of one run of a load, such as 1s (default: 1500ms; with --quick: 300ms)
  --json          print one JSON object instead of the table (with npm run -s, nothing else)
  --compare FILE  add the ratio of each figure to the one in FILE, which --json wrote
  --save          write results.json and its pages to docs/performance, after each benchmark; saved results of
                  benchmarks that did not run stay
  --pages         write only the pages, from results.json, and measure nothing
  --against COMMIT
                  build COMMIT in a temporary folder, with this checkout's packages, and measure both builds. The
                  ratio is this checkout's figure divided by the commit's. Needs git.
                  ${namesOf(PAIRED)} run their writes in pairs; they are the default.
                  Any other benchmark runs whole in each build. A figure is a regression if it is worse by a factor of
                  more than ${REGRESSION_FACTOR}, outside the commit's range, in two measurements. --quick judges nothing
  --help          print this text

It builds the page first. Progress goes to standard error.
Exit status: 0 success; 1 a benchmark failed, or --against found a regression; 2 bad usage; 130 interrupted.`;

interface Options {
  readonly chosen: readonly Benchmark[];
  readonly isQuick: boolean;
  readonly runs: number;
  readonly durationMs: number;
  readonly json: boolean;
  readonly before: Results | null;
  readonly commit: Commit | null;
  readonly state: string | undefined;
  readonly isSaved: boolean;
  readonly isPagesOnly: boolean;
}

const STARTED_AT = new Date().toISOString();

let isInterrupted = false;

process.exitCode = await exitStatusOf('bench', main);

async function main(): Promise<number> {
  const options = readOptions();
  if (options === null) {
    console.log(HELP);
    return 0;
  }
  if (options.isPagesOnly) {
    await writePages(PAGES, BENCHMARKS);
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

/** Returns null for `--help`. */
function readOptions(): Options | null {
  const { values, positionals } = parseArgs({
    allowPositionals: true,
    options: {
      quick: { type: 'boolean', default: false },
      runs: { type: 'string' },
      duration: { type: 'string' },
      json: { type: 'boolean', default: false },
      compare: { type: 'string' },
      against: { type: 'string' },
      all: { type: 'boolean', default: false },
      state: { type: 'string' },
      pages: { type: 'boolean', default: false },
      save: { type: 'boolean', default: false },
      help: { type: 'boolean', short: 'h', default: false },
    },
  });
  if (values.help) return null;
  if (values.save && values.quick) throw new UsageError('--save: what --quick measures is not worth keeping');
  const isAgainst = values.against !== undefined;
  if (isAgainst && (values.save || values.compare !== undefined))
    throw new UsageError('--against cannot be combined with --save or --compare');
  if (values.pages && process.argv.length > 3) throw new UsageError('--pages takes no other arguments');
  if (values.all && positionals.length > 0) throw new UsageError('--all cannot be combined with a NAME');
  if (values.state !== undefined) checkState(values.state, values);
  return {
    chosen: values.all ? installedBenchmarks() : choose(positionals, isAgainst),
    isQuick: values.quick,
    runs: integerOf('--runs', values.runs ?? (values.quick ? '3' : '7'), 1),
    durationMs: durationOf('--duration', values.duration ?? (values.quick ? '300ms' : '1500ms'), 300, 60_000),
    json: values.json,
    before: values.compare === undefined ? null : readResults(values.compare),
    commit: values.against === undefined ? null : findCommit(values.against),
    state: values.state,
    isSaved: values.save,
    isPagesOnly: values.pages,
  };
}

function choose(names: readonly string[], isAgainst: boolean): readonly Benchmark[] {
  if (names.length > 0) return [...new Set(names)].map(benchmarkNamed);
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

function checkState(text: string, options: { readonly quick: boolean; readonly save: boolean }): void {
  if (options.save) throw new UsageError('--state cannot be combined with --save, which keeps whole tables');
  if (statesOf(options.quick, text).length > 0) return;
  const names = statesOf(options.quick).map(({ what }) => `"${what}"`);
  throw new UsageError(`--state: "${text}" is in none of ${names.join(', ')}`);
}

function namesOf(benchmarks: readonly Benchmark[]): string {
  return benchmarks.map(({ name }) => name).join(', ');
}

function benchmarkNamed(name: string): Benchmark {
  const benchmark = BENCHMARKS.find((other) => other.name === name);
  if (benchmark === undefined)
    throw new UsageError(`There is no benchmark "${name}", only ${namesOf(BENCHMARKS)}.`);
  const missing = benchmark.findMissing?.() ?? null;
  if (missing !== null) throw new UsageError(`${name}: ${missing}`);
  return benchmark;
}

function readResults(file: string): Results {
  try {
    const results = parseJson(readWhole(file)) as Results;
    if (Array.isArray(results.rows)) return results;
  } catch (error) {
    throw new UsageError(`--compare: ${file} cannot be read: ${messageOf(error)}`);
  }
  throw new UsageError(`--compare: ${file} holds no results from npm run bench -- --json`);
}

/** Runs the chosen benchmarks. If one fails, the others still run. */
async function runAll(
  testbed: Testbed,
  { chosen, isQuick, runs, durationMs, state, commit, isSaved }: Options,
): Promise<{ rows: Row[]; hasFailed: boolean }> {
  const rows: Row[] = [];
  let hasFailed = false;
  for (const benchmark of chosen) {
    const { name, run } = benchmark;
    const context: BenchContext = {
      isQuick,
      runs,
      durationMs,
      state,
      testbed,
      tell: (text) => tell(`${name}: ${text}`),
      checkInterrupt: () => {
        if (isInterrupted) throw new Error('interrupted');
      },
    };
    context.tell('begins');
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
    if (isSaved) await save(PAGES, resultsOf(rows, isQuick), BENCHMARKS);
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

function report(rows: readonly Row[], { isQuick, json, before, commit }: Options): void {
  const results = resultsOf(rows, isQuick);
  const table = commit === null ? tableOf(rows, before) : comparisonOf(rows, commit.name);
  if (json) console.log(JSON.stringify({ ...results, rows: results.rows.map(withFormerFields) }, null, 2));
  else console.log([results.machine, '', ...table].join('\n'));
}

function tell(text: string): void {
  console.error(text);
}
