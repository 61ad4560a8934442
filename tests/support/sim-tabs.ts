import type { Cluster, ClusterOptions } from '../../src/rooms/library/index.ts';
import { TabNetwork, type SimNetworkOptions } from '../../src/rooms/simulated-browser/network.ts';
import type { SimTab } from '../../src/rooms/simulated-browser/tab.ts';

export interface OpenTab {
  readonly tab: SimTab;
  readonly cluster: Cluster;
}

type TabsOf<L> = L extends `${string}${infer Rest}` ? [OpenTab, ...TabsOf<Rest>] : [];

/** The names of the voters, as this tab sees them. */
export function votersIn({ cluster }: OpenTab): string {
  return cluster.status.members.flatMap(({ name, kind }) => (kind === 'voter' ? name : [])).join('');
}

/** The names of the keepers, as this tab sees them. */
export function keepersIn({ cluster }: OpenTab): string {
  return cluster.status.members.flatMap(({ name, isKeeper }) => (isKeeper ? name : [])).join('');
}

/** Whole tabs on the simulated platform. */
export class SimTabs extends TabNetwork {
  invitation = '';
  /** Further options of `openCluster`. */
  policy: Pick<ClusterOptions, 'quorum' | 'voters' | 'logger'> = {};

  sleep(ms: number): Promise<void> {
    return this.time.sleep(ms);
  }

  async until(holds: () => boolean | Promise<boolean>): Promise<void> {
    while (!(await holds())) await this.sleep(5);
  }

  /** Opens the test's cluster, by default on a new device. */
  async open(tab = this.openTab(), keeper = false): Promise<OpenTab> {
    const cluster = await tab.openCluster({
      app: 'test',
      signaling: '/signaling',
      invitation: this.invitation,
      ...this.policy,
      ...(keeper && { keeper }),
    });
    this.invitation = cluster.invitation;
    return { tab, cluster };
  }

  /** Opens one tab for each letter, and lets the votes settle. Equal letters are tabs of one browser, and K to N are keepers. */
  async gather<L extends string>(letters: L): Promise<TabsOf<L>> {
    const all: OpenTab[] = [];
    for (const letter of letters) {
      const opened = await this.open(
        this.openTab(all[letters.indexOf(letter)]?.tab.browser),
        /[K-N]/.test(letter),
      );
      await this.until(() => opened.cluster.status.phase === 'ready');
      await this.sleep(1000);
      all.push(opened);
    }
    return all as TabsOf<L>;
  }

  /** Three voters on three devices. The first one leads. */
  async openThree(): Promise<[OpenTab, OpenTab, OpenTab]> {
    const all: [OpenTab, OpenTab, OpenTab] = [await this.open(), await this.open(), await this.open()];
    const voters = ({ cluster }: OpenTab) => cluster.status.members.filter(({ kind }) => kind === 'voter');
    await this.until(() => all.every((each) => voters(each).length === 3));
    await this.sleep(500);
    return all;
  }
}

/** A test in which virtual time passes while the body waits. By default, it fails after ten virtual minutes. */
export function inTabs(
  body: (tabs: SimTabs) => Promise<void>,
  options?: Partial<SimNetworkOptions>,
  limitMs = 600_000,
): () => Promise<void> {
  return () => {
    const tabs = new SimTabs(options);
    return tabs.time.run(body(tabs), limitMs);
  };
}
