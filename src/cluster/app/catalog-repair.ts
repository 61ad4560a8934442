import type { NodeConfig } from '../../config/node-config.ts';
import type { MemberTab } from '../member/cluster-tab.ts';
import type { AppHandle } from '../member/app-handle.ts';
import { Lineage } from '../successors/lineage.ts';

/** Undoes a redirect of the catalog that would hide this browser's only copy of a write. */
export class CatalogRepair<V> {
  #hadQuorum = false;
  #checkedRun: AppHandle | null = null;

  constructor(private readonly tab: MemberTab<AppHandle, NodeConfig, V>) {}

  /** `findsNoCopy`: the tab has had time to look, and neither it nor a tab that it reaches has any data. */
  async update(run: AppHandle, findsNoCopy: boolean): Promise<void> {
    const { catalog, supervisor } = this.tab;
    const hadQuorum = this.#hadQuorum;
    this.#hadQuorum = run.status?.hasQuorum === true;
    // Another tab of this browser may have moved to the successor, and this one is about to write to the old cluster.
    if (this.#hadQuorum && !hadQuorum && run.lineage.fork !== null)
      await catalog.undoRedirect(supervisor.keys.secret);
    if (!findsNoCopy || run === this.#checkedRun) return;
    this.#checkedRun = run;
    await this.#returnToPredecessor(run);
  }

  /** Release 0.2.0 redirects before it has the successor's data, which may never arrive. */
  async #returnToPredecessor(run: AppHandle): Promise<void> {
    const { catalog, supervisor, setup, data } = this.tab;
    const { secret } = supervisor.keys;
    const former = (await catalog.list()).find((entry) => entry.successor === secret && !entry.isWhole);
    if (former === undefined || run !== supervisor.run) return;
    const keys = await setup.platform.deriveKeys(former.secret, setup.app);
    await supervisor.moveTo(keys, null, async (last) => {
      await last.end(false);
      new Lineage(setup.platform, keys.clusterId).setSuccessor(null);
      await catalog.undoRedirect(former.secret);
      await catalog.remember(former.secret);
      data.forgetRevisions();
    });
  }
}
