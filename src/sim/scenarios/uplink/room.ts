import type { Cluster } from '../../../library/index.ts';
import { createRandom, nextInteger } from '../../../core/common/random.ts';
import { toBase64Url } from '../../../shared/base/base64url.ts';
import { APP_DEFAULTS } from '../../../shared/config/node-config.ts';
import type { UplinkLimit } from '../../platform/device/uplink.ts';
import { TabNetwork } from '../../platform/network.ts';
import type { SimTab } from '../../platform/tab.ts';
import { TabReferee } from '../../tab-checks/tab-referee.ts';
import { MEMBER_NAMES } from '../tabs/scenario-runner.ts';
import { SeededRoom } from '../tabs/seeded-room.ts';

export const OPTIONS = { app: 'uplink', signaling: '/signaling' } as const;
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

export interface UplinkMember {
  readonly name: string;
  readonly tab: SimTab;
  readonly cluster: Cluster;
}

/**
 * A room with one device per member. The seed decides their uplinks, each pair's delay, and whether they use the relay.
 */
export class UplinkRoom extends SeededRoom {
  readonly network: TabNetwork;
  readonly referee: TabReferee;
  readonly members: UplinkMember[] = [];
  /** The leader's uplink. No other device has a slower one. */
  readonly line = this.pick(LINES);
  /** The members only hold locks, so the transfer starts in an idle room, whose heartbeats are rare. */
  readonly isIdle = this.chance(0.3);
  readonly #isRelayed = this.chance(0.4);
  readonly #size: number;
  #invitation: string | undefined;

  constructor(seed: number, nodes: number | null, narrate?: (line: string) => void) {
    super(seed ^ 0x0b1e);
    const voters = nodes ?? 3;
    this.#size = voters + this.pick([-1, 0, 0, 1]);
    // Sometimes compact the log early, so that a lagging member needs a snapshot.
    const compaction = this.chance(0.5) && { snapshotEntries: 200, retainedEntries: 100 };
    this.network = new TabNetwork({
      seed,
      config: {
        ...APP_DEFAULTS,
        servers: Array.from(MEMBER_NAMES.slice(0, voters), (name) => ({ name })),
        limits: { ...APP_DEFAULTS.limits, ...compaction },
      },
      networkMs: [5, this.draw([10, this.#isRelayed ? 50 : 100])],
      hasUnevenLinks: true,
      onReplica: (replica, _worker, clusterId, browser) => {
        this.referee.follow(replica, clusterId, browser);
        this.referee.trustDisk(replica);
      },
    });
    this.referee = new TabReferee(this.network.time, OPTIONS.app, narrate);
  }

  get leader(): UplinkMember {
    return this.pick(this.members.filter(({ cluster }) => cluster.status.role === 'leader'));
  }

  get term(): number {
    return Math.max(...this.members.map(({ tab }) => tab.worker?.replica?.raft.term ?? 0));
  }

  async form(): Promise<void> {
    this.referee.note(
      this.#isRelayed ? 'relayed' : 'direct',
      `${this.#size} members, ${this.line.mbps} Mbit/s`,
    );
    while (this.members.length < Math.max(2, this.#size)) await (await this.join()).cluster.ready();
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

  async join(tab = this.openTab()): Promise<UplinkMember> {
    const cluster = await tab.openCluster({ ...OPTIONS, invitation: this.#invitation });
    const member = { name: MEMBER_NAMES.charAt(this.members.length), tab, cluster };
    this.#invitation ??= cluster.invitation;
    this.members.push(member);
    cluster.addEventListener('change', () => {
      const { phase, role, message } = cluster.status;
      this.referee.note(`phase ${phase}`, `${member.name} ${role} ${message ?? ''}`);
    });
    return member;
  }

  /** Every member crashes, and starts again from what it has stored. */
  async restartAll(): Promise<void> {
    const tabs = this.members.splice(0).map(({ tab }) => tab);
    for (const tab of tabs) tab.crash();
    for (const tab of tabs) await this.join(tab);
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
