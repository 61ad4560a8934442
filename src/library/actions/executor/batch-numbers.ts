import type { Write } from '../../addon.ts';
import { TIMERS_PREFIX } from '../common/stored-state.ts';
import type { NumberWatcher } from '../common/watched-reads.ts';

/**
 * Keeps entries' version and revision numbers correct within a batch (docs/decisions/actions.md). These numbers are
 * assigned at commit, and all writes of a key in one commit count as one.
 */
export class BatchNumbers implements NumberWatcher {
  /** An action has read a version or revision of an uncommitted write, so its run must be discarded. */
  hasReadUnknown = false;
  /** The keys whose version an action of this batch knows. */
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
   * Whether the write may replace the batch's earlier write of the same key. It may not if it recreates a deleted key,
   * which needs a new version and creation revision. Nor may it if an action has read the key's version, because that
   * action may expect its own write to produce the next version.
   */
  canMerge({ key, val }: Write): boolean {
    const earlier = this.batchWrites.get(key);
    const leavesNumbers = val !== null && !key.startsWith(TIMERS_PREFIX);
    if (earlier === undefined || !leavesNumbers) return true;
    return earlier.val !== null && !this.#known.has(key);
  }
}
