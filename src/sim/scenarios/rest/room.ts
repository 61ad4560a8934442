import { withActions, type ActionScope } from '../../../library/actions/index.ts';
import type { Guest } from '../../../library/guest.ts';
import type { Cluster } from '../../../library/index.ts';
import type { Replica } from '../../../node/replica/replica.ts';
import type { SimBrowser } from '../../platform/device/browser.ts';
import { TabNetwork } from '../../platform/network.ts';
import type { SimTab } from '../../platform/tab.ts';
import { TabReferee } from '../../tab-checks/tab-referee.ts';
import { drawNetwork } from '../tabs/scenario-runner.ts';
import { SeededRoom } from '../tabs/seeded-room.ts';
import { VoteChecks } from '../tabs/vote-checks.ts';

const OPTIONS = { app: 'rest', signaling: '/signaling' } as const;
export const PATIENT = { timeoutMs: 120_000 };
/** The room layouts, by number of voters. Each letter is a tab, equal letters share a browser, and K is a keeper. */
const SHAPES = {
  3: ['AA', 'AAA', 'AB', 'AB', 'AAB', 'ABC', 'ABC', 'ABC', 'ABCA', 'ABCD', 'ABCD', 'ABCDE', 'AKB'],
  5: ['ABCDE', 'ABCDEF'],
};
const ROUND_TRIPS_MS = [0, 0, 0, 40, 100, 150, 220, 280, 280, 400, 640];
const ACTIONS = { touch: (tx: ActionScope<string>): void => tx.put('touched', 'yes') };
export const REMOVE_LEARNER_MS = 35_000;

/** One opening of the room. */
export interface IdleVisit {
  readonly name: string;
  readonly tab: SimTab;
  readonly cluster: Cluster;
  /** Runs an action. Null if the room has no actions. */
  readonly act: (() => Promise<unknown>) | null;
}

/** The tabs of a run. Delays vary little, so that a wait for a timer shows in the time of a call. */
export class IdleRoom extends SeededRoom {
  readonly network: TabNetwork;
  readonly referee: TabReferee;
  readonly replicas: Replica[] = [];
  readonly shape: string;
  readonly browsers = new Set<SimBrowser>();
  /** The tabs that have the room open. */
  visits: IdleVisit[] = [];
  guest: Guest | null = null;
  onReplica: (replica: Replica) => void = () => undefined;
  onVisit: (visit: IdleVisit) => void = () => undefined;
  readonly #extraMs: number;
  readonly #hasActions: boolean;
  #invitation = '';
  #openings = 0;

  constructor(seed: number, nodes: number | null, narrate?: (line: string) => void) {
    super(seed ^ 0x4e57);
    const voters = (nodes ?? (seed % 7 === 0 ? 5 : 3)) === 5 ? 5 : 3;
    const { config } = drawNetwork(seed, voters, false, []);
    this.shape = this.pick(SHAPES[voters]);
    this.#extraMs = this.pick(ROUND_TRIPS_MS) / 2;
    this.#hasActions = seed % 4 === 0;
    this.network = new TabNetwork({
      seed,
      config: { ...config, timing: { ...config.timing, removeLearnerMs: REMOVE_LEARNER_MS } },
      portMs: [0, 1],
      networkMs: [1, this.draw([1, 5])],
      diskMs: [1, this.draw([1, 5])],
      onReplica: (replica, worker, clusterId, browser) => {
        this.referee.follow(replica, clusterId, browser);
        this.replicas.push(replica);
        this.referee.oracle.follow(replica);
        votes.follow(replica, worker);
        this.onReplica(replica);
      },
    });
    this.referee = new TabReferee(this.network.time, OPTIONS.app, narrate);
    const votes = new VoteChecks(this.referee);
  }

  /** The longest round trip between two tabs. */
  get roundTripMs(): number {
    const extras = this.browsers.size > 1 ? [...this.browsers].map(({ extraDelayMs }) => extraDelayMs) : [];
    return 2 * (Math.max(0, ...extras) + this.network.options.networkMs[1]);
  }

  get term(): number {
    return Math.max(...this.replicas.map(({ raft }) => raft.term));
  }

  get leader(): IdleVisit | undefined {
    return this.visits.find(({ tab }) => nodesOf(tab).some(({ raft }) => raft.leadership !== null));
  }

  get isQuiescent(): boolean {
    return this.visits.every(({ tab }) => nodesOf(tab).every(({ driver }) => driver.isQuiescent));
  }

  /** Returns whether the condition has come true in time. */
  async until(holds: () => boolean, limitMs: number, pollMs = 100): Promise<boolean> {
    for (const end = this.now + limitMs; !holds() && this.now < end;) await this.sleep(pollMs);
    return holds();
  }

  async form(hasGuest: boolean): Promise<void> {
    const browsers = new Map<string, SimBrowser>();
    this.referee.note('shape', `${this.shape} at ${2 * this.#extraMs} ms`);
    for (const letter of this.shape) {
      const tab = this.openTab(browsers.get(letter));
      browsers.set(letter, tab.browser);
      await (await this.open(tab, letter === 'K')).cluster.ready();
    }
    if (!hasGuest) return;
    const invitation = await this.pick(this.visits).cluster.invite({ read: [''], presence: ['people'] });
    this.guest = await this.openTab().openGuest({ ...OPTIONS, invitation });
    await this.guest.ready();
    await this.guest.presence('people').set('guest');
  }

  /** Opens a tab. A new browser gets a randomly chosen network latency. */
  openTab(browser?: SimBrowser): SimTab {
    const tab = this.network.openTab(browser);
    if (browser === undefined) tab.browser.extraDelayMs = this.pick([this.#extraMs, this.#extraMs, 0]);
    this.browsers.add(tab.browser);
    return tab;
  }

  async open(tab: SimTab, keeper = false): Promise<IdleVisit> {
    const name = `tab ${(this.#openings += 1)}`;
    const cluster = await tab.openCluster({ ...OPTIONS, invitation: this.#invitation, keeper });
    this.#invitation = cluster.invitation;
    const actions = this.#hasActions && withActions(cluster, { version: 1, actions: ACTIONS, ...PATIENT });
    const visit = { name, tab, cluster, act: actions ? () => actions.run('touch') : null };
    this.visits.push(visit);
    this.onVisit(visit);
    return visit;
  }
}

/** The tab's own node, and its stand-ins. */
export function nodesOf({ workers }: SimTab): Replica[] {
  return workers.flatMap(({ replica }) => (replica?.driver.stoppedReason === null ? replica : []));
}
