import { STORAGE_KEYS, type BrowserKey } from '../../../shared/base/storage-keys.ts';
import type { HintStorage } from '../../../tab/supervisor/platform.ts';

/**
 * Records a room from before its first replica is written until the catalog lists it. If creating or joining the room
 * never finishes, signing out can still find that replica. The catalog itself must wait, because a listed room becomes
 * the one that the next tab opens, and this one may never work. A room is recorded again when the browser leaves it.
 *
 * `deleteCluster` erases such rooms only with the last listed one, because a successor that a full catalog could not
 * list may hold acknowledged writes. It also spares those that a tab has open, since an app may delete its old room
 * while it joins a new one. Signing out therefore has its own call, whose notice names the app.
 */
export class UnlistedRooms {
  readonly #key: BrowserKey;

  constructor(
    private readonly storage: HintStorage<BrowserKey>,
    app: string,
  ) {
    this.#key = STORAGE_KEYS.unlistedRooms.key(app);
  }

  get clusterIds(): string[] {
    return this.storage.getItem(this.#key)?.split(' ') ?? [];
  }

  /** Call this before a node starts. It ignores a room that has been ready in this browser. */
  add(clusterId: string): void {
    const { clusterIds, storage } = this;
    if (clusterIds.includes(clusterId) || storage.getItem(STORAGE_KEYS.roomCopyFlag.key(clusterId)) !== null)
      return;
    storage.setItem(this.#key, [...clusterIds, clusterId].join(' '));
  }

  remove(clusterId: string): void {
    const others = this.clusterIds.filter((each) => each !== clusterId);
    if (others.length === 0) this.storage.removeItem(this.#key);
    else this.storage.setItem(this.#key, others.join(' '));
  }
}
