import type { Message } from '../../../../core/message.ts';
import { differenceOf, haveDiverged, type CopyHistory } from './comparison.ts';

/**
 * The history in which this node's commands have succeeded. A result can arrive before its log entry, and the node uses
 * it at once: a session's id is the index of the entry that opened it. In another history, that id may belong to
 * another node, whose replies would then answer this node's writes (docs/decisions/recovery.md).
 */
export class AnsweredHistory {
  /** The sender's history, up to the entry of the latest result. */
  #history: CopyHistory | null = null;

  /**
   * Records the history of a command's result. Returns false if the message must be dropped, because its sender is an
   * observer's parent that has not reached the result's term, and so cannot identify the history. The observer retries.
   */
  admits(message: Message, sender: CopyHistory): boolean {
    if (message.type !== 'forwardResponse') return true;
    const { result, term } = message;
    // Only commands have a value. The result of a leadership transfer may name an entry that is not committed.
    if (result.outcome !== 'ok' || result.value.length === 0) return true;
    if (sender.lastTerm < result.term) return false;
    const { index } = result;
    const isMarked = sender.marks.findLast((mark) => mark.index <= index)?.term === result.term;
    if (isMarked && index > (this.#history?.lastIndex ?? 0))
      this.#history = { ...sender, term, commitIndex: index, lastIndex: index };
    return true;
  }

  /**
   * Whether a peer's history has diverged from this one. Once the node's `commitIndex` covers the results, the
   * comparison of its log takes over.
   */
  isContradictedBy(peer: CopyHistory, commitIndex: number): boolean {
    const history = this.#history;
    if (history === null || history.lastIndex <= commitIndex) return false;
    return haveDiverged(history, peer, differenceOf(history, peer));
  }
}
