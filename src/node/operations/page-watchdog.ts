import type { Clock } from '../../shared/base/clock.ts';
import { encodeTransaction, type Instruction } from '../../core/kv/instruction.ts';
import type { Replica } from '../replica/replica.ts';

/**
 * How long a page may be silent before it counts as blocked. This must exceed the timer delays of a hidden page, but be
 * shorter than the time after which another tab takes over as the executor of actions.
 */
const SILENCE_MS = 2000;
const COMMIT_TIMEOUT_MS = 30_000;

/**
 * Commits a transaction on behalf of a page that has become blocked. The page supplies the transaction in advance, and
 * keeps postponing it for as long as the page is responsive.
 */
export class PageWatchdog {
  #instructions: readonly Instruction[] | null = null;
  #expiresAt = 0;
  #hasTimer = false;

  constructor(
    private readonly replica: Pick<Replica, 'sideSession' | 'driver'>,
    private readonly clock: Clock,
  ) {}

  /** Replaces the transaction and restarts the wait. Null disarms the watchdog. */
  set(instructions: readonly Instruction[] | null): void {
    this.#instructions = instructions;
    this.#expiresAt = this.clock.now() + SILENCE_MS;
    // Reuse a pending timer instead of resetting it, because this method runs for every action.
    if (!this.#hasTimer) this.#check();
  }

  #check(): void {
    this.#hasTimer = false;
    if (this.#instructions === null || this.replica.driver.stoppedReason !== null) return;
    const leftMs = this.#expiresAt - this.clock.now();
    if (leftMs > 0) {
      this.#hasTimer = true;
      this.clock.after(Math.ceil(leftMs), () => this.#check());
      return;
    }
    // Ignore the result, because the blocked page could not act on it.
    this.replica.sideSession.command(
      encodeTransaction(this.#instructions),
      COMMIT_TIMEOUT_MS,
      () => undefined,
    );
  }
}
