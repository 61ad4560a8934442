// npm run mutate: runs Stryker on some files, or on their changed lines.

import { spawnSync } from 'node:child_process';
import { existsSync, mkdtempSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, relative, resolve } from 'node:path';
import { InvalidArgumentError } from 'commander';
import { ROOT } from '../../scripts/setup/setup.mjs';
import { exitStatusOf, toolCommand, UsageError } from '../../src/cli/commands/usage.ts';
import { nonEmpty, parse, repeated } from '../../src/cli/common/flags.ts';
import { changedLines } from './changed-lines.ts';

const STRYKER = join(import.meta.dirname, 'node_modules/@stryker-mutator/core/bin/stryker.js');
const INSTALL_COMMAND = 'npm ci --prefix tools/mutate';

const DESCRIPTION = `Makes small edits with Stryker, and reports those that no test detects (docs/testing/mutants.md). The working tree does not change. Install Stryker first: ${INSTALL_COMMAND}`;
const NOTES = `Stryker reports an edit as a survivor if it keeps a test file from loading, so try such edits yourself.

Exit status: 0 the tests detected all edits; 1 they missed one, or a test fails without an edit;
2 bad usage, or there are no changed lines.`;

/** Turns a file or folder into a pattern below the checkout. `files` matches the names in a folder. */
function patternOf(files: string): (text: string) => string {
  return (text) => {
    const stats = statSync(text, { throwIfNoEntry: false });
    if (stats === undefined) throw new InvalidArgumentError('There is no such file or folder.');
    const path = relative(ROOT, resolve(text)).replaceAll('\\', '/') || '.';
    return stats.isDirectory() ? `${path}/**/${files}` : path;
  };
}

function main(): number {
  const command = parse(
    toolCommand('mutate', DESCRIPTION, NOTES)
      .argument('<path...>', 'the files or folders to edit', repeated(patternOf('*.ts')))
      .requiredOption(
        '--tests <path>',
        'a file or folder of Node tests to run, except .full files; may be repeated',
        repeated(patternOf('*.test.ts')),
      )
      .option('--since <commit>', 'edit only the lines that differ from this commit', nonEmpty('a commit')),
  );
  const { since, tests } = command.opts();
  const [patterns] = command.processedArgs;
  const mutate = since === undefined ? patterns : changedLines(ROOT, since, patterns);
  if (mutate.length === 0) throw new UsageError('--since: these paths have no new or changed lines');
  if (!existsSync(STRYKER)) throw new UsageError(`Stryker is not installed. Run: ${INSTALL_COMMAND}`);
  return runStryker(mutate, tests);
}

function runStryker(mutate: readonly string[], tests: readonly string[]): number {
  const folder = mkdtempSync(join(tmpdir(), 'tabraft-mutate-'));
  const config = {
    mutate,
    testRunner: 'vitest',
    vitest: { configFile: 'tools/mutate/vitest.config.ts' },
    tempDirName: join(folder, 'copy'),
    ignorePatterns: ['/dist', '/lib', '/logs', '/test-results'],
    disableTypeChecks: false,
    dryRunTimeoutMinutes: 30,
    reporters: ['clear-text', 'progress'],
    clearTextReporter: { reportTests: false, logTests: false },
    thresholds: { high: 100, low: 100, break: 100 },
  };
  // Ctrl-C also reaches Stryker. This process outlives it, to remove the folder.
  process.on('SIGINT', () => undefined);
  try {
    writeFileSync(join(folder, 'stryker.json'), JSON.stringify(config));
    const { status } = spawnSync(process.execPath, [STRYKER, 'run', join(folder, 'stryker.json')], {
      cwd: ROOT,
      env: { ...process.env, MUTATE_TESTS: JSON.stringify(tests) },
      stdio: 'inherit',
    });
    return status === 0 ? 0 : 1;
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}

process.exitCode = await exitStatusOf('mutate', () => Promise.resolve(main()));
