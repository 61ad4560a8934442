import type { Lock, LockManager, LockOptions } from '../../src/tab/api/types.ts';

/** Requests a lock, and keeps its callback running until `release`. */
export class Holder {
  /** The argument of each call of the callback. */
  readonly calls: (Lock | null)[] = [];
  /** The signal's event has fired. Unlike `signal.aborted`, this does not make the library check its lease. */
  isAborted = false;
  /** Resolves when the callback starts, with its argument. */
  readonly granted: Promise<Lock>;
  /** Resolves with 'released', or with the error of the request. */
  readonly ended: Promise<unknown>;
  #finish = (): void => undefined;

  constructor(locks: LockManager, options: LockOptions = {}, name = 'job') {
    let onGranted: (lock: Lock) => void;
    this.granted = new Promise((resolve) => (onGranted = resolve));
    const work = new Promise((resolve) => (this.#finish = () => resolve('released')));
    this.ended = locks
      .request(name, options, (lock) => {
        this.calls.push(lock);
        // A native lock has no signal.
        (lock as Partial<Lock> | null)?.signal?.addEventListener('abort', () => (this.isAborted = true));
        onGranted(lock as never);
        return work;
      })
      .catch((error: unknown) => error);
  }

  release(): Promise<unknown> {
    this.#finish();
    return this.ended;
  }
}
