import { STORAGE_KEYS, type BrowserKey } from '../../../shared/base/storage-keys.ts';
import type { DeletionState } from '../../../tab/supervisor/platform.ts';
import { RECORD_NAMES, recordsUnder, type AppRecords, type AppStore } from '../common/app-records.ts';
import type { RoomPlatform } from '../common/room-platform.ts';

type UnlistedState = 'in-use' | DeletionState;

/**
 * Records a room from before its first replica is written until the catalog lists it. If creating or joining the room
 * never finishes, signing out can still find that replica. The catalog itself must wait, because a listed room becomes
 * the one that the next tab opens, and this one may never work. A room is recorded again when the browser leaves it.
 *
 * `deleteCluster` erases such rooms only with the last listed one, because a successor that a full catalog could not
 * list may hold acknowledged writes. It also spares those that a tab has open, since an app may delete its old room
 * while it joins a new one. Signing out therefore has its own call, whose notice names the app.
 *
 * The ids are also in `localStorage`, which works on a full disk, and is all that tabs of 2.0.0 know.
 */
export class UnlistedRooms {
  readonly #key: BrowserKey;
  readonly #store: AppStore;

  constructor(
    private readonly platform: Pick<RoomPlatform, 'browserStorage' | 'openAppStore'>,
    app: string,
  ) {
    this.#key = STORAGE_KEYS.unlistedRooms.key(app);
    this.#store = platform.openAppStore(app);
  }

  async list(): Promise<string[]> {
    const stored = recordsUnder(await this.#store.read(), RECORD_NAMES.unlisted(''));
    return [...new Set([...this.#hinted, ...stored.map(([clusterId]) => clusterId)])];
  }

  async stateOf(clusterId: string): Promise<UnlistedState | undefined> {
    return (await this.#store.read()).get(RECORD_NAMES.unlisted(clusterId)) as UnlistedState | undefined;
  }

  /** Call this before a node starts. It ignores a room that has been ready in this browser. */
  async add(clusterId: string): Promise<void> {
    if (this.platform.browserStorage.getItem(STORAGE_KEYS.roomCopyFlag.key(clusterId)) !== null) return;
    this.#addHint(clusterId);
    const name = RECORD_NAMES.unlisted(clusterId);
    await this.#tryTo((records) => records.set(name, records.get(name) ?? 'in-use'));
  }

  #addHint(clusterId: string): void {
    this.#setHinted([...new Set([...this.#hinted, clusterId])]);
  }

  /** Changes the state of a recorded room. On a full disk, it deletes the old state, and only `localStorage` has the room. */
  async setState(clusterId: string, state: UnlistedState): Promise<void> {
    const name = RECORD_NAMES.unlisted(clusterId);
    const isHinted = this.#hinted.includes(clusterId);
    if (await this.#tryTo((records) => (isHinted || records.has(name)) && records.set(name, state))) return;
    this.#addHint(clusterId);
    await this.#tryTo((records) => records.delete(name));
  }

  async remove(clusterId: string): Promise<void> {
    this.#setHinted(this.#hinted.filter((each) => each !== clusterId));
    await this.#tryTo((records) => records.delete(RECORD_NAMES.unlisted(clusterId)));
  }

  /** A room must open and close on a full disk, which its node reports. */
  #tryTo(change: (records: AppRecords) => unknown): Promise<boolean> {
    return this.#store.update(change).then(
      () => true,
      () => false,
    );
  }

  get #hinted(): string[] {
    return this.platform.browserStorage.getItem(this.#key)?.split(' ') ?? [];
  }

  #setHinted(clusterIds: readonly string[]): void {
    const { browserStorage } = this.platform;
    if (clusterIds.length === 0) browserStorage.removeItem(this.#key);
    else browserStorage.setItem(this.#key, clusterIds.join(' '));
  }
}
