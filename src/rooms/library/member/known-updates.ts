import { STORAGE_KEYS, type BrowserKey } from '../../../shared/base/storage-keys.ts';
import type { RoomPlatform } from '../common/room-platform.ts';
import { isNewer, type DatedTerms } from '../contract/invitation-updates.ts';

/** The size limit of a room's record, which shares the `localStorage` quota with the app. */
const MAX_CHARS = 100_000;

/** Stores the latest update of each invitation that this browser has seen committed in one room. */
export class KnownUpdates {
  readonly #key: BrowserKey;

  constructor(
    private readonly storage: RoomPlatform['browserStorage'],
    clusterId: string,
  ) {
    this.#key = STORAGE_KEYS.invitationUpdates.key(clusterId);
  }

  /** The updates, newest first. A corrupt record counts as empty. */
  get all(): DatedTerms[] {
    try {
      return newestOf(JSON.parse(this.storage.getItem(this.#key) ?? '[]') as DatedTerms[]);
    } catch {
      return [];
    }
  }

  /** Records the invitations that have been updated, and drops the oldest updates that no longer fit. */
  add(invitations: readonly DatedTerms[]): void {
    if (invitations.every(({ updatedAt }) => updatedAt === undefined)) return;
    const texts: string[] = [];
    let freeChars = MAX_CHARS;
    for (const { terms, updatedAt } of newestOf([...this.all, ...invitations])) {
      const text = JSON.stringify({ terms, updatedAt });
      if (text.length >= freeChars) continue;
      freeChars -= text.length + 1;
      texts.push(text);
    }
    this.storage.setItem(this.#key, `[${texts.join()}]`);
  }
}

/** The latest known update of each invitation in several rooms. */
export function updatesOf(
  storage: RoomPlatform['browserStorage'],
  clusterIds: readonly string[],
): DatedTerms[] {
  return newestOf(clusterIds.flatMap((clusterId) => new KnownUpdates(storage, clusterId).all));
}

function newestOf(updates: readonly DatedTerms[]): DatedTerms[] {
  const byId = new Map<string, DatedTerms>();
  for (const update of updates)
    if (isNewer(update, byId.get(update.terms.id))) byId.set(update.terms.id, update);
  return [...byId.values()].sort((one, other) => (other.updatedAt ?? 0) - (one.updatedAt ?? 0));
}
