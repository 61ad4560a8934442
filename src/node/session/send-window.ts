import { MAX_REPLIES } from '../../core/session/machine.ts';
import type { Batch } from './command-queue.ts';

/** How many commands are sent right after a gap. Each success adds one, so the window doubles every round trip. */
const SIZE_AFTER_GAP = 8;
/** Limits on the copies of one batch in flight. A large batch is more likely to be slow than lost. */
export const MAX_COPIES = 8;
const MAX_COPIED_BYTES = 16 * 1024;
/**
 * The limit on command bytes in flight. If a disk fills up, they must fit into half of its smallest regular reserve
 * (`node/space/space.ts`).
 */
const MAX_SENT_BYTES = 2 * 1024 * 1024;

/**
 * Limits how far a node sends ahead of what the cluster has applied. Every command behind a gap wastes a log entry.
 * Without a limit, a link that loses or reorders messages would make that waste quadratic.
 */
export class SendWindow {
  /** Counts the gaps. All commands behind one gap report it, and only the first report counts. */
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
   * Whether a request in flight is expected to bring the batch's reply, because the batch was applied or no gap has
   * occurred since it was sent.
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
