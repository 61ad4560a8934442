import { spawnSync } from 'node:child_process';
import { UsageError } from '../../src/cli/common/usage-error.mjs';

/** The lines of the matching tracked files that are new since `commit`, as Stryker's ranges: `FILE:FIRST-LAST`. */
export function changedLines(root: string, commit: string, patterns: readonly string[]): string[] {
  const options = ['--unified=0', '--no-prefix', '--no-color', '--no-ext-diff', '--find-renames'];
  const paths = patterns.map((pattern) => `:(glob)${pattern}`);
  const git = spawnSync('git', ['diff', ...options, '--end-of-options', commit, '--', ...paths], {
    cwd: root,
    encoding: 'utf8',
    maxBuffer: Infinity,
  });
  if (git.status !== 0) throw new UsageError(`--since: ${git.error?.message ?? git.stderr.trim()}`);
  return git.stdout.split(/^diff --git /m).flatMap((diff) => {
    const [, file = ''] = /^\+\+\+ (.+)$/m.exec(diff) ?? [];
    return [...diff.matchAll(/^@@ \S+ \+(\d+)(?:,(\d+))? @@/gm)].flatMap(([, first = '', count = '1']) =>
      count === '0' ? [] : `${file}:${first}-${Number(first) + Number(count) - 1}`,
    );
  });
}
