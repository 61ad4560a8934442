import { APP_DEFAULTS } from '../../../config/node-config.ts';
import { createRandom, nextFraction, nextInteger } from '../../../core/common/random.ts';
import type { RunOptions, RunResult } from '../../invariants/result.ts';
import {
  APP_FAULT_KINDS,
  drawFaults,
  hasActions,
  PATH_FAULT_KINDS,
  TAB_FAULT_KINDS,
  TABS_BUSY_MS,
  type Fault,
} from '../../common/schedule.ts';
import { INJECT_ON_APPS } from './app-faults.ts';
import { INJECT, type Stage } from './nemesis.ts';
import { INJECT_ON_PATHS } from './path-faults.ts';
import type { Person } from './person.ts';
import type { SimBrowser } from '../../platform/device/browser.ts';
import { TabNetwork, type NetworkOptions } from '../../platform/network.ts';
import { checkClock, timeOfLeader } from '../../workload/clock-client.ts';
import { updateHotKey } from '../../workload/hot-key.ts';
import { Ledger } from '../../workload/ledger.ts';
import { AFTERMATH_MS, Referee } from '../../workload/referee.ts';
import { Tokens } from '../../workload/tokens.ts';
import { User, type Gathering } from './user.ts';
import { VoteChecks } from './vote-checks.ts';

const NAMES = 'ABCDEFGH';
/** The longest pause before a node restarts, plus an election. */
export const RECOVERY_MS = 45_000;
/** A timer fires and commits within this time. */
const OVERDUE_MS = 1000;
/** The longest delay between two pages of one browser. */
const LOCAL_MS = 20;

/** Runs one seed of whole tabs: the cluster forms, clients call it under faults, the faults end, and all must settle. */
export async function runTabs(options: RunOptions): Promise<RunResult> {
  const run = new TabRun(options);
  const { referee } = run;
  await referee.watch(() => run.play(), options.mutant);
  return resultOf(options.seed, referee, run.users, run.faults);
}

export function resultOf(
  seed: number,
  referee: Referee,
  members: readonly Person[],
  faults: RunResult['faults'],
): RunResult {
  return referee.resultOf({
    seed,
    elections: Math.max(...members.map(({ tab }) => tab.worker?.replica?.raft.term ?? 1)) - 1,
    committed: referee.oracle.latest.revision,
    faults,
  });
}

export function drawNetwork(seed: number, voters: number, hasBulk: boolean): NetworkOptions {
  const random = createRandom(seed ^ 0x7ab5);
  const snapshots = {
    snapshotEntries: nextInteger(random, 60, 300),
    retainedEntries: nextInteger(random, 10, 40),
  };
  return {
    seed,
    config: {
      ...APP_DEFAULTS,
      servers: Array.from(NAMES.slice(0, voters), (name) => ({ name })),
      limits: { ...APP_DEFAULTS.limits, ...(!hasBulk && snapshots) },
    },
    portMs: [0, nextFraction(random) < 0.5 ? 2 : 30],
    networkMs: [1, nextInteger(random, 2, 60)],
    diskMs: [1, nextInteger(random, 2, 30)],
  };
}

class TabRun implements Stage {
  readonly referee: Referee;
  readonly faults = new Map<string, number>();
  readonly network: TabNetwork;
  readonly #everybody: User[] = [];
  readonly gathering: Gathering;
  readonly #votes: VoteChecks;
  readonly #voters: number;
  readonly #schedule: readonly Fault[];
  /** Three browsers have voted in a fixed quorum, and none of them leaves it. */
  readonly #keepsVoters: boolean;

  constructor(options: RunOptions) {
    const { seed, nodes, narrate } = options;
    const hasBulk = seed % 5 === 0;
    const isOneBrowser = seed % 6 === 1;
    const quorum = seed % 4 === 2 ? 'dynamic' : 'fixed';
    this.#voters = nodes ?? 3;
    this.#schedule = options.faults ?? drawFaults(seed, 'tabs');
    const mayLeave = this.#schedule.some(({ kind }) => kind === 'leave' || kind === 'close-all');
    this.#keepsVoters = quorum === 'fixed' && !isOneBrowser && !mayLeave && this.#voters >= 3;
    this.network = new TabNetwork({
      ...drawNetwork(seed, this.#voters, hasBulk),
      onReplica: (replica, worker) => {
        this.referee.oracle.follow(replica);
        this.#votes.follow(replica, worker);
      },
    });
    this.referee = new Referee(this.network.time, narrate);
    this.#votes = new VoteChecks(this.referee);
    this.network.taps.onPath = (path, former) => {
      if (path === 'server') this.referee.note('circuit opened');
      else if (former === 'server') this.referee.note('circuit replaced');
    };
    this.gathering = {
      referee: this.referee,
      tokens: new Tokens(),
      tally: { certain: 0, possible: 0 },
      hasBulk,
      hasActions: hasActions(seed),
      quorum,
      invitation: '',
      ledger: new Ledger(this.referee),
      version: 1,
      messageDelays: () => [0],
    };
    // In some runs, the first browser has a second tab, or all tabs.
    for (let at = 0; at < this.#voters + Number(seed % 3 === 0); at += 1)
      this.#add(at < this.#voters && !isOneBrowser ? undefined : this.#everybody[0]?.tab.browser);
  }

  get users(): User[] {
    return this.#everybody.filter(({ hasQuit }) => !hasQuit);
  }

  arrive(browser?: SimBrowser): void {
    if (this.#everybody.length < NAMES.length) this.#add(browser).reload(0);
  }

  #add(browser: SimBrowser | undefined): User {
    const user = new User(
      NAMES.charAt(this.#everybody.length),
      this.network.openTab(browser),
      this.gathering,
    );
    this.#everybody.push(user);
    return user;
  }

  async play(): Promise<void> {
    const { referee } = this;
    const { time, oracle } = referee;
    for (const user of this.users) await time.run(user.open());
    const voters = ({ app }: User): number =>
      app?.cluster.status.members.filter(({ kind }) => kind === 'voter').length ?? 0;
    await this.#expect('the cluster does not form', () =>
      this.users.every((user) => voters(user) === this.#voters),
    );
    const faults = this.#schedule;
    const formedAt = Math.max(...this.users.map(({ tab }) => tab.worker?.replica?.raft.log.lastIndex ?? 0));
    if (this.#keepsVoters) this.#votes.floor = { index: formedAt, voters: this.#voters };
    for (const fault of faults) time.after(fault.atMs, () => this.#inject(fault));
    await this.#advance(Math.max(TABS_BUSY_MS, ...faults.map(({ atMs, forMs }) => atMs + forMs + 2000)));
    referee.isBusy = false;
    const isCurrent = ({ actions }: User): boolean =>
      actions === null || actions.version === this.gathering.version;
    // Timers need a tab with the highest version.
    const updated = this.users.some(isCurrent) ? undefined : this.users[0];
    for (const user of this.users) {
      if (user !== updated && user.app !== null && user.app.cluster.status.phase !== 'stopped') continue;
      referee.onFault(0);
      user.reload(0);
    }
    await this.#expect('a tab does not recover', () =>
      this.users.every(({ app }) => app?.cluster.status.phase === 'ready'),
    );
    await this.#advance(AFTERMATH_MS + 2000);
    if (this.gathering.hasActions && referee.violation === null) await this.#probe();
    for (const check of referee.finalChecks) check();
    this.#checkCopies();
    const { requests } = oracle.latest;
    referee.check(requests.size === 0, 'freed', `requests remain for ${[...requests.keys()].join(', ')}`);
  }

  /** The faults have healed. So the clocks must agree, the timers must have fired, and each tab must get its turn. */
  async #probe(): Promise<void> {
    const { referee, users, gathering, network } = this;
    const apps = users.flatMap(({ app }) => app ?? []);
    const now = timeOfLeader(apps);
    for (const { id, at } of gathering.ledger.timers.values())
      referee.check(at > now - OVERDUE_MS, 'fires', `the timer of ${id} is ${now - at} ms late`);
    // Half of the longest round trip: a circuit has twice the delay of a direct link.
    const toleranceMs = Math.max(2 * network.options.networkMs[1], LOCAL_MS) + 1;
    const work = [
      ...apps.map((app) => checkClock(app, apps, toleranceMs)),
      ...users.flatMap(({ actions }) => actions?.count() ?? []),
    ];
    const writer = apps.at(0);
    const updater = apps.at(-1);
    if (writer !== undefined && updater !== undefined) work.push(updateHotKey(writer, updater));
    await referee.time.run(Promise.all(work));
  }

  /** Each browser has had an open tab for long enough to delete the copies that it does not need. */
  #checkCopies(): void {
    for (const { name, tab, app } of this.users) {
      const members = app?.cluster.status.members.map(({ id }) => id) ?? [];
      const left = tab.browser.storage.members.filter((id) => !members.includes(id));
      this.referee.check(left.length === 0, 'copies', `the browser of ${name} has ${left.join(', ')}`);
    }
  }

  #inject(fault: Fault): void {
    const { referee, users } = this;
    const kind = [...TAB_FAULT_KINDS, ...PATH_FAULT_KINDS, ...APP_FAULT_KINDS].find(
      (known) => known === fault.kind,
    );
    const leader = users.find(({ app }) => app?.cluster.status.role === 'leader');
    const holder = users.find(({ app }) => app !== null && app.heldLocks > 0);
    // Half of the faults hit a tab that holds a lock. It keeps the lock for longer than the fault lasts.
    const chosen =
      (fault.pick >= 500 ? holder : undefined) ?? users[fault.pick % (users.length + 1)] ?? leader;
    // Only one voter may lose its data, or the cluster would lose its quorum permanently.
    const user = kind !== 'storage-cleared' ? chosen : this.#keepsVoters ? this.#everybody[1] : undefined;
    if (kind === undefined || user === undefined) return;
    if (user === holder && user.app !== null) user.app.busyUntil = referee.time.now + fault.forMs + 1500;
    this.faults.set(kind, (this.faults.get(kind) ?? 0) + 1);
    referee.note('fault', `${kind} of ${user.name} for ${fault.forMs} ms`);
    referee.onFault(fault.forMs);
    const end = { ...INJECT, ...INJECT_ON_PATHS, ...INJECT_ON_APPS }[kind](user, fault, this);
    if (end !== null) referee.time.after(fault.forMs, end);
  }

  async #expect(otherwise: string, holds: () => boolean): Promise<void> {
    this.referee.check(await this.#advance(RECOVERY_MS, holds), 'works', otherwise);
  }

  #advance(forMs: number, isDone = (): boolean => false): Promise<boolean> {
    return this.referee.time.advance(forMs, () => this.referee.violation !== null || isDone());
  }
}
