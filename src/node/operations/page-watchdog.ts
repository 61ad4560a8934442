import type { Clock } from '../../shared/base/clock.ts';
import { encodeTransaction, type Instruction } from '../../core/kv/instruction.ts';
import type { Replica } from '../replica/replica.ts';

/**
 * How long a page may be silent before it counts as blocked. This is longer than a hidden page's timer throttling, and
 * shorter than the wait before another executor takes over.
 */
const SILENCE_MS = 2000;
const COMMIT_TIMEOUT_MS = 30_000;

/**
 * Commits a transaction on behalf of a blocked page. The page supplies it in advance, and renews it while it is
 * responsive.
 */
export class PageWatchdog {
  #instructions: readonly Instruction[] | null = null;
  #expiresAt = 0;
  #hasTimer = false;

  constructor(
    private readonly replica: Pick<Replica, 'session' | 'driver'>,
    private readonly clock: Clock,
  ) {}

  /** Replaces the transaction and restarts the wait. Null disarms the watchdog. */
  set(instructions: readonly Instruction[] | null): void {
    this.#instructions = instructions;
    this.#expiresAt = this.clock.now() + SILENCE_MS;
    // This runs for every action, so a pending timer is reused.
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
    // The page is blocked, so it cannot act on the result.
    this.replica.session.command(encodeTransaction(this.#instructions), COMMIT_TIMEOUT_MS, () => undefined);
  }
}
