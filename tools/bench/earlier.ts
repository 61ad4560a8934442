import { execFileSync } from 'node:child_process';
import { existsSync, mkdirSync, symlinkSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { ROOT } from '../../scripts/setup/setup.mjs';
import { UsageError } from '../../src/cli/common/usage-error.mjs';

/** A commit to compare this checkout with. */
export interface Commit {
  /** The name that the user gave. */
  readonly name: string;
  readonly hash: string;
}

/** The previous release, which is the oldest commit that can be a baseline. */
export const RELEASE = { name: 'release 2.0.0', commit: '913113a3f' };

/** Imports a module of another commit's web server. Release 2.0.0 has it at `releasedPath`. */
export function importFromServer(root: string, name: string, releasedPath: string): Promise<unknown> {
  const file = join(root, 'src/cli/serve', name);
  return import(pathToFileURL(existsSync(file) ? file : join(root, releasedPath)).href);
}

/** Throws a `UsageError` if git has no such commit, or if it is older than `RELEASE`. */
export function findCommit(name: string, option = '--against'): Commit {
  if (tryGit('--version') === null) throw new UsageError(`${option} needs git, which is not installed`);
  if (tryGit('rev-parse', '--show-prefix') !== '')
    throw new UsageError(`${option} needs the history, but ${ROOT} is not the root of a git repository`);
  const hash = tryGit('rev-parse', '--verify', '--quiet', '--end-of-options', `${name}^{commit}`);
  if (hash === null)
    throw new UsageError(
      `${option}: there is no commit "${name}". A shallow clone needs git fetch --unshallow`,
    );
  if (tryGit('merge-base', '--is-ancestor', RELEASE.commit, hash) === null)
    throw new UsageError(`${option}: ${name} is too old. The oldest baseline is ${RELEASE.name}`);
  return { name, hash };
}

/** Writes the files of a commit to a new directory. They use the packages that this checkout has installed. */
export function extract({ hash }: Commit, directory: string): void {
  mkdirSync(directory);
  // With an index of its own, git leaves the checkout and its staged changes alone.
  const env = { ...process.env, GIT_INDEX_FILE: `${directory}.index` };
  git(['read-tree', hash], env);
  git(['checkout-index', '--all', `--prefix=${directory}/`], env);
  symlinkSync(join(ROOT, 'node_modules'), join(directory, 'node_modules'), 'junction');
}

/** The folder in which git keeps the history. All worktrees of a repository share it. */
export function gitFolder(): string {
  return resolve(ROOT, git(['rev-parse', '--git-common-dir']));
}

function git(args: readonly string[], env = process.env): string {
  return execFileSync('git', args, { cwd: ROOT, env, encoding: 'utf8', stdio: 'pipe' }).trim();
}

/** Returns null if git fails. */
function tryGit(...args: string[]): string | null {
  try {
    return git(args);
  } catch {
    return null;
  }
}
