import { STORAGE_KEYS, type BrowserKey, type TabKey } from '../../../shared/base/storage-keys.ts';
import type { NodeConfig } from '../../../shared/config/node-config.ts';
import type { RoomStatus } from '../contract/room-contract.ts';
import type { HandleOptions } from '../../../tab/supervisor/node-handle.ts';
import type { Platform } from '../../../tab/supervisor/platform.ts';

/**
 * Records the log index that a tab has shown, and which member's replica has reached it. This prevents a reloaded or
 * new tab from showing older data.
 */
export class TabProgress {
  readonly #platform: Platform;
  /** The storage key for `shownIndex`. Null for stand-ins and recovery runs, which show no data to the app. */
  readonly #shownKey: TabKey | null;
  readonly #preferredKey: BrowserKey;
  #shownIndex: number;

  /** `hasMovedHere` is true if this browser moved to this room from a predecessor. */
  constructor({ platform, keys, memoryKey }: HandleOptions<NodeConfig>, hasMovedHere: boolean) {
    this.#platform = platform;
    this.#shownKey = memoryKey === undefined ? null : STORAGE_KEYS.shownIndex.key(memoryKey);
    this.#preferredKey = STORAGE_KEYS.preferredMember.key(keys.clusterId);
    const stored = this.#shownKey === null ? 0 : Number(platform.tabStorage.getItem(this.#shownKey));
    // If the browser has had data before, wait for at least index 1, so that a new, empty replica is never shown.
    const hasHadData = hasMovedHere || platform.browserStorage.getItem(this.#preferredKey) !== null;
    this.#shownIndex = stored || (hasHadData ? 1 : 0);
  }

  /** Local reads wait until the node has applied this index. */
  get shownIndex(): number {
    return this.#shownIndex;
  }

  /**
   * Records the commit index that the node persisted when it was last idle. It also makes this member the one that new
   * tabs prefer, unless the currently preferred member is running.
   */
  onStatus({ memberId, voting }: RoomStatus): void {
    if (this.#shownKey === null || voting === undefined || voting.idleIndex <= this.#shownIndex) return;
    this.#shownIndex = voting.idleIndex;
    this.#platform.tabStorage.setItem(this.#shownKey, String(this.#shownIndex));
    const preferred = this.#platform.browserStorage.getItem(this.#preferredKey) ?? '';
    const { stored = [], closed = [] } = voting.siblings ?? {};
    if (!stored.includes(preferred) || closed.includes(preferred)) this.prefer(memberId);
  }

  prefer(member: string): void {
    this.#platform.browserStorage.setItem(this.#preferredKey, member);
  }

  /**
   * Clears the stored index. Call this when the tab discards its replica, because the index is valid only for that
   * replica's log.
   */
  forget(): void {
    if (this.#shownKey !== null) this.#platform.tabStorage.removeItem(this.#shownKey);
  }
}
