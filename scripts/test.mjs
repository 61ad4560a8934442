// npm test and its variants. The last line has the counts.

import { spawn } from 'node:child_process';
import { mkdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { reportCpuTimes } from './testing/cpu-times.mjs';
import { describeFailure, playwrightFailures, vitestFailures } from './testing/failures.mjs';
import { ROOT, setUp } from './setup/setup.mjs';
import { GROUPS, groupsIn, QUICK_GROUPS } from './testing/groups.mjs';
import { narrowToShard, parseShard } from './testing/shards.mjs';
import { primaryTests, secondaryTests, testsOfNodeCode } from './testing/subjects.mjs';

const HELP = `Usage: npm test [-- --all | --rest | --sweeps | --node | --unit | --e2e | --nemesis] [ARGUMENT...]
       npm run test:quick [-- ARGUMENT...]
       npm run test:watch [-- ARGUMENT...]
       npm run test:mutants [-- [--save] ARGUMENT...]

Installs missing packages and a missing browser, and builds the page. Then runs the cluster's unit tests,
some seeds of the simulator, and the main tests in real tabs. This takes about five minutes on two cores.

  --all       all tests (npm run test:all); CONTRIBUTING.md lists what they need
  --sweeps    the long runs of the simulator, and its mutants
  --rest      all tests that npm test and --sweeps leave out, such as those of the room library
  --node      the tests of the code that users run in Node, and the installed package, to try another version of Node
  --unit      all tests that need no built page (vitest, in Node and in a browser)
  --e2e       all tests of the built page in a browser (playwright)
  --nemesis   only the nemesis test, for 90 seconds with each algorithm instead of 20

  --shard=K/N   runs the Kth of N parts of npm test, --all, --rest or --sweeps, where N is at most 9

  test:quick    runs the unit tests of the cluster and the library, and the simulator's mutants, without a browser
  test:watch    runs the same tests, then the affected tests after each change, also slow ones, until Ctrl-C
  test:mutants  runs the simulator's mutants; --save stores the seed that caught each one, so that later searches start there

After --unit, --e2e and --nemesis, and for the last three commands, further arguments go to the test runner,
as in npm run test:quick -- tests/paper. The last line is "N passed, N failed", followed by ", N skipped" if
tests were skipped. The exit status is 0 only if tests ran and none failed. CHROMIUM_PATH and FIREFOX_PATH
set the browsers. Tests in Firefox are skipped if there is none. TEST_TIER=gate leaves out the files that have
".full" in their names, as .ci/run does. TEST_SEED sets the seed of the property tests, which is 1 by default.`;

const projects = (names) => names.map((name) => `--project=${name}`);
const MAIN = projects(groupsIn('main'));
/** Playwright matches this against each test's file name, title and tags. */
const MAIN_E2E = String.raw`@main|\.spec\.ts`;
/** A run that names files also gets the slow tests among them. */
const quick = (args) => [
  ...projects(args.some((arg) => !arg.startsWith('-')) ? Object.keys(GROUPS) : QUICK_GROUPS),
  ...args,
];

/** The arguments of each suite, for each way to run tests. */
const RUNS = {
  main: () => ({ unit: [...MAIN, ...primaryTests()], e2e: [`--grep=${MAIN_E2E}`] }),
  '--rest': () => ({
    unit: [...MAIN, ...secondaryTests()],
    slow: projects([...groupsIn('rest'), 'browser']),
    e2e: [`--grep-invert=${MAIN_E2E}`],
  }),
  '--sweeps': () => ({ unit: projects(groupsIn('sweeps')) }),
  '--node': () => ({ unit: [...MAIN, ...testsOfNodeCode()], e2e: ['package.e2e'] }),
  '--all': () => ({ unit: [], e2e: [] }),
  '--quick': (args) => ({ unit: quick(args) }),
  '--mutants': (args) => ({ unit: ['--project=mutants', ...args.filter((arg) => arg !== '--save')] }),
  '--unit': (args) => ({ unit: args }),
  '--e2e': (args) => ({ e2e: args }),
  '--nemesis': (args) => ({ e2e: ['nemesis', ...args] }),
};

const VITEST = {
  cli: 'node_modules/vitest/vitest.mjs',
  args: [
    'run',
    '--reporter=default',
    '--reporter=json',
    '--outputFile.json=logs/vitest.json',
    '--reporter=./scripts/testing/meter-browser-tests.mjs',
    '--reporter=./scripts/testing/report-unhandled.mjs',
  ],
  report: 'logs/vitest.json',
  count: countVitest,
  failures: vitestFailures,
};

const SUITES = {
  // In production mode, Vitest cannot load the tests for jsdom. The slow groups have none of them.
  unit: { ...VITEST, env: { NODE_ENV: 'test' } },
  slow: { ...VITEST, env: { NODE_ENV: 'production' } },
  e2e: {
    cli: 'node_modules/@playwright/test/cli.js',
    args: ['test', '--reporter=list,json'],
    env: { NODE_ENV: 'production', PLAYWRIGHT_JSON_OUTPUT_FILE: join(ROOT, 'logs/playwright.json') },
    report: 'logs/playwright.json',
    count: countPlaywright,
    failures: playwrightFailures,
  },
};

/** After any other option, `--shard` goes to the test runner like every further argument. */
const DIVISIBLE = /^--(all$|rest$|sweeps$|shard=)/;

const argv = process.argv.slice(2);
const shardArgument = DIVISIBLE.test(argv[0]) ? argv.find((arg) => arg.startsWith('--shard=')) : undefined;
const shard = shardArgument === undefined ? null : parseShard(shardArgument.slice('--shard='.length));
const [option, ...rest] = argv.filter((arg) => arg !== shardArgument);
const isOwnCommand = ['--quick', '--watch', '--mutants', '--all'].includes(option);
const run = option === undefined ? RUNS.main : option.startsWith('--') ? RUNS[option] : undefined;
if (option === '--help' || option === '-h' || (isOwnCommand && rest[0] === '--help')) console.log(HELP);
else if (option === '--watch') await watch(rest);
else if (run === undefined || (run.length === 0 && rest.length > 0)) {
  console.error(`Unknown argument ${run === undefined ? option : rest[0]}: see npm test -- --help`);
  process.exitCode = 2;
} else if (shardArgument !== undefined && shard === null) {
  console.error(`Expected --shard=K/N with 1 ≤ K ≤ N ≤ 9, received ${shardArgument}`);
  process.exitCode = 2;
} else {
  if (option === '--nemesis') process.env.NEMESIS_SECONDS ??= '90';
  // All mutants are in the tier `full`.
  if (option === '--mutants') delete process.env.TEST_TIER;
  if (option === '--mutants' && rest.includes('--save')) process.env.SAVE_FIRST_SEEDS = '1';
  await main(run(rest), !['--quick', '--sweeps', '--mutants'].includes(option));
}

/** Runs until Ctrl-C and counts nothing. */
async function watch(args) {
  setUp();
  const { code } = await runNode([join(ROOT, 'scripts/testing/watch.mjs'), ...args], {});
  process.exitCode = code ?? 0;
}

async function main(suites, needsBrowser) {
  const total = { passed: 0, failed: 0, skipped: 0 };
  try {
    setUp();
    mkdirSync(join(ROOT, 'logs'), { recursive: true });
    // .ci/run collects the records of several runs in a file of its own, and reports them itself.
    const ownRecords = process.env.CPU_TIMES_FILE === undefined ? join(ROOT, 'logs/cpu-records.tsv') : null;
    if (ownRecords !== null) {
      writeFileSync(ownRecords, '');
      process.env.CPU_TIMES_FILE = ownRecords;
    }
    if (needsBrowser) {
      const { findOrInstallBrowser } = await import('./browser.mjs');
      findOrInstallBrowser();
    }
    // The suites run in turn. In parallel they take longer, because the clusters of waiting tests also use the CPU.
    for (const [name, args] of Object.entries(suites)) {
      const runner = name === 'e2e' ? 'playwright' : 'vitest';
      const counts = await runSuite(name, shard === null ? args : narrowToShard(args, shard, runner));
      for (const key of Object.keys(total)) total[key] += counts[key];
    }
    if (ownRecords !== null) reportCpuTimes(ownRecords);
  } catch (error) {
    console.error(error instanceof Error ? error.message : error);
    total.failed += 1;
  }
  if (total.passed + total.failed === 0) console.error('No tests were run.');
  if (total.passed === 0 || total.failed > 0) process.exitCode = 1;
  const skipped = total.skipped > 0 ? `, ${total.skipped} skipped` : '';
  console.log(`\n${total.passed} passed, ${total.failed} failed${skipped}`);
}

/**
 * Runs a suite and returns its counts. A runner that fails without a failed test, or leaves no report, counts as one
 * failure.
 */
async function runSuite(name, extraArgs) {
  const { cli, args, env, report, count, failures } = SUITES[name];
  const reportFile = join(ROOT, report);
  rmSync(reportFile, { force: true });
  const { code, signal } = await runNode([join(ROOT, cli), ...args, ...extraArgs], env);
  if (statSync(reportFile, { throwIfNoEntry: false }) === undefined) {
    console.error(describeFailure({ title: `${cli} wrote no report (exit code ${code}, signal ${signal})` }));
    return { passed: 0, failed: 1, skipped: 0 };
  }
  const results = JSON.parse(readFileSync(reportFile, 'utf8'));
  for (const failure of failures(results).slice(0, 5)) console.log(describeFailure(failure));
  const counts = count(results);
  if (code === 0 || counts.failed > 0) return counts;
  console.error(
    describeFailure({ title: `${cli} failed outside its tests (exit code ${code}, signal ${signal})` }),
  );
  return { ...counts, failed: 1 };
}

function runNode(args, env) {
  const child = spawn(process.execPath, args, {
    cwd: ROOT,
    stdio: 'inherit',
    env: { ...process.env, ...env },
  });
  const forward = (signal) => child.kill(signal);
  for (const signal of ['SIGINT', 'SIGTERM']) process.on(signal, forward);
  return new Promise((resolve, reject) => {
    child.once('error', reject);
    child.once('close', (code, signal) => {
      for (const name of ['SIGINT', 'SIGTERM']) process.off(name, forward);
      resolve({ code, signal });
    });
  });
}

function countVitest({ numPassedTests, numFailedTests, numPendingTests, numTodoTests, testResults }) {
  // A file that does not load has no tests. It counts as one failure.
  const broken = testResults.filter(
    ({ status, assertionResults }) =>
      status === 'failed' && !assertionResults.some((test) => test.status === 'failed'),
  ).length;
  return {
    passed: numPassedTests,
    failed: numFailedTests + broken,
    skipped: numPendingTests + numTodoTests,
  };
}

function countPlaywright({ stats, errors }) {
  // A test that passes only when it is repeated counts as failed.
  return {
    passed: stats.expected,
    failed: stats.unexpected + stats.flaky + errors.length,
    skipped: stats.skipped,
  };
}
