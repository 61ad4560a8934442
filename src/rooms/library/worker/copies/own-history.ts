import { electorates, isQuorum } from '../../../../core/raft/configuration.ts';
import type { LogEntry } from '../../../../core/raft/log-entry.ts';
import { configurationUpTo } from '../../../../core/raft/state.ts';
import type { SeenWrite } from '../../../../node/contract/contract.ts';
import type { Replica } from '../../../../node/replica/replica.ts';
import type { CopyHistory, CopySummary } from './comparison.ts';
import { lastWriteIn, marksInState, shortId, withMarksOf, type StoredMark } from './marks.ts';

/**
 * A live view of this node's log, for the comparison that detects copied or reverted browser profiles. Logs are
 * compared by their marks (see `LeaderMark`).
 *
 * The stored commit index can lag behind the applied writes. The page therefore records the last applied write
 * separately, and passes it to the member's next run. This is called the "seen" write
 * (docs/decisions/recovery.md).
 */
export class OwnHistory implements CopyHistory {
  #marks: readonly StoredMark[] = [];
  /** The log's last term when `#marks` was computed. The cached marks stay valid until the last term changes. */
  #markedTerm = 0;
  /** The last write that this member applied in an earlier run. Its entry may be missing from the stored log. */
  #seen: SeenWrite = { index: 0, term: 0 };
  /** The highest index that is already recorded as committed, either in the node's storage or by the page. */
  #notedIndex: number;

  constructor(
    private readonly node: Pick<Replica, 'raft' | 'values' | 'driver'>,
    readonly run: number,
  ) {
    this.#notedIndex = node.raft.commitIndex;
  }

  get term(): number {
    return this.node.raft.term;
  }

  get commitIndex(): number {
    return this.node.raft.commitIndex;
  }

  get lastIndex(): number {
    return this.node.raft.log.lastIndex;
  }

  get lastTerm(): number {
    return this.node.raft.log.lastTerm;
  }

  /**
   * The index of the last entry that may change user data. This includes a write applied in an earlier run (`#seen`),
   * even if its entry was never stored.
   */
  get lastWrite(): number {
    const { index } = this.#seen;
    const { values } = this.node;
    return index > this.lastIndex ? index : lastWriteIn(this.#unapplied(), values) || values.lastWrite;
  }

  /**
   * True if a write that this member applied in an earlier run has been replaced by a later leader's committed entry.
   * The page then reports a fork.
   */
  get hasLostWrite(): boolean {
    const { index, term } = this.#seen;
    return this.marks.some((mark) => mark.term > term && mark.index <= Math.min(index, this.commitIndex));
  }

  /**
   * Sets the last write that this member applied in an earlier run, and tells Raft that it is committed. Call this
   * before the first peer link opens, or a leader could treat the entry as uncommitted and overwrite it.
   */
  setSeen(write: SeenWrite): void {
    this.#seen = write;
    this.#notedIndex = Math.max(this.#notedIndex, write.index);
    this.node.driver.noteCommitted(write.index, write.term);
  }

  /**
   * Returns the last applied write, so that the page can record it as committed. The node calls this after each batch
   * of inputs. Returns null if the write was already recorded or returned, or if its entry has been compacted into a
   * snapshot.
   */
  takeNewWrite(): SeenWrite | null {
    const index = this.node.values.lastWrite;
    if (index <= this.#notedIndex) return null;
    this.#notedIndex = index;
    const term = this.node.raft.log.termAt(index);
    return term === null ? null : { index, term };
  }

  /**
   * The marks in the state and the log, oldest first. The same array is returned until the log's last term changes, so
   * callers can use it as a cache key.
   */
  get marks(): readonly StoredMark[] {
    const { lastTerm } = this;
    // Keep the old marks while a snapshot is being installed, because the state does not match the log yet.
    if (lastTerm !== this.#markedTerm && !this.node.driver.isRestoring) {
      this.#markedTerm = lastTerm;
      this.#marks = withMarksOf(this.#unapplied(), marksInState(this.node.values, lastTerm));
    }
    return this.#marks;
  }

  /**
   * Returns the `run` of the last mark at or before `index`, which identifies the leader that wrote the entry. Returns
   * undefined if no such mark is kept. Watches use this to detect that they have resumed on a different history.
   */
  runAt(index: number): number | undefined {
    return this.marks.findLast((mark) => mark.index <= index)?.run;
  }

  /**
   * Builds the summary that the peer `member` compares with its own log. `isAbandoned` is true if this node has
   * abandoned its copy.
   *
   * The summary includes what this log proves about the peer: that it voted in `votedTerm`, and stored the entries up
   * to `storedIndex`. If the peer is behind either value, its storage was reverted.
   */
  summaryFor(member: string, isAbandoned: boolean): CopySummary {
    const { term, commitIndex, lastIndex, lastTerm, lastWrite, marks, run } = this;
    const votedTerm = marks.findLast(({ voters }) => voters.includes(shortId(member)))?.term ?? 0;
    // If every quorum of the committed configuration includes the peer, the peer must have stored that configuration's
    // log entry.
    const { index, configuration } = configurationUpTo(this.node.raft, commitIndex);
    const storedIndex = isQuorum(electorates(configuration), (id) => id !== member) ? 0 : index;
    return {
      term,
      commitIndex,
      lastIndex,
      lastTerm,
      lastWrite,
      marks,
      run,
      isAbandoned,
      votedTerm,
      storedIndex,
    };
  }

  #unapplied(): LogEntry[] {
    const { log, appliedIndex } = this.node.raft;
    return log.range(appliedIndex + 1, log.lastIndex);
  }
}
