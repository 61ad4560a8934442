import { spawn, type ChildProcessWithoutNullStreams } from 'node:child_process';
import { cp, symlink } from 'node:fs/promises';
import { join } from 'node:path';
import { ROOT } from './fixtures.ts';

const LEFT_BEHIND = ['.git', 'node_modules', 'dist', 'logs', 'test-results'];

/** The commands build, and other tests load what is built here. */
export async function copyProject(directory: string): Promise<string> {
  const copy = join(directory, 'project');
  await cp(ROOT, copy, {
    recursive: true,
    preserveTimestamps: true,
    filter: (file) => !LEFT_BEHIND.some((name) => file === join(ROOT, name)),
  });
  await symlink(join(ROOT, 'node_modules'), join(copy, 'node_modules'), 'junction');
  return copy;
}

export async function npmStart(
  directory: string,
  port: number,
  ...args: string[]
): Promise<ChildProcessWithoutNullStreams> {
  return spawn(process.execPath, ['scripts/start.mjs', ...args], {
    cwd: await copyProject(directory),
    env: { ...process.env, PORT: `${port}` },
  });
}
