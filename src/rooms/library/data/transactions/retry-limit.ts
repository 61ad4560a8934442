import {
  afterTimeout,
  deadlineOf,
  dueAt,
  timeoutUntil,
  type Deadline,
  type Timeout,
} from '../../../../shared/base/deadline.ts';
import { checkNames } from '../../../../shared/config/option-names.ts';
import { ClusterError } from '../../../../tab/api/cluster-error.ts';
import type { RetryOptions } from '../../../../tab/api/types.ts';
import { check, timeoutOf } from '../../../../tab/data/calls/call-options.ts';
import type { SharedData } from '../../../../tab/data/writes/shared-data.ts';

/**
 * How many attempts may extend the time for retries. The transfer of a large commit restarts the default timeout, so a
 * transaction that always conflicts would otherwise never end.
 */
const MAX_EXTENDING_ATTEMPTS = 4;

/** The deadline and the abort signal of an `update` or a `runTransaction`, across all its attempts. */
export class RetryLimit {
  conflicts = 0;
  readonly deadline: Deadline;
  /**
   * How long another tab's claim may delay the commit. By default, this is the same limit as for a `put`, despite a
   * transaction's longer timeout, because the tab's later calls queue behind the commit.
   */
  readonly maxHoldMs: number;
  /** Rejects at the deadline, or when the signal aborts. */
  readonly stopped: Promise<never>;
  /** Releases the timer and the abort listener, and marks the write as finished. Call it when the transaction ends. */
  readonly end: () => void;
  readonly #signal: AbortSignal | undefined;
  /** A conflict after this time ends the transaction. */
  #retriesUntil = Infinity;
  #conflictedAt = -Infinity;

  /** Throws for invalid options, and while the room closes. */
  constructor(
    private readonly data: Pick<
      SharedData<unknown>,
      'deps' | 'openWrites' | 'defaultTimeoutMs' | 'longTimeoutMs' | 'startTimeout'
    >,
    options: RetryOptions = {},
  ) {
    check(checkNames(options, ['timeoutMs', 'signal']));
    const { clock } = data.deps.platform;
    const { signal } = options;
    const timeout = data.startTimeout(options, data.longTimeoutMs);
    signal?.throwIfAborted();
    const endWrite = data.openWrites.begin();
    this.#signal = signal;
    this.deadline = deadlineOf(timeout, clock.now());
    this.maxHoldMs = timeoutOf(options, data.defaultTimeoutMs) / 2;
    let stop: (reason: unknown) => void;
    this.stopped = new Promise<never>((_, reject) => (stop = reject));
    this.stopped.catch(() => undefined); // Avoid an unhandled rejection: a commit does not await `stopped`.
    const onAbort = (): void => stop(signal?.reason);
    signal?.addEventListener('abort', onAbort);
    const cancel = afterTimeout(clock, timeout, () => stop(this.#expired()));
    this.end = () => {
      cancel();
      signal?.removeEventListener('abort', onAbort);
      endWrite();
    };
  }

  /** Waits for `work`, but rejects early if the deadline passes or the signal aborts. */
  race<T>(work: Promise<T>): Promise<T> {
    return Promise.race([work, this.stopped]);
  }

  /**
   * Returns the remaining timeout for the next read or write. Throws if the deadline has passed or the signal aborted.
   */
  options(): { timeout: Timeout } {
    this.#signal?.throwIfAborted();
    const now = this.data.deps.platform.clock.now();
    if (dueAt(this.deadline) <= now || this.#conflictedAt > this.#retriesUntil) throw this.#expired();
    return { timeout: timeoutUntil(this.deadline, now) };
  }

  onConflict(): void {
    this.conflicts += 1;
    this.#conflictedAt = this.data.deps.platform.clock.now();
    if (this.conflicts <= MAX_EXTENDING_ATTEMPTS) this.#retriesUntil = dueAt(this.deadline);
    this.data.deps.log?.('debug', 'A transaction conflicted with other writes and is being retried.', {
      type: 'retry',
      of: 'transaction',
      count: this.conflicts,
    });
  }

  #expired(): ClusterError {
    if (this.conflicts > 0)
      return new ClusterError(
        'conflict',
        'failed',
        'The transaction kept conflicting with other writes until it timed out.',
      );
    const reason = 'The transaction did not end before its deadline.';
    return this.data.deps.errorOf({ code: 'timed-out', outcome: 'failed', reason });
  }
}

/**
 * Whether a call failed with `not-running` and had no effect. Callers retry it as a conflict if the tab has meanwhile
 * switched to a different log history.
 */
export function isRefusal(error: unknown): boolean {
  return error instanceof ClusterError && error.code === 'not-running' && error.outcome === 'failed';
}
