import { ClusterError, type Cluster, type Quorum } from '../../../../src/rooms/library/index.ts';
import { createRandom, mixSeed, nextFraction, type Random } from '../../../../src/core/common/random.ts';
import { MAX_UNSAVED_MS } from '../../../../src/rooms/simulated-browser/device/web-storage.ts';
import { APP_DEFAULTS } from '../../../../src/shared/config/node-config.ts';
import type { Replica } from '../../../../src/node/replica/replica.ts';
import { describeShape, type RoomShape } from '../room-shape.ts';
import { hasUnevenLinks } from '../../workload/schedule.ts';
import type { SeedOptions } from '../../../../src/sim/invariants/result.ts';
import { SimBrowser } from '../../../../src/rooms/simulated-browser/device/browser.ts';
import { TabNetwork } from '../../../../src/rooms/simulated-browser/network.ts';
import type { SimTab } from '../../../../src/rooms/simulated-browser/tab.ts';
import type { Thread } from '../../../../src/sim/threads/thread.ts';
import type { DurationRange } from '../../../../src/sim/threads/virtual-time.ts';
import { drawLimits, type DrawnLimits } from '../../workload/drawn-limits.ts';
import { TabReferee } from '../../tab-checks/tab-referee.ts';
import { checkIdleTabs } from '../../workload/idle-tabs.ts';
import { SeededRoom } from '../tabs/seeded-room.ts';
import { VoteChecks } from '../tabs/vote-checks.ts';

const PEOPLE = ['Ada', 'Bob', 'Cleo', 'Dan', 'Eve', 'Finn'];
/** The numbers of people in the workload's own rooms. */
const OWN_SIZES = [1, 2, 2, 3, 3, 3, 4, 4, 5, 6];
const ROUND_TRIPS_MS = [4, 20, 20, 60, 60, 200, 500, 1000];
const POLL_MS = 50;
const MAX_STORAGE_LAG_MS = 200;
/** How long a status may give `election` as an outage's cause, in multiples of the shortest election timeout. */
const ELECTION_TIMEOUTS = 7;
export const APP = 'days';

/** A person with one browser. */
export interface DayPerson {
  readonly name: string;
  readonly browser: SimBrowser;
  /** The browser was killed with the tab that closed last. */
  wasKilled?: boolean;
  /** The tabs that have the cluster open. */
  visits: Visit[];
  /** The browser can restore these tabs with their session storage. */
  readonly closedTabs: SimTab[];
}

/** One opening of the cluster in a tab. */
export interface Visit {
  readonly name: string;
  readonly person: DayPerson;
  readonly tab: SimTab;
  readonly cluster: Cluster;
}

/** The people of one run, their tabs, and their acknowledged writes. */
export class DayRoom extends SeededRoom {
  readonly network: TabNetwork;
  readonly referee: TabReferee;
  readonly people: DayPerson[] = [];
  /** The people whose tabs open the cluster with the `keeper` option. */
  keepers: readonly DayPerson[] = [];
  readonly policy: { readonly quorum: Quorum; readonly voters: 3 | 5 };
  readonly roundTripMs: number;
  /** The shortest election timeout on this network. */
  readonly timeoutMs: number;
  /** The first cluster's invitation. All people keep using it. */
  invitation = '';
  /** The invitation of the cluster that has acknowledged each key, and the key's revision. */
  readonly acknowledged = new Map<string, { readonly invitation: string; readonly revision: number }>();
  /** The person behind each member of the first cluster, by the member's name. */
  readonly owners = new Map<string, DayPerson>();
  #nodes: { readonly replica: Replica; readonly worker: Thread }[] = [];
  /** The invitations of all clusters that any tab has been in. */
  readonly #invitations = new Set<string>();
  #count = 0;
  /** Draws the faults of Web Storage. Null in a room whose disks are trusted. */
  readonly #storageRandom: Random | null;

  /** `trustsDisks`: no disk is restored or copied, so no node may raise an alarm. */
  constructor(
    { seed, nodes: voters, narrate }: SeedOptions,
    /** Null in the workload's own room, where it chooses the keepers and may drop some people. */
    readonly shape: RoomShape | null,
    trustsDisks = true,
    roundTripsMs: readonly number[] = ROUND_TRIPS_MS,
  ) {
    super(seed ^ 0xda75);
    const size = shape?.browsers ?? this.pick(OWN_SIZES);
    const hasFive = voters === null ? size >= 4 && this.chance(0.5) : voters === 5;
    const quorum = shape?.quorum ?? (this.chance(0.4) ? 'dynamic' : 'fixed');
    this.policy = { quorum, voters: hasFive ? 5 : 3 };
    this.roundTripMs = this.pick(roundTripsMs);
    this.timeoutMs = Math.max(1000, 8 * this.roundTripMs);
    const diskMs: DurationRange = [1, this.draw([2, 30])];
    this.#storageRandom = trustsDisks ? null : createRandom(mixSeed(seed, 'web storage'));
    const votes = new Map<string, VoteChecks>();
    this.network = new TabNetwork({
      seed,
      ...drawLimits(seed, APP_DEFAULTS, this.#limits(trustsDisks)),
      diskMs,
      storageLagMs: this.#drawStorageMs(MAX_STORAGE_LAG_MS),
      networkMs: [hasUnevenLinks(seed) ? 1 : Math.round(0.4 * this.roundTripMs), this.roundTripMs / 2],
      hasUnevenLinks: hasUnevenLinks(seed),
      onReplica: (replica, worker, clusterId, browser) => {
        this.referee.follow(replica, clusterId, browser);
        this.#nodes = [...this.#nodes.filter((node) => node.worker.isAlive), { replica, worker }];
        const checks = votes.get(clusterId) ?? new VoteChecks(this.referee);
        votes.set(clusterId, checks);
        if (trustsDisks) checks.follow(replica, worker);
      },
    });
    this.referee = new TabReferee(this.network.time, APP, narrate);
    for (const name of PEOPLE.slice(0, size)) this.addPerson(name);
    if (shape !== null) {
      this.referee.note('shape', describeShape({ ...shape, ...this.policy }));
      this.chooseKeepers(shape.keepers);
    }
    this.referee.note('room', `${size} people, ${JSON.stringify(this.policy)}, ${this.roundTripMs} ms`);
    this.referee.note('limits', JSON.stringify(this.network.options.limits));
  }

  #limits(trustsDisks: boolean): (keyof DrawnLimits)[] {
    // With restored disks, do not shorten the history: a replica that has forgotten its last write may report a
    // spurious fork. On very slow networks, do not shorten sessions either, or they would expire during each call.
    if (!trustsDisks) return this.roundTripMs > 1000 ? [] : ['sessionTtlMs'];
    // On a slow network, keep the default time limits, or a joining member would count as absent.
    return this.roundTripMs > 200
      ? ['historyChanges']
      : ['historyChanges', 'sessionTtlMs', 'removeLearnerMs'];
  }

  /** Any person can be a keeper, including the creator. Keepers come and go like the others, so each fault hits them too. */
  chooseKeepers(count: number): void {
    this.keepers = this.some(this.people, count);
    if (count > 0) this.referee.note('keepers', this.keepers.map(({ name }) => name).join(', '));
  }

  addPerson(name: string): DayPerson {
    const { time, options } = this.network;
    const person = { name, browser: new SimBrowser(time, options.diskMs), visits: [], closedTabs: [] };
    this.people.push(person);
    return person;
  }

  get present(): DayPerson[] {
    return this.people.filter(({ visits, browser }) => visits.length > 0 && !browser.isAsleep);
  }

  get absent(): DayPerson[] {
    const { present } = this;
    return this.people.filter((person) => !present.includes(person));
  }

  get visits(): Visit[] {
    return this.present.flatMap(({ visits }) => visits);
  }

  /** The nodes that run on devices which are awake, stand-ins included. */
  get replicas(): Replica[] {
    const isAwake = ({ raft }: Replica): boolean => this.ownerOf(raft.id)?.browser.isAsleep === false;
    return this.#nodes.flatMap(({ replica, worker }) => (worker.isAlive && isAwake(replica) ? replica : []));
  }

  ownerOf(member: string): DayPerson | undefined {
    return this.people.find(({ browser }) => browser.storage.members.includes(member));
  }

  // ── Waiting ───────────────────────────────────────────────────────────────────────────────────

  /** Resolves with whether the condition has held for `forMs` without a break, within `limitMs`. */
  async until(holds: () => boolean, limitMs: number, forMs = 0): Promise<boolean> {
    const end = this.now + limitMs;
    for (let since = this.now; this.now < end;) {
      if (!holds()) since = this.now + POLL_MS;
      else if (this.now - since >= forMs) return true;
      await this.sleep(POLL_MS);
    }
    return false;
  }

  /** Resolves with the call's value or error. Null: it has not settled in time, as when its page has ended. */
  settle<T>(call: Promise<T>, limitMs: number): Promise<{ readonly value: T } | ClusterError | null> {
    const settled = call.then(
      (value) => ({ value }),
      (error: unknown) => {
        if (!(error instanceof ClusterError)) throw error;
        this.referee.note(`error ${error.code}`, error.message);
        return error;
      },
    );
    return Promise.race([settled, this.sleep(limitMs).then(() => null)]);
  }

  // ── Tabs ──────────────────────────────────────────────────────────────────────────────────────

  async open(person: DayPerson, tab: SimTab, invitation = this.invitation): Promise<Visit> {
    const keeper = this.keepers.includes(person);
    const options = { app: APP, signaling: '/signaling', invitation, keeper, ...this.policy };
    const cluster = await tab.openCluster(options);
    this.invitation ||= cluster.invitation;
    this.#count += 1;
    const visit = { name: `${person.name}${this.#count}`, person, tab, cluster };
    person.visits.push(visit);
    this.referee.note('open', visit.name);
    this.#follow(visit);
    return visit;
  }

  /** Ends the page of a tab. */
  close(visit: Visit, saysGoodbye = true): void {
    const { person, tab } = visit;
    this.referee.note(saysGoodbye ? 'tab closed' : 'tab killed', visit.name);
    person.visits = person.visits.filter((each) => each !== visit);
    person.closedTabs.push(tab);
    if (saysGoodbye) tab.closeWithGoodbye();
    else tab.crash();
    // The browser may be killed with its last tab, or right after that tab has closed.
    const lostMs = person.visits.length === 0 ? this.#drawStorageMs(MAX_UNSAVED_MS) : 0;
    person.wasKilled = lostMs > 0;
    if (lostMs === 0) return;
    this.referee.note('browser killed', `${person.name} loses ${lostMs} ms of Web Storage`);
    person.browser.onKilled(lostMs);
  }

  /** Returns 0 in half of the calls. Otherwise, short durations are the most likely. */
  #drawStorageMs(maxMs: number): number {
    const fraction = this.#storageRandom === null ? 0 : 2 * nextFraction(this.#storageRandom) - 1;
    return Math.round(maxMs * Math.max(0, fraction) ** 2);
  }

  /** Writes a new key. Returns its revision, or null if the write has not succeeded. */
  async write({ name, cluster }: Visit): Promise<number | null> {
    this.#count += 1;
    const key = `${name}/${this.#count}`;
    const timeoutMs = 2 * this.timeoutMs;
    this.referee.note('call', key);
    const result = await this.settle(cluster.put(key, 'x', { timeoutMs }), timeoutMs + 3000);
    if (result === null || result instanceof ClusterError) return null;
    this.referee.note('answer', key);
    this.acknowledged.set(key, { invitation: cluster.invitation, revision: result.value.revision });
    return result.value.revision;
  }

  /** Runs the final idle check. It skips tabs that are not ready, whose status explains why they cannot write. */
  checkIdle(hasEphemeralKeys = false): Promise<void> {
    const ready = this.visits.filter(({ cluster }) => cluster.status.phase === 'ready');
    const tabs = ready.map((visit) => ({
      ...visit,
      hasOpenRelative: visit.person.visits.some(
        ({ cluster }) => cluster.invitation !== visit.cluster.invitation,
      ),
    }));
    return checkIdleTabs(this.referee, this.network, tabs, {
      pageTimers: 1,
      listeners: 2,
      // A tab also has a socket for each predecessor of its cluster, and one for a fork.
      sockets: this.#invitations.size + Number(this.#invitations.size > 1),
      workerTimers: hasEphemeralKeys ? 5 : 3,
    });
  }

  #follow({ name, person, tab: { page }, cluster }: Visit): void {
    const { referee } = this;
    let cancel: (() => void) | null = null;
    const onChange = (): void => {
      const { phase, role, outage, members, name: member } = cluster.status;
      this.#invitations.add(cluster.invitation);
      if (member !== null && cluster.invitation === this.invitation) this.owners.set(member, person);
      const voters = members.flatMap((each) => (each.kind === 'voter' ? each.name : [])).join('');
      const asks = outage === null ? '' : `${outage.needed} of ${outage.missing.join('')}`;
      referee.note(`phase ${outage?.cause ?? phase}`, `${name} (${member} ${role}) voters ${voters} ${asks}`);
      referee.check(
        phase !== 'stopped',
        'status',
        `${name} says that it has stopped: ${cluster.status.message}`,
      );
      if (outage?.cause === 'election') {
        cancel ??= page.after(ELECTION_TIMEOUTS * this.timeoutMs, () =>
          referee.check(false, 'status', `${name} keeps saying that the tabs are electing a leader`),
        );
      } else {
        cancel?.();
        cancel = null;
      }
    };
    cluster.addEventListener('change', onChange);
    onChange();
  }
}
