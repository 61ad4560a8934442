import type { Clock } from '../../shared/base/clock.ts';
import { ClusterError } from '../../tab/api/cluster-error.ts';
import type { Advice } from '../status/advice.ts';
import type { ClusterStatus } from '../status/status.ts';

/** How long advice is withheld after the advised call fails. */
const PAUSE_MS = 30_000;
/** A call repeated this soon after it succeeded is treated as a double click. */
const DOUBLE_CLICK_MS = 5000;

const CALLS: readonly Advice[] = ['start-anew', 'join-other-side', 'drop-writes', 'dismiss-fork'];

/** Names a recovery call by the matching advice or, if there is none, by its `startAnew` option. */
export type CallName = Advice | 'force' | 'ignore';

interface RunningCall {
  readonly name: CallName;
  readonly done: Promise<void>;
}

/** Runs a tab's calls of `startAnew`, `joinOtherSide` and `dismissFork` one at a time, and remembers how they ended. */
export class RecoveryCalls {
  #running: RunningCall | null = null;
  /** The last call that has failed. Null: its pause is over. */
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
   * Runs a recovery call, after any that is in progress. It shares the earlier call's result if both have the same
   * name, or if both move the tab and the earlier one succeeds. `isAdvised` is true if the status recommends this call.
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

  /** Resolves once no call runs. */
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
      // Withhold the failed advice for a while, except after `newer-copy`, which changes the advice anyway.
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
