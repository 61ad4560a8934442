import type { DeviceClock } from '../../../shared/base/clock.ts';
import { afterTimeout, type TransferProgress } from '../../../shared/base/deadline.ts';
import { OUT_OF_TOUCH } from '../../../shared/base/results.ts';
import type { Lock } from '../../api/types.ts';
import type { LeaseGuard } from './lease-guard.ts';
import type { LockArguments } from './lock-arguments.ts';

export interface LockRequestDeps {
  readonly clock: DeviceClock;
  readonly lease: LeaseGuard;
  /** Called the first time that the lock's holder accesses `lock.signal`. */
  onSignalTaken(request: PageLockRequest): void;
  /** Removes the request from the cluster. Resolves on confirmation, after a timeout, or when the node ends. */
  release(request: PageLockRequest): Promise<void>;
}

/** One call of `locks.request`: it waits, runs its callback at most once, and settles. */
export class PageLockRequest {
  stage: 'waiting' | 'holding' | 'over' = 'waiting';
  /** The callback's argument, or null until the lock is granted. */
  lock: Lock | null = null;
  readonly result: Promise<unknown>;
  #resolve: (value: unknown) => void = () => undefined;
  #reject: (reason: unknown) => void = () => undefined;
  readonly #lost = new AbortController();
  readonly signal: AbortSignal = this.#lost.signal;
  #isSignalTaken = false;
  /** Removes the listener or timer of the current stage. */
  #cleanUp: () => void;

  constructor(
    readonly given: LockArguments,
    private readonly deps: LockRequestDeps,
  ) {
    this.result = new Promise((resolve, reject) => {
      this.#resolve = resolve;
      this.#reject = reject;
    });
    const { signal } = given;
    const onAbort = (): void => this.fail(signal?.reason);
    signal?.addEventListener('abort', onAbort);
    this.#cleanUp = () => signal?.removeEventListener('abort', onAbort);
  }

  /** Fails the request after `idleMs` without transfer progress. Use this only for requests without an abort signal. */
  failAfter(progress: TransferProgress, idleMs: number, error: () => Error): void {
    const timeout = progress.timeout(idleMs);
    const endWait = progress.beginWait(timeout);
    const cancel = afterTimeout(this.deps.clock, timeout, () => this.fail(error()));
    this.#cleanUp = () => {
      endWait();
      cancel();
    };
  }

  grant(token: number): void {
    const { name, wish } = this.given;
    const takeSignal = (): AbortSignal => this.#takeSignal();
    this.#cleanUp();
    this.stage = 'holding';
    this.#cleanUp = this.deps.lease.guard(this.signal, () => this.lose(OUT_OF_TOUCH.reason));
    this.lock = {
      name,
      mode: wish.mode,
      token,
      get signal() {
        return takeSignal();
      },
    };
    // Settle the result only after the release, because the caller may then tell another tab that the lock is free.
    this.#run(this.lock)
      .finally(() => this.#end())
      .then(this.#resolve, this.#reject);
  }

  /** Runs the callback with null, because the lock is taken and the request has `ifAvailable`. */
  deny(): void {
    void this.#end();
    this.#resolve(this.#run(null));
  }

  lose(reason: string): void {
    this.fail(new DOMException(reason, 'AbortError'));
  }

  fail(error: unknown): void {
    if (this.stage === 'over') return;
    this.#cleanUp();
    this.#reject(error);
    // Abort first, so that the holder's abort listeners run before the lock is released.
    this.#lost.abort(error);
    void this.#end();
  }

  #takeSignal(): AbortSignal {
    if (!this.#isSignalTaken) this.deps.onSignalTaken(this);
    this.#isSignalTaken = true;
    return this.signal;
  }

  async #run(lock: Lock | null): Promise<unknown> {
    const { callback } = this.given;
    return await callback(lock);
  }

  #end(): Promise<void> {
    this.stage = 'over';
    this.#cleanUp();
    return this.deps.release(this);
  }
}
