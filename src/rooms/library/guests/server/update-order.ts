import type { Clock } from '../../../../shared/base/clock.ts';
import { afterTimeout, type Timeout } from '../../../../shared/base/deadline.ts';
import { ClusterError } from '../../../../tab/api/cluster-error.ts';

const STILL_QUEUED = 'The call timed out while waiting for an earlier update of this invitation.';

/**
 * Runs a tab's updates of each invitation in call order. Otherwise, an earlier update that conflicts with a later one
 * would retry and win.
 */
export class UpdateOrder {
  /** For each name with pending updates, a promise that resolves once all of them have settled. */
  readonly #pending = new Map<string, Promise<void>>();

  run<T>(name: string, clock: Clock, timeout: Timeout, update: () => Promise<T>): Promise<T> {
    const earlier = this.#pending.get(name);
    const result = earlier === undefined ? update() : waitFor(earlier, clock, timeout).then(update);
    const settled: Promise<void> = Promise.allSettled([earlier, result]).then(() => {
      if (this.#pending.get(name) === settled) this.#pending.delete(name);
    });
    this.#pending.set(name, settled);
    return result;
  }
}

function waitFor(earlier: Promise<void>, clock: Clock, timeout: Timeout): Promise<void> {
  return new Promise((resolve, reject) => {
    const cancel = afterTimeout(clock, timeout, () =>
      reject(new ClusterError('timed-out', 'failed', STILL_QUEUED)),
    );
    void earlier.then(cancel).then(resolve);
  });
}
