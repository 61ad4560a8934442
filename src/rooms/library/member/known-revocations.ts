import type { RoomPlatform } from '../common/room-platform.ts';
import type { Revocations } from '../common/room-records.ts';
import { newestOf } from '../contract/invitation-updates.ts';
import { readHints, writeHints } from './revocation-hints.ts';

type Platform = Pick<RoomPlatform, 'browserStorage' | 'records'>;

/** The number of revocations, and of updates, that a browser keeps per room. Each change rewrites the whole record. */
const MAX_KNOWN = 10_000;

export const NO_REVOCATIONS: Revocations = { keys: [], updates: [], restoredAt: 0 };

/** Records the revocations and updates that this browser sees in one room. */
export class KnownRevocations {
  /** What the next transaction must store. */
  #unstored = NO_REVOCATIONS;
  #storing: Promise<void> = Promise.resolve();

  constructor(
    private readonly platform: Platform,
    readonly clusterId: string,
  ) {}

  /**
   * Resolves once `news`, and the hints that other tabs have left, are durable. Concurrent calls share a transaction.
   * It never rejects, because the room has committed the change: the node reports a full disk, and the next call
   * tries again.
   */
  add(news: Revocations): Promise<void> {
    const { browserStorage } = this.platform;
    const known = merge([readHints(browserStorage, this.clusterId), news]);
    writeHints(browserStorage, this.clusterId, known);
    this.#unstored = merge([this.#unstored, known]);
    this.#storing = this.#storing.then(() => this.#store()).catch(() => undefined);
    return this.#storing;
  }

  async #store(): Promise<void> {
    const batch = this.#unstored;
    if (isEmpty(batch)) return;
    await this.platform.records.update('revocations', this.clusterId, (stored = NO_REVOCATIONS) => {
      const { keys, updates, restoredAt } = merge([stored, batch]);
      return { keys: keys.slice(-MAX_KNOWN), updates: updates.slice(0, MAX_KNOWN), restoredAt };
    });
    if (this.#unstored === batch) this.#unstored = NO_REVOCATIONS;
  }
}

/** The known revocations of each room, in the order of `clusterIds`. */
export async function revocationsOf(
  platform: Platform,
  clusterIds: readonly string[],
): Promise<Revocations[]> {
  const stored = await platform.records.read('revocations', clusterIds);
  return clusterIds.map((clusterId, at) =>
    merge([stored[at] ?? NO_REVOCATIONS, readHints(platform.browserStorage, clusterId)]),
  );
}

/** Takes the oldest record first. */
export function merge(records: readonly Revocations[]): Revocations {
  return {
    keys: [...new Set(records.flatMap(({ keys }) => keys))],
    updates: newestOf(records.flatMap(({ updates }) => updates)),
    restoredAt: Math.max(0, ...records.map(({ restoredAt }) => restoredAt)),
  };
}

export function isEmpty({ keys, updates }: Revocations): boolean {
  return keys.length === 0 && updates.length === 0;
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
