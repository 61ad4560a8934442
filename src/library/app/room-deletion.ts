import { sleep } from '../../shared/base/clock.ts';
import { roomPrefix, STORAGE_KEYS } from '../../shared/base/storage-keys.ts';
import { Rollbacks } from '../rollbacks/rollbacks.ts';
import { DeletionLocks } from '../member/deletion-locks.ts';
import { PendingRooms } from '../member/pending-rooms.ts';
import { Redirects } from '../member/redirects.ts';
import { UnlistedRooms } from '../member/unlisted-rooms.ts';
import type { ClusterKeys } from '../../tab/net/secret.ts';
import { lastSuccessor, type CatalogEntry } from '../../tab/supervisor/platform.ts';
import { Lineage } from '../successors/lineage.ts';
import type { RoomPlatform } from '../common/room-platform.ts';
import { allRoomsOf, announceAndWait } from './deletion-notices.ts';
import { currentRooms } from './rooms.ts';
import { TabRoom } from './tab-room.ts';

/**
 * How long a deletion waits for open tabs to hand over their votes and stop. Tabs of earlier releases stop only when their
 * database is deleted.
 */
const CLOSING_MS = 8000;
const POLL_MS = 50;

/** A room to erase. The secret of a room that was never listed is unknown. */
type Room = ClusterKeys | Pick<ClusterKeys, 'clusterId'>;

/**
 * Deletes an app's rooms from this browser. A deletion removes only what existed when it was requested. It therefore holds
 * a deletion lock from the request, or from its check, until it has erased the room (docs/decisions/deletion.md).
 */
export class RoomDeletion {
  readonly #locks: DeletionLocks;

  /** A caller that has already locked the rooms passes its `locks`. */
  constructor(
    private readonly platform: RoomPlatform,
    private readonly app: string,
    locks = new DeletionLocks(platform, app),
  ) {
    this.#locks = locks;
  }

  /** Implements `deleteCluster`. It throws before it deletes anything if `roomId` is that of another room. */
  async deleteRoom(secret: string, roomId?: string): Promise<void> {
    // Lock all rooms until the affected ones are known and locked. Other rooms need not wait for the rest.
    const { rooms, hidden, release } = await this.#locks.whileDeleting('all', async () => {
      if (roomId !== undefined && roomId !== (await this.platform.roomIdOf(secret)))
        throw new TypeError('deleteCluster: invitation and roomId name different clusters');
      const known = await this.#catalog();
      const related = await this.#relatedTo(secret, known);
      const ids = related.map(({ clusterId }) => clusterId);
      const others = (await this.#hiddenRooms(known)).filter(({ clusterId }) => !ids.includes(clusterId));
      return { rooms: related, hidden: others, release: await this.#locks.lock(ids, { isDecided: true }) };
    });
    await this.#closeAndErase(rooms).finally(release);
    if ((await currentRooms(this.platform, this.app)).length > 0) return;
    for (const room of hidden) await this.#eraseIf(room, () => this.#isAbandoned(room));
  }

  /**
   * Implements `deleteAllClusters`, which includes the rooms that a tab is still creating, restoring or joining.
   * `deleteRoom` must spare those, because an app may delete its old room while it joins a new one.
   */
  async deleteAllRooms(): Promise<void> {
    const { platform, app } = this;
    const deleteRelated = async (secret: string): Promise<void> =>
      this.#closeAndErase(await this.#relatedTo(secret, await this.#catalog()));
    const deleteAll = async (): Promise<void> => {
      await announced;
      // A room goes from unlisted to pending and then listed, so deleting in that order cannot miss it.
      for (const room of this.#unlistedRooms()) await this.#closeAndErase([room]);
      for (const secret of new PendingRooms(platform, app).secrets) await deleteRelated(secret);
      // Include the successors, because one that the browser has left has no entry of its own.
      const known = await platform.openCatalog(app).list();
      for (const secret of new Set(known.flatMap((entry) => [entry.secret, entry.successor ?? entry.secret])))
        await deleteRelated(secret);
      this.#locks.assertHeld();
      // A room that was never listed can have set this flag. The next new room would be reported as lost data.
      platform.browserStorage.removeItem(STORAGE_KEYS.appCopyFlag.key(app));
    };
    const deleting = this.#locks.whileDeleting('all', deleteAll, { isDecided: true });
    // Send the notice in the task of the request, so that it closes no call that begins later.
    const announced = announceAndWait(platform, allRoomsOf(app));
    await deleting;
  }

  /**
   * Erases a room that another page was deleting when the caller locked it. That page may have closed since. Related
   * rooms that it is still deleting are erased too, because `listRooms` shows none of them once this room is gone.
   */
  async finishDeletion(room: ClusterKeys): Promise<void> {
    const related = await this.#relatedTo(room.secret, await this.#catalog());
    const ids = related.map(({ clusterId }) => clusterId);
    await this.#locks.whileDeleting(ids, async () => {
      const decided = [room.clusterId, ...(await this.#locks.decidedAmong(ids))];
      const rooms = related.filter(({ clusterId }) => decided.includes(clusterId));
      const areClosed = await Promise.all(rooms.map(({ clusterId }) => this.#waitUntilClosed(clusterId)));
      await this.#erase(rooms.filter((_, at) => areClosed[at]));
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
    await this.#eraseIf(
      room,
      async () => (await hasOnlyOwn()) && (await this.#waitUntilClosed(clusterId)) && hasOnlyOwn(),
    );
  }

  /** After `leave()`, deletes the room's rollbacks and catalog entry, unless the browser has another replica. */
  async forgetLeftRoom({ clusterId, secret }: ClusterKeys): Promise<void> {
    const { platform, app } = this;
    const catalog = platform.openCatalog(app);
    await this.#locks.ifNotStored(clusterId, async () => {
      // The browser keeps its `self.id` for a return to the room, so a sign-out must still find it.
      new UnlistedRooms(platform.browserStorage, app).add(clusterId);
      await this.#eraseShared(clusterId);
      await catalog.forget(secret);
      // A tab of an earlier release ignores the lock, and may have joined meanwhile. It stores its replica before its
      // entry, so if its entry was just deleted, this check finds its replica.
      if (await platform.hasReplica(clusterId)) await catalog.remember(secret);
    });
  }

  /** Returns a room with its predecessors and successors, which also contain its data and can reveal its secret. */
  async #relatedTo(secret: string, known: readonly CatalogEntry[]): Promise<ClusterKeys[]> {
    const last = lastSuccessor(known, secret);
    const related = known.map((entry) => entry.secret).filter((each) => lastSuccessor(known, each) === last);
    const listed = await this.#keysOf([secret, ...related]);
    // Also delete successors that are recorded only in `localStorage`. An interrupted `startAnew` can store a replica
    // without adding its room to the catalog. `Lineage` lists such a room as `successor`, or as `fork` if the old room
    // kept running.
    const hinted = listed.flatMap(({ clusterId }) => {
      const { successor, fork } = new Lineage(this.platform, clusterId);
      return [successor, fork].flatMap((each) => each?.secret ?? []);
    });
    const unlisted = hinted.filter((one) => !known.some((entry) => entry.secret === one));
    return [...listed, ...(await this.#keysOf(unlisted))];
  }

  /**
   * The rooms that no app could name once `listRooms` is empty: those whose creation or first join never finished, those that
   * the browser has left, and predecessors whose successor is gone. A successor that the browser has left still has Web Storage keys, which contain
   * its predecessors' secrets.
   */
  async #hiddenRooms(known: readonly CatalogEntry[]): Promise<Room[]> {
    const successors = known.flatMap(({ successor }) => successor ?? []);
    const replaced = known.flatMap(({ secret, successor }) => (successor === undefined ? [] : secret));
    return [...this.#unlistedRooms(), ...(await this.#keysOf([...successors, ...replaced]))];
  }

  /** A room goes from open to pending and then listed, so checking in that order cannot miss one that is in use. */
  async #isAbandoned({ clusterId }: Room): Promise<boolean> {
    if (await this.#isOpen(clusterId)) return false;
    const pending = new PendingRooms(this.platform, this.app).secrets;
    const listed = (await currentRooms(this.platform, this.app)).map(({ secret }) => secret);
    return (await this.#keysOf([...pending, ...listed])).every((each) => each.clusterId !== clusterId);
  }

  /** Erases the room if the check passes. No node of the room starts between the two. */
  async #eraseIf(room: Room, check: () => Promise<boolean>): Promise<void> {
    await this.#locks.whileDeleting([room.clusterId], async () => {
      if (await check()) await this.#erase([room]);
    });
  }

  /** Tells this browser's tabs to close the rooms, and erases them even if a tab does not respond. */
  async #closeAndErase(rooms: readonly Room[]): Promise<void> {
    this.#locks.assertHeld();
    this.#forgetReferences(rooms);
    await Promise.all(rooms.map(({ clusterId }) => announceAndWait(this.platform, clusterId)));
    await Promise.all(rooms.map(({ clusterId }) => this.#waitUntilClosed(clusterId)));
    await this.#erase(rooms);
  }

  /** Deletes everything that the browser stores for the rooms. The caller holds their deletion locks. */
  async #erase(rooms: readonly Room[]): Promise<void> {
    const { platform, app } = this;
    const assertLocked = (): void => this.#locks.assertHeld();
    assertLocked();
    this.#forgetReferences(rooms);
    for (const { clusterId } of rooms) {
      await platform.eraseRoom(clusterId, assertLocked);
      assertLocked();
      await this.#eraseShared(clusterId);
      assertLocked();
      new UnlistedRooms(platform.browserStorage, app).remove(clusterId);
    }
    // The catalog's entries are deleted last. If the page is closed earlier, a later page can list the rooms and delete
    // them again.
    for (const room of rooms) {
      if (!('secret' in room)) continue;
      const catalog = platform.openCatalog(app);
      await catalog.forget(room.secret);
      // If the page was cached during that call, it may have deleted the next user's entry.
      if (this.#locks.isLost && (await platform.hasReplica(room.clusterId)))
        await catalog.remember(room.secret);
      assertLocked();
    }
  }

  /** Clears the stored references to the rooms, so that a reload neither opens them nor reports their data as lost. */
  #forgetReferences(rooms: readonly Room[]): void {
    for (const room of rooms) if ('secret' in room) new TabRoom(this.platform, this.app).forget(room);
  }

  /** Deletes a room's rollbacks and the app's `seenHistories`, except what another listed room may need. */
  async #eraseShared(clusterId: string): Promise<void> {
    const { platform, app } = this;
    const listed = async (): Promise<string[]> => {
      const rooms = await this.#keysOf((await currentRooms(platform, app)).map(({ secret }) => secret));
      return rooms.map((each) => each.clusterId);
    };
    await new Rollbacks(platform.rollbacks, clusterId).erase(listed);
    const key = STORAGE_KEYS.seenHistories.key(app);
    if (platform.browserStorage.getItem(key) !== null && (await listed()).every((each) => each === clusterId))
      platform.browserStorage.removeItem(key);
  }

  /** Resolves with false if a node of the room is still running after `CLOSING_MS`. */
  async #waitUntilClosed(clusterId: string): Promise<boolean> {
    const { clock } = this.platform;
    const end = clock.now() + CLOSING_MS;
    while (await this.#isOpen(clusterId)) {
      if (clock.now() >= end) return false;
      await sleep(clock, POLL_MS);
    }
    return true;
  }

  /** Whether a node of the room is starting or running. */
  async #isOpen(clusterId: string): Promise<boolean> {
    return (await this.platform.heldLocks()).some((name) => name.startsWith(roomPrefix(clusterId)));
  }

  #unlistedRooms(): Room[] {
    const { clusterIds } = new UnlistedRooms(this.platform.browserStorage, this.app);
    return clusterIds.map((clusterId) => ({ clusterId }));
  }

  #catalog(): Promise<CatalogEntry[]> {
    return new Redirects(this.platform.openCatalog(this.app), this.platform.browserStorage).list();
  }

  #keysOf(secrets: readonly string[]): Promise<ClusterKeys[]> {
    return Promise.all([...new Set(secrets)].map((secret) => this.platform.deriveKeys(secret, this.app)));
  }
}
