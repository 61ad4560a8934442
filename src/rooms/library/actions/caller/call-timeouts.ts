import { TransferProgress, type ExecutorResponse, type Seam, type Timeout } from '../../addon.ts';
import { TICK_MS } from '../context.ts';

/** How long the executor's report on its transfers stays valid. A waiting caller asks for one each tick. */
const REPORT_MS = 3 * TICK_MS;

/**
 * The default timeouts of a tab's action calls. While the executor has the calls, only its transfers extend them.
 * Before and after that, they wait for this tab's own transfers, such as the download of their receipt.
 *
 * Sending a request does not extend them, or resending would prevent any timeout.
 */
export class CallTimeouts {
  readonly #progress: TransferProgress;
  #reportedAt = -Infinity;
  #seenAdvanceAt = -Infinity;

  constructor(
    private readonly seam: Seam,
    /** Returns the start time of the oldest pending call, or `Infinity` if there is none. */
    private readonly waitingSince: () => number,
  ) {
    this.#progress = new TransferProgress(seam.clock);
  }

  start(): Timeout {
    return this.#progress.timeout(this.seam.defaultTimeoutMs());
  }

  /** Call this when a call has been executed, because the later calls were waiting for it. */
  onExecuted(): void {
    this.#progress.extend(-Infinity);
  }

  /** Call this when the executor confirms that it has the oldest pending call. */
  onReceived({ isTransferring }: ExecutorResponse): void {
    if (isTransferring === undefined) return;
    this.#reportedAt = this.seam.clock.now();
    if (isTransferring) this.#onTransfer();
  }

  onTick(): void {
    const advancedAt = this.seam.transferAdvancedAt();
    if (advancedAt > Math.max(this.#seenAdvanceAt, this.#reportedAt + REPORT_MS)) this.#onTransfer();
    this.#seenAdvanceAt = advancedAt;
  }

  #onTransfer(): void {
    this.#progress.extend(-Infinity);
    this.seam.extendTimeouts(this.waitingSince());
  }
}
