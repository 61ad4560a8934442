import type { MemberId } from '../../../core/common/ids.ts';
import { StorageError, type Storage } from '../../../node/storage/common/storage.ts';
import type { SeenWrite, StorageKind } from '../../../node/contract/contract.ts';
import { memberLock } from '../../../node/platform/claim.ts';
import type { WorkerPlatform } from '../../../node/platform/platform.ts';
import { loadState, type Loaded } from '../../../node/replica/load-state.ts';
import { createState } from '../../../node/replica/replica.ts';
import { differenceOf, haveDiverged, type CopyHistory } from './comparison.ts';
import type { LogCopy } from './log-copy.ts';
import { marksInState } from './marks.ts';
import { stateOfStored, type ReplicaState } from './replica-state.ts';

const NOTHING = (): void => undefined;

export interface ReadCopy {
  readonly state: ReplicaState;
  readonly history: CopyHistory;
  /** The log time of its last command. */
  readonly timeMs: number;
}

/**
 * Reads, creates and deletes the copies of one cluster in this browser. A copy is one member's stored log and state,
 * and is "closed" while no worker runs it. Copies are compared by their marks: the first entry of each leader. A caller
 * of `read`, `create`, `replace` or `delete` must hold the member's lock.
 */
export class StoredCopies {
  /** The last write that each closed copy has applied, as its page noted it. The stored commit index may be lower. */
  readonly seen = new Map<MemberId, SeenWrite>();

  constructor(
    private readonly platform: WorkerPlatform,
    private readonly clusterId: string,
    private readonly kind: StorageKind,
  ) {}

  /** The copies of any cluster in this browser. */
  of(clusterId = this.clusterId): StoredCopies {
    return clusterId === this.clusterId ? this : new StoredCopies(this.platform, clusterId, this.kind);
  }

  async list(): Promise<MemberId[]> {
    return (await this.platform.listMembers(this.clusterId, this.kind)) as MemberId[];
  }

  /** Runs `work` under the member's lock. Null: a worker holds that lock. */
  async ifClosed<T>(member: MemberId, work: () => Promise<T>): Promise<T | null> {
    const release = await this.platform.acquireLock(memberLock(this.clusterId, member), 0);
    return release === null ? null : work().finally(release);
  }

  /** Loads a closed copy into memory, so that it can be compared or saved. Throws if it cannot be read. */
  async read(member: MemberId): Promise<ReadCopy> {
    const loaded = await this.#use(member, false, (storage) =>
      loadState(storage, createState(), this.platform.inShortTasks),
    );
    const { stored } = loaded;
    const copy = copyOf(loaded);
    const { history } = copy;
    // The disk records commits late, so the `seen` write counts as committed, even if its entry never reached the disk.
    // That holds only if the log has the write's term there. Otherwise its entries may not be those that led to the
    // write.
    const { index = 0, term } = this.seen.get(member) ?? {};
    const reached = stored.entries.findLast((entry) => entry.index <= index)?.term ?? history.lastTerm;
    if (index <= history.commitIndex || reached !== term) return copy;
    const lastWrite = Math.max(index, history.lastWrite);
    const lastIndex = Math.max(index, history.lastIndex);
    return { ...copy, history: { ...history, commitIndex: index, lastIndex, lastWrite } };
  }

  /**
   * Like `read`, but returns a status for a deleted or unreadable copy (`Siblings` notifies the user of the latter).
   * Transient errors are rethrown so that the caller can retry.
   */
  async readIfIntact(member: MemberId): Promise<ReadCopy | 'deleted' | 'unreadable'> {
    try {
      return await this.read(member);
    } catch (error) {
      if (error instanceof StorageError && error.isTransient) throw error;
      return error instanceof StorageError && error.kind === 'deleted' ? 'deleted' : 'unreadable';
    }
  }

  /** Runs `work` for each intact closed copy that contradicts `history`, under its lock. */
  async forEachDiverged(
    history: CopyHistory,
    work: (member: MemberId, closed: ReadCopy) => Promise<void>,
  ): Promise<void> {
    for (const member of await this.list()) {
      await this.ifClosed(member, async () => {
        const closed = await this.readIfIntact(member);
        if (
          typeof closed !== 'string' &&
          haveDiverged(closed.history, history, differenceOf(closed.history, history))
        )
          await work(member, closed);
      });
    }
  }

  /**
   * Stores a copy that was fetched from another node as `member`, which must not be stored yet. A node calls this when
   * it gives up its own history and adopts that one. It writes one batch, so a crash leaves all of it or an empty
   * member. After an error, it deletes that empty member.
   */
  async create(member: MemberId, copy: LogCopy): Promise<void> {
    try {
      await this.#use(member, true, (storage) => writeCopy(storage, copy));
    } catch (error) {
      await this.delete(member);
      throw error;
    }
  }

  /**
   * Gives a stored member a fetched copy in one batch. After a crash or an error, it has either that copy or its own.
   */
  async replace(member: MemberId, copy: LogCopy): Promise<void> {
    await this.#use(member, false, (storage) => writeCopy(storage, copy));
  }

  async delete(memberId: MemberId): Promise<void> {
    await this.platform.deleteMember({ clusterId: this.clusterId, memberId });
  }

  /**
   * Opens the member's storage for the duration of `use`. `isNew` creates it. The handlers do nothing, because no node
   * runs on this storage.
   */
  async #use<T>(memberId: MemberId, isNew: boolean, use: (storage: Storage) => Promise<T>): Promise<T> {
    const handlers = { onLost: NOTHING, onNotice: NOTHING, freeSpace: () => Promise.resolve() };
    const storage = await this.platform.openMember(
      { clusterId: this.clusterId, memberId },
      isNew,
      this.kind,
      handlers,
    );
    return use(storage).finally(() => storage.close());
  }
}

async function writeCopy(storage: Storage, copy: LogCopy): Promise<void> {
  await storage.load(); // A store must be loaded before it accepts writes.
  await storage.write({ ...copy, replacesHistory: true, compactTo: null, truncateFrom: 1 });
}

/** Derives the state and the history of a stored or fetched copy. */
export function copyOf(loaded: Loaded): ReadCopy {
  const { hardState, snapshot, entries } = loaded.stored;
  const state = stateOfStored(loaded);
  const history = {
    term: hardState?.term ?? 0,
    commitIndex: Math.max(snapshot?.metadata.index ?? 0, hardState?.commitIndex ?? 0),
    lastIndex: state.index,
    lastTerm: state.term,
    lastWrite: state.values.lastWrite,
    marks: marksInState(state.values, state.term),
  };
  let timeMs = snapshot?.metadata.timeMs ?? 0;
  for (const { payload } of entries)
    if (payload.kind === 'command') timeMs = Math.max(timeMs, payload.timeMs);
  return { state, history, timeMs };
}
