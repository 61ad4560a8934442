import type { ClusterKeys } from '../../../tab/net/secret.ts';
import type { RoomPlatform } from '../common/room-platform.ts';
import type { DeletionRequest, DeletionRequests } from './deletion-requests.ts';

/** The deletion notice that stands for all of an app's rooms. It is no room's id. */
export function allRoomsOf(app: string): string {
  return `app/${app}`;
}

/** The notice that a call sends at once. It names a room by its secret, because deriving the room's id takes a while. */
export function noticeOf(app: string, { secret, roomId }: Omit<DeletionRequest, 'force'>): string {
  return secret === null ? allRoomsOf(app) : JSON.stringify([app, secret, roomId]);
}

/** Whether the notice is about this room in particular. */
export function isNoticeOf(notice: string, app: string, keys: ClusterKeys): boolean {
  return noticesOf(app, keys).includes(notice);
}

export function noticesOf(app: string, { clusterId, secret, roomId }: ClusterKeys): string[] {
  return [clusterId, noticeOf(app, { secret }), noticeOf(app, { secret, roomId })];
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
  #notices: string[] = [];

  constructor(
    private readonly platform: RoomPlatform,
    private readonly app: string,
    private readonly requests: DeletionRequests,
  ) {
    this.stopListening = platform.onDeletion((id) => this.#notices.push(id));
  }

  /** Returns the notice that deletes the room, or null if none has arrived. */
  noticeFor(keys?: ClusterKeys): string | null {
    if (this.#notices.includes(allRoomsOf(this.app))) return allRoomsOf(this.app);
    return keys && this.#notices.some((id) => isNoticeOf(id, this.app, keys)) ? keys.clusterId : null;
  }

  /**
   * Adds the notices of the pending requests. If a page closes just before this call, its notice can arrive too early and
   * its record in `localStorage` too late. That request would delete the room after the app has written to it.
   */
  async addMissed(): Promise<void> {
    const pending = this.requests.pending(await this.platform.openAppStore(this.app).read());
    this.#notices.push(...pending.map((request) => noticeOf(this.app, request)));
  }

  /**
   * Discards the notices that name a room by its id, because an earlier deletion may have sent them. Those of `noticeOf`
   * reach only the openings that began before their call.
   */
  discardIds(): void {
    this.#notices = this.#notices.filter((id) => id === allRoomsOf(this.app) || id.startsWith('['));
  }
}
