import { withActions, type ActionScope } from '../../../../src/rooms/library/actions/index.ts';
import type { Guest } from '../../../../src/rooms/library/guest.ts';
import type { Cluster } from '../../../../src/rooms/library/index.ts';
import type { Replica } from '../../../../src/node/replica/replica.ts';
import { describeShape, drawShape, type RoomShape } from '../room-shape.ts';
import type { SeedOptions } from '../../../../src/sim/invariants/result.ts';
import type { SimBrowser } from '../../../../src/rooms/simulated-browser/device/browser.ts';
import { TabNetwork } from '../../../../src/rooms/simulated-browser/network.ts';
import type { SimTab } from '../../../../src/rooms/simulated-browser/tab.ts';
import { TabReferee } from '../../tab-checks/tab-referee.ts';
import { drawNetwork, MEMBER_NAMES } from '../tabs/scenario-runner.ts';
import { SeededRoom } from '../tabs/seeded-room.ts';
import { VoteChecks } from '../tabs/vote-checks.ts';

const OPTIONS = { app: 'rest', signaling: '/signaling' } as const;
export const PATIENT = { timeoutMs: 120_000 };
/** In a layout, each letter is a tab, and equal letters share a browser. These letters are keepers. */
const KEEPERS = 'KLM';
/** The layouts of the workload's own rooms, by number of voters. */
const OWN_LAYOUTS = {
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
  /** Null in the workload's own room. */
  readonly shape: RoomShape | null;
  readonly browsers = new Set<SimBrowser>();
  /** The tabs that have the room open. */
  visits: IdleVisit[] = [];
  guest: Guest | null = null;
  onReplica: (replica: Replica) => void = () => undefined;
  onVisit: (visit: IdleVisit) => void = () => undefined;
  readonly #layout: string;
  readonly #extraMs: number;
  readonly #hasActions: boolean;
  #invitation = '';
  #openings = 0;

  constructor(options: SeedOptions) {
    super(options.seed ^ 0x4e57);
    const { seed, nodes, narrate } = options;
    const voters = (nodes ?? (seed % 7 === 0 ? 5 : 3)) === 5 ? 5 : 3;
    const { config } = drawNetwork(seed, voters, false, []);
    this.shape = drawShape({ ...options, nodes: voters });
    this.#layout = this.shape === null ? this.pick(OWN_LAYOUTS[voters]) : this.#drawLayout(this.shape);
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

  /** A single browser always gets several tabs, because the faults aim at ping rounds, which a lone tab does not have. */
  #drawLayout({ browsers, keepers }: RoomShape): string {
    const letters = MEMBER_NAMES.slice(0, browsers - keepers) + KEEPERS.slice(0, keepers);
    const extraTabs = this.pick(browsers === 1 ? [1, 2] : [0, 0, 0, 1]);
    return letters + letters.charAt(this.draw([0, browsers - 1])).repeat(extraTabs);
  }

  get hasKeepers(): boolean {
    return this.#layout.includes(KEEPERS.charAt(0));
  }

  /** Whether this is the smallest possible layout in which a spare browser can replace a voter that hangs. */
  get suitsRelapse(): boolean {
    return this.#layout === (this.shape === null ? 'ABCD' : 'ABCDE');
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
    if (this.shape !== null) this.referee.note('shape', describeShape(this.shape));
    this.referee.note('layout', `${this.#layout} at ${2 * this.#extraMs} ms`);
    for (const letter of this.#layout) {
      const tab = this.openTab(browsers.get(letter));
      browsers.set(letter, tab.browser);
      await (await this.open(tab, KEEPERS.includes(letter))).cluster.ready();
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
    const quorum = this.shape?.quorum ?? 'fixed';
    const cluster = await tab.openCluster({ ...OPTIONS, invitation: this.#invitation, keeper, quorum });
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
