import { withActions, type ActionMap } from '../../../src/library/actions/index.ts';
import { openGuest } from '../../../src/library/guest.ts';
import type { Cluster } from '../../../src/library/index.ts';
import { valueOf } from '../load/values.ts';
import type { Link } from './guests.ts';

// What an app has open while nobody uses it, and its first calls afterwards.

export type Call = 'write' | 'read' | 'action';
export type Resting = ReturnType<typeof openResting>;

const PREFIX = 'notes/';
const KEY = `${PREFIX}first`;
const VALUE = valueOf('noise', 100);
/** A write must outlast an election. */
const WRITE_TIMEOUT_MS = 30_000;
const actions: ActionMap<string> = {
  write(tx) {
    tx.put(KEY, VALUE);
  },
};

export function openResting(cluster: Cluster) {
  cluster.live({ prefix: PREFIX }).subscribe(() => undefined);
  const calls: Record<Call, () => Promise<unknown>> = {
    write: () => cluster.put(KEY, VALUE, { timeoutMs: WRITE_TIMEOUT_MS }),
    read: () => cluster.get(KEY),
    action: () => Promise.reject(new Error('This tab has no actions.')),
  };
  return {
    setPresence: () => cluster.presence('people').set('here'),
    /** Resolves with the number of tabs that are present. */
    countPresent: () =>
      new Promise<number>((resolve) => {
        cluster.presence('people').subscribe(({ loaded, entries }) => {
          if (loaded) resolve(entries.length);
        });
      }),
    openActions(): void {
      const rules = withActions(cluster, { version: 1, actions });
      calls.action = () => rules.run('write');
    },
    /** Resolves once this tab has the lock. It never releases it. */
    holdLock: () =>
      new Promise<void>((resolve, reject) => {
        cluster.locks.request('held', () => new Promise(() => resolve())).catch(reject);
      }),
    invite: () => cluster.invite({ read: [PREFIX] }),
    /** Resolves with the time that the call takes. */
    async time(call: Call): Promise<number> {
      const calledAt = performance.now();
      await calls[call]();
      return performance.now() - calledAt;
    },
  };
}

/** Opens a guest with a view. It stays until its tab closes. */
export async function watchAsGuest(link: Link): Promise<void> {
  const guest = await openGuest({ ...link, signaling: '/signaling' });
  guest.live({ prefix: PREFIX }).subscribe(() => undefined);
  await guest.get(KEY);
}
