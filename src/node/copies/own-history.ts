import { electorates, isQuorum } from '../../core/raft/configuration.ts';
import type { LogEntry } from '../../core/raft/log-entry.ts';
import { configurationUpTo } from '../../core/raft/state.ts';
import type { Replica } from '../replica/replica.ts';
import type { CopyHistory, CopySummary } from './comparison.ts';
import { lastWriteIn, marksInState, shortId, withMarksOf, type StoredMark } from './marks.ts';

/** The history of a running node, as it is now. */
export class OwnHistory implements CopyHistory {
  #marks: readonly StoredMark[] = [];
  /** The last term of the log that `#marks` describes. Only an entry of another term changes the marks. */
  #markedTerm = 0;

  constructor(
    private readonly node: Pick<Replica, 'raft' | 'values' | 'driver'>,
    readonly run: number,
  ) {}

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

  get lastWrite(): number {
    return lastWriteIn(this.#unapplied()) || this.node.values.lastWrite;
  }

  /** The same array until the marks change. */
  get marks(): readonly StoredMark[] {
    const { lastTerm } = this;
    if (lastTerm !== this.#markedTerm && !this.node.driver.isRestoring) {
      this.#markedTerm = lastTerm;
      this.#marks = withMarksOf(this.#unapplied(), marksInState(this.node.values, lastTerm));
    }
    return this.#marks;
  }

  /** The run of the leader that has made an entry. Undefined: it has left no mark, or that is forgotten. */
  runAt(index: number): number | undefined {
    return this.marks.findLast((mark) => mark.index <= index)?.run;
  }

  summaryFor(member: string, isOutdated: boolean): CopySummary {
    const { term, commitIndex, lastIndex, lastTerm, lastWrite, marks, run } = this;
    const votedTerm = marks.findLast(({ voters }) => voters.includes(shortId(member)))?.term ?? 0;
    // A configuration is committed by its own voters.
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
      isOutdated,
      votedTerm,
      storedIndex,
    };
  }

  #unapplied(): LogEntry[] {
    const { log, appliedIndex } = this.node.raft;
    return log.range(appliedIndex + 1, log.lastIndex);
  }
}
