import { spawnSync } from 'node:child_process';
import { join } from 'node:path';
import type { JsonTestResults } from 'vitest/reporters';
import { ROOT } from '../../../scripts/setup/setup.mjs';
import type { Task } from '../tasks/task.ts';

const VITEST = join(ROOT, 'node_modules/vitest/vitest.mjs');
const CONFIG = join(import.meta.dirname, 'claims-config.ts');
const TIME_LIMIT_MS = 60_000;

/** Runs the task's paper tests with the rule from the student's file, and returns the titles of those that fail. */
export function failedClaims(file: string, { name, claims }: Task): string[] {
  const args = [VITEST, 'run', claims.file, '--config', CONFIG, '--testNamePattern', claims.titles.source];
  const { stdout, stderr, error } = spawnSync(process.execPath, args, {
    cwd: ROOT,
    env: { ...process.env, EXERCISE_FILE: file, EXERCISE_RULE: name },
    encoding: 'utf8',
    timeout: TIME_LIMIT_MS,
    killSignal: 'SIGKILL',
  });
  if (error !== undefined || !stdout.startsWith('{'))
    throw new Error(`The paper tests did not finish: ${error?.message ?? stderr}`);
  const { testResults, numPassedTests, numFailedTests } = JSON.parse(stdout) as JsonTestResults;
  if (numPassedTests + numFailedTests === 0)
    throw new Error(`No paper test ran for ${name}. ${testResults[0]?.message ?? ''}`);
  return testResults
    .flatMap(({ assertionResults }) => assertionResults)
    .filter(({ status }) => status === 'failed')
    .map(({ title }) => title);
}
