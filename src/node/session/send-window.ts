import { MAX_REPLIES } from '../../core/session/machine.ts';
import type { Batch } from './command-queue.ts';

/** The window size, in commands, after a gap. Each applied command adds one, so the window doubles every round trip. */
const SIZE_AFTER_GAP = 8;
/**
 * Limits on the number and total size of one batch's attempts in flight. The size limit avoids resending large batches,
 * which are more likely to be slow than lost.
 */
export const MAX_COPIES = 8;
const MAX_COPIED_BYTES = 16 * 1024;
/**
 * The limit on command bytes in flight. These commands must still be stored if a disk fills up, so the limit is half of
 * `MIN_RESERVE_BYTES` (`node/space/space.ts`).
 */
const MAX_SENT_BYTES = 2 * 1024 * 1024;

/**
 * Limits how many commands a node sends beyond the last applied one. A lost or reordered command leaves a gap in the
 * sequence. Every command after the gap is rejected and must be resent, which wastes a log entry. Without a limit, that
 * waste would grow quadratically on an unreliable link.
 */
export class SendWindow {
  /**
   * The number of gaps so far. Each batch records the round in which it was sent, so that a gap is handled only once,
   * although every batch after it reports it.
   */
  round = 0;
  #size = Number.POSITIVE_INFINITY;
  #lastApplied = 0;

  onApplied({ lastSequence, commands }: Batch): void {
    this.#lastApplied = Math.max(this.#lastApplied, lastSequence);
    this.#size += commands.length;
  }

  onGap(lastApplied = 0): void {
    this.#lastApplied = Math.max(this.#lastApplied, lastApplied);
    this.#size = SIZE_AFTER_GAP;
    this.round += 1;
  }

  /** Lifts the limit. Called when no command is pending. */
  onIdle(): void {
    this.#size = Number.POSITIVE_INFINITY;
  }

  /**
   * Whether resending the batch is unnecessary, because an attempt in flight should succeed. That is the case if the
   * batch is known to be applied, or if no gap has occurred since it was sent.
   */
  awaitsReply({ lastSequence, inFlight, round }: Batch): boolean {
    return inFlight > 0 && (lastSequence <= this.#lastApplied || round === this.round);
  }

  admits(batch: Batch, lowestPending: number, sentBytes: number): boolean {
    const { lastSequence, previous, isAdmitted, inFlight, bytes } = batch;
    // Exempt resends from the byte limit. Later batches wait for the resent one, so counting their bytes would
    // deadlock.
    if (!isAdmitted && sentBytes >= MAX_SENT_BYTES) return false;
    if (inFlight >= MAX_COPIES || inFlight * bytes > MAX_COPIED_BYTES) return false;
    // The state machine caches only `MAX_REPLIES` replies, so sending further ahead would evict one that is still
    // needed.
    if (lastSequence - lowestPending > MAX_REPLIES) return false;
    return previous === null || previous.lastSequence < this.#lastApplied + this.#size;
  }
}
