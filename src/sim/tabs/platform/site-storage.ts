import type { WatchedSpace, WorkerPlatform } from '../../../node/platform.ts';
import { Space } from '../../../node/space.ts';
import type { Identity, StoreHandlers } from '../../../node/stores.ts';
import { deleted, takenAway } from '../../../storage/errors.ts';
import type { Storage, StorageError } from '../../../storage/storage.ts';
import { SimDisk } from '../../disk.ts';
import type { Thread } from './thread.ts';
import type { Span, VirtualTime } from './virtual-time.ts';

const nameOf = ({ clusterId, memberId }: Identity): string => `${clusterId}/${memberId}`;

/** The databases of the members in one browser. */
export class SiteStorage {
  /** Only the reserve is left of the site's quota. */
  isFull = false;
  #isReserveSpent = false;
  readonly #disks = new Map<string, SimDisk>();
  /** Each function breaks one open connection. */
  readonly #connections = new Set<(error: StorageError) => void>();

  constructor(
    private readonly time: VirtualTime,
    private readonly diskMs: Span,
  ) {}

  /** The browser closes all connections, as Safari does in the background. */
  close(): void {
    for (const lose of this.#connections) lose(takenAway());
  }

  clear(): void {
    this.#disks.clear();
    this.close();
  }

  platformOf(
    thread: Thread,
  ): Pick<WorkerPlatform, 'listMembers' | 'openMember' | 'deleteMember' | 'watchSpace'> {
    const later = (): Promise<void> => thread.sleep(this.time.draw(this.diskMs));
    return {
      listMembers: async (clusterId) => {
        await later();
        const names = [...this.#disks.keys()].filter((name) => name.startsWith(`${clusterId}/`));
        return names.map((name) => name.slice(clusterId.length + 1));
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

  #createDisk(): SimDisk {
    const { time, diskMs } = this;
    const onBreach = (error: unknown): void => time.fail(error);
    return new SimDisk(time.scheduler, time.random, {
      latencyMs: diskMs,
      log: null,
      seed: time.draw([0, 2 ** 31]),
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
    return {
      ...storage,
      write: async (batch) => {
        check();
        if (this.isFull && !this.#isReserveSpent) await handlers.makeRoom();
        await storage.write(batch);
        check();
      },
      close: async () => {
        this.#connections.delete(lose);
        await storage.close();
      },
    };
  }

  #watchSpace(clock: Thread, deps: Parameters<WorkerPlatform['watchSpace']>[0]): WatchedSpace {
    const space = new Space({
      ...deps,
      clock,
      reserve: {
        isSpent: () => Promise.resolve(this.#isReserveSpent),
        bytes: () => Promise.resolve(this.#isReserveSpent ? 0 : Infinity),
        fill: () => {
          this.#isReserveSpent = this.isFull;
          return Promise.resolve(!this.isFull);
        },
        release: () => {
          this.#isReserveSpent = true;
          return Promise.resolve();
        },
      },
      estimate: () => Promise.resolve({}),
      tellOthers: () => undefined,
    });
    return {
      get room() {
        return space.room;
      },
      makeRoom: () => space.onFull(),
      close: () => space.close(),
    };
  }
}
