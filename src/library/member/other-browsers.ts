import { STORAGE_KEYS, type BrowserKey } from '../../shared/base/storage-keys.ts';
import type { HintStorage } from '../../tab/supervisor/platform.ts';
import type { RoomStatus } from '../contract/room-contract.ts';

/**
 * Remembers how the room lost its last member in another browser. One that leaves is reachable until its removal. One
 * that is removed for its absence is not, and expects to rejoin, so the room is not this browser's to erase. Only a
 * leader in this browser can make that removal, so one of its pages has seen the absence.
 */
export class OtherBrowsers {
  readonly #key: BrowserKey;

  constructor(
    private readonly storage: HintStorage<BrowserKey>,
    clusterId: string,
  ) {
    this.#key = STORAGE_KEYS.othersAway.key(clusterId);
  }

  /** Whether the other browsers' members were all unreachable when the room last had any. */
  get wereAway(): boolean {
    return this.storage.getItem(this.#key) !== null;
  }

  onStatus({ role, members, voting }: RoomStatus): void {
    const stored = voting?.siblings?.stored;
    const others = stored === undefined ? [] : members.filter(({ id }) => !stored.includes(id));
    if (others.length === 0) return;
    const areAway = !others.some(({ reachable }) => reachable);
    if (areAway === this.wereAway) return;
    if (!areAway) this.storage.removeItem(this.#key);
    else if (role === 'leader') this.storage.setItem(this.#key, '1');
  }
}
