import { messageOf } from '../../../core/common/error-text.ts';
import { ClusterError } from '../../../tab/api/cluster-error.ts';
import type { AppHandle } from '../member/app-handle.ts';
import type { RoomTab } from '../member/room-tab.ts';
import { compareRelatives } from './compare-relatives.ts';
import { repeatRevocations } from './repeat-revocations.ts';

const NOT_COMPARED = 'This tab could not compare the room with this browser’s earlier data';
/** How often to check whether a replica is still in use. Queuing for its lock would take it from a reloading tab. */
const POLL_MS = 5000;

/**
 * Once a room has a quorum, compares it with this browser's replicas of its ancestors and twins, and reapplies any
 * guest revocations that it has lost. Both steps are idempotent and work from stored data, so the next tab completes
 * them after a crash (docs/decisions/recovery.md).
 */
export class Reconciler<V> {
  /** The secrets of the rooms that this tab has been in. A recovery call compares the room that it leaves. */
  readonly #visited = new Set<string>();
  readonly #warned = new Set<string>();
  /** The argument of the last `update`. */
  #run: AppHandle | null = null;
  /** The value of `status.ancestors` at the last comparison, so that the comparison is not repeated. */
  #compared: string | undefined;
  #attempt: { readonly run: AppHandle; readonly situation: string } | null = null;

  constructor(
    private readonly tab: RoomTab<V>,
    private readonly warn: (text: string) => void,
  ) {}

  /** Call this after each change. `run` is null while no node runs, and during a recovery call. */
  update(run: AppHandle | null): void {
    this.#run = run;
    this.#visited.add(this.tab.supervisor.keys.secret);
    if (run?.status?.hasQuorum !== true || !run.servesData) {
      this.#attempt = null;
      return;
    }
    const { ancestors, hasGuestKeys, voting } = run.status;
    if (ancestors === undefined && hasGuestKeys !== true) return;
    // Also run again when the list of stored replicas changes. A discarded replica may have been saved as a rollback,
    // whose revocations must be reapplied.
    const situation = JSON.stringify([ancestors, hasGuestKeys, voting?.siblings?.stored]);
    if (this.#attempt?.run === run && this.#attempt.situation === situation) return;
    this.#attempt = { run, situation };
    this.#reconcile(run).catch((error: unknown) => {
      // If a read or write to the room failed, clear the attempt so that the next `update` retries.
      if (error instanceof ClusterError) this.#attempt = null;
      else if (run.servesData) this.warn(`${NOT_COMPARED}: ${messageOf(error)}`);
    });
  }

  /** Runs both steps. Revocations are reapplied even if the comparison fails, so that revoked links stop working. */
  async #reconcile(run: AppHandle): Promise<void> {
    const comparing = this.#compare(run);
    await Promise.all([
      comparing.finally(() => repeatRevocations(this.tab, run)),
      comparing.then((inUse) => this.#repeatOnRelease(run, inUse)),
    ]);
  }

  /** Returns the Web Locks of the replicas that could not be compared because they were in use. */
  async #compare(run: AppHandle): Promise<string[]> {
    const ancestors = run.status?.ancestors;
    if (ancestors === this.#compared) return [];
    this.#compared = ancestors;
    return compareRelatives(this.tab, run, this.#visited, this.#warnOnce).catch((error: unknown) => {
      this.#compared = undefined;
      throw error;
    });
  }

  /** Repeats both steps once one of the locks is free. If `run` ends first, the tab's next run repeats them. */
  async #repeatOnRelease(run: AppHandle, locks: readonly string[]): Promise<void> {
    if (locks.length === 0) return;
    while (!(await run.until(() => !run.servesData, POLL_MS))) {
      const held = await this.tab.setup.platform.heldLocks();
      if (locks.some((lock) => !held.includes(lock))) break;
    }
    this.#compared = undefined;
    this.#attempt = null;
    this.update(this.#run);
  }

  readonly #warnOnce = (text: string): void => {
    if (!this.#warned.has(text)) this.warn(text);
    this.#warned.add(text);
  };
}
