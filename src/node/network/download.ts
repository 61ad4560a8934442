import type { Clock } from '../../shared/base/clock.ts';
import type { Message } from '../../core/message.ts';
import type { Raft } from '../../core/raft/state.ts';
import type { DownloadProgress } from '../contract/contract.ts';

/** Progress is reported only for a member that has been catching up for longer than this. */
const LONG_MS = 1500;

/** Tracks how far a node has caught up with what its leader has committed. */
export class Download {
  #targetIndex = 0;
  #startedAt = 0;
  #receivedBytes = 0;

  constructor(
    private readonly clock: Clock,
    private readonly raft: Raft,
  ) {}

  /** Updates the index that this node must reach to catch up. Call it before the core receives the message. */
  onMessage(message: Message): void {
    if (message.type !== 'appendRequest' && message.type !== 'snapshotRequest') return;
    if (this.raft.log.lastIndex >= this.#targetIndex) {
      this.#startedAt = this.clock.now();
      this.#receivedBytes = 0;
    }
    this.#targetIndex =
      message.type === 'appendRequest'
        ? message.commitIndex
        : Math.max(this.#targetIndex, message.metadata.index);
  }

  onFrame(bytes: number): void {
    this.#receivedBytes += bytes;
  }

  get isLong(): boolean {
    return this.clock.now() - this.#startedAt > LONG_MS;
  }

  /**
   * The download's progress, or null if there is no lasting lag. Values are rounded, because screen readers announce
   * each change.
   */
  get progress(): DownloadProgress | null {
    const { snapshots, log } = this.raft;
    if (snapshots.incoming !== null) {
      const { bytes } = snapshots.incoming.metadata;
      return { bytes, percent: percentOf(snapshots.incoming.receivedBytes, bytes) };
    }
    if (log.lastIndex >= this.#targetIndex || !this.isLong) return null;
    return { receivedBytes: Number(this.#receivedBytes.toPrecision(1)) };
  }
}

function percentOf(part: number, whole: number): number {
  return 10 * Math.floor((10 * part) / whole);
}
