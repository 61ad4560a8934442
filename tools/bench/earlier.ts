import { execFileSync } from 'node:child_process';
import { mkdirSync, symlinkSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { ROOT } from '../../scripts/setup/setup.mjs';
import { UsageError } from '../../src/cli/common/usage-error.mjs';

/** A commit to compare this checkout with. */
export interface Commit {
  /** The name that the user gave. */
  readonly name: string;
  readonly hash: string;
  readonly hasLibrary: boolean;
}

/** The previous release, which is the baseline of idle rooms and keepers. */
export const RELEASE = { name: 'release 1.0.0', commit: '2df6dd4e' };

/** The paths of the library's entries: today's, and those of releases up to 0.7.0. */
export const ENTRY_PATHS = {
  library: ['src/library/index.ts', 'src/cluster/index.ts'],
  guest: ['src/library/guest.ts', 'src/cluster/guest.ts'],
  actions: ['src/library/actions/index.ts', 'src/actions/index.ts'],
  vite: ['src/library/bindings/vite.ts', 'src/bindings/vite.ts'],
} as const;
export const SERVER_ENTRY = 'signaling/http.ts';
/** The benchmark needs these files to build and serve the lab. */
const LAB_FILES = ['config.json', 'vite.config.ts', SERVER_ENTRY];

/** Throws a `UsageError` if git has no such commit, or if the commit has nothing to measure. */
export function findCommit(name: string, option = '--against'): Commit {
  if (tryGit('--version') === null) throw new UsageError(`${option} needs git, which is not installed`);
  if (tryGit('rev-parse', '--show-prefix') !== '')
    throw new UsageError(`${option} needs the history, but ${ROOT} is not the root of a git repository`);
  const hash = tryGit('rev-parse', '--verify', '--quiet', '--end-of-options', `${name}^{commit}`);
  if (hash === null)
    throw new UsageError(
      `${option}: there is no commit "${name}". A shallow clone needs git fetch --unshallow`,
    );
  const has = (path: string): boolean => tryGit('cat-file', '-e', `${hash}:${path}`) !== null;
  const missing = LAB_FILES.find((path) => !has(path));
  if (missing !== undefined)
    throw new UsageError(`${option}: ${name} is too old, because it has no ${missing}`);
  return { name, hash, hasLibrary: ENTRY_PATHS.library.some(has) };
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
