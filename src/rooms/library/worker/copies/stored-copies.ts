import type { MemberId } from '../../../../core/common/ids.ts';
import { StorageError, type Storage } from '../../../../node/storage/storage.ts';
import type { SeenWrite, StorageKind } from '../../../../node/contract/contract.ts';
import { memberLock } from '../../../../node/platform/claim.ts';
import type { WorkerPlatform } from '../../../../node/platform/platform.ts';
import { loadState, type Loaded } from '../../../../node/replica/load-state.ts';
import { createState } from '../../../../node/replica/replica.ts';
import { differenceOf, haveDiverged, type CopyHistory } from './comparison.ts';
import type { LogCopy } from './log-copy.ts';
import { marksInState } from './marks.ts';
import { stateOfStored, type ReplicaState } from './replica-state.ts';

const NOTHING = (): void => undefined;

export interface ReadCopy {
  readonly state: ReplicaState;
  readonly history: CopyHistory;
  /** The log time of the copy's last command. */
  readonly timeMs: number;
}

/**
 * Reads, creates and deletes the copies of one cluster in this browser. A copy is one member's stored log and state,
 * and is "closed" while no worker runs it. Copies are compared by their marks: the first entry of each leader. A caller
 * of `load`, `read`, `create`, `replace` or `delete` must hold the member's lock.
 */
export class StoredCopies {
  /**
   * The last write that each closed member applied, as recorded by its page. The member's stored commit index may lag
   * behind this write.
   */
  readonly seen = new Map<MemberId, SeenWrite>();

  constructor(
    private readonly platform: WorkerPlatform,
    private readonly clusterId: string,
    private readonly kind: StorageKind,
  ) {}

  /** Returns a `StoredCopies` for the given cluster, which defaults to this one. */
  of(clusterId = this.clusterId): StoredCopies {
    return clusterId === this.clusterId ? this : new StoredCopies(this.platform, clusterId, this.kind);
  }

  async list(): Promise<MemberId[]> {
    return (await this.platform.listMembers(this.clusterId, this.kind)) as MemberId[];
  }

  /** Runs `work` while holding the member's lock. Returns null if the lock is not free within `timeoutMs`. */
  async ifClosed<T>(member: MemberId, work: () => Promise<T>, timeoutMs = 0): Promise<T | null> {
    const release = await this.platform.acquireLock(memberLock(this.clusterId, member), timeoutMs);
    return release === null ? null : work().finally(release);
  }

  /** Loads a closed copy into memory. Throws if it cannot be read. */
  load(member: MemberId): Promise<Loaded> {
    return this.#use(member, false, (storage) =>
      loadState(storage, createState(), this.platform.inShortTasks),
    );
  }

  /** Loads a closed copy and applies its whole log, so that it can be compared or saved. */
  async read(member: MemberId): Promise<ReadCopy> {
    const loaded = await this.load(member);
    const { stored } = loaded;
    const copy = copyOf(loaded);
    const { history } = copy;
    // The stored commit index can lag, so extend the history to the last write that the page recorded (`seen`), even if
    // that entry was never stored. Do so only if the last stored entry at or before that index has the write's term.
    // Otherwise the stored entries may belong to a different history.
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

  /**
   * Runs `work` for each readable copy that is not running and has diverged from `history`, while holding that member's
   * lock.
   */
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
   * Creates the new `member` from a copy that was fetched from another node. The copy is written in one batch, so a
   * crash leaves either the whole copy or an empty member. If the write fails, the member is deleted.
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
   * Overwrites a stored member's replica with a fetched copy. The write is atomic, so a crash or an error leaves either
   * the old replica or the new one.
   */
  async replace(member: MemberId, copy: LogCopy): Promise<void> {
    await this.#use(member, false, (storage) => writeCopy(storage, copy));
  }

  async delete(memberId: MemberId): Promise<void> {
    await this.platform.deleteMember({ clusterId: this.clusterId, memberId });
  }

  /**
   * Opens the member's storage, calls `use`, and closes the storage again. If `isNew` is true, the storage is created.
   * The handlers do nothing, because there is no running node to notify.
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
