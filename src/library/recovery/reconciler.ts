import { messageOf } from '../../core/common/error-text.ts';
import { ClusterError } from '../../tab/api/cluster-error.ts';
import type { AppHandle } from '../member/app-handle.ts';
import type { RoomTab } from '../member/room-tab.ts';
import { compareAncestors } from './compare-ancestors.ts';
import { repeatRevocations } from './repeat-revocations.ts';

const NOT_COMPARED = 'This tab could not compare the room with this browser’s earlier data';

/**
 * Checks a working room against what the browser has of other histories. Both steps start from stored data and are
 * idempotent, so the next tab finishes them after a crash (docs/decisions/recovery.md).
 */
export class Reconciler<V> {
  /** The room that the tab opened. A recovery call compares the replicas itself when it moves to another one. */
  readonly #openedCluster: string;
  /** The ancestors that have been compared, as the status lists them. */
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
    // A replica that has left the list of stored ones may have become a rollback.
    const situation = JSON.stringify([ancestors, hasGuestKeys, voting?.siblings?.stored]);
    if (this.#attempt?.run === run && this.#attempt.situation === situation) return;
    this.#attempt = { run, situation };
    this.#reconcile(run).catch((error: unknown) => {
      // A call that the room did not serve is repeated at the next change.
      if (error instanceof ClusterError) this.#attempt = null;
      else if (run.servesData) this.warn(`${NOT_COMPARED}: ${messageOf(error)}`);
    });
  }

  /** A failed comparison must not leave revoked links working. */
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
