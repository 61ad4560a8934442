import { electorates, isQuorum } from '../../../core/raft/configuration.ts';
import type { LogEntry } from '../../../core/raft/log-entry.ts';
import { configurationUpTo } from '../../../core/raft/state.ts';
import type { SeenWrite } from '../../../node/contract/contract.ts';
import type { Replica } from '../../../node/replica/replica.ts';
import type { CopyHistory, CopySummary } from './comparison.ts';
import { lastWriteIn, marksInState, shortId, withMarksOf, type StoredMark } from './marks.ts';

/**
 * A live view of this node's log, for the comparison that detects copied or reverted browser profiles. Logs are
 * compared by their marks: each leader's first entry, which names the members that elected it and its `run` (a random
 * number that a node draws when it starts).
 *
 * The disk records the commit index late. So the page also notes the last applied write (the "seen" write), and passes
 * it to the member's next run (docs/decisions/copied-replicas.md).
 */
export class OwnHistory implements CopyHistory {
  #marks: readonly StoredMark[] = [];
  /** The last term of the log that `#marks` describes. Only an entry of another term changes the marks. */
  #markedTerm = 0;
  /** The last write that earlier runs of this member have seen. The log may lack it. */
  #seen: SeenWrite = { index: 0, term: 0 };
  /** The disk or the page records that the writes up to here are committed. */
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
   * The index of the last entry that may change the users' data. A seen write counts even if it never reached the disk.
   */
  get lastWrite(): number {
    const { index } = this.#seen;
    const { values } = this.node;
    return index > this.lastIndex ? index : lastWriteIn(this.#unapplied(), values) || values.lastWrite;
  }

  /**
   * A later leader has committed another entry in the place of the write that this member has seen. The page then
   * reports a fork.
   */
  get hasLostWrite(): boolean {
    const { index, term } = this.#seen;
    return this.marks.some((mark) => mark.term > term && mark.index <= Math.min(index, this.commitIndex));
  }

  /**
   * Takes the write that the page noted in an earlier run, and tells Raft that it is committed. Call it before the
   * first peer link opens, so that no leader overwrites the entry as uncommitted.
   */
  setSeen(write: SeenWrite): void {
    this.#seen = write;
    this.#notedIndex = Math.max(this.#notedIndex, write.index);
    this.node.driver.noteCommitted(write.index, write.term);
  }

  /**
   * The last applied write, for the page to note. Null: the page or the disk already records it as committed, or the
   * log has dropped its entry for a snapshot. The node calls this after each batch of inputs. It gets only the batch's
   * last write, and never the same one twice.
   */
  takeNewWrite(): SeenWrite | null {
    const index = this.node.values.lastWrite;
    if (index <= this.#notedIndex) return null;
    this.#notedIndex = index;
    const term = this.node.raft.log.termAt(index);
    return term === null ? null : { index, term };
  }

  /**
   * The marks in the state and the log, oldest first. The array keeps its identity until the log's last term changes,
   * so callers can cache by it.
   */
  get marks(): readonly StoredMark[] {
    const { lastTerm } = this;
    // While a snapshot is being installed, the log has it and the state does not. The old marks stay until both do.
    if (lastTerm !== this.#markedTerm && !this.node.driver.isRestoring) {
      this.#markedTerm = lastTerm;
      this.#marks = withMarksOf(this.#unapplied(), marksInState(this.node.values, lastTerm));
    }
    return this.#marks;
  }

  /**
   * The run of the leader that wrote an entry. Undefined: it left no mark, or the mark has been dropped. Watches use
   * this to detect that they have resumed on a different history.
   */
  runAt(index: number): number | undefined {
    return this.marks.findLast((mark) => mark.index <= index)?.run;
  }

  /**
   * Describes this log to the linked `member`, which compares it with its own. `isAbandoned`: this node has abandoned
   * its log, and waits for its page to fetch another. `votedTerm` and `storedIndex` are the term in which this log
   * shows that the member voted, and the index that it stored. If the member is behind either, its disk was reverted.
   */
  summaryFor(member: string, isAbandoned: boolean): CopySummary {
    const { term, commitIndex, lastIndex, lastTerm, lastWrite, marks, run } = this;
    const votedTerm = marks.findLast(({ voters }) => voters.includes(shortId(member)))?.term ?? 0;
    // If the committed configuration has no quorum without the member, the member must have stored its entry.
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
