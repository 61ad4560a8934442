import { STORAGE_KEYS, type BrowserKey } from '../../shared/base/storage-keys.ts';
import type { RoomPlatform } from '../common/room-platform.ts';

/**
 * A write-ahead record for the catalog. A joining tab shows the room's data while its catalog entry is still being
 * written, and a navigation aborts that write. `localStorage` is synchronous, so the next page can finish it.
 */
export class PendingRooms {
  readonly #key: BrowserKey;

  constructor(
    private readonly platform: RoomPlatform,
    private readonly app: string,
  ) {
    this.#key = STORAGE_KEYS.pendingRooms.key(app);
  }

  /** Records the room until `write` has stored its entry. After a failure, `finish` tries again. */
  async track(secret: string, write: Promise<void>): Promise<void> {
    this.#store([...new Set([...this.#secrets, secret])]);
    await write;
    this.remove(secret);
  }

  /** Adds the recorded rooms to the catalog. Call it before looking up a room. */
  async finish(): Promise<void> {
    const { platform, app } = this;
    for (const secret of this.#secrets) {
      try {
        const { clusterId } = await platform.deriveKeys(secret, app);
        // The browser may have left or deleted the room since.
        if ((await platform.hasReplica(clusterId)) && this.#secrets.includes(secret))
          await platform.openCatalog(app).remember(secret);
        this.remove(secret);
      } catch {
        // Ignore the error, so that rooms still open on a full disk. The next call retries.
      }
    }
  }

  remove(secret: string): void {
    this.#store(this.#secrets.filter((each) => each !== secret));
  }

  get #secrets(): string[] {
    return this.platform.browserStorage.getItem(this.#key)?.split(' ') ?? [];
  }

  #store(secrets: readonly string[]): void {
    const { browserStorage } = this.platform;
    if (secrets.length === 0) browserStorage.removeItem(this.#key);
    else browserStorage.setItem(this.#key, secrets.join(' '));
  }
}
