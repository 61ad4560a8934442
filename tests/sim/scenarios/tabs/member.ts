import { ClusterError, type Cluster, type ClusterOptions } from '../../../../src/rooms/library/index.ts';
import { App } from '../../../../src/sim/workload/app.ts';
import { commonCauses } from '../../workload/error-causes.ts';
import type { HealedTab } from '../../workload/idle-tabs.ts';
import { partsOf } from '../../workload/tab-parts.ts';
import { reportTransitions } from '../../workload/transitions.ts';
import { Person } from './person.ts';

/** A person who opens the cluster as a member. */
export abstract class MemberPerson extends Person<Cluster> {
  #openings = 0;

  /** Opens the cluster, and calls `start` if that succeeds. The referee follows the app's phases. */
  protected async openApp(options: ClusterOptions, start: (app: App<Cluster>) => void): Promise<void> {
    const { tab, referee } = this;
    const { page } = tab;
    const name = `${this.name}${(this.#openings += 1)}`;
    const cluster = await tab.openCluster(options).catch((error: unknown) => {
      referee.check(error instanceof ClusterError, 'errors', `${name}: open: ${String(error)}`);
      return null;
    });
    // Stop if opening failed, or if the page closed meanwhile.
    if (cluster === null || !page.isAlive) return;
    this.app = new App(name, page, cluster, referee);
    this.app.progress = partsOf(cluster).data.progress;
    this.app.defaultTimeoutMs = () => partsOf(cluster).data.defaultTimeoutMs;
    this.app.ownTimeoutMs = () => partsOf(cluster).data.ownTimeoutMs;
    this.app.causes = commonCauses(this.app);
    reportTransitions(this.app);
    cluster.addEventListener('change', () => {
      const { phase, role } = cluster.status;
      referee.note(`phase ${phase}`, `${name} ${role}`);
      referee.setRestarting(this.name, phase === 'starting');
    });
    start(this.app);
  }
}

export function healedTabsOf(members: readonly MemberPerson[]): HealedTab[] {
  return members.flatMap(({ name, tab, app }) =>
    app === null ? [] : { name, tab, cluster: app.cluster, isOutdated: app.isOutdated() },
  );
}
