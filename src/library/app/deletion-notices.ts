import { messageOf } from '../../core/common/error-text.ts';
import { ClusterError } from '../../tab/api/cluster-error.ts';
import type { RoomPlatform } from '../common/room-platform.ts';
import { DeletionLocks, type RoomFilter } from '../member/deletion-locks.ts';

/** The deletion notice that stands for all of an app's rooms. It is no room's id, so earlier releases ignore it. */
export function allRoomsOf(app: string): string {
  return `app/${app}`;
}

/** Resolves once this page has received its own notice, which then cannot close a room that the page opens next. */
export function announceAndWait(platform: RoomPlatform, id: string): Promise<void> {
  return new Promise((resolve) => {
    const stopListening = platform.onDeletion((received) => {
      if (received !== id) return;
      stopListening();
      resolve();
    });
    platform.announceDeletion(id);
  });
}

/**
 * Collects the deletion notices that arrive while a call opens a room. It listens from the start of the call, because
 * fetching the ICE servers can delay the cluster's own listener for seconds.
 */
export class OpeningNotices {
  readonly stopListening: () => void;
  readonly #clusterIds = new Set<string>();
  #isSignedOut = false;

  constructor(
    private readonly platform: RoomPlatform,
    private readonly app: string,
  ) {
    this.stopListening = platform.onDeletion((id) => {
      if (id === allRoomsOf(app)) this.#isSignedOut = true;
      else this.#clusterIds.add(id);
    });
  }

  /** Returns the notice that deletes the room, or null if none has arrived. */
  noticeFor(clusterId?: string): string | null {
    if (this.#isSignedOut) return allRoomsOf(this.app);
    return clusterId !== undefined && this.#clusterIds.has(clusterId) ? clusterId : null;
  }

  /**
   * Waits for the deletions in progress of the rooms that the call might open, and discards their notices. The call then
   * finds the browser as those deletions have left it.
   */
  async skipEarlierDeletions(mightOpen: RoomFilter): Promise<void> {
    const locks = new DeletionLocks(this.platform, this.app);
    try {
      while (await locks.isDeleting(mightOpen)) {
        await locks.untilDeleted(mightOpen);
        this.#clusterIds.clear();
      }
    } catch (error) {
      throw new ClusterError('not-running', 'failed', messageOf(error), { cause: error });
    }
  }
}
