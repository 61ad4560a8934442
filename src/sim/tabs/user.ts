import { App } from './app.ts';
import { KeyClient, stayPresent, writeBulk } from './key-client.ts';
import { LockClient, type Grants } from './lock-client.ts';
import type { SimTab } from './platform/tab.ts';
import type { Referee } from './referee.ts';
import { WatchClient } from './watch-client.ts';
import { ClusterError } from '../../cluster/index.ts';

/** What all users of a run share. */
export interface Gathering {
  readonly referee: Referee;
  readonly grants: Grants;
  readonly hasBulk: boolean;
  invitation: string;
}

/** A person with one tab. Each time the cluster opens, new clients start to call it. */
export class User {
  /** Null: the cluster is not open. */
  app: App | null = null;
  #openings = 0;

  constructor(
    readonly name: string,
    readonly tab: SimTab,
    private readonly gathering: Gathering,
  ) {}

  async open(): Promise<void> {
    const { tab, gathering } = this;
    const { referee, grants, hasBulk, invitation } = gathering;
    this.#openings += 1;
    const name = `${this.name}${this.#openings}`;
    const cluster = await tab
      .openCluster({ app: 'sim', signaling: '/signaling', invitation })
      .catch((error: unknown) => {
        referee.check(error instanceof ClusterError, 'errors', `${name}: open: ${String(error)}`);
        return null;
      });
    if (cluster === null) return;
    gathering.invitation = cluster.invitation;
    const app = new App(name, tab, cluster, referee);
    this.app = app;
    cluster.addEventListener('change', () => {
      const { phase, role } = cluster.status;
      referee.note(`phase ${phase}`, `${name} ${role}`);
      referee.setRestarting(this.name, phase === 'starting');
    });
    new KeyClient(app);
    new LockClient(app, grants);
    void stayPresent(app);
    void app.repeat([1, 3000], () => new WatchClient(app, hasBulk).run());
    if (hasBulk) void writeBulk(app);
  }

  /** Closes the tab, and loads it again later. */
  reload(afterMs: number): void {
    this.app = null;
    this.gathering.referee.setRestarting(this.name, false);
    this.tab.reload();
    this.tab.page.after(afterMs, () => void this.open());
  }

  /** Closes the cluster, and opens it again later in the same page. */
  async reopen(afterMs: number): Promise<void> {
    const { app } = this;
    if (app === null) return;
    this.app = null;
    app.isClosed = true;
    await app.call('close', app.cluster.close(), 20_000);
    await app.page.sleep(afterMs);
    await this.open();
  }
}
