import { once } from 'node:events';
import { readFile, readlink, rm } from 'node:fs/promises';
import { connect } from 'node:net';
import { join } from 'node:path';
import { sleep, type Clock } from '../../../shared/base/clock.ts';
import { killTreeOf } from '../../../cli/drive/process-tree.ts';

const KILL_AFTER_MS = 10_000;
const GIVE_UP_AFTER_MS = 60_000;
const POLL_MS = 100;

/** A full Chromium locks its folder with these symbolic links. The headless shell has no lock. */
const LOCK_FILES = ['SingletonLock', 'SingletonSocket', 'SingletonCookie'];

/**
 * Waits for the profile's previous browser to exit, kills it if it hangs, and removes its stale lock. Called before
 * `tabraft keep` starts its browser, and after it closes it. The caller holds the profile's lock, so no other command
 * can start a browser meanwhile.
 */
export async function endFormerBrowser(pidFile: string, folder: string, clock: Clock): Promise<void> {
  const pid = Number(await textOf(pidFile));
  for (let waitedMs = 0; await usesFolder(pid, folder); waitedMs += POLL_MS) {
    if (waitedMs > GIVE_UP_AFTER_MS) throw new Error(`Process ${pid} is still using the profile.`);
    if (waitedMs > KILL_AFTER_MS) killTreeOf(pid);
    await sleep(clock, POLL_MS);
  }
  if (await isLockHeld(folder)) throw new Error('Another Chromium process is using the profile.');
  // Remove the lock here, because Chromium never takes over one from another host name, which each new container has.
  for (const name of LOCK_FILES) await rm(join(folder, name), { force: true });
}

/** Whether the process is a browser on this folder, and not another one that has reused the id. Always false outside Linux. */
async function usesFolder(pid: number, folder: string): Promise<boolean> {
  return (await textOf(`/proc/${pid}/cmdline`)).includes(`--user-data-dir=${folder}`);
}

/**
 * Whether a live Chromium holds the folder's lock. The holder listens on the lock's socket, so this tries to connect.
 * An unexpected error counts as held.
 */
async function isLockHeld(folder: string): Promise<boolean> {
  const path = await readlink(join(folder, 'SingletonSocket')).catch(() => null);
  if (path === null) return false;
  const socket = connect(path);
  try {
    await once(socket, 'connect');
    return true;
  } catch (error) {
    return !['ENOENT', 'ECONNREFUSED'].includes((error as NodeJS.ErrnoException).code ?? '');
  } finally {
    socket.destroy();
  }
}

function textOf(file: string): Promise<string> {
  return readFile(file, 'utf8').catch(() => '');
}
