import type { Clock } from '../../../shared/base/clock.ts';
import { extended, type SeenHistory } from './seen-histories.ts';

/** In a successor, each write extends the history, and must not cost another disk write. */
const PAUSE_MS = 1000;

/**
 * Copies the changes of `SeenHistories` to IndexedDB, at most once per `PAUSE_MS`. A crash can undo minutes of
 * `localStorage`, and a watch that resumed on another side of a fork would then skip writes.
 */
export class HistoryRecord {
  #unstored: readonly SeenHistory[] = [];
  /** Null unless the record is pausing after a write. */
  #cancelPause: (() => void) | null = null;
  #isClosed = false;

  constructor(
    private readonly clock: Clock,
    private readonly save: (batch: readonly SeenHistory[]) => Promise<unknown>,
  ) {}

  add(history: SeenHistory): void {
    if (this.#isClosed) return;
    this.#unstored = extended(this.#unstored, history);
    if (this.#cancelPause === null) this.#storeAndPause();
  }

  /** Stores the rest at once, and nothing later, when the room may have been deleted. */
  close(): Promise<void> {
    this.#isClosed = true;
    this.#cancelPause?.();
    return this.#store();
  }

  #storeAndPause(): void {
    void this.#store();
    this.#cancelPause = this.clock.after(PAUSE_MS, () => {
      this.#cancelPause = null;
      if (this.#unstored.length > 0) this.#storeAndPause();
    });
  }

  /** Ignores a full disk, which the node reports. `localStorage` still has the changes. */
  async #store(): Promise<void> {
    const batch = this.#unstored;
    if (batch.length === 0) return;
    this.#unstored = [];
    await this.save(batch).catch(() => undefined);
  }
}
