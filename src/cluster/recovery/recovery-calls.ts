import type { Clock } from '../../base/clock.ts';
import { ClusterError } from '../api/cluster-error.ts';
import type { Advice } from '../status/advice.ts';

/** Advice whose call has failed is given again only after this time. */
const PAUSE_MS = 30_000;
/** A call that comes this soon after an equal one has succeeded is the second half of a double click. */
const DOUBLE_CLICK_MS = 5000;

/** The name of the only call that moves no tab. */
export const DISMISS = 'dismissFork';

const CALLS: readonly Advice[] = ['start-anew', 'join-other-side', 'drop-writes', 'dismiss-fork'];

interface RunningCall {
  readonly name: string;
  readonly done: Promise<void>;
}

/** Runs a tab's calls of `startAnew`, `joinOtherSide` and `dismissFork` one at a time, and remembers how they ended. */
export class RecoveryCalls {
  #running: RunningCall | null = null;
  /** The advice that was given when the last call failed. Null: its pause is over. */
  #failed: { readonly advice: Advice | null; readonly cancel: () => void } | null = null;
  #succeeded: { readonly name: string; readonly at: number } | null = null;

  constructor(
    private readonly clock: Clock,
    private readonly onChange: () => void,
  ) {}

  isDoubleClick(name: string): boolean {
    return this.#succeeded?.name === name && this.clock.now() - this.#succeeded.at < DOUBLE_CLICK_MS;
  }

  /** No call is advised while one runs, and none that has just failed. */
  filter(advice: Advice | null): Advice | null {
    const isHeld = this.#running !== null || advice === this.#failed?.advice;
    return advice !== null && CALLS.includes(advice) && isHeld ? 'wait' : advice;
  }

  /**
   * `name` tells the call and its options, and `advice` is that of the status now. A second call waits for the first one.
   * It then makes its own attempt, unless it has the same name or the first one has moved the tab as well.
   */
  async run(name: string, advice: Advice | null, call: () => Promise<void>): Promise<void> {
    const first = this.#running;
    if (first?.name === name) return first.done;
    if (first !== null) {
      const again = (): Promise<void> => this.run(name, advice, call);
      return first.done.then([first.name, name].includes(DISMISS) ? again : undefined, again);
    }
    const done = this.#attempt(name, advice, call).finally(() => {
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

  async #attempt(name: string, advice: Advice | null, call: () => Promise<void>): Promise<void> {
    try {
      await call();
      this.#succeeded = { name, at: this.clock.now() };
      this.#endPause();
    } catch (error) {
      // After `newer-copy`, the advice is to drop the writes, and that has not been tried.
      const hasTriedAdvice = !(error instanceof ClusterError && error.code === 'newer-copy');
      if (hasTriedAdvice && advice !== null && CALLS.includes(advice)) this.#pause(advice);
      throw error;
    }
  }

  #pause(advice: Advice): void {
    this.#endPause();
    const cancel = this.clock.after(PAUSE_MS, () => {
      this.#failed = null;
      this.onChange();
    });
    this.#failed = { advice, cancel };
  }

  #endPause(): void {
    this.#failed?.cancel();
    this.#failed = null;
  }
}
