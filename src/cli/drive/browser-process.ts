import { spawn, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { closeSync, mkdirSync, openSync, rmSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { AS_TREE, killTree } from './process-tree.ts';

const START_TIMEOUT_MS = 60_000;
const POLL_MS = 50;
const SHOWN_OUTPUT_LENGTH = 2000;

/** Chromium's fatal error when Linux denies it a user namespace, as Docker and Ubuntu's AppArmor rules do. */
export const SANDBOX_FAILURE =
  /No usable sandbox|SUID sandbox helper|Failed to move to new namespace|sandbox\/linux\//;

export interface BrowserProcess {
  readonly child: ChildProcess;
  /** The port of the DevTools protocol. */
  readonly port: string;
  /** A message that explains why the browser has no sandbox, or null if it has one. */
  readonly sandboxNotice: string | null;
}

/** Starts a Chromium. It keeps its sandbox, unless it cannot start with one. */
export async function startBrowser(
  executablePath: string,
  profile: string,
  args: readonly string[],
): Promise<BrowserProcess> {
  const startWithoutSandbox = async (reason: string): Promise<BrowserProcess> => ({
    ...(await start(executablePath, profile, ['--no-sandbox', ...args])),
    sandboxNotice: `Chromium runs without its sandbox, because ${reason}. Open only pages that you trust.`,
  });
  if (process.getuid?.() === 0) return startWithoutSandbox('it was started as root');
  try {
    return { ...(await start(executablePath, profile, args)), sandboxNotice: null };
  } catch (error) {
    if (!SANDBOX_FAILURE.test(String(error))) throw error;
    return startWithoutSandbox('the sandbox cannot start on this system');
  }
}

async function start(
  executablePath: string,
  profile: string,
  args: readonly string[],
): Promise<Pick<BrowserProcess, 'child' | 'port'>> {
  const portFile = join(profile, 'DevToolsActivePort');
  const outputFile = join(profile, 'stderr.log');
  mkdirSync(profile, { recursive: true });
  rmSync(portFile, { force: true });
  // Log to a file, because a pipe would keep this process alive for as long as the browser's crash reporter runs.
  const output = openSync(outputFile, 'w');
  const child = spawn(executablePath, ['--remote-debugging-port=0', `--user-data-dir=${profile}`, ...args], {
    ...AS_TREE,
    stdio: ['ignore', 'ignore', output],
  });
  closeSync(output);
  await once(child, 'spawn');
  // Kills the browser when this process ends. Otherwise its tabs would use the CPU forever.
  const kill = (): boolean => killTree(child, 'SIGKILL');
  process.once('exit', kill);
  child.once('exit', () => process.off('exit', kill));

  const port = await portOf(portFile, child);
  if (port !== null) return { child, port };
  const end = kill()
    ? `within ${START_TIMEOUT_MS / 1000} s`
    : `(${child.signalCode ?? `exit code ${child.exitCode}`})`;
  const printed = (await readFile(outputFile, 'utf8')).slice(0, SHOWN_OUTPUT_LENGTH);
  throw new Error(`The browser did not start ${end}.\n${printed}`.trimEnd());
}

/** Reads the port from the file that the browser writes once it listens. Null: the browser has ended, or hangs. */
async function portOf(portFile: string, child: ChildProcess): Promise<string | null> {
  const deadline = performance.now() + START_TIMEOUT_MS;
  while (performance.now() < deadline && child.exitCode === null && child.signalCode === null) {
    const text = await readFile(portFile, 'utf8').catch(() => ''); // not written yet
    const [port = ''] = text.split('\n');
    if (port !== '') return port;
    await sleep(POLL_MS);
  }
  return null;
}
