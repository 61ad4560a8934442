import { execFileSync } from 'node:child_process';
import { mkdtemp, rm, symlink } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { ROOT } from '../../scripts/setup/setup.mjs';
import { RELEASE_COMMITS, type Version } from './releases.ts';

/** A copy of the repository without its history cannot build earlier releases. */
export function hasReleases(): boolean {
  try {
    execFileSync('git', ['cat-file', '-e', `${RELEASE_COMMITS['0.9.0']}^{commit}`], {
      cwd: ROOT,
      stdio: 'ignore',
    });
    return true;
  } catch {
    return false;
  }
}

/** Takes a release from the repository's history, and gives it today's packages. */
export async function withSources(
  version: Version,
  use: (folder: string) => Promise<unknown>,
): Promise<void> {
  const folder = await mkdtemp(join(tmpdir(), 'tabraft-release-'));
  try {
    const archive = join(folder, 'source.tar');
    execFileSync('git', ['archive', '--output', archive, RELEASE_COMMITS[version]], { cwd: ROOT });
    // GNU tar, which comes with Git for Windows, takes a drive letter for the name of a host.
    execFileSync('tar', ['-xf', basename(archive)], { cwd: folder });
    await symlink(join(ROOT, 'node_modules'), join(folder, 'node_modules'), 'junction');
    await use(folder);
  } finally {
    await rm(folder, { recursive: true, force: true });
  }
}
