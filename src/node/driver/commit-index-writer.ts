import type { Raft } from '../../core/raft/state.ts';
import type { Clock } from '../../shared/base/clock.ts';
import type { Disk } from './disk.ts';

/** A node counts as idle after this long without a write. Detection can take up to twice as long. */
const IDLE_MS = 250;

/**
 * Stores the commit index of an idle node, so that after a restart the node can reapply its committed entries without a
 * majority. A busy node needs no separate write, because it stores the commit index along with new entries
 * (docs/decisions/consensus.md).
 */
export class CommitIndexWriter {
  /** The last commit index that this class queued for writing. The core's `writtenHardState` does not reflect it. */
  #writtenIndex = 0;
  /** The newest index that this class has made durable. */
  storedIndex = 0;
  #cancelTimer: (() => void) | null = null;

  constructor(
    private readonly clock: Pick<Clock, 'after'>,
    private readonly raft: Pick<Raft, 'options' | 'commitIndex' | 'disk'>,
    private readonly disk: Pick<Disk, 'write'>,
    private readonly onStored: () => void,
  ) {}

  onTurn(): void {
    if (this.#cancelTimer !== null || !this.#isBehind) return;
    const { lastSequence } = this.raft.disk;
    this.#cancelTimer = this.clock.after(IDLE_MS, () => {
      this.#cancelTimer = null;
      if (this.raft.disk.lastSequence === lastSequence) this.store();
      else this.onTurn();
    });
  }

  /**
   * Writes the commit index if it has advanced. Call it between turns, when the committed entries are already on disk
   * or queued ahead of this write.
   */
  store(): void {
    if (!this.#isBehind) return;
    const { commitIndex } = this.raft;
    const { writtenHardState } = this.raft.disk;
    this.#writtenIndex = commitIndex;
    const hardState = { ...writtenHardState, commitIndex };
    this.disk.write({ hardState, snapshot: null, compactTo: null, truncateFrom: null, entries: [] }, () => {
      this.storedIndex = commitIndex;
      this.onStored();
    });
  }

  /** Cancels the scheduled write. The next turn schedules it again. */
  cancel(): void {
    this.#cancelTimer?.();
    this.#cancelTimer = null;
  }

  get #isBehind(): boolean {
    const { commitIndex } = this.raft;
    const { writtenHardState } = this.raft.disk;
    return commitIndex > Math.max(this.#writtenIndex, writtenHardState.commitIndex);
  }
}
