import { assert } from '../../../core/common/assert.ts';
import { totalBytes } from '../../../core/raft/log.ts';
import type { WatchedSpace, WorkerPlatform } from '../../../node/platform/platform.ts';
import type { RollbackEntry, RollbackStore } from '../../library/rollbacks/rollbacks.ts';
import type { RecordStore } from '../../library/common/room-records.ts';
import { Space } from '../../../node/space/space.ts';
import type { StoredIdentity, StoreHandlers } from '../../../node/platform/stores.ts';
import { deleted, takenAway } from '../../../node/storage/errors.ts';
import { stageWithSpace, writeWithSpace, type SpaceSources } from '../../../node/storage/full-disk.ts';
import type { Storage, StorageError, WriteBatch } from '../../../node/storage/storage.ts';
import { SimDisk } from '../../../sim/disk/disk.ts';
import type { Thread } from '../../../sim/threads/thread.ts';
import type { DurationRange, VirtualTime } from '../../../sim/threads/virtual-time.ts';

const nameOf = ({ clusterId, memberId }: StoredIdentity): string => `${clusterId}/${memberId}`;

export type StoredRollback = RollbackEntry & { readonly backup: Blob };

const bytesOf = (rollbacks: readonly StoredRollback[]): number =>
  rollbacks.reduce((sum, { backup }) => sum + backup.size, 0);

/** The rollbacks, the rooms' records and the databases of the members in one browser. */
export class SiteStorage {
  quotaBytes = Infinity;
  rollbacks: readonly StoredRollback[] = [];
  /** Keyed by `clusterId/name`. */
  records = new Map<string, unknown>();
  /** Called before and after a rollback is committed, so that a scenario can end the page or throw there. */
  onRollback: ((moment: 'before' | 'after') => void) | null = null;
  /** The id of a room that the library can see, but that `members` and `backUp` hide from the workload. */
  secondRoom: string | null = null;
  #reserveBytes = 0;
  #isReserveSpent = false;
  readonly #disks = new Map<string, SimDisk>();
  readonly #spaces = new Map<Space, Thread>();
  /** Each function breaks one open connection. */
  readonly #connections = new Set<(error: StorageError) => void>();

  constructor(
    private readonly time: VirtualTime,
    private readonly diskMs: DurationRange,
  ) {}

  get usedBytes(): number {
    return [...this.#disks.values()].reduce(
      (sum, { bytes }) => sum + bytes,
      this.#reserveBytes + bytesOf(this.rollbacks),
    );
  }

  /** The ids of the stored members, across clusters. */
  get members(): string[] {
    return [...this.#disks.keys()]
      .filter(this.#isOfWorkload)
      .map((name) => name.slice(name.indexOf('/') + 1));
  }

  diskOf(memberId: string): SimDisk | undefined {
    return [...this.#disks].find(([name]) => name.endsWith(`/${memberId}`))?.[1];
  }

  /** The browser closes all connections, as Safari does in the background. */
  close(): void {
    for (const lose of this.#connections) lose(takenAway());
  }

  replicasOf(clusterId: string): string[] {
    const names = [...this.#disks.keys()].filter((name) => name.startsWith(`${clusterId}/`));
    return names.map((name) => name.slice(clusterId.length + 1));
  }

  hasReplica(clusterId: string): boolean {
    return this.replicasOf(clusterId).length > 0;
  }

  erase(clusterId: string): void {
    for (const stored of [this.#disks, this.records])
      for (const name of stored.keys()) if (name.startsWith(`${clusterId}/`)) stored.delete(name);
  }

  clear(): void {
    this.#disks.clear();
    this.secondRoom = null;
    this.rollbacks = [];
    this.records.clear();
    this.#reserveBytes = 0;
    this.#isReserveSpent = false;
    this.close();
  }

  backUp(isChosen = this.#isOfWorkload): ReadonlyMap<string, WriteBatch> {
    const chosen = [...this.#disks].filter(([name]) => isChosen(name));
    return new Map(chosen.map(([name, disk]) => [name, disk.toBatch()]));
  }

  /**
   * Stores the second room's replicas. It draws no random numbers, so a seed runs the same with and without that room.
   */
  addSecondRoom(clusterId: string, disks: ReadonlyMap<string, WriteBatch>): void {
    this.secondRoom = clusterId;
    this.restore(disks, 0);
  }

  readonly #isOfWorkload = (name: string): boolean =>
    this.secondRoom === null || !name.startsWith(`${this.secondRoom}/`);

  restore(disks: ReadonlyMap<string, WriteBatch>, seed?: number): void {
    for (const [name, batch] of disks) {
      const disk = this.#createDisk(seed);
      disk.bootstrap(batch);
      this.#disks.set(name, disk);
    }
  }

  platformOf(
    thread: Thread,
  ): Pick<WorkerPlatform, 'listMembers' | 'openMember' | 'deleteMember' | 'watchSpace'> {
    const later = (): Promise<void> => thread.sleep(this.time.draw(this.diskMs));
    return {
      listMembers: async (clusterId) => {
        await later();
        return this.replicasOf(clusterId);
      },
      openMember: async (identity, isNew, _kind, handlers) => {
        await later();
        if (isNew) this.#disks.set(nameOf(identity), this.#createDisk());
        const disk = this.#disks.get(nameOf(identity));
        if (disk === undefined) throw deleted();
        return this.#connect(thread, disk, handlers);
      },
      deleteMember: async (identity) => {
        await later();
        this.#disks.delete(nameOf(identity));
      },
      watchSpace: (deps) => this.#watchSpace(thread, deps),
    };
  }

  rollbackStoreOf(thread: Thread): RollbackStore {
    const find = (wanted: string): Blob | undefined => this.rollbacks.find(({ id }) => id === wanted)?.backup;
    return {
      index: () => Promise.resolve(this.rollbacks),
      read: (id) => Promise.resolve(find(id) ?? null),
      update: async (change, added) => {
        if (added !== undefined) this.onRollback?.('before');
        await thread.sleep(this.time.draw(this.diskMs));
        const next = change(this.rollbacks).map((entry) => {
          const backup = find(entry.id) ?? added?.backup;
          assert(backup !== undefined, 'each rollback has a file');
          return { ...entry, backup };
        });
        const isAdded = added !== undefined && next.some(({ id }) => id === added.id);
        if (isAdded && !this.#fits(added.backup.size))
          throw new DOMException('The disk is full.', 'QuotaExceededError');
        this.rollbacks = next;
        if (added !== undefined) this.onRollback?.('after');
        await thread.sleep(1);
      },
    };
  }

  recordStoreOf(thread: Thread): RecordStore {
    const find = (name: string, clusterId: string): never =>
      this.records.get(`${clusterId}/${name}`) as never;
    return {
      read: (name, clusterIds) => Promise.resolve(clusterIds.map((clusterId) => find(name, clusterId))),
      readAll: (name) =>
        Promise.resolve(
          [...this.records].filter(([key]) => key.endsWith(`/${name}`)).map(([, record]) => record as never),
        ),
      update: async (name, clusterId, change) => {
        await thread.sleep(this.diskMs[0]);
        if (!this.#fits(1)) throw new DOMException('The disk is full.', 'QuotaExceededError');
        this.records.set(`${clusterId}/${name}`, change(find(name, clusterId)));
      },
    };
  }

  #fits(bytes: number): boolean {
    return this.quotaBytes === Infinity || this.usedBytes + bytes <= this.quotaBytes;
  }

  #createDisk(seed = this.time.draw([0, 2 ** 31])): SimDisk {
    const { time, diskMs } = this;
    const onBreach = (error: unknown): void => time.fail(error);
    return new SimDisk(time.scheduler, time.random, {
      latencyMs: diskMs,
      chunkMs: [diskMs[0], 3 * diskMs[1]],
      log: null,
      seed,
      onBreach,
    });
  }

  #connect(thread: Thread, disk: SimDisk, handlers: StoreHandlers): Storage {
    const storage = disk.open(thread, () => undefined);
    let failure: StorageError | null = null;
    const lose = (error: StorageError): void => {
      failure = error;
      thread.after(0, () => handlers.onLost(error));
    };
    this.#connections.add(lose);
    thread.onEnd(() => {
      if (this.#connections.delete(lose)) disk.crash();
    });
    const check = (): void => {
      if (failure !== null) throw failure;
    };
    const space: SpaceSources = { freeSpace: handlers.freeSpace, discard: (chosen) => disk.discard(chosen) };
    const tryToWrite = async (batch: WriteBatch): Promise<boolean> => {
      check();
      if (!this.#fits(1 + totalBytes(batch.entries) + (batch.snapshot?.data?.length ?? 0))) return false;
      await storage.write(batch);
      check();
      return true;
    };
    const { staging } = storage;
    assert(staging !== undefined, 'a simulated disk stores pieces');
    // A database runs its calls one after the other.
    let lastCall: Promise<unknown> = Promise.resolve();
    const inOrder = <T>(call: () => Promise<T>): Promise<T> => {
      const result = lastCall.then(call);
      lastCall = result.catch(() => undefined); // the caller gets the error through `result`
      return result;
    };
    return {
      ...storage,
      write: (batch) => inOrder(() => writeWithSpace(batch, space, tryToWrite)),
      staging: {
        ...staging,
        stage: (index, offset, chunk, isNeeded = false) =>
          inOrder(() =>
            stageWithSpace(index, isNeeded, space, () =>
              this.#fits(chunk.length) ? staging.stage(index, offset, chunk) : null,
            ),
          ),
      },
      close: async () => {
        this.#connections.delete(lose);
        await storage.close();
      },
    };
  }

  #watchSpace(clock: Thread, deps: Parameters<WorkerPlatform['watchSpace']>[0]): WatchedSpace {
    const space: Space = new Space({
      ...deps,
      clock,
      reserve: {
        isSpent: () => Promise.resolve(this.#isReserveSpent),
        bytes: () => Promise.resolve(this.#reserveBytes),
        fill: (bytes) => {
          const fits = this.#fits(bytes - this.#reserveBytes);
          if (fits) {
            this.#reserveBytes = bytes;
            this.#isReserveSpent = false;
          }
          return Promise.resolve(fits);
        },
        release: () => {
          this.#reserveBytes = 0;
          this.#isReserveSpent = true;
          return Promise.resolve();
        },
      },
      estimate: () => Promise.resolve({}),
      tellOthers: () => {
        for (const [other, thread] of this.#spaces)
          if (other !== space) thread.after(0, () => other.onShort());
      },
    });
    this.#spaces.set(space, clock);
    clock.onEnd(() => this.#spaces.delete(space));
    return {
      get quota() {
        return space.quota;
      },
      onState: () => space.onState(),
      freeSpace: () => space.onFull(),
      close: () => space.close(),
    };
  }
}
