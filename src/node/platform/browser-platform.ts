import { createId } from '../../shared/base/base64url.ts';
import { deviceClock } from '../../shared/base/clock.ts';
import { inNextTask } from '../../shared/base/next-task.ts';
import { inShortTasks } from '../storage/tasks.ts';
import { BroadcastNetwork } from '../transport/broadcast.ts';
import type { WorkerPlatform } from './platform.ts';
import { SharedSpace } from '../space/shared-space.ts';
import { deleteMember, listMembers, openMember } from './stores.ts';
import { WORKER_LIMITS } from './worker-limits.ts';

export const BROWSER_WORKER: WorkerPlatform = {
  clock: { ...deviceClock, inNextTask },
  limits: WORKER_LIMITS,
  randomSeed: () => crypto.getRandomValues(new Uint32Array(1))[0] ?? 0,
  createId,
  acquireLock,
  queryLocks,
  listMembers,
  openMember,
  deleteMember,
  watchSpace: (deps) => new SharedSpace(deps),
  openLocalLinks: (name) => new BroadcastNetwork(new BroadcastChannel(name)),
  inShortTasks,
};

async function acquireLock(name: string, timeoutMs: number): Promise<(() => void) | null> {
  const options: LockOptions =
    timeoutMs === 0 ? { ifAvailable: true } : { signal: AbortSignal.timeout(timeoutMs) };
  return new Promise((resolve, reject) => {
    navigator.locks
      .request(name, options, (lock) => {
        if (lock === null) {
          resolve(null);
          return;
        }
        return new Promise<void>((release) => resolve(() => release()));
      })
      .catch((error: unknown) => {
        // Check the signal rather than the error, whose name differs between browsers.
        if (options.signal?.aborted === true) resolve(null);
        else reject(error instanceof Error ? error : new Error(String(error)));
      });
  });
}

async function queryLocks(): ReturnType<WorkerPlatform['queryLocks']> {
  const { held = [], pending = [] } = await navigator.locks.query();
  const namesOf = (locks: readonly LockInfo[]): string[] => locks.map(({ name = '' }) => name);
  return { held: namesOf(held), pending: namesOf(pending) };
}
