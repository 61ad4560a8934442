import { spawnSync, type ChildProcess } from 'node:child_process';

/**
 * The `spawn` options that give a child its own process group, as `killTree` requires. On Windows, which has no process
 * groups, `detached` would only open a console window.
 */
export const AS_TREE = { detached: process.platform !== 'win32' } as const;

/**
 * Ends a child and all its descendants. Returns false if the child has already ended. Windows has no signals, so it
 * always ends them by force. The call is synchronous, so it also works while this process exits.
 */
export function killTree(child: ChildProcess, signal: NodeJS.Signals): boolean {
  const { pid, exitCode, signalCode } = child;
  if (pid === undefined || exitCode !== null || signalCode !== null) return false;
  if (process.platform === 'win32') {
    killTreeOf(pid);
    // Also kill the child directly, in case a system policy forbids taskkill. Callers wait for the child to exit.
    child.kill();
  } else {
    process.kill(-pid, signal);
  }
  return true;
}

/** Kills a process that another program has spawned, and its descendants. It may have ended already. */
export function killTreeOf(pid: number): void {
  if (process.platform === 'win32') {
    spawnSync('taskkill', ['/pid', String(pid), '/T', '/F'], { stdio: 'ignore' });
    return;
  }
  // Try the process group and then the process, which is not a group leader if a wrapper script started it.
  for (const target of [-pid, pid]) {
    try {
      process.kill(target, 'SIGKILL');
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== 'ESRCH') throw error;
    }
  }
}
