import { sleep } from '../../../shared/base/clock.ts';
import { roomPrefix, STORAGE_KEYS } from '../../../shared/base/storage-keys.ts';
import { Rollbacks } from '../rollbacks/rollbacks.ts';
import type { DeletionLocks } from '../member/deletion-locks.ts';
import { UnlistedRooms } from '../member/unlisted-rooms.ts';
import type { ClusterKeys } from '../../../tab/net/secret.ts';
import type { RoomPlatform } from '../common/room-platform.ts';
import { addToList, listIn, RECORD_NAMES, type AppRecords } from '../common/app-records.ts';
import { DeletionStates } from './deletion-states.ts';
import { catalogOf, keysOf, type Room } from './rooms.ts';
import { TabRoom } from './tab-room.ts';

/** How long a deletion waits for a tab that gives no sign of life. */
const SILENCE_MS = 8000;
const HEARTBEAT_MS = 1000;
const POLL_MS = 50;

/**
 * Waits for a room's nodes to stop, and erases what the browser stores for it.
 *
 * Only this class deletes whole rooms, and its callers hold the deletion lock from their check to the deletion. Workers
 * delete single replicas through `deleteMember`, under the member's lock, in these cases:
 *
 * - The worker's own member leaves, is wiped, or fails to be created or downloaded.
 * - `leave()` finds a removed member, or a corrupt one whose vote the room does not need.
 * - `Siblings` finds a closed member that was removed or runs elsewhere, and has no writes of its own.
 * - Recovery has saved or given up a diverged member's writes, or does not need a new member.
 * - A member's storage is gone, and only an empty database remains.
 *
 * All other deletions concern data that no node uses: surplus rollbacks, scratch databases, the disk reserve, guests'
 * secrets and caches, and a keeper's files.
 */
export class RoomEraser {
  #erasing: Promise<unknown> = Promise.resolve();

  constructor(
    private readonly platform: RoomPlatform,
    private readonly app: string,
    private readonly locks: DeletionLocks,
  ) {}

  /** The caller holds the rooms' deletion locks. Calls run in turn, so that the last one finds no other room. */
  erase(rooms: readonly Room[]): Promise<void> {
    const erasing = this.#erasing.then(() => this.#erase(rooms));
    this.#erasing = erasing.catch(() => undefined);
    return erasing;
  }

  /** Erases the room if the check passes. No node of the room starts between the two. */
  async eraseIf(room: Room, check: () => Promise<boolean>): Promise<void> {
    await this.locks.whileDeleting([room.clusterId], async () => {
      if (await check()) await this.erase([room]);
    });
  }

  /**
   * Erases what a tab has stored since another tab deleted its room. The notice may be old, so the room is spared if it
   * is in use, or has any replica besides those that this tab has `created`.
   */
  async eraseLeftovers(room: ClusterKeys, created: ReadonlySet<string>): Promise<void> {
    const { clusterId } = room;
    const hasOnlyOwn = async (): Promise<boolean> =>
      (await this.platform.listReplicas(clusterId)).every((member) => created.has(member));
    // A node that was already starting may store a replica during the wait, so check again afterwards.
    await this.eraseIf(
      room,
      async () => (await hasOnlyOwn()) && (await this.untilClosed(clusterId)) && hasOnlyOwn(),
    );
  }

  /** After `leave()`, deletes the room's rollbacks and catalog entry, unless the browser has another replica. */
  async forgetLeftRoom({ clusterId, secret }: ClusterKeys): Promise<void> {
    const { platform, app } = this;
    const catalog = platform.openCatalog(app);
    await this.locks.ifNotStored(clusterId, async () => {
      // The browser keeps its `self.id` for a return to the room, so a sign-out must still find it.
      await new UnlistedRooms(platform, app).add(clusterId);
      await this.#eraseShared(clusterId);
      await catalog.forget(secret);
    });
  }

  /** Removes the erased rooms' `localStorage` keys, which a crash may have brought back. */
  async removeReturnedKeys(records: AppRecords): Promise<void> {
    const { platform, app } = this;
    const { browserStorage } = platform;
    const erased = new Set(listIn(records, RECORD_NAMES.erasedRooms));
    if (erased.size === 0) return;
    const found = new Set(platform.storedKeys().map((key) => key.split('/')[1] ?? ''));
    for (const clusterId of [...found].filter((each) => erased.has(each))) {
      if (!(await this.isErased(records, clusterId))) continue;
      for (const key of platform.storedKeys())
        if (key.startsWith(roomPrefix(clusterId))) browserStorage.removeItem(key);
    }
    const appKeys = [STORAGE_KEYS.appCopyFlag.key(app), STORAGE_KEYS.seenHistories.key(app)];
    if (appKeys.some((key) => browserStorage.getItem(key) !== null) && (await this.#secrets()).length === 0)
      for (const key of appKeys) browserStorage.removeItem(key);
  }

  /** Whether the room was erased, and the browser has not opened it again. */
  async isErased(records: AppRecords, clusterId: string): Promise<boolean> {
    return (
      listIn(records, RECORD_NAMES.erasedRooms).includes(clusterId) &&
      !records.has(RECORD_NAMES.unlisted(clusterId)) &&
      !(await this.isOpen(clusterId)) &&
      !(await this.platform.hasReplica(clusterId))
    );
  }

  /** Runs a handover, however long it takes. Meanwhile, the room counts as open, and other pages keep waiting for it. */
  async whileHandingOver(clusterId: string, work: () => Promise<void>): Promise<void> {
    const { platform } = this;
    const name = handOverName(clusterId);
    const release = await platform.holdLock(name);
    const beat = (): void => {
      platform.announceDeletion(name);
      cancel = platform.clock.after(HEARTBEAT_MS, beat);
    };
    let cancel = platform.clock.after(HEARTBEAT_MS, beat);
    try {
      await work();
    } finally {
      cancel();
      release();
    }
  }

  /** Resolves with false if a node of the room is still running, and its page is silent. */
  untilClosed(clusterId: string): Promise<boolean> {
    return this.until(clusterId, async () => !(await this.isOpen(clusterId)));
  }

  /** Waits for the condition. Resolves with false once no page has been handing over the room for `SILENCE_MS`. */
  async until(clusterId: string, holds: () => boolean | Promise<boolean>): Promise<boolean> {
    const { clock } = this.platform;
    let heardAt = clock.now();
    const stopListening = this.platform.onDeletion((id) => {
      if (id === handOverName(clusterId)) heardAt = clock.now();
    });
    try {
      while (!(await holds())) {
        if (clock.now() >= heardAt + SILENCE_MS) return false;
        await sleep(clock, POLL_MS);
      }
      return true;
    } finally {
      stopListening();
    }
  }

  /** Whether a node of the room is starting or running. */
  async isOpen(clusterId: string): Promise<boolean> {
    return (await this.platform.heldLocks()).some((name) => name.startsWith(roomPrefix(clusterId)));
  }

  async #erase(rooms: readonly Room[]): Promise<void> {
    const { platform, app } = this;
    const assertLocked = (): void => this.locks.assertHeld();
    assertLocked();
    for (const room of rooms) {
      if ('secret' in room) new TabRoom(platform, app).forget(room);
      await platform.eraseRoom(room.clusterId, assertLocked);
      assertLocked();
      await this.#eraseShared(room.clusterId);
      assertLocked();
    }
    const ids = rooms.map(({ clusterId }) => clusterId);
    // A disk that is still full must not keep the room's secret in the catalog.
    await platform
      .openAppStore(app)
      .update((records) => addToList(records, RECORD_NAMES.erasedRooms, ids))
      .catch(() => undefined);
    // The records by which a later page finds the rooms are deleted last, so that it can finish an interrupted erasure.
    const catalog = platform.openCatalog(app);
    for (const room of rooms) {
      // A room that was unlisted at the request may have been listed by a tab that had not got the notice yet.
      const candidates = 'secret' in room ? [room] : await keysOf(platform, app, await this.#secrets());
      for (const { secret } of candidates.filter(({ clusterId }) => clusterId === room.clusterId)) {
        assertLocked();
        await catalog.forget(secret);
        // If the page was cached during that call, it may have deleted the next user's entry.
        if (this.locks.isLost && (await platform.hasReplica(room.clusterId))) await catalog.remember(secret);
      }
      assertLocked();
      new DeletionStates(platform, app).setHint(room.clusterId, null);
      await new UnlistedRooms(platform, app).remove(room.clusterId);
    }
  }

  /** Deletes a room's rollbacks and the app's `seenHistories`, except what another room may need. */
  async #eraseShared(clusterId: string): Promise<void> {
    const { platform, app } = this;
    const current = async (): Promise<string[]> =>
      (await keysOf(platform, app, await this.#secrets())).map((each) => each.clusterId);
    await new Rollbacks(platform.rollbacks, clusterId).erase(current);
    const key = STORAGE_KEYS.seenHistories.key(app);
    if (
      platform.browserStorage.getItem(key) !== null &&
      (await current()).every((each) => each === clusterId)
    )
      platform.browserStorage.removeItem(key);
  }

  /** The listed and the hidden rooms, without their predecessors. */
  async #secrets(): Promise<string[]> {
    const known = await catalogOf(this.platform, this.app);
    return known.flatMap(({ secret, successor = secret }) => (successor === secret ? secret : []));
  }
}

/** Names both a handover's lock and its heartbeat. */
function handOverName(clusterId: string): string {
  return `${roomPrefix(clusterId)}handing-over`;
}
