// npm test and its variants. The last line has the counts.

import { spawn } from 'node:child_process';
import { mkdirSync, readFileSync, rmSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { ROOT, setUp } from './setup/setup.mjs';

const HELP = `Usage: npm test [-- --all | --rest | --sim] [--shard=K/N]
       npm run test:quick | test:watch | test:unit | test:e2e | test:nemesis [-- ARGUMENT...]
       npm run test:mutants [-- [--save] ARGUMENT...]

Installs missing packages and a missing browser, and builds the page. Then runs the cluster's unit tests,
and the .spec.ts files in real tabs. CONTRIBUTING.md describes the folders of tests.

  --all         all tests (npm run test:all)
  --sim         the long runs of the simulator and the explorer
  --rest        all tests that npm test and --sim leave out, such as those of rooms
  --shard=K/N   only the Kth of N parts of the tests

  test:quick    the unit tests, or the named files of any folder that needs no browser
  test:watch    the same tests, then the affected ones after each change, until Ctrl-C
  test:unit     all tests that need no built page (Vitest, in Node and in a browser)
  test:e2e      all tests of the built page (Playwright)
  test:nemesis  the nemesis test, for 90 seconds with each algorithm instead of 20
  test:mutants  the simulator's mutants; --save stores the seed that caught each one, so that later searches start there

Arguments go to the test runner, as in npm run test:quick -- tests/paper. The last line is "N passed, N failed",
followed by ", N skipped" if tests were skipped. The exit status is 0 only if tests ran and none failed.
CHROMIUM_PATH and FIREFOX_PATH set the browsers. TEST_TIER=gate leaves out the files that have ".full" in their
names and some cases of slow tests, as .ci/run does. TEST_SEED sets the seed of the property tests, which is 1
by default.`;

const projects = (...names) => names.map((name) => `--project=${name}`);
/** A run that names files finds them in any folder. */
const quick = (args) => [
  ...projects('unit*', ...(args.some((arg) => !arg.startsWith('-')) ? ['rooms*', 'commands', 'sim'] : [])),
  ...args,
];

/** The arguments of each suite, for each way to run tests. */
const RUNS = {
  main: () => ({ vitest: projects('unit*'), playwright: [String.raw`\.spec\.ts`] }),
  '--rest': () => ({
    vitest: projects('rooms*'),
    production: projects('commands', 'browser'),
    playwright: [String.raw`\.e2e\.ts`],
  }),
  '--sim': () => ({ vitest: projects('sim') }),
  '--all': () => ({ vitest: [], playwright: [] }),
  '--quick': (args) => ({ vitest: quick(args) }),
  '--mutants': (args) => ({ vitest: ['tests/sim/mutants.full', ...args.filter((arg) => arg !== '--save')] }),
  '--unit': (args) => ({ vitest: args }),
  '--e2e': (args) => ({ playwright: args }),
  '--nemesis': (args) => ({ playwright: ['nemesis', ...args] }),
};

const VITEST = {
  cli: 'node_modules/vitest/vitest.mjs',
  args: ['run', '--reporter=default', '--reporter=json', '--outputFile.json=logs/vitest.json'],
  mayBeEmpty: '--passWithNoTests',
  report: 'logs/vitest.json',
  count: countVitest,
};

const SUITES = {
  // In production mode, Vitest cannot load the tests for jsdom.
  vitest: { ...VITEST, env: { NODE_ENV: 'test' } },
  production: { ...VITEST, env: { NODE_ENV: 'production' } },
  playwright: {
    cli: 'node_modules/@playwright/test/cli.js',
    args: ['test', '--reporter=list,json'],
    mayBeEmpty: '--pass-with-no-tests',
    env: { NODE_ENV: 'production', PLAYWRIGHT_JSON_OUTPUT_FILE: join(ROOT, 'logs/playwright.json') },
    report: 'logs/playwright.json',
    count: countPlaywright,
  },
};

const argv = process.argv.slice(2);
const shard = argv.find((arg) => arg.startsWith('--shard='));
const [option, ...rest] = argv.filter((arg) => arg !== shard);
const isOwnCommand = ['--quick', '--watch', '--mutants', '--all'].includes(option);
const run = option === undefined ? RUNS.main : option.startsWith('--') ? RUNS[option] : undefined;
if (option === '--help' || option === '-h' || (isOwnCommand && rest[0] === '--help')) console.log(HELP);
else if (option === '--watch') await watch(rest);
else if (run === undefined || (run.length === 0 && rest.length > 0)) {
  console.error(`Unknown argument ${run === undefined ? option : rest[0]}: see npm test -- --help`);
  process.exitCode = 2;
} else {
  if (option === '--nemesis') process.env.NEMESIS_SECONDS ??= '90';
  // All mutants are in the full tier.
  if (option === '--mutants') delete process.env.TEST_TIER;
  if (option === '--mutants' && rest.includes('--save')) process.env.SAVE_FIRST_SEEDS = '1';
  await main(run(rest), !['--quick', '--sim', '--mutants'].includes(option));
}

/** Runs until Ctrl-C and counts nothing. */
async function watch(args) {
  setUp();
  const { code } = await runNode([join(ROOT, VITEST.cli), 'watch', ...quick(args)], SUITES.vitest.env);
  process.exitCode = code ?? 0;
}

async function main(suites, needsBrowser) {
  const total = { passed: 0, failed: 0, skipped: 0 };
  try {
    setUp();
    mkdirSync(join(ROOT, 'logs'), { recursive: true });
    if (needsBrowser) {
      const { findOrInstallBrowser } = await import('./browser.mjs');
      findOrInstallBrowser();
    }
    // The suites run in turn. In parallel they take longer, because the clusters of waiting tests also use the CPU.
    for (const [name, args] of Object.entries(suites)) {
      const counts = await runSuite(name, args);
      for (const key of Object.keys(total)) total[key] += counts[key];
    }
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
  const { cli, args, env, mayBeEmpty, report, count } = SUITES[name];
  const reportFile = join(ROOT, report);
  rmSync(reportFile, { force: true });
  const part = shard === undefined ? [] : [shard, mayBeEmpty];
  const { code, signal } = await runNode([join(ROOT, cli), ...args, ...part, ...extraArgs], env);
  if (statSync(reportFile, { throwIfNoEntry: false }) === undefined) {
    console.error(` FAIL  ${cli} wrote no report (exit code ${code}, signal ${signal})`);
    return { passed: 0, failed: 1, skipped: 0 };
  }
  const counts = count(JSON.parse(readFileSync(reportFile, 'utf8')));
  if (code === 0 || counts.failed > 0) return counts;
  console.error(` FAIL  ${cli} failed outside its tests (exit code ${code}, signal ${signal})`);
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
