// npm test: runs all tests. The last line has the counts.

import { spawn } from 'node:child_process';
import { mkdirSync, readFileSync, rmSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { build, ROOT, setUp } from './setup.mjs';

/** Measured on two cores that also did other work. */
const WHOLE_SUITE = 'about half an hour';

const HELP = `Usage: npm test [-- --unit | --e2e | --nemesis [ARGUMENT...]]
       npm run test:quick [-- ARGUMENT...]
       npm run test:watch [-- ARGUMENT...]

Installs missing packages and a missing browser, builds the page and runs all tests. On two cores the
whole suite takes ${WHOLE_SUITE}.

  --unit      only the tests that need no built page (vitest, in Node and in a browser)
  --e2e       only the tests of the built page in a browser (playwright)
  --nemesis   only the nemesis test, for 90 seconds with each algorithm instead of 20

  test:quick  runs unit, paper and scenario tests, and the simulator with its known bugs, without a
              browser; leaves out tests of commands and the longest others; takes about one minute on
              two cores
  test:watch  runs the same tests, then the affected tests after each change, until Ctrl-C

Further arguments go to the test runner, as in npm run test:quick -- tests/paper. The last line is
"N passed, N failed", followed by ", N skipped" if tests were skipped. The exit status is 0 only if
tests ran and none failed. CHROMIUM_PATH and FIREFOX_PATH set the browsers. Tests in Firefox are
skipped if there is none.`;

/** Only tests in Node, without the longest ones. */
const QUICK = [
  '--project=node',
  '--exclude=tests/**/*command.test.ts',
  '--exclude=tests/sim/recordings.test.ts',
  '--exclude=tests/unit/core/raft/idle.test.ts',
];

const SUITES = {
  unit: {
    cli: 'node_modules/vitest/vitest.mjs',
    args: ['run', '--reporter=default', '--reporter=json', '--outputFile.json=logs/vitest.json'],
    env: {},
    report: 'logs/vitest.json',
    count: countVitest,
  },
  e2e: {
    cli: 'node_modules/@playwright/test/cli.js',
    args: ['test', '--reporter=list,json'],
    env: { PLAYWRIGHT_JSON_OUTPUT_FILE: join(ROOT, 'logs/playwright.json') },
    report: 'logs/playwright.json',
    count: countPlaywright,
  },
};

const [option, ...rest] = process.argv.slice(2);
const isOwnCommand = option === '--quick' || option === '--watch';
if (option === '--help' || option === '-h' || (isOwnCommand && rest[0] === '--help')) console.log(HELP);
else if (option === undefined) {
  console.log(`The whole suite takes ${WHOLE_SUITE} on two cores, and npm run test:quick about one.\n`);
  await main(['unit', 'e2e'], []);
} else if (option === '--quick') await main(['unit'], [...QUICK, ...rest], { needsBrowser: false });
else if (option === '--watch') await watch(rest);
else if (option === '--unit') await main(['unit'], rest);
else if (option === '--e2e') await main(['e2e'], rest);
else if (option === '--nemesis') {
  process.env.NEMESIS_SECONDS ??= '90';
  await main(['e2e'], ['nemesis', ...rest]);
} else {
  console.error(`Unknown argument ${option}: see npm test -- --help`);
  process.exitCode = 2;
}

/** Runs until Ctrl-C and counts nothing. */
async function watch(args) {
  setUp();
  const { code } = await runNode([join(ROOT, SUITES.unit.cli), 'watch', ...QUICK, ...args], {});
  process.exitCode = code ?? 0;
}

async function main(names, args, { needsBrowser = true } = {}) {
  const total = { passed: 0, failed: 0, skipped: 0 };
  try {
    setUp();
    mkdirSync(join(ROOT, 'logs'), { recursive: true });
    if (needsBrowser) {
      const { findOrInstallBrowser } = await import('./browser.mjs');
      findOrInstallBrowser();
    }
    if (names.includes('e2e')) await build();
    // One after the other. Side by side they take longer: the clusters of waiting tests use the processor, too.
    for (const name of names) {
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
  const { cli, args, env, report, count } = SUITES[name];
  const reportFile = join(ROOT, report);
  rmSync(reportFile, { force: true });
  const { code, signal } = await runNode([join(ROOT, cli), ...args, ...extraArgs], env);
  if (statSync(reportFile, { throwIfNoEntry: false }) === undefined) {
    console.error(`${cli} left no report (exit code ${code}, signal ${signal})`);
    return { passed: 0, failed: 1, skipped: 0 };
  }
  const counts = count(JSON.parse(readFileSync(reportFile, 'utf8')));
  if (code === 0 || counts.failed > 0) return counts;
  console.error(`${cli} failed beside its tests (exit code ${code}, signal ${signal})`);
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
