import { drawShape, hasFixedQuorum, plainShape, votingBrowsers, type RoomShape } from '../room-shape.ts';
import { ABSENT_KEY } from '../../../../src/rooms/library/contract/room-keys.ts';
import type { SeedOptions, RunResult } from '../../../../src/sim/invariants/result.ts';
import type { ScheduledFault } from '../../../../src/sim/common/fault-kinds.ts';
import { keptFaults } from '../../../../src/sim/common/schedule.ts';
import { drawTabSchedule, hasActions } from '../../workload/schedule.ts';
import { INJECTS } from './injects.ts';
import { healedTabsOf } from './member.ts';
import type { FaultTargets } from './nemesis.ts';
import type { Thread } from '../../../../src/sim/threads/thread.ts';
import type { SimBrowser } from '../../../../src/rooms/simulated-browser/device/browser.ts';
import { TabNetwork } from '../../../../src/rooms/simulated-browser/network.ts';
import { checkClock, timeOfLeader } from '../../workload/clock-client.ts';
import { updateHotKey } from '../../workload/hot-key.ts';
import { Ledger } from '../../actions/ledger.ts';
import { TabReferee } from '../../tab-checks/tab-referee.ts';
import { checkIdleTabs, type IdleTab } from '../../workload/idle-tabs.ts';
import { Tokens } from '../../../../src/sim/workload/tokens.ts';
import { TrueTime } from '../../workload/true-time.ts';
import { drawNetwork, MEMBER_NAMES, ScenarioRunner } from './scenario-runner.ts';
import { User, type Gathering } from './user.ts';
import { VoteChecks } from './vote-checks.ts';

/** The time within which a due timer must fire and commit, and a channel value or a write must reach every tab. */
const OVERDUE_MS = 1000;
/** The longest delay between two pages of one browser. */
const LOCAL_MS = 20;
/**
 * The resources that an idle tab may hold. Two page timers belong to the test clients. Actions add two more: their
 * tick, and a timer that monitors their periodic reads.
 */
const IDLE: IdleTab = { pageTimers: 3, listeners: 2, sockets: 1, workerTimers: 5 };

/**
 * Runs one seed of whole tabs: the cluster forms, clients call it under faults, the faults end, and all must settle.
 *
 * The clients compare their results with the oracle, and actions are replayed in log order against a sequential
 * model. Half of the faults target a lock holder. Twenty seconds after a fault, calls must succeed again and locks
 * must no longer be lost.
 */
export async function runTabs(options: SeedOptions): Promise<RunResult> {
  const run = new TabRun(options);
  const { referee } = run;
  await referee.watch(() => run.play(), options.mutant);
  return run.runner.resultOf(options.seed);
}

function ownShape({ seed, nodes }: SeedOptions): RoomShape {
  const shape = plainShape(nodes);
  const browsers = seed % 6 === 1 ? 1 : shape.browsers;
  return { ...shape, browsers, quorum: seed % 4 === 2 ? 'dynamic' : 'fixed' };
}

/** How many additional tabs the first browser has. The seeds with `close-for-good` faults need at least one. */
function extraTabs(seed: number, { browsers, voters }: RoomShape): number {
  if (seed % 6 === 1) return browsers === 1 ? voters - 1 : 1;
  return Number(seed % 3 === 0);
}

class TabRun implements FaultTargets {
  readonly referee: TabReferee;
  readonly runner: ScenarioRunner;
  readonly network: TabNetwork;
  readonly #everybody: User[] = [];
  readonly gathering: Gathering;
  readonly #votes: VoteChecks;
  readonly #shape: RoomShape;
  readonly #schedule: readonly ScheduledFault[];
  /** True if the room has several browsers and a fixed quorum, and no tab calls `leave`. */
  readonly #keepsVoters: boolean;
  /** The only user whose storage may be cleared. If others lost their data too, the quorum could be lost permanently. */
  #dispensable: User | undefined;

  constructor(options: SeedOptions) {
    const { seed, narrate } = options;
    const hasBulk = seed % 5 === 0;
    const shape = drawShape(options) ?? ownShape(options);
    this.#shape = shape;
    this.#schedule = options.faults ?? keptFaults(drawTabSchedule(seed, 'tabs'), options.keep);
    const mayLeave = this.#schedule.some(({ kind }) => kind === 'leave' || kind === 'close-all');
    const drawn = drawNetwork(seed, shape.voters, hasBulk);
    // With a lowered member limit, some browsers may get only observers, so the votes may not be spread over browsers.
    const isSpread = shape.browsers > 1 && drawn.limits?.maxMembers === undefined;
    this.#keepsVoters = hasFixedQuorum(shape) && isSpread && !mayLeave;
    this.network = new TabNetwork({
      ...drawn,
      onReplica: (replica, worker, clusterId, browser) => {
        this.referee.follow(replica, clusterId, browser);
        this.referee.oracle.follow(replica);
        this.#votes.follow(replica, worker);
      },
    });
    this.referee = new TabReferee(this.network.time, 'sim', narrate);
    this.runner = new ScenarioRunner(this.referee, this.network, shape, () => this.users);
    this.#votes = new VoteChecks(this.referee);
    this.network.taps.onPath = (path, former) => {
      if (path === 'server') this.referee.note('circuit opened');
      else if (former === 'server') this.referee.note('circuit replaced');
    };
    this.gathering = {
      referee: this.referee,
      tokens: new Tokens(),
      trueTime: new TrueTime(this.referee),
      tally: { certain: 0, possible: 0 },
      hasBulk,
      hasActions: hasActions(seed),
      invitation: '',
      ledger: new Ledger(this.referee),
      version: 1,
      messageDelays: () => [0],
    };
    for (let at = 0; at < shape.browsers + extraTabs(seed, shape); at += 1)
      this.#add(at < shape.browsers ? undefined : this.#everybody[0]?.tab.browser);
    this.gathering.trueTime.epochMs = this.#everybody[0]?.tab.browser.epochMs ?? 0;
  }

  get users(): User[] {
    return this.#everybody.filter(({ hasQuit }) => !hasQuit);
  }

  arrive(browser?: SimBrowser): void {
    if (this.#everybody.length < MEMBER_NAMES.length) this.#add(browser).reload(0);
  }

  #add(browser: SimBrowser | undefined): User {
    const name = MEMBER_NAMES.charAt(this.#everybody.length);
    const tab = this.network.openTab(browser);
    const user = new User(name, tab, this.gathering, this.runner.optionsIn(tab.browser));
    this.#everybody.push(user);
    return user;
  }

  async play(): Promise<void> {
    const { referee } = this;
    const { runner } = this;
    await runner.form();
    const formedAt = Math.max(...this.users.map(({ tab }) => tab.worker?.replica?.raft.log.lastIndex ?? 0));
    if (this.#keepsVoters) {
      this.#votes.floor = { index: formedAt, voters: votingBrowsers(this.#shape) };
      this.#dispensable = this.#chooseDispensable();
    }
    await runner.runFaults(this.#schedule, (fault, page) => this.#inject(fault, page));
    const isCurrent = ({ actions }: User): boolean =>
      actions === null || actions.version === this.gathering.version;
    // If no tab has the latest actions version, reload one, because only such a tab can run the timers.
    await runner.recover(this.users.some(isCurrent) ? undefined : this.users[0]);
    if (referee.violation === null) await this.#probe();
    for (const check of referee.finalChecks) check();
    this.#checkCopies();
    const { requests } = referee.oracle.latest;
    referee.check(requests.size === 0, 'freed', `requests remain for ${[...requests.keys()].join(', ')}`);
    const idle = { ...IDLE, pageTimers: IDLE.pageTimers + (this.gathering.hasActions ? 2 : 0) };
    await referee.time.run(checkIdleTabs(referee, this.network, healedTabsOf(this.users), idle));
  }

  /** Chooses a user whose browser has no majority, and if possible has a vote. */
  #chooseDispensable(): User | undefined {
    const voters = this.users.filter(({ app }) => app?.cluster.status.role !== 'learner');
    const first = this.users[0]?.tab.browser;
    if (voters.length > 1) return voters.find(({ tab }) => tab.browser !== first);
    return this.users.find(({ tab }) => tab.browser !== voters[0]?.tab.browser);
  }

  /**
   * Checks that, after the faults have healed, the clocks agree, due timers have fired, and no tab's calls are starved.
   */
  async #probe(): Promise<void> {
    const { referee, users, gathering, network } = this;
    const apps = users.flatMap(({ app }) => app ?? []);
    const now = timeOfLeader(apps);
    for (const { id, at, retryAt = at } of gathering.ledger.timers.values())
      referee.check(retryAt > now - OVERDUE_MS, 'fires', `the timer of ${id} is ${now - retryAt} ms late`);
    const reports = users.flatMap((user) =>
      user.app === null ? [] : user.reports.check(user.app, apps, gathering.ledger.timers.size),
    );
    await referee.time.run(Promise.all(reports));
    // Clocks may differ by half the longest round trip. A relay circuit has twice the delay of a direct link.
    const toleranceMs = Math.max(2 * network.options.networkMs[1], LOCAL_MS) + 1;
    const channels = users.flatMap(({ channel }) => channel ?? []);
    const work = [
      ...channels.map((channel) => channel.probe(channels, OVERDUE_MS)),
      ...apps.map((app) => checkClock(app, apps, toleranceMs)),
      ...users.flatMap(({ actions }) => actions?.count() ?? []),
    ];
    const writer = apps.find((app) => !app.isOutdated());
    const updater = apps.findLast((app) => !app.isOutdated());
    if (gathering.hasActions && writer !== undefined && updater !== undefined)
      work.push(updateHotKey(writer, updater, network.options.hasUnevenLinks === true));
    await referee.time.run(Promise.all(work));
    // The last write has only reached its caller, but the final checks read the views of all tabs.
    await this.runner.advance(OVERDUE_MS);
  }

  /** Checks that each browser has deleted its unneeded replicas. By now, each has had a tab open for long enough. */
  #checkCopies(): void {
    const observing = this.users.filter(({ app }) => app?.cluster.status.role === 'observer');
    const observers = new Set<unknown>(observing.map(({ tab }) => tab.worker?.replica?.raft.id));
    for (const { name, tab, app } of this.users) {
      const members = app?.cluster.status.members.map(({ id }) => id) ?? [];
      // A browser that only observes a full room keeps its absent member's copy, as proof of its return once there is a place.
      const isObserver = app?.cluster.status.role === 'observer';
      const absent = (isObserver ? tab.worker?.replica?.values.get(ABSENT_KEY)?.split(' ') : null) ?? [];
      const left = tab.browser.storage.members.filter(
        (id) => !members.includes(id) && !observers.has(id) && !absent.includes(id),
      );
      this.referee.check(
        left.length === 0,
        'copies',
        `the browser of ${name} still stores ${left.join(', ')}`,
      );
    }
  }

  #inject(fault: ScheduledFault, page?: Thread): void {
    const { referee, users } = this;
    const { kind } = fault;
    const inject = INJECTS[kind];
    const leader = users.find(({ app }) => app?.cluster.status.role === 'leader');
    const holder = users.find(({ app }) => app !== null && app.heldLocks > 0);
    // Half of the faults hit a tab that holds a lock. It keeps the lock for longer than the fault lasts.
    const drawn =
      (fault.pick >= 500 ? holder : undefined) ?? users[fault.pick % (users.length + 1)] ?? leader;
    const chosen = page === undefined ? drawn : users.find(({ tab }) => tab.page === page);
    const user = kind === 'storage-cleared' ? this.#dispensable : chosen;
    if (inject === undefined || user === undefined) return;
    if (user === holder && user.app !== null) user.app.busyUntil = referee.time.now + fault.forMs + 1500;
    this.runner.strike(fault, user, () => inject(user, fault, this));
  }
}
