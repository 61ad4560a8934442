import type { AppHandle } from '../member/app-handle.ts';
import type { RoomTab } from '../member/room-tab.ts';
import { Lineage } from '../successors/lineage.ts';
import { lastSuccessor } from '../../tab/supervisor/platform.ts';

/**
 * The catalog is the browser's list of its rooms. When a tab moves to a successor (the room that `startAnew` creates),
 * the catalog redirects the old room's secret there. This class undoes a redirect that would hide the browser's only
 * copy of a write.
 */
export class CatalogRepair<V> {
  #hadQuorum = false;
  /** The last run of the node for which a predecessor was looked up. Once for each run is enough. */
  #checkedRun: AppHandle | null = null;

  constructor(private readonly tab: RoomTab<V>) {}

  /**
   * Called after each change of the running node. `findsNoCopy`: the tab has had time to search, and neither it nor a
   * tab that it reaches has any data.
   */
  async update(run: AppHandle, findsNoCopy: boolean): Promise<void> {
    const hadQuorum = this.#hadQuorum;
    this.#hadQuorum = run.status?.hasQuorum === true;
    // The old cluster has regained its quorum alongside a successor (a fork), so this tab may write to it. Another tab
    // of this browser may have moved to the successor, and its redirect would hide those writes.
    if (this.#hadQuorum && !hadQuorum) await this.#undoRedirect();
    if (!findsNoCopy || run === this.#checkedRun) return;
    this.#checkedRun = run;
    await this.#returnToPredecessor(run);
  }

  /** Removes the catalog's redirect from this room, if any. Unlike `Redirects`, this does not need `localStorage`. */
  async #undoRedirect(): Promise<void> {
    const { catalog, supervisor } = this.tab;
    const { secret } = supervisor.keys;
    if (lastSuccessor(await catalog.list(), secret) !== secret) await catalog.undoRedirect(secret);
  }

  /**
   * Moves the tab from an empty successor back to the old room, if release 0.2.0 made the redirect. That release
   * redirected before it had the successor's data, which may never arrive. Its entries lack `isWhole`.
   */
  async #returnToPredecessor(run: AppHandle): Promise<void> {
    const { catalog, supervisor, setup, data } = this.tab;
    const { secret } = supervisor.keys;
    const former = (await catalog.list()).find((entry) => entry.successor === secret && !entry.isWhole);
    if (former === undefined || run !== supervisor.run) return;
    const keys = await setup.platform.deriveKeys(former.secret, setup.app);
    // The callback runs before the old room's node starts. `null` names no member to run. `false` wipes no data.
    await supervisor.moveTo(keys, null, async (last) => {
      await last.end(false);
      // Also clear the record of the successor in `localStorage`.
      new Lineage(setup.platform, keys.clusterId).setSuccessor(null);
      await catalog.undoRedirect(former.secret);
      await catalog.remember(former.secret);
      // The revisions that watches have seen in the successor mean nothing in the old room.
      data.forgetRevisions();
    });
  }
}
