import type { ClusterError, Lock, Shared, Transaction, WatchBatch } from '../../../tab/index.ts';
import type { ReadResult } from '../../../shared/base/results.ts';
import { runLoad, type Load, type LoadTarget } from '../tests/load.ts';

/** Unused locks and watches expire, so that an abandoned test does not leak them. */
const LOCK_IDLE_MS = 8000;
const WATCH_IDLE_MS = 120_000;
/** The maximum number of watch batches per response, because messages between pages have a size limit. */
const MAX_BATCHES = 50;

/** A lock request or a watch. It ends when the test does not use it for a while. */
class Subscription {
  readonly ended = new AbortController();
  lock: Lock | null = null;
  /** Resolves when the request or the watch is over. */
  done: Promise<unknown> = Promise.resolve();
  /** The batches that the test has not acknowledged yet. `confirmed` counts the earlier ones. */
  batches: WatchBatch<string>[] = [];
  confirmed = 0;
  #timer: ReturnType<typeof setTimeout> | undefined;

  endIn(delayMs: number): void {
    clearTimeout(this.#timer);
    this.#timer = setTimeout(() => this.ended.abort(), delayMs);
  }

  end(): void {
    clearTimeout(this.#timer);
    this.ended.abort();
  }
}

/** The calls that a test can make in a tab. Each takes a timeout first. The test assigns the lock and watch ids. */
function callsOf(cluster: Shared, lab: LoadTarget) {
  const subscriptions = new Map<string, Subscription>();
  const subscribe = (id: string, idleMs: number): Subscription => {
    const subscription = new Subscription();
    subscription.endIn(idleMs);
    subscription.ended.signal.addEventListener('abort', () => subscriptions.delete(id));
    subscriptions.set(id, subscription);
    return subscription;
  };
  return {
    load: (_timeoutMs: number, load: Load) => runLoad(lab, load),
    get: (timeoutMs: number, key: string) => cluster.get(key, { timeoutMs }),
    put: (timeoutMs: number, key: string, value: string | null) =>
      value === null ? cluster.delete(key, { timeoutMs }) : cluster.put(key, value, { timeoutMs }),
    entries: (timeoutMs: number, prefix: string) => cluster.entries({ prefix }, { timeoutMs }),
    transact: (timeoutMs: number, transaction: Transaction<string>) =>
      cluster.transact(transaction, { timeoutMs }),

    /** Resolves with the lock's fencing token, or with null if the lock was not granted in time. */
    acquire: (timeoutMs: number, id: string, name: string, mode: Lock['mode']) =>
      new Promise<number | null>((resolve) => {
        const request = subscribe(id, timeoutMs);
        const { signal } = request.ended;
        request.done = cluster.locks
          .request(name, { mode, signal }, async (lock) => {
            request.lock = lock;
            request.endIn(LOCK_IDLE_MS);
            resolve(lock.token);
            await new Promise((release) => signal.addEventListener('abort', release));
          })
          .catch(() => resolve(null)); // after the grant, the lock's signal shows the loss
      }),
    /** Whether the holder still believes that it has the lock. */
    holds: (_timeoutMs: number, id: string) => {
      const request = subscriptions.get(id);
      request?.endIn(LOCK_IDLE_MS);
      return request?.lock?.signal.aborted === false;
    },
    /** Ends a lock request or a watch. Resolves with true if it was still holding a lock. */
    end: async (_timeoutMs: number, id: string) => {
      const subscription = subscriptions.get(id);
      const wasHeld = subscription?.lock?.signal.aborted === false;
      subscription?.end();
      await subscription?.done;
      return wasHeld;
    },

    watch: (_timeoutMs: number, id: string, scope: { prefix: string; from?: number }) => {
      const watch = subscribe(id, WATCH_IDLE_MS);
      const read = async (): Promise<void> => {
        const options = { batch: true, previous: true, signal: watch.ended.signal } as const;
        for await (const batch of cluster.watch(scope, options)) watch.batches.push(batch);
      };
      watch.done = read().catch(() => watch.end()); // the test starts another one
      return true;
    },
    /**
     * Acknowledges the first `received` batches and returns the next ones, which are kept in case the call is retried.
     * Returns null if the watch does not exist.
     */
    take: (_timeoutMs: number, id: string, received: number) => {
      const watch = subscriptions.get(id);
      if (watch === undefined) return null;
      watch.endIn(WATCH_IDLE_MS);
      watch.confirmed += watch.batches.splice(0, received - watch.confirmed).length;
      return watch.batches.slice(0, MAX_BATCHES);
    },
  };
}

/** Avoids `instanceof`, because importing the class would split the entry bundle and increase its total size. */
const isClusterError = (error: unknown): error is ClusterError =>
  error instanceof Error && error.name === 'ClusterError';

export type LibraryAgentCalls = ReturnType<typeof callsOf>;
export type Agent = (
  name: string,
  args: readonly unknown[],
  options: { timeoutMs: number },
) => Promise<ReadResult>;

/** Makes calls in this tab on behalf of a test. Results are encoded as JSON. */
export function createAgent(cluster: Shared, lab: LoadTarget): Agent {
  const calls = new Map(Object.entries(callsOf(cluster, lab)));
  return async (name, args, { timeoutMs }) => {
    const call = calls.get(name) as ((...given: unknown[]) => unknown) | undefined;
    if (call === undefined) throw new TypeError(`The agent has no call "${name}".`);
    try {
      return { outcome: 'ok', value: JSON.stringify(await call(timeoutMs, ...args)) };
    } catch (error) {
      if (!isClusterError(error)) throw error;
      return { outcome: error.outcome, code: error.code, reason: error.message };
    }
  };
}
