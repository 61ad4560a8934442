import { STORAGE_KEYS } from '../../../shared/base/storage-keys.ts';
import type { RoomPlatform } from '../common/room-platform.ts';
import { extended, SeenHistories, type SeenHistory } from '../common/seen-histories.ts';

type Platform = Pick<RoomPlatform, 'clock' | 'browserStorage' | 'records'>;

/** In a successor, each write extends the history, and must not cost another disk write. */
const PAUSE_MS = 1000;

/**
 * Copies one run's changes of `SeenHistories` to IndexedDB, at most once per `PAUSE_MS`. A crash can undo minutes of
 * `localStorage`, and a watch that resumed on another side of a fork would then skip writes.
 */
export class HistoryRecord {
  #unstored: readonly SeenHistory[] = [];
  /** Null unless the record is pausing after a write. */
  #cancelPause: (() => void) | null = null;
  #isClosed = false;

  constructor(
    private readonly platform: Platform,
    private readonly app: string,
    private readonly clusterId: string,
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
    this.#cancelPause = this.platform.clock.after(PAUSE_MS, () => {
      this.#cancelPause = null;
      if (this.#unstored.length > 0) this.#storeAndPause();
    });
  }

  /** Ignores a full disk, which the node reports. `localStorage` still has the changes. */
  async #store(): Promise<void> {
    const { platform, app, clusterId } = this;
    const batch = this.#unstored;
    if (batch.length === 0) return;
    this.#unstored = [];
    await platform.records
      .update('histories', clusterId, (stored) => ({ app, seen: batch.reduce(extended, stored?.seen ?? []) }))
      .catch(() => undefined);
  }
}

/** Adds what `localStorage` has lost to the app's `SeenHistories`. Unreadable records do not keep a room from opening. */
export async function restoreHistories(platform: Platform, app: string | null): Promise<void> {
  for (const record of await platform.records.readAll('histories').catch(() => [])) {
    if (record.app !== app) continue;
    const histories = new SeenHistories(platform.browserStorage, STORAGE_KEYS.seenHistories.key(app));
    for (const history of record.seen) histories.add(history);
  }
}
