import { isDiskFull } from '../../../shared/base/disk-full.ts';
import { STORAGE_KEYS } from '../../../shared/base/storage-keys.ts';
import type { CatalogEntry, DeletionState } from '../../../tab/supervisor/platform.ts';
import type { RoomPlatform } from '../common/room-platform.ts';
import { UnlistedRooms } from '../member/unlisted-rooms.ts';
import type { Room } from './rooms.ts';

export function mayErase(state: DeletionState | null): boolean {
  return state === 'forced' || state === 'spare';
}

/** Resolves with false if the disk is too full for the write. Any other failure rejects. */
export async function fitsOnDisk(write: Promise<void>): Promise<boolean> {
  try {
    await write;
    return true;
  } catch (error) {
    if (isDiskFull(error)) return false;
    throw error;
  }
}

/**
 * How far each room's deletion has come. The state is in the room's catalog entry, or else in `UnlistedRooms`, so it
 * ends with that record. The copy in `localStorage` counts only if neither has one, as after a deletion in release
 * 2.0.0, or of an unlisted room on a full disk.
 */
export class DeletionStates {
  readonly #unlisted: UnlistedRooms;

  constructor(
    private readonly platform: RoomPlatform,
    private readonly app: string,
  ) {
    this.#unlisted = new UnlistedRooms(platform, app);
  }

  /** Null if the room is not being deleted. For a predecessor, ask about its last successor. */
  async of(room: Room): Promise<DeletionState | null> {
    const known = 'secret' in room ? await this.platform.openCatalog(this.app).list() : [];
    const entry = known.find(({ secret }) => 'secret' in room && secret === room.secret);
    if (entry !== undefined) return this.#in(entry, room);
    const stored = await this.#unlisted.stateOf(room.clusterId);
    return stored === 'in-use' ? null : (stored ?? this.hintOf(room.clusterId));
  }

  /** The copy in `localStorage`, which may be outdated. */
  hintOf(clusterId: string): DeletionState | null {
    const { browserStorage } = this.platform;
    return browserStorage.getItem(STORAGE_KEYS.deletionState.key(clusterId)) as DeletionState | null;
  }

  /** Sets the state of a room that has no catalog entry. For any other room, this sets only the copy. */
  async set(clusterId: string, state: DeletionState | null): Promise<void> {
    this.setHint(clusterId, state);
    await this.#unlisted.setState(clusterId, state ?? 'in-use');
  }

  setHint(clusterId: string, state: DeletionState | null): void {
    const key = STORAGE_KEYS.deletionState.key(clusterId);
    if (state === null) this.platform.browserStorage.removeItem(key);
    else this.platform.browserStorage.setItem(key, state);
  }

  /** Changes the state of a room that is being deleted. A full disk keeps the old state, so a handover is repeated. */
  async advance(room: Room, next: (state: DeletionState) => DeletionState): Promise<void> {
    const current = await this.of(room);
    if (current === null) return;
    await this.set(room.clusterId, next(current));
    const change = (entry: CatalogEntry | undefined): CatalogEntry | undefined => {
      const state = entry === undefined ? null : this.#in(entry, room);
      return entry && state !== null ? { ...entry, deletion: next(state) } : undefined;
    };
    if ('secret' in room) await fitsOnDisk(this.platform.openCatalog(this.app).update(room.secret, change));
  }

  /** Records the result of a handover. */
  settle(room: Room, verdict: 'spare' | 'kept'): Promise<void> {
    return this.advance(room, (state) => (mayErase(state) ? 'spare' : verdict));
  }

  #in({ secret, successor, deletion }: CatalogEntry, { clusterId }: Room): DeletionState | null {
    return successor === secret ? (deletion ?? this.hintOf(clusterId) ?? 'requested') : null;
  }
}
