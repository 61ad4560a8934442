import { sleep } from '../../../shared/base/clock.ts';
import { roomPrefix } from '../../../shared/base/storage-keys.ts';
import { ClusterError } from '../../../tab/api/cluster-error.ts';
import type { RoomPlatform } from '../common/room-platform.ts';

/** How long a tab waits for a deletion. */
const DELETION_MS = 30_000;
const POLL_MS = 50;

const STILL_DELETING =
  'Another tab of this browser has not finished deleting its rooms. Switch to that tab, or close it.';

const INTERRUPTED = 'The user left this page before the deletion had finished. Delete the rooms again.';

type LockPlatform = Pick<RoomPlatform, 'clock' | 'holdLock' | 'heldLocks' | 'hasReplica' | 'onPageEvent'>;

/**
 * Keeps a room's nodes from starting while the room is being deleted (docs/decisions/storage.md). Each side takes its own
 * lock and then looks for the other's, so at least one of them sees the other. All these locks are shared, so that a
 * frozen tab never keeps another from deleting, and a starting tab never delays another.
 *
 * A tab that freezes while deleting does block the affected rooms. Opening them would show the previous user's data,
 * and lose the next user's writes.
 */
export class DeletionLocks {
  readonly #prefix: string;
  #isLost = false;

  constructor(
    private readonly platform: LockPlatform,
    app: string,
  ) {
    this.#prefix = `tabraft/deleting/${JSON.stringify(app)}/`;
  }

  /** Keeps the nodes of these rooms from starting. Requests the locks at once, and resolves with their release. */
  async lock(clusterIds: readonly string[] | 'all'): Promise<() => void> {
    const ids = clusterIds === 'all' ? [''] : clusterIds;
    const names = ids.map((id) => this.#prefix + id);
    const stopListening = this.platform.onPageEvent((event) => (this.#isLost ||= event === 'restored'));
    try {
      const releases = await Promise.all(names.map((name) => this.platform.holdLock(name)));
      return () => {
        stopListening();
        for (const release of releases) release();
      };
    } catch (error) {
      stopListening();
      throw error;
    }
  }

  /**
   * True once the page has been in the back/forward cache during a deletion. WebKit resumes it without its locks.
   *
   * The deletion then stops at its next step. Firefox does not cache a page that holds a lock, and Chromium discards it
   * when another page queries the locks.
   */
  get isLost(): boolean {
    return this.#isLost;
  }

  /** Throws if the locks are lost. Call this before each step that closes or erases something. */
  assertHeld(): void {
    if (this.#isLost) throw new ClusterError('not-running', 'unknown', INTERRUPTED);
  }

  async whileDeleting<T>(clusterIds: readonly string[] | 'all', work: () => Promise<T>): Promise<T> {
    const release = await this.lock(clusterIds);
    try {
      return await work();
    } finally {
      release();
    }
  }

  /** Runs `work` under the room's lock, unless the browser has a replica or a starting node may be about to store one. */
  async ifNotStored(clusterId: string, work: () => Promise<void>): Promise<void> {
    await this.whileDeleting([clusterId], async () => {
      const isStarting = (await this.platform.heldLocks()).includes(startingLock(clusterId));
      if (!isStarting && !(await this.platform.hasReplica(clusterId))) await work();
    });
  }

  /** Runs `start` once no tab is deleting the room. Throws if a deletion takes too long. */
  async whileStarting<T>(
    clusterId: string,
    start: () => Promise<T>,
    isWanted: () => boolean,
  ): Promise<T | null> {
    while (isWanted()) {
      const started = await this.unlessDeleting(clusterId, async () =>
        isWanted() ? { result: await start() } : null,
      );
      if (started !== null) return started.result;
      await this.untilDeleted((id) => id === clusterId, isWanted);
    }
    return null;
  }

  /** Runs `work` while the room counts as open. Resolves with null instead if a tab is deleting the room. */
  async unlessDeleting<T>(clusterId: string, work: () => Promise<T>): Promise<T | null> {
    const release = await this.platform.holdLock(startingLock(clusterId));
    try {
      return (await this.isDeleting((id) => id === clusterId)) ? null : await work();
    } finally {
      release();
    }
  }

  /** Whether a tab is deleting all of the app's rooms, or one that `matches`. */
  async isDeleting(matches: RoomFilter): Promise<boolean> {
    for (const name of await this.platform.heldLocks()) {
      if (!name.startsWith(this.#prefix)) continue;
      const id = name.slice(this.#prefix.length);
      if (id === '' || (await matches(id))) return true;
    }
    return false;
  }

  /** Waits until `isDeleting` or `isWanted` is false. Throws if that takes too long. */
  async untilDeleted(matches: RoomFilter, isWanted = (): boolean => true): Promise<void> {
    const { clock } = this.platform;
    const end = clock.now() + DELETION_MS;
    while (isWanted() && (await this.isDeleting(matches))) {
      if (clock.now() >= end) throw new ClusterError('not-running', 'failed', STILL_DELETING);
      await sleep(clock, POLL_MS);
    }
  }
}

type RoomFilter = (clusterId: string) => boolean | Promise<boolean>;

function startingLock(clusterId: string): string {
  return `${roomPrefix(clusterId)}starting`;
}
