import { INVITATIONS_PREFIX } from '../contract/room-keys.ts';
import { STORAGE_KEYS, type BrowserKey } from '../../../shared/base/storage-keys.ts';
import type { RoomPlatform } from '../common/room-platform.ts';

/**
 * The maximum number of revocations stored per room. This limits the record to 52,000 characters, because it shares the
 * `localStorage` quota with the app.
 */
const MAX_REVOCATIONS = 1000;

/**
 * Stores the revocations that this browser has seen committed in one room. Each is recorded as the key of the deleted
 * invitation, or the key that marks a guest as removed. Invitation ids are unique and not secret, so these keys can
 * safely be applied to a fork, a successor or a restored backup.
 */
export class KnownRevocations {
  readonly #key: BrowserKey;

  constructor(
    private readonly storage: RoomPlatform['browserStorage'],
    clusterId: string,
  ) {
    this.#key = STORAGE_KEYS.revocations.key(clusterId);
  }

  /** The keys of the revoked invitations and removed guests, oldest first. */
  get keys(): string[] {
    const paths = this.storage.getItem(this.#key)?.split(' ') ?? [];
    return paths.map((path) => INVITATIONS_PREFIX + path);
  }

  add(keys: readonly string[]): void {
    if (keys.length === 0) return;
    const latest = [...new Set([...this.keys, ...keys])].slice(-MAX_REVOCATIONS);
    this.storage.setItem(this.#key, latest.map((key) => key.slice(INVITATIONS_PREFIX.length)).join(' '));
  }
}

/** The known revocations of several rooms, in the order of the rooms. */
export function revocationsOf(
  storage: RoomPlatform['browserStorage'],
  clusterIds: readonly string[],
): string[] {
  return clusterIds.flatMap((clusterId) => new KnownRevocations(storage, clusterId).keys);
}

/** The ids under which these rooms' records are stored. */
export async function clusterIdsOf(
  platform: RoomPlatform,
  app: string | null,
  rooms: readonly { readonly secret: string }[],
): Promise<string[]> {
  const ids: string[] = [];
  for (const secret of new Set(rooms.map((room) => room.secret)))
    ids.push((await platform.deriveKeys(secret, app)).clusterId);
  return ids;
}
