import type { Cluster } from '../../../../src/rooms/library/index.ts';
import { createRandom, nextInteger } from '../../../../src/core/common/random.ts';
import { toBase64Url } from '../../../../src/shared/base/base64url.ts';
import { APP_DEFAULTS } from '../../../../src/shared/config/node-config.ts';
import { describeShape, drawShape, memberOptions, type RoomShape } from '../room-shape.ts';
import type { SeedOptions } from '../../../../src/sim/invariants/result.ts';
import type { UplinkLimit } from '../../../../src/rooms/simulated-browser/device/uplink.ts';
import { TabNetwork } from '../../../../src/rooms/simulated-browser/network.ts';
import type { SimTab } from '../../../../src/rooms/simulated-browser/tab.ts';
import { TabReferee } from '../../tab-checks/tab-referee.ts';
import { MEMBER_NAMES } from '../tabs/scenario-runner.ts';
import { SeededRoom } from '../tabs/seeded-room.ts';

export const OPTIONS = { app: 'uplink', signaling: '/signaling' } as const;
/** The time limit of a run. */
export const LIMIT_MS = 600_000;
/** Typical uplinks for mobile data, DSL, LTE and cable. */
const LINES: readonly UplinkLimit[] = [
  { mbps: 0.75, queueMs: 500 },
  { mbps: 1, queueMs: 1000 },
  { mbps: 3, queueMs: 500 },
  { mbps: 5, queueMs: 300 },
];
/** The leader has placed the votes after this time. */
const PLACEMENT_MS = 3000;
const POLL_MS = 100;
/** The longest one-way delay between two members. */
const MAX_DELAY_MS = 100;
/** Locks outlast a sudden slowdown only on shorter paths, which hold less data (docs/decisions/network.md). */
const SLOWDOWN_DELAY_MS = 40;

export const EPISODES = ['departure', 'slowdown', 'trickle', 'stuck-call', 'turmoil'] as const;
export type Episode = (typeof EPISODES)[number];
/** Turmoil has the most variants, so it is drawn most often. */
const DRAWN_EPISODES: readonly Episode[] = [...EPISODES, 'turmoil', 'turmoil', 'turmoil'];

export interface UplinkMember {
  readonly name: string;
  readonly tab: SimTab;
  readonly cluster: Cluster;
  /** The member's position in the room's shape. */
  readonly position: number;
}

/**
 * A room with one device per member. The seed decides their sites and uplinks, each pair's delay, and whether they use the relay.
 */
export class UplinkRoom extends SeededRoom {
  readonly network: TabNetwork;
  readonly referee: TabReferee;
  readonly members: UplinkMember[] = [];
  /** The leader's uplink. No other device has a slower one. */
  readonly line = this.pick(LINES);
  /** The members only hold locks, so the transfer starts in an idle room, whose heartbeats are rare. */
  readonly isIdle = this.chance(0.3);
  /** Null in the workload's own room. */
  readonly shape: RoomShape | null;
  /** The special situation that this seed tests. If null, it tests an ordinary transfer. */
  readonly episode: Episode | null;
  readonly #isRelayed = this.chance(0.4);
  readonly #size: number;
  /** The site of each member that forms the room. Later members are on their own. */
  readonly sites: readonly number[];
  /** Every node that has run. A run that fails can end while no member is open. */
  readonly rafts: { readonly term: number; readonly commitIndex: number }[] = [];
  #invitation: string | undefined;

  constructor(options: SeedOptions) {
    super(options.seed ^ 0x0b1e);
    const { seed, nodes, narrate } = options;
    this.shape = drawShape(options);
    const voters = nodes ?? 3;
    this.#size = this.shape?.browsers ?? Math.max(2, voters + this.pick([-1, 0, 0, 1]));
    this.episode =
      this.shape !== null && this.#size > 1 && this.chance(0.5) ? this.pick(DRAWN_EPISODES) : null;
    // Sometimes compact the log early, so that a lagging member needs a snapshot.
    const compaction = this.chance(0.5) && { snapshotEntries: 200, retainedEntries: 100 };
    const maxDelayMs = this.episode === 'slowdown' ? SLOWDOWN_DELAY_MS : MAX_DELAY_MS;
    this.network = new TabNetwork({
      seed,
      config: {
        ...APP_DEFAULTS,
        servers: Array.from(MEMBER_NAMES.slice(0, voters), (name) => ({ name })),
        limits: { ...APP_DEFAULTS.limits, ...compaction },
      },
      networkMs: [5, this.draw([10, maxDelayMs / (this.#isRelayed ? 2 : 1)])],
      hasUnevenLinks: true,
      onReplica: (replica, _worker, clusterId, browser) => {
        this.referee.follow(replica, clusterId, browser);
        this.referee.trustDisk(replica);
        this.rafts.push(replica.raft);
      },
    });
    this.referee = new TabReferee(this.network.time, OPTIONS.app, narrate);
    this.sites = this.#drawSites();
  }

  /** In some rooms, several devices share one of two offices. There are always at least two sites. */
  #drawSites(): number[] {
    const own = Array.from({ length: this.#size }, (_, position) => position);
    if (this.shape === null || this.#size < 3 || this.chance(0.4)) return own;
    const sites = own.map((position) => this.pick([-1, -1, -2, position]));
    return new Set(sites).size > 1 ? sites : own;
  }

  /** How many copies of a write cross the leader's uplink. */
  get copies(): number {
    const { browser } = this.leader.tab;
    return this.members.filter(({ tab }) => !tab.browser.sharesSiteWith(browser)).length;
  }

  get leader(): UplinkMember {
    return this.pick(this.members.filter(({ cluster }) => cluster.status.role === 'leader'));
  }

  get hasSoleVoter(): boolean {
    return this.leader.cluster.status.members.filter(({ kind }) => kind === 'voter').length === 1;
  }

  get term(): number {
    return Math.max(...this.members.map(({ tab }) => tab.worker?.replica?.raft.term ?? 0));
  }

  async form(): Promise<void> {
    this.referee.note(
      this.#isRelayed ? 'relayed' : 'direct',
      `${this.#size} members, ${this.line.mbps} Mbit/s`,
    );
    if (this.shape !== null) this.referee.note('shape', describeShape(this.shape));
    for (const site of this.sites) {
      const tab = this.openTab();
      const neighbour = this.members[this.sites.indexOf(site)];
      if (neighbour !== undefined) {
        tab.browser.uplink = neighbour.tab.browser.uplink;
        this.referee.note('shared site', `with ${neighbour.name}`);
      }
      await (await this.join(tab)).cluster.ready();
    }
    await this.sleep(PLACEMENT_MS);
  }

  limitUplinks(): void {
    const lines = LINES.filter(({ mbps }) => mbps >= this.line.mbps);
    for (const { tab } of this.members) tab.browser.uplink.limit = this.pick(lines);
    this.leader.tab.browser.uplink.limit = this.line;
  }

  /** Opens a tab on a new device. */
  openTab(): SimTab {
    const tab = this.network.openTab();
    if (this.#isRelayed) this.network.links.paths.blockDirect(tab.browser);
    return tab;
  }

  async join(tab = this.openTab(), position = this.members.length): Promise<UplinkMember> {
    const own = this.shape && memberOptions(this.shape, position);
    const cluster = await tab.openCluster({ ...OPTIONS, ...own, invitation: this.#invitation });
    const member = { name: MEMBER_NAMES.charAt(position), tab, cluster, position };
    this.#invitation ??= cluster.invitation;
    this.members.push(member);
    cluster.addEventListener('change', () => {
      const { phase, role, message } = cluster.status;
      this.referee.note(`phase ${phase}`, `${member.name} ${role} ${message ?? ''}`);
    });
    return member;
  }

  /** A member hands its vote over, and departs. */
  async depart(member: UplinkMember): Promise<void> {
    // Keepers and the voters of a `fixed` room keep their votes when they close.
    const closeHandsOver = this.shape?.quorum === 'dynamic' && this.shape.keepers === 0;
    await (closeHandsOver ? member.cluster.close() : member.cluster.leave());
    this.forget(member);
  }

  /** Stops tracking a member that has closed or left the room. */
  forget(member: UplinkMember): void {
    this.members.splice(this.members.indexOf(member), 1);
  }

  /** Every member crashes, and starts again from what it has stored. */
  async restartAll(): Promise<void> {
    const members = this.members.splice(0);
    for (const { tab } of members) tab.crash();
    for (const { tab, position } of members) await this.join(tab, position);
  }

  async until(holds: () => boolean): Promise<void> {
    while (!holds()) await this.sleep(POLL_MS);
  }

  /** Text that does not compress. */
  noise(length: number): string {
    const random = createRandom(this.draw([1, 2 ** 31]));
    const words = new Uint32Array(Math.ceil(length / 5)).map(() => nextInteger(random, 0, 2 ** 32 - 1));
    return toBase64Url(new Uint8Array(words.buffer)).slice(0, length);
  }
}
