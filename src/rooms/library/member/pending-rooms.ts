import { STORAGE_KEYS, type BrowserKey } from '../../../shared/base/storage-keys.ts';
import type { RoomPlatform } from '../common/room-platform.ts';
import { DeletionLocks } from './deletion-locks.ts';

/**
 * A write-ahead record for the catalog, the browser's list of rooms. A joining tab shows a room's data before the
 * room's catalog entry is written, and navigating away aborts that write. The room is therefore also recorded
 * synchronously in `localStorage`, so that the next page can add the entry.
 */
export class PendingRooms {
  readonly #key: BrowserKey;

  constructor(
    private readonly platform: RoomPlatform,
    private readonly app: string,
  ) {
    this.#key = STORAGE_KEYS.pendingRooms.key(app);
  }

  /** Marks the room as pending until `write` has stored its catalog entry. If the write fails, `finish` retries it. */
  async track(secret: string, write: Promise<void>): Promise<void> {
    this.#store([...new Set([...this.secrets, secret])]);
    await write;
    this.remove(secret);
  }

  /** Adds the recorded rooms to the catalog. Call it before looking up a room. */
  async finish(): Promise<void> {
    const { platform, app } = this;
    for (const secret of this.secrets) {
      try {
        const { clusterId } = await platform.deriveKeys(secret, app);
        // Skip the room if the browser has left or deleted it in the meantime.
        if ((await platform.hasReplica(clusterId)) && this.secrets.includes(secret))
          await this.#list(secret, clusterId);
        this.remove(secret);
      } catch {
        // Ignore the error, so that rooms still open on a full disk. The next call retries.
      }
    }
  }

  /** Adds the room to the catalog, and undoes that if another tab has deleted the room meanwhile. */
  async #list(secret: string, clusterId: string): Promise<void> {
    const { platform, app } = this;
    const catalog = platform.openCatalog(app);
    // A crash can bring back an old record, which must not make its room the most recent one.
    if ((await catalog.list()).some((entry) => entry.secret === secret)) return;
    await catalog.remember(secret);
    if (await platform.hasReplica(clusterId)) return;
    await new DeletionLocks(platform, app).ifNotStored(clusterId, () => catalog.forget(secret));
  }

  remove(secret: string): void {
    this.#store(this.secrets.filter((each) => each !== secret));
  }

  get secrets(): string[] {
    return this.platform.browserStorage.getItem(this.#key)?.split(' ') ?? [];
  }

  #store(secrets: readonly string[]): void {
    const { browserStorage } = this.platform;
    if (secrets.length === 0) browserStorage.removeItem(this.#key);
    else browserStorage.setItem(this.#key, secrets.join(' '));
  }
}
