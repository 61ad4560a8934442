import { messageOf } from '../../../core/common/error-text.ts';
import { STORAGE_KEYS } from '../../../shared/base/storage-keys.ts';
import { ClusterError } from '../../../tab/api/cluster-error.ts';
import { RECORD_NAMES, type AppRecords } from '../common/app-records.ts';
import { GuestIdentities } from '../common/guest-identities.ts';
import type { AppHandle } from '../member/app-handle.ts';
import { DeletionLocks } from '../member/deletion-locks.ts';
import { giveUp, giveUpStored } from '../member/give-up.ts';
import { PendingRooms } from '../member/pending-rooms.ts';
import { keeperHook } from '../open/keeper-hook.ts';
import type { ClusterKeys } from '../../../tab/net/secret.ts';
import type { RunOptions } from '../../../tab/supervisor/node-handle.ts';
import type { CatalogEntry } from '../../../tab/supervisor/platform.ts';
import type { RoomPlatform } from '../common/room-platform.ts';
import { announceAndWait, noticeOf } from './deletion-notices.ts';
import { DeletionRequests, type DeletionRequest, type RecordedDeletion } from './deletion-requests.ts';
import { DeletionStates, fitsOnDisk, mayErase } from './deletion-states.ts';
import { idsOf, RoomFamilies, type Family } from './room-families.ts';
import { RoomEraser } from './room-eraser.ts';
import { catalogOf, currentRooms, type Room } from './rooms.ts';
import { TabRoom } from './tab-room.ts';

/** How many rooms a page hands over at once. Each replica needs a worker, with the room's whole state in memory. */
const MAX_HAND_OVERS = 4;

const STILL_NEEDED = 'Other members may need this browser’s vote, and none took it over in time.';
const HIDDEN = 'The copy is hidden, and its link opens it again.';
const NOT_HIDDEN = 'The copy is still listed, because the storage is too full to hide it.';
const REPEAT_ONLINE =
  'Repeat the call while they are online, with the signaling option of openCluster, or pass force: true.';
const BLOCKED = 'Another tab of this browser is not responding.';
const REPEAT =
  'Close the site’s other tabs, and repeat the call with the options of openCluster, or pass force: true.';

interface Hiding {
  readonly families: Family[];
  /** False if a full disk has left a room listed, so that the request must stay pending. */
  readonly isHidden: boolean;
}

/**
 * Deletes an app's rooms from this browser in three steps: it *records* the request in the task of the call, *hides* the
 * rooms, and *finishes* each by handing it over and erasing it. Any page can take over from the previous step's result
 * (docs/decisions/storage.md).
 *
 * Its four invariants hold for these reasons:
 *
 * 1. Every opening and `listClusters` first waits for the recorded requests. Only a later call with the room's link
 *    reveals a hidden room. The notice closes the openings that began earlier, and empties their views.
 * 2. Only `giveUp` declares a room spare. Otherwise it is kept, and the call throws `not-handed-over`.
 * 3. A room's catalog entry and state are erased last. Notified tabs and later openings finish hidden rooms too. For a
 *    kept room, they first wait for another member (`watchKeptRoom`).
 * 4. No node starts between a request and the durable record that it is consumed, and a page erases a room only while it
 *    is hidden and locked. Timestamps would not do, because the date can be set back.
 */
export class RoomDeletion {
  readonly locks: DeletionLocks;
  readonly eraser: RoomEraser;
  readonly requests: DeletionRequests;
  readonly states: DeletionStates;
  readonly #families: RoomFamilies;
  /** The requests that `hideRequested` has carried out, but could not end because the disk is full. */
  #unconsumed: readonly DeletionRequest[] = [];
  /**
   * A keeper's browser hands over only through `leave()`. With its vote, the members would go on writing to a room whose
   * link has leaked, or that a restore has replaced.
   */
  readonly #mayHandOver = keeperHook() === undefined;

  /** `createRun` creates a node for a stored member, which only hands over. */
  constructor(
    private readonly platform: RoomPlatform,
    private readonly app: string,
    private readonly createRun: (options: RunOptions) => AppHandle,
  ) {
    this.locks = new DeletionLocks(platform, app);
    this.eraser = new RoomEraser(platform, app, this.locks);
    this.requests = new DeletionRequests(platform, app);
    this.states = new DeletionStates(platform, app);
    this.#families = new RoomFamilies(platform, app, this.states, this.eraser);
  }

  /** Implements `deleteCluster` and `deleteAllClusters`. */
  async delete(given: DeletionRequest): Promise<void> {
    const deleting = this.#deleteRooms(given);
    if (given.secret !== null) return deleting;
    const guests = new GuestIdentities(this.platform, this.app);
    const [rooms, identities] = await Promise.allSettled([deleting, guests.forget()]);
    if (identities.status === 'rejected') throw identities.reason;
    if (rooms.status === 'rejected') throw rooms.reason;
  }

  async #deleteRooms(given: DeletionRequest): Promise<void> {
    const { platform, app, requests, locks } = this;
    let carriedOut: RecordedDeletion[] = [];
    // Lock all rooms until the affected ones are hidden and locked. Other rooms need not wait for the rest.
    const locking = locks.lock('all');
    const hiding = requests.whileRecorded(given, async (request) => {
      // Send the notice in the task of the call, so that it closes exactly the openings that began earlier.
      await Promise.all([announceAndWait(platform, noticeOf(app, request)), locking]);
      // A page that has closed may have left a request for the same rooms, which contains a secret.
      const earlier = requests
        .pending(await platform.openAppStore(app).read())
        .filter(({ id, secret }) => id !== request.id && (request.secret ?? secret) === secret);
      for (const each of earlier) await this.#hide(each);
      carriedOut = [...earlier, request];
      // This request covers the rooms of the earlier ones. It needs no date, because no opening can have followed it.
      return this.#hide({ ...given, id: request.id, app, kind: request.kind });
    });
    const lockRooms = async ({ families, isHidden }: Hiding): Promise<[Family[], Room[], () => void]> => {
      if (isHidden && (await requests.consume(carriedOut))) carriedOut = [];
      if (families.length === 0 && given.secret !== null)
        throw new TypeError('deleteCluster: invitation and roomId name different clusters');
      const strays = given.secret === null ? [] : await this.#families.strays();
      return [families, strays, await locks.lock(idsOf(families))];
    };
    const [families, strays, release] = await hiding.then(lockRooms).finally(async () => (await locking)());
    await this.#finishAll(families, given.force).finally(release);
    // The erasure may have freed a full disk.
    if (carriedOut.length > 0) await requests.consume(carriedOut);
    if (strays.length === 0 || (await currentRooms(platform, app)).length > 0) return;
    for (const room of strays) await this.eraser.eraseIf(room, () => this.#families.isAbandoned(room));
  }

  /**
   * Waits until the rooms of all earlier requests are hidden, and hides them if the requesting page has closed. Returns
   * the app's records.
   */
  async hideRequested(): Promise<AppRecords> {
    const { requests, locks } = this;
    const store = this.platform.openAppStore(this.app);
    const records = await store.read();
    requests.dropConsumed(records);
    if (requests.pending(records).length === 0) return records;
    await locks.untilDeleted(() => false);
    if (requests.pending(await store.read()).length > 0)
      await locks.whileDeleting('all', async () => {
        const pending = requests.pending(await store.read());
        const hidden: RecordedDeletion[] = [];
        for (const request of pending) {
          const { families, isHidden } = await this.#hide(request);
          // A failure leaves the room hidden, for `resume`.
          for (const { head } of families) this.#finishIfErased(head).catch(() => undefined);
          if (isHidden) hidden.push(request);
        }
        const isConsumed = await requests.consume(hidden);
        this.#unconsumed = pending.filter((request) => !isConsumed || !hidden.includes(request));
      });
    return store.read();
  }

  /** Whether a request that the full disk keeps pending covers the room, or any new room if `secret` is null. */
  isPending(secret: string | null): boolean {
    return this.#unconsumed.some((request) => (request.secret ?? secret) === secret);
  }

  /** Hiding a room stores its entry again if another page has just erased it. That page's call may have resolved. */
  async #finishIfErased(room: Room): Promise<void> {
    if (!(await this.platform.hasReplica(room.clusterId))) await this.finishIfHidden(room);
  }

  /** Finishes the deletions whose pages have closed, and returns the rooms that the browser has to keep. */
  async resume(): Promise<ClusterKeys[]> {
    const known = await catalogOf(this.platform, this.app);
    const hidden = known.flatMap(({ secret, successor }) => (successor === secret ? secret : []));
    const unlisted = await this.#families.withState(await this.#families.unlisted(), true);
    const kept: ClusterKeys[] = [];
    for (const { head } of await this.#families.of(hidden, known, unlisted)) {
      const isDue = (await this.states.of(head)) !== 'kept';
      // A failure leaves the room hidden, and the next request reports it.
      if (isDue && !(await this.locks.isDeleting((id) => id === head.clusterId)))
        await this.finishIfHidden(head).catch(() => undefined);
      if ('secret' in head && this.#mayHandOver && (await this.states.of(head)) !== null) kept.push(head);
    }
    return kept;
  }

  /** Repeats the handover of a kept room. */
  async retry(room: ClusterKeys): Promise<void> {
    await this.locks.whileDeleting([room.clusterId], async () => {
      await this.states.advance(room, (state) => (state === 'kept' ? 'requested' : state));
      await this.finishIfHidden(room);
    });
  }

  /** Before a link opens a room, finishes its deletion. If the browser must keep the room, it is listed again. */
  async reopen(keys: ClusterKeys, isWanted: () => boolean): Promise<void> {
    const { platform, app } = this;
    const family = await this.#families.hidden(keys);
    if (family === null) return;
    const { head, rooms } = family;
    if ((await this.states.of(head)) !== 'kept') await this.finishIfHidden(head).catch(() => undefined);
    const reveal = async (): Promise<void> => {
      if ('secret' in head) await platform.openCatalog(app).undoRedirect(head.secret);
      for (const { clusterId } of rooms) await this.states.set(clusterId, null);
    };
    await this.locks.whileStarting(head.clusterId, reveal, isWanted);
  }

  /** Whether the browser has deleted the room, or is deleting it. */
  async isDeleted(keys: ClusterKeys, records: AppRecords): Promise<boolean> {
    if ((await this.#families.hidden(keys)) !== null) return true;
    const known = await catalogOf(this.platform, this.app);
    return (
      known.every(({ secret }) => secret !== keys.secret) && this.eraser.isErased(records, keys.clusterId)
    );
  }

  /**
   * Ends the run of a tab that has got a deletion notice. The caller holds the room's deletion lock. If the room is not
   * hidden, the notice is late, and the member leaves only if it has a quorum.
   */
  async giveUpOwn(run: AppHandle, keys: ClusterKeys): Promise<void> {
    const { clusterId } = keys;
    await this.eraser.whileHandingOver(clusterId, async () => {
      await this.hideRequested();
      const isDue = (await this.#families.hidden(keys)) !== null;
      // The status of a run without a worker is outdated, because another worker may have run its member since.
      if (!this.#mayHandOver || !run.hasNode || (!isDue && run.status?.hasQuorum !== true)) return;
      const verdict = await giveUp([run], await this.platform.listReplicas(clusterId));
      if (isDue && verdict !== null && !this.locks.isLost) await this.states.settle(keys, verdict);
    });
  }

  /** Finishes the room's deletion. Resolves with false if it is not being deleted. */
  async finishIfHidden(room: Room): Promise<boolean> {
    const found = await this.#families.hidden(room);
    if (found === null) return false;
    const ids = idsOf([found]);
    return this.locks.whileDeleting(ids, async () => {
      // A page that is revealing the room counts as open, so look again after the wait.
      if ((await this.#families.hidden(room)) !== null) await this.#untilClosed(found);
      const family = await this.#families.hidden(room);
      if (family === null) return false;
      await this.#finish({ ...family, rooms: family.rooms.filter((each) => ids.includes(each.clusterId)) });
      return true;
    });
  }

  /** Hides the rooms that a request covers, and tells their tabs to close. The caller has locked all rooms. */
  async #hide(request: RecordedDeletion): Promise<Hiding> {
    const { platform, app, states } = this;
    const { secret, roomId, force } = request;
    const isVoid = secret !== null && roomId !== undefined && roomId !== (await platform.roomIdOf(secret));
    // A room goes from unlisted to pending and then listed, so reading in that order cannot miss it.
    const unlisted = secret === null ? await this.#families.unlisted() : [];
    const pending = new PendingRooms(platform, app).secrets;
    const known = await catalogOf(platform, app);
    const secrets = secret === null ? [...pending, ...known.map((entry) => entry.secret)] : [secret];
    const found = isVoid ? [] : await this.#families.of(secrets, known, unlisted);
    const user = secret === null && found.length > 0 ? await this.#leavingUser(request) : undefined;
    const families: Family[] = [];
    let isHidden = true;
    for (const family of found) {
      const { head } = family;
      const entry = known.find((each) => 'secret' in head && each.secret === head.secret);
      const former = await states.of(head);
      if (entry !== undefined && former === null && this.requests.spares(request, entry)) continue;
      // An earlier user's sign-out has kept this room. It is no failure of this one, and the openings continue it.
      const isInherited = former !== null && user !== undefined && (entry?.signOut ?? user) !== user;
      if (isInherited && !force && !mayErase(former)) continue;
      // A room that was never listed has never had a leader with other members, so it needs no handover.
      const isUnused = !('secret' in head) && former === null;
      const state = former !== null && mayErase(former) ? former : force || isUnused ? 'forced' : 'requested';
      this.locks.assertHeld();
      for (const { clusterId } of family.rooms) await states.set(clusterId, state);
      const marks = { deletion: state, ...(user !== undefined && { signOut: user }) } as const;
      if (!(await this.#hideFamily(family, marks))) isHidden = false;
      families.push(family);
    }
    this.locks.assertHeld();
    // A room that was never listed can have set this flag. The next new room would be reported as lost data.
    if (secret === null) platform.browserStorage.removeItem(STORAGE_KEYS.appCopyFlag.key(app));
    await Promise.all(idsOf(families).map((clusterId) => announceAndWait(platform, clusterId)));
    return { families, isHidden };
  }

  /** Identifies the user who signs out. All sign-outs up to the next opening are that user's. Undefined on a full disk. */
  async #leavingUser({ id }: RecordedDeletion): Promise<string | undefined> {
    const { signOut } = RECORD_NAMES;
    const store = this.platform.openAppStore(this.app);
    const records = await store
      .update((each) => each.set(signOut, each.get(signOut) ?? id))
      .catch(() => null);
    return records?.get(signOut);
  }

  /** Resolves with false if the disk is full. */
  async #hideFamily(
    { head, rooms }: Family,
    marks: Pick<CatalogEntry, 'deletion' | 'signOut'>,
  ): Promise<boolean> {
    const { platform, app } = this;
    const catalog = platform.openCatalog(app);
    const openedAt = Math.floor(platform.clock.deviceNow());
    this.locks.assertHeld();
    let isHidden = true;
    if ('secret' in head) {
      const { secret } = head;
      const hidden = { secret, openedAt, successor: secret, isWhole: true, examined: [], ...marks };
      // On a full disk, the room stays listed until it is erased. Its request stays pending, which keeps it from opening.
      isHidden = await fitsOnDisk(catalog.update(secret, (entry) => ({ ...entry, ...hidden })));
    }
    // If the page was cached during that call, it may have hidden the next user's room.
    const isInUse = platform.browserStorage.getItem(STORAGE_KEYS.roomCopyFlag.key(head.clusterId)) !== null;
    if (this.locks.isLost && isInUse && 'secret' in head) await catalog.undoRedirect(head.secret);
    this.locks.assertHeld();
    for (const room of rooms) {
      if ('secret' in room) new TabRoom(platform, app).forget(room);
      // This invalidates the link that other tabs have saved. IndexedDB still has the id.
      platform.browserStorage.removeItem(STORAGE_KEYS.selfId.key(room.clusterId));
    }
    return isHidden;
  }

  /** Finishes every family, and then throws one error if any has failed. */
  async #finishAll(families: readonly Family[], force: boolean): Promise<void> {
    const queue = families.values();
    const errors: ClusterError[] = [];
    const work = async (): Promise<void> => {
      for (const family of queue)
        await this.#untilClosed(family)
          .then(() => this.#finish(family, force))
          .catch((error: unknown) => errors.push(deletionErrorOf(error)));
    };
    await Promise.all(Array.from({ length: MAX_HAND_OVERS }, work));
    const error = errors.find(({ code }) => code !== 'not-handed-over') ?? errors[0];
    if (error === undefined) return;
    const count = families.length === 1 ? 'The room is' : `${errors.length} of ${families.length} rooms are`;
    const reasons = [...new Set(errors.map(({ message }) => message))].join(' ');
    throw new ClusterError(error.code, error.outcome, `${count} still stored. ${reasons}`, { cause: error });
  }

  /** Hands over and erases a hidden family. The caller holds its deletion locks, and has waited for its tabs. */
  async #finish({ head, rooms }: Family, force = false): Promise<void> {
    const { platform, states } = this;
    const { clusterId } = head;
    const isDecided = async (): Promise<boolean> => force || mayErase(await states.of(head));
    // The verdict is also returned, because the disk may be full.
    const isSpare =
      'secret' in head
        ? await this.#giveUpClosed(head).catch(async (error: unknown) => {
            if (await isDecided()) return true;
            const message = `It could not be handed over: ${messageOf(error)} ${REPEAT}`;
            throw new ClusterError('not-running', 'failed', message, { cause: error });
          })
        : (await states.of(head)) === null;
    this.locks.assertHeld();
    if (!isSpare && !(await isDecided()) && (await platform.hasReplica(clusterId))) {
      const copy = (await this.#families.hidden(head)) === null ? NOT_HIDDEN : HIDDEN;
      throw new ClusterError('not-handed-over', 'failed', `${STILL_NEEDED} ${copy} ${REPEAT_ONLINE}`);
    }
    await this.eraser.erase(rooms);
  }

  /**
   * Hands over the replicas that no tab has judged, and resolves with true if they are spare. Pages take turns, because
   * a verdict needs all replicas.
   */
  async #giveUpClosed(keys: ClusterKeys): Promise<boolean> {
    const { platform, states, eraser } = this;
    const { clusterId } = keys;
    const isSettled = async (): Promise<boolean> => ['spare', 'kept'].includes((await states.of(keys)) ?? '');
    if (!this.#mayHandOver || (await isSettled()) || !(await platform.hasReplica(clusterId))) return false;
    let isSpare = false;
    const handOver = async (): Promise<void> => {
      const stored = await platform.listReplicas(clusterId);
      this.locks.assertHeld();
      const verdict = await giveUpStored(stored, (options) => this.createRun({ ...options, keys }));
      this.locks.assertHeld();
      isSpare = verdict === 'spare';
      await states.settle(keys, verdict);
    };
    let turn: 'awaited' | 'taken' | 'missed' = 'awaited';
    const working = platform.withLock(`tabraft/finishing/${clusterId}`, undefined, async () => {
      if (turn === 'missed') return;
      turn = 'taken';
      if (!(await isSettled())) await eraser.whileHandingOver(clusterId, handOver);
    });
    working.catch(() => undefined); // It is awaited below, if it runs.
    if (await eraser.until(clusterId, () => turn === 'taken')) return working.then(() => isSpare);
    turn = 'missed';
    throw new Error(BLOCKED);
  }

  async #untilClosed({ rooms }: Family): Promise<void> {
    await Promise.all(rooms.map(({ clusterId }) => this.eraser.untilClosed(clusterId)));
  }
}

export function deletionErrorOf(error: unknown): ClusterError {
  if (error instanceof ClusterError) return error;
  const message = `The browser did not delete the data: ${messageOf(error)} Close the site’s other tabs, and delete the room again.`;
  return new ClusterError('not-running', 'unknown', message, { cause: error });
}
