import type { Clock } from '../../../shared/base/clock.ts';
import { ClusterError } from '../../../tab/api/cluster-error.ts';
import type { Advice } from '../status/advice.ts';
import type { ClusterStatus } from '../status/status.ts';

/** How long the status stops recommending a recovery call after that call fails. */
const PAUSE_MS = 30_000;
/** A call repeated this soon after it succeeded is treated as a double click. */
const DOUBLE_CLICK_MS = 5000;

const CALLS: readonly Advice[] = ['start-anew', 'join-other-side', 'drop-writes', 'dismiss-fork'];

/**
 * Identifies a recovery call by the `status.advice` value that recommends it. `force` and `ignore` are the `startAnew`
 * options that no advice recommends.
 */
export type CallName = Advice | 'force' | 'ignore';

interface RunningCall {
  readonly name: CallName;
  readonly done: Promise<void>;
}

/** Runs a tab's calls of `startAnew`, `joinOtherSide` and `dismissFork` one at a time, and remembers how they ended. */
export class RecoveryCalls {
  #running: RunningCall | null = null;
  /** The last recommended call that failed. It is reset to null after `PAUSE_MS`, or when a call succeeds. */
  #failed: { readonly name: CallName; readonly text: string; readonly cancel: () => void } | null = null;
  #succeeded: { readonly name: CallName; readonly at: number } | null = null;

  constructor(
    private readonly clock: Clock,
    private readonly onChange: () => void,
  ) {}

  get isRunning(): boolean {
    return this.#running !== null;
  }

  isDoubleClick(name: CallName): boolean {
    return this.#succeeded?.name === name && this.clock.now() - this.#succeeded.at < DOUBLE_CLICK_MS;
  }

  /** Replaces the advice with `wait` while a recovery call is running, or if the advised call has just failed. */
  filter({ advice, message }: ClusterStatus): Pick<ClusterStatus, 'advice' | 'message'> {
    if (advice === null || !CALLS.includes(advice)) return { advice, message };
    if (this.#running !== null) return { advice: 'wait', message: `${message} Please wait.` };
    if (advice !== this.#failed?.name) return { advice, message };
    return { advice: 'wait', message: `${message} ${this.#failed.text}` };
  }

  /**
   * Runs a recovery call. If the same call is already in progress, its result is shared. If a different one is in
   * progress, this call waits for it, and is skipped if that call succeeds, unless either is `dismiss-fork`.
   * `isAdvised` is true if the status recommends this call.
   */
  async run(name: CallName, isAdvised: boolean, call: () => Promise<void>): Promise<void> {
    const first = this.#running;
    if (first?.name === name) return first.done;
    if (first !== null) {
      const again = (): Promise<void> => this.run(name, isAdvised, call);
      return first.done.then([first.name, name].includes('dismiss-fork') ? again : undefined, again);
    }
    const done = this.#attempt(name, isAdvised, call).finally(() => {
      this.#running = null;
      this.onChange();
    });
    this.#running = { name, done };
    this.onChange();
    return done;
  }

  /** Waits for the call in progress, if any, and cancels the timer. */
  async close(): Promise<void> {
    await this.#running?.done.catch(() => undefined);
    this.#endPause();
  }

  async #attempt(name: CallName, isAdvised: boolean, call: () => Promise<void>): Promise<void> {
    try {
      await call();
      this.#succeeded = { name, at: this.clock.now() };
      this.#endPause();
    } catch (error) {
      // Stop recommending this call for a while. That is unnecessary after `newer-copy`, which changes the advice
      // anyway.
      if (isAdvised && !(error instanceof ClusterError && error.code === 'newer-copy'))
        this.#pause(name, error);
      throw error;
    }
  }

  #pause(name: CallName, error: unknown): void {
    this.#endPause();
    const cancel = this.clock.after(PAUSE_MS, () => {
      this.#failed = null;
      this.onChange();
    });
    const lacksSpace = error instanceof ClusterError && error.code === 'too-large';
    this.#failed = {
      name,
      cancel,
      text: lacksSpace ? error.message : 'The last attempt failed. Wait a moment before trying again.',
    };
  }

  #endPause(): void {
    this.#failed?.cancel();
    this.#failed = null;
  }
}
