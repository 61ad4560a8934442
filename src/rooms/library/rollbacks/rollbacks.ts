import { hasOwnWrites, type Fingerprint } from '../contract/fingerprint.ts';

/** The maximum number of rollbacks that a browser keeps per room. */
export const MAX_ROLLBACKS = 3;

/** A backup of a replica that recovery discarded. It may contain writes that the surviving room lacks. */
export interface Rollback {
  /** When the rollback was saved, by the device's clock, in milliseconds since 1970. */
  readonly savedAt: number;
  /** An ordinary backup without invitations. To restore it, pass it as the `from` option of `createCluster`. */
  readonly backup: Blob;
}

export interface RollbackEntry {
  readonly id: string;
  readonly savedAt: number;
  /** The ids of the rooms that list this rollback: the one it was saved in, and any that the browser moved to later. */
  readonly clusters: readonly string[];
  readonly fingerprint: Fingerprint;
  /**
   * The names of the replica's keys for invitations and removed guests. Recovery uses them to repeat revocations in the
   * surviving room. They contain no secrets. Absent in rollbacks saved by release 0.7.0 or older.
   */
  readonly grantKeys?: readonly string[] | undefined;
}

export interface RollbackFile {
  readonly id: string;
  readonly backup: Blob;
}

/** The rollbacks of all rooms in a browser: an index, newest first, and a file for each entry. */
export interface RollbackStore {
  index(): Promise<readonly RollbackEntry[]>;
  /** Returns an entry's backup file, or null if the entry has been removed. */
  read(id: string): Promise<Blob | null>;
  /**
   * Replaces the index, stores `added` if the new index lists it, and deletes the files of removed entries, all in one
   * durable transaction. Rejects with a `QuotaExceededError` if that does not fit.
   */
  update(
    change: (index: readonly RollbackEntry[]) => readonly RollbackEntry[],
    added?: RollbackFile,
  ): Promise<void>;
}

/** The rollbacks of one room. */
export class Rollbacks {
  constructor(
    private readonly store: RollbackStore,
    private readonly clusterId: string,
  ) {}

  async entries(): Promise<RollbackEntry[]> {
    return (await this.store.index()).filter(this.#isOwn);
  }

  /** Returns this room's rollbacks, newest first. */
  async list(): Promise<Rollback[]> {
    const found: Rollback[] = [];
    for (const { id, savedAt } of await this.entries()) {
      const backup = await this.store.read(id);
      if (backup !== null) found.push({ savedAt, backup });
    }
    return found;
  }

  /**
   * Saves a rollback, unless an existing one already has all its writes, and deletes any that the new one makes
   * redundant. A browser has one replica per tab, so duplicates could otherwise fill all `MAX_ROLLBACKS` slots and
   * evict earlier rollbacks.
   */
  async add(
    file: RollbackFile,
    fingerprint: Fingerprint,
    savedAt: number,
    grantKeys?: readonly string[],
  ): Promise<void> {
    const entry = { id: file.id, savedAt, clusters: [this.clusterId], fingerprint, grantKeys };
    await this.store.update((index) => {
      const own = index.filter(this.#isOwn);
      if (own.some((each) => !hasOwnWrites(fingerprint, each.fingerprint))) return index;
      const replaced = own.filter((each) => !hasOwnWrites(each.fingerprint, fingerprint));
      const clusters = [...new Set([entry, ...replaced].flatMap((each) => each.clusters))];
      return trim(
        [{ ...entry, clusters }, ...index.filter((each) => !replaced.includes(each))],
        this.clusterId,
      );
    }, file);
  }

  /**
   * Adds this room's rollbacks to the room to which the browser is moving. This room lists them too, in case the move
   * is interrupted.
   */
  async carryTo(clusterId: string): Promise<void> {
    const isMissing = (entry: RollbackEntry): boolean =>
      this.#isOwn(entry) && !entry.clusters.includes(clusterId);
    if (!(await this.store.index()).some(isMissing)) return;
    const carry = (entry: RollbackEntry): RollbackEntry =>
      isMissing(entry) ? { ...entry, clusters: [...entry.clusters, clusterId] } : entry;
    await this.store.update((index) => trim(index.map(carry), clusterId));
  }

  /**
   * Removes this room's rollbacks. A rollback is deleted unless one of the browser's `remaining` rooms lists it too.
   */
  async erase(remaining: () => Promise<readonly string[]>): Promise<void> {
    if (!(await this.store.index()).some(this.#isOwn)) return;
    const rooms = await remaining();
    const rest = (entry: RollbackEntry): RollbackEntry[] => {
      if (!this.#isOwn(entry)) return [entry];
      const clusters = entry.clusters.filter((each) => each !== this.clusterId);
      return clusters.some((each) => rooms.includes(each)) ? [{ ...entry, clusters }] : [];
    };
    await this.store.update((index) => index.flatMap(rest));
  }

  readonly #isOwn = ({ clusters }: RollbackEntry): boolean => clusters.includes(this.clusterId);
}

function trim(index: readonly RollbackEntry[], clusterId: string): RollbackEntry[] {
  const oldest = index.filter(({ clusters }) => clusters.includes(clusterId)).slice(MAX_ROLLBACKS);
  return index.filter((entry) => !oldest.includes(entry));
}
