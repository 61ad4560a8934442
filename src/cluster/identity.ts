import type { ClusterTab } from './cluster-tab.ts';
import { SharedClock } from './shared-clock.ts';

type Tab = Pick<ClusterTab, 'topics' | 'listeners' | 'bootstrap'> & {
  readonly setup: Pick<ClusterTab['setup'], 'platform'>;
  readonly supervisor: Pick<ClusterTab['supervisor'], 'run' | 'keys' | 'isClosed'>;
};

/** Who this browser is in a cluster, and what time it is there. Both outlive the page, and move to a successor. */
export class Identity {
  readonly id: string;
  readonly clock: SharedClock;
  /** Resolves once the clock is set. */
  readonly hasTime: Promise<void>;
  #aheadMs: string | null;
  #clusterId = '';
  /** The pages for which the clock has last asked. */
  #asked = '';

  constructor(private readonly tab: Tab) {
    const { platform } = tab.setup;
    let onTime = (): void => undefined;
    this.hasTime = new Promise((resolve) => (onTime = resolve));
    this.id = platform.browserStorage.getItem(this.#keyOf('self')) ?? platform.createSecret();
    this.#aheadMs = platform.browserStorage.getItem(this.#keyOf('clock'));
    this.clock = new SharedClock({
      clock: platform.clock,
      topics: tab.topics,
      reference: () => this.#leaderPage(),
      store: (aheadMs) => {
        this.#aheadMs = String(Math.round(aheadMs));
        this.#store();
        onTime();
      },
    });
    if (tab.bootstrap || this.#aheadMs !== null) this.clock.set(Number(this.#aheadMs) || 0);
    this.#store();
    tab.listeners.add(() => this.#onChange());
  }

  #onChange(): void {
    const { clock } = this;
    const { supervisor, topics } = this.tab;
    const { run, keys, isClosed } = supervisor;
    if (isClosed) {
      clock.close();
      return;
    }
    if (keys.clusterId !== this.#clusterId) this.#store();
    const leaderPage = this.#leaderPage();
    // Nobody can tell the time if this tab leads, or if the leader runs an earlier release.
    if (
      !clock.isSet &&
      run?.status?.hasQuorum === true &&
      run.mesh?.reads(leaderPage ?? '', 'topic') !== true
    )
      clock.set(0);
    const asked = clock.isSet
      ? (leaderPage ?? '')
      : topics.peers.map(({ page, memberId }) => `${page}${memberId}`).join();
    if (asked !== this.#asked) clock.ask();
    this.#asked = asked;
  }

  #leaderPage(): string | null {
    const { leader, members = [] } = this.tab.supervisor.run?.status ?? {};
    const id = members.find(({ name }) => name === leader)?.id;
    return this.tab.topics.peers.find(({ memberId }) => memberId === id)?.page ?? null;
  }

  #store(): void {
    const { browserStorage } = this.tab.setup.platform;
    const { keys, run } = this.tab.supervisor;
    // A cluster whose founding fails must leave nothing behind.
    if (this.tab.bootstrap && run?.isRunning !== true) return;
    this.#clusterId = keys.clusterId;
    if (browserStorage.getItem(this.#keyOf('self')) === null)
      browserStorage.setItem(this.#keyOf('self'), this.id);
    if (this.#aheadMs !== null) browserStorage.setItem(this.#keyOf('clock'), this.#aheadMs);
  }

  #keyOf(name: string): string {
    return `tabraft/${this.tab.supervisor.keys.clusterId}/${name}`;
  }
}
