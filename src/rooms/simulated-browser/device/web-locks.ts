import type { Thread } from '../../../sim/threads/thread.ts';

/** The Web Locks of one browser. A lock is released when its thread ends. */
export class WebLocks {
  /** The first request of each queue holds the lock. */
  readonly #queues = new Map<string, (() => void)[]>();
  /** The holders of shared locks. No name is requested in both modes. */
  readonly #shared = new Set<{ readonly name: string }>();

  query(): { held: string[]; pending: string[] } {
    const namesWith = (requests: number): string[] =>
      [...this.#queues].filter(([, { length }]) => length >= requests).map(([name]) => name);
    return {
      held: [...namesWith(1), ...Array.from(this.#shared, ({ name }) => name)],
      pending: namesWith(2),
    };
  }

  /** Takes a shared lock, and returns the function that releases it. */
  share(thread: Thread, name: string): () => void {
    const holder = { name };
    const release = (): void => void this.#shared.delete(holder);
    if (thread.isAlive) this.#shared.add(holder);
    thread.onEnd(release);
    return release;
  }

  /** Resolves with the function that releases the lock, or with null after `timeoutMs`. */
  acquire(thread: Thread, name: string, timeoutMs: number | null): Promise<(() => void) | null> {
    // An ended thread finishes its task in the simulation, but would never release the lock.
    if (!thread.isAlive) return new Promise(() => undefined);
    const queue = this.#queues.get(name) ?? [];
    this.#queues.set(name, queue);
    if (timeoutMs === 0 && queue.length > 0) return thread.sleep(1).then(() => null);
    return new Promise((resolve) => {
      const grant = (): void => void thread.after(1, () => resolve(release));
      const release = (): void => {
        const at = queue.indexOf(grant);
        if (at !== -1) queue.splice(at, 1);
        if (at === 0) queue[0]?.();
      };
      thread.onEnd(release);
      if (queue.push(grant) === 1) grant();
      else if (timeoutMs !== null)
        thread.after(timeoutMs, () => {
          if (queue[0] === grant) return;
          release();
          resolve(null);
        });
    });
  }
}
