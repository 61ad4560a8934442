import type { Write } from '../../addon.ts';
import { TIMERS_PREFIX } from '../stored-state.ts';
import type { NumberWatcher } from '../watched-reads.ts';

/**
 * Keeps entries' version and revision numbers correct within a batch (docs/decisions/actions.md). These numbers are
 * assigned at commit, and all writes of a key in one commit count as one.
 */
export class BatchNumbers implements NumberWatcher {
  /** True if an action has read the version or revision of an uncommitted write. Its result must be discarded. */
  hasReadUnknown = false;
  /** The keys whose version or revision an action in this batch has read, including keys that it found missing. */
  readonly #known = new Set<string>();

  constructor(
    private readonly batchWrites: ReadonlyMap<string, Write>,
    private readonly inFlight: ReadonlyMap<string, Write>,
  ) {}

  onNumber(key: string): void {
    if (this.batchWrites.has(key) || this.inFlight.has(key)) this.hasReadUnknown = true;
    this.#known.add(key);
  }

  onAbsent(key: string): void {
    this.#known.add(key);
  }

  /**
   * Returns whether this write may replace an earlier write of the same key in this batch. There are two cases in which
   * it needs a separate commit:
   *
   * - It recreates a deleted key, which needs a new version and creation revision.
   * - An action has read the key's version, and may expect its own write to produce the next version.
   */
  canMerge({ key, val }: Write): boolean {
    const earlier = this.batchWrites.get(key);
    const leavesNumbers = val !== null && !key.startsWith(TIMERS_PREFIX);
    if (earlier === undefined || !leavesNumbers) return true;
    return earlier.val !== null && !this.#known.has(key);
  }
}
