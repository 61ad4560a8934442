import type { Clock } from '../../../../shared/base/clock.ts';
import { leaseTtlOf } from '../../../../node/session/lease.ts';
import type { Entry } from '../../../../tab/api/types.ts';

/** After regaining its quorum, a cluster deletes the keys of absent tabs within one lease period plus this time. */
const CLEAN_UP_MS = 5000;

/** Whether the tab has a quorum. It is `unknown` while the node is starting or an election is in progress. */
export type QuorumState = 'present' | 'lost' | 'unknown';

/**
 * Hides the presence entries of unreachable tabs, which cannot be deleted while there is no quorum. An entry stays
 * hidden until its tab returns, or until the cluster has had time to delete it.
 */
export class AbsentEntries {
  /**
   * Maps each hidden key to its revision. A different revision means that the key's tab has returned and rewritten it.
   */
  #revisions = new Map<string, number>();
  #cancelTimer: (() => void) | null = null;

  constructor(
    private readonly clock: Clock,
    private readonly roundTripMs: () => number,
    private readonly onCleanedUp: () => void,
  ) {}

  has(key: string): boolean {
    return this.#revisions.has(key);
  }

  update(entries: readonly Entry<unknown>[], quorum: QuorumState, isReached: (key: string) => boolean): void {
    const absent = entries.filter(
      ({ key, revision }) => (quorum === 'lost' || this.#revisions.get(key) === revision) && !isReached(key),
    );
    this.#revisions = new Map(absent.map(({ key, revision }) => [key, revision]));
    if (quorum !== 'present' || absent.length === 0) {
      this.close();
      return;
    }
    this.#cancelTimer ??= this.clock.after(leaseTtlOf(this.roundTripMs()) + CLEAN_UP_MS, () => {
      this.#revisions.clear();
      this.onCleanedUp();
    });
  }

  close(): void {
    this.#cancelTimer?.();
    this.#cancelTimer = null;
  }
}
