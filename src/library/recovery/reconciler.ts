import { messageOf } from '../../core/common/error-text.ts';
import { ClusterError } from '../../tab/api/cluster-error.ts';
import type { AppHandle } from '../member/app-handle.ts';
import type { RoomTab } from '../member/room-tab.ts';
import { compareAncestors } from './compare-ancestors.ts';
import { repeatRevocations } from './repeat-revocations.ts';

const NOT_COMPARED = 'This tab could not compare the room with this browser’s earlier data';

/**
 * Once a room has a quorum, compares it with this browser's replicas of its ancestors, and reapplies any guest
 * revocations that it has lost. Both steps are idempotent and work from stored data, so the next tab completes them
 * after a crash (docs/decisions/recovery.md).
 */
export class Reconciler<V> {
  /**
   * The id of the room that the tab first opened. Only this room is compared with its ancestors here, because a
   * recovery call does its own comparison when it moves the tab.
   */
  readonly #openedCluster: string;
  /** The value of `status.ancestors` at the last comparison, so that the comparison is not repeated. */
  #compared: string | undefined;
  #attempt: { readonly run: AppHandle; readonly situation: string } | null = null;

  constructor(
    private readonly tab: RoomTab<V>,
    private readonly warn: (text: string) => void,
  ) {
    this.#openedCluster = tab.supervisor.keys.clusterId;
  }

  /** Call this after each change. `run` is null while no node runs, and during a recovery call. */
  update(run: AppHandle | null): void {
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
  #reconcile(run: AppHandle): Promise<void> {
    return this.#compare(run).finally(() => repeatRevocations(this.tab, run));
  }

  async #compare(run: AppHandle): Promise<void> {
    const ancestors = run.status?.ancestors;
    if (ancestors !== this.#compared && run.replica.target.clusterId === this.#openedCluster) {
      this.#compared = ancestors;
      await compareAncestors(this.tab, run, this.warn).catch((error: unknown) => {
        this.#compared = undefined;
        throw error;
      });
    }
  }
}
