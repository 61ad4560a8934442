import type { MemberId } from '../../core/common/ids.ts';
import { StorageError, type Storage, type StoredState } from '../../storage/common/storage.ts';
import type { SeenWrite, StorageKind } from '../contract/contract.ts';
import { memberLock } from '../platform/claim.ts';
import type { WorkerPlatform } from '../platform/platform.ts';
import { createState } from '../replica/replica.ts';
import { differenceOf, haveParted, type CopyHistory } from './comparison.ts';
import type { LogCopy } from './log-copy.ts';
import { lastWriteIn, marksInState, withMarksOf, type StoredMark } from './marks.ts';

const NOTHING = (): void => undefined;

/**
 * Reads, creates and deletes the copies of one cluster in this browser. A copy is one member's stored log and state,
 * and is "closed" while no worker runs it. Copies are compared by their marks: the first entry of each leader. A caller
 * of `read`, `create` or `delete` must hold the member's lock.
 */
export class StoredCopies {
  /** The last write that each closed copy has applied, as its page noted it. The stored commit index may be lower. */
  readonly seen = new Map<MemberId, SeenWrite>();

  constructor(
    private readonly platform: WorkerPlatform,
    private readonly clusterId: string,
    private readonly kind: StorageKind,
  ) {}

  async list(): Promise<MemberId[]> {
    return (await this.platform.listMembers(this.clusterId, this.kind)) as MemberId[];
  }

  /** Runs `work` under the member's lock, unless a worker holds it. */
  async ifClosed(member: MemberId, work: () => Promise<void>): Promise<void> {
    const release = await this.platform.acquireLock(memberLock(this.clusterId, member), 0);
    if (release !== null) await work().finally(release);
  }

  /**
   * Reads a closed copy's history, so that the caller can compare it before it deletes the copy. `assumed`: the marks
   * to assume if the snapshot is too large to read. Throws if the copy cannot be read.
   */
  async read(member: MemberId, assumed: readonly StoredMark[]): Promise<CopyHistory> {
    const stored = await this.#use(member, false, (storage) => storage.load());
    const history = historyOf(stored, assumed);
    // The disk records commits late, so the `seen` write counts as committed, even if its entry never reached the disk.
    // That holds only if the log has the write's term there. Otherwise its entries may not be those that led to the
    // write.
    const { index = 0, term } = this.seen.get(member) ?? {};
    const reached = stored.entries.findLast((entry) => entry.index <= index)?.term ?? history.lastTerm;
    if (index <= history.commitIndex || reached !== term) return history;
    const lastWrite = Math.max(index, history.lastWrite);
    return { ...history, commitIndex: index, lastIndex: Math.max(index, history.lastIndex), lastWrite };
  }

  /**
   * Runs `work` for each closed copy that contradicts `history`, under its lock. Callers delete or replace those copies
   * once the user has chosen a side of a fork. It skips copies that are unreadable for good. `assumed`: the marks to
   * assume if a snapshot is too large to read.
   */
  async forEachParted(
    history: CopyHistory,
    assumed: readonly StoredMark[],
    work: (member: MemberId, closed: CopyHistory) => Promise<void>,
  ): Promise<void> {
    for (const member of await this.list()) {
      await this.ifClosed(member, async () => {
        const closed = await this.read(member, assumed).catch(rethrowIfTransient);
        if (closed !== null && haveParted(closed, history, differenceOf(closed, history)))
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
      await this.#use(member, true, async (storage) => {
        await storage.load(); // A store takes no write before that.
        await storage.write({ ...copy, compactTo: null, truncateFrom: null });
      });
    } catch (error) {
      await this.delete(member);
      throw error;
    }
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

/** The caller may try again after a transient error. `Siblings` reports a copy that stays unreadable. */
function rethrowIfTransient(error: unknown): null {
  if (error instanceof StorageError && error.isTransient) throw error;
  return null;
}

/**
 * Derives a history, for comparing, from what a member has stored or from a copy that was fetched from another node.
 * Applied marks are keys, so it loads the snapshot into a throwaway state. A snapshot in chunks (`data` is null) is too
 * large for that. It is taken to have the marks of `assumed` (the running node's) up to its index, and to end with a
 * write, so that no write is overlooked.
 */
export function historyOf(
  { hardState, snapshot, entries }: StoredState,
  assumed: readonly StoredMark[],
): CopyHistory {
  const { index = 0, term = 0 } = snapshot?.metadata ?? {};
  const { index: lastIndex, term: lastTerm } = entries.at(-1) ?? { index, term };
  const later = entries.filter((entry) => entry.index > index);
  const { machine, values } = createState();
  if (snapshot?.data) machine.restore(snapshot.data);
  const isUnread = snapshot?.data === null;
  const applied = isUnread
    ? assumed.filter((mark) => mark.index <= index && mark.term <= term)
    : marksInState(values, lastTerm);
  return {
    term: hardState?.term ?? 0,
    commitIndex: Math.max(index, hardState?.commitIndex ?? 0),
    lastIndex,
    lastTerm,
    lastWrite: lastWriteIn(later) || (isUnread ? index : values.lastWrite),
    marks: withMarksOf(later, applied),
  };
}
