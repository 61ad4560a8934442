import { type ChildProcess, spawn } from 'node:child_process';
import { expect } from '@playwright/test';
import { AS_TREE, killTree } from '../../../src/cli/drive/process-tree.ts';

export const LOCAL_URL = /http:\/\/localhost:\d+\//;

const started: ChildProcess[] = [];

/** Call it after each test that has used `start`. */
export function endAll(): void {
  for (const child of started.splice(0)) end(child);
}

/** Starts a server in a folder and returns it with the first match in its output. */
export async function start(
  folder: string,
  [command, ...args]: [string, ...string[]],
  address: RegExp,
  timeout = 60_000,
): Promise<{ child: ChildProcess; url: string; printed: () => string }> {
  const env = {
    ...process.env,
    PORT: '0',
    NO_COLOR: '1',
    FORCE_COLOR: undefined,
    npm_config_update_notifier: 'false',
  };
  // In a process group of its own, since npx starts the command as a child.
  const child = spawn(command, args, { cwd: folder, env, ...AS_TREE });
  started.push(child);
  let output = '';
  for (const stream of [child.stdout, child.stderr]) {
    stream.on('data', (chunk: Buffer) => (output += chunk.toString()));
  }
  await expect
    .poll(() => (child.exitCode === null ? (address.exec(output)?.[0] ?? output) : `it ended: ${output}`), {
      timeout,
    })
    .toMatch(new RegExp(`^(?:${address.source})$`));
  return { child, url: address.exec(output)?.[0] ?? '', printed: () => output };
}

export function end(child: ChildProcess): void {
  killTree(child, 'SIGTERM');
}
