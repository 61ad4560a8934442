import type { DeviceClock, InShortTasks } from '../../shared/base/clock.ts';
import type { BroadcastNetwork } from '../transport/broadcast.ts';
import type { SharedSpace } from '../space/shared-space.ts';
import type { deleteMember, listMembers, openMember } from './stores.ts';
import type { WorkerLimits } from './worker-limits.ts';

export type LocalLinks = Pick<BroadcastNetwork, 'connect' | 'close'>;
export type WatchedSpace = Pick<SharedSpace, keyof SharedSpace>;

/** Everything that a worker needs from its environment. The browser is one platform, and the simulator another. */
export interface WorkerPlatform {
  readonly clock: DeviceClock;
  readonly limits: WorkerLimits;
  /** A random integer of 32 bits. */
  randomSeed(): number;
  /** A random id for a new member. */
  createId(): string;
  /**
   * Takes a Web Lock, at most for the life of the worker. Resolves with a function that releases it, or with null if
   * the lock is not free within `timeoutMs`.
   */
  acquireLock(name: string, timeoutMs: number): Promise<(() => void) | null>;
  /** The names of the Web Locks that are held in this browser, and of those that are requested. */
  queryLocks(): Promise<{ readonly held: readonly string[]; readonly pending: readonly string[] }>;
  readonly listMembers: typeof listMembers;
  readonly openMember: typeof openMember;
  readonly deleteMember: typeof deleteMember;
  watchSpace(...deps: ConstructorParameters<typeof SharedSpace>): WatchedSpace;
  /** Opens the `BroadcastChannel` transport, which links workers of the same browser without WebRTC. */
  openLocalLinks(name: string): LocalLinks;
  readonly inShortTasks: InShortTasks;
}
