import type { AppHandle } from '../member/app-handle.ts';
import type { RoomTab } from '../member/room-tab.ts';
import { unreadableMembersOf } from '../status/unreadable.ts';
import { Lineage } from '../successors/lineage.ts';
import { lastSuccessor } from '../../../tab/supervisor/platform.ts';

/**
 * The catalog is the browser's list of its rooms. When a tab moves to a successor (the room that `startAnew` creates),
 * the catalog redirects the old room's secret there. This class undoes a redirect that would hide the browser's only
 * copy of a write.
 */
export class CatalogRepair<V> {
  #hadQuorum = false;
  /** The last run for which `#returnToPredecessor` was called, so that it is called only once per run. */
  #checkedRun: AppHandle | null = null;

  constructor(private readonly tab: RoomTab<V>) {}

  /**
   * Called after each change of the running node. `findsNoCopy` is true if the tab has finished searching, and neither
   * this tab nor any reachable tab has the room's data.
   */
  async update(run: AppHandle, findsNoCopy: boolean): Promise<void> {
    const hadQuorum = this.#hadQuorum;
    this.#hadQuorum = run.status?.hasQuorum === true;
    // When this room gains a quorum, remove any redirect to a successor that another tab of this browser has stored.
    // This tab can write here again, and the redirect would hide those writes.
    if (this.#hadQuorum && !hadQuorum) await this.#undoRedirect();
    if (!findsNoCopy || run === this.#checkedRun) return;
    this.#checkedRun = run;
    if (unreadableMembersOf(run).length > 0) await this.#revealPredecessors();
    await this.#returnToPredecessor(run);
  }

  /**
   * Removes the redirects to this room, whose replica is unreadable. If no other browser has the room, its predecessor
   * is the only way back to the data, so the old link must open that again.
   */
  async #revealPredecessors(): Promise<void> {
    const { catalog, supervisor } = this.tab;
    for (const { secret, successor } of await catalog.list())
      if (successor === supervisor.keys.secret) await catalog.undoRedirect(secret);
  }

  /**
   * Removes the catalog's redirect from this room, if any. The `Redirects` class also removes unsafe redirects, but
   * only if `localStorage` is available.
   */
  async #undoRedirect(): Promise<void> {
    const { catalog, supervisor } = this.tab;
    const { secret } = supervisor.keys;
    if (lastSuccessor(await catalog.list(), secret) !== secret) await catalog.undoRedirect(secret);
  }

  /**
   * Moves the tab from an empty successor back to the old room, if release 0.2.0 stored the redirect. That release
   * redirected before it had the successor's data, which may never arrive. Its catalog entries are recognized by their
   * missing `isWhole` field.
   */
  async #returnToPredecessor(run: AppHandle): Promise<void> {
    const { catalog, supervisor, setup, data } = this.tab;
    const { secret } = supervisor.keys;
    const former = (await catalog.list()).find((entry) => entry.successor === secret && !entry.isWhole);
    if (former === undefined || run !== supervisor.run) return;
    const keys = await setup.platform.deriveKeys(former.secret, setup.app);
    // Switch to the old room without choosing a particular member (`null`). The callback runs first, and stops the
    // current node without deleting its data.
    await supervisor.moveTo(keys, null, async (last) => {
      await last.end(false);
      // Also clear the record of the successor in `localStorage`.
      new Lineage(setup.platform, keys.clusterId).setSuccessor(null);
      await catalog.undoRedirect(former.secret);
      await catalog.remember(former.secret);
      // Reset the watches, because the successor's revisions are not valid in the old room.
      data.forgetRevisions();
    });
  }
}
