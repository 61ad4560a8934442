import { APP_DEFAULTS } from '../../../../src/shared/config/node-config.ts';
import { createRandom, nextFraction, nextInteger } from '../../../../src/core/common/random.ts';
import {
  describeShape,
  memberOptions,
  votingBrowsers,
  type MemberOptions,
  type RoomShape,
} from '../room-shape.ts';
import type { ScheduledFault } from '../../../../src/sim/common/fault-kinds.ts';
import { FaultTimetable } from '../../../../src/sim/common/fault-timetable.ts';
import { hasUnevenLinks, TABS_BUSY_MS } from '../../workload/schedule.ts';
import type { RunResult } from '../../../../src/sim/invariants/result.ts';
import type { SimBrowser } from '../../../../src/rooms/simulated-browser/device/browser.ts';
import type { SimNetworkOptions, TabNetwork } from '../../../../src/rooms/simulated-browser/network.ts';
import { drawLimits, type DrawnLimits } from '../../workload/drawn-limits.ts';
import { AFTERMATH_MS, type Referee } from '../../../../src/sim/workload/referee.ts';
import { FaultAims, type ChooseVictim } from './fault-aims.ts';
import type { MemberPerson } from './member.ts';
import type { Person } from './person.ts';

export const MEMBER_NAMES = 'ABCDEFGH';
/** The longest pause before a node restarts, plus an election. */
const RECOVERY_MS = 45_000;
/** The clients keep calling for this long after the last fault has ended. */
const AFTER_FAULTS_MS = 2000;
/** With uneven links, the slowest one takes at least this much longer than the fastest. */
const UNEVEN_MS = 60;

/** Drives a whole-tab run, with or without guests: the cluster forms, faults strike, and the members recover. */
export class ScenarioRunner {
  /** How often each kind has struck. */
  readonly #faults = new Map<string, number>();
  readonly #timetable: FaultTimetable;
  /** The members' browsers, in the order of their arrival. */
  readonly #browsers: SimBrowser[] = [];

  constructor(
    private readonly referee: Referee,
    private readonly network: TabNetwork,
    private readonly shape: RoomShape,
    /** The members that have not quit. */
    private readonly members: () => readonly MemberPerson[],
  ) {
    this.#timetable = new FaultTimetable(referee.time.scheduler);
    referee.limits = network.options.limits ?? {};
    referee.note('shape', describeShape(shape));
    referee.note('limits', JSON.stringify(referee.limits));
  }

  /** The options of a member in this browser. A new browser takes the next position in the room's shape. */
  optionsIn(browser: SimBrowser): MemberOptions {
    if (!this.#browsers.includes(browser)) this.#browsers.push(browser);
    return memberOptions(this.shape, this.#browsers.indexOf(browser));
  }

  async form(): Promise<void> {
    for (const member of this.members()) await this.referee.time.run(member.open());
    await this.#expect('the cluster does not form', () => this.#areVotesPlaced());
  }

  /** Whether each member sees the expected voters. Tabs beyond the member limit are observers, and get no vote. */
  #areVotesPlaced(): boolean {
    const admitted = this.members()
      .filter(({ app }) => app?.cluster.status.role !== 'observer')
      .map(({ tab }) => tab.browser);
    const keepers = admitted.filter((browser) => this.optionsIn(browser).keeper);
    const hasKeepers = keepers.length > 0;
    const expected = this.#votersAmong(hasKeepers ? keepers : admitted);
    return this.members().every(({ app }) => {
      const voters = app?.cluster.status.members.filter(({ kind }) => kind === 'voter') ?? [];
      return voters.length === expected && voters.every(({ isKeeper }) => isKeeper === hasKeepers);
    });
  }

  /** The number of voters, given the browser of each eligible tab. With fewer than three browsers, each tab may vote. */
  #votersAmong(tabs: readonly SimBrowser[]): number {
    const { size } = new Set(tabs);
    return votingBrowsers({ ...this.shape, keepers: 0, browsers: size < 3 ? tabs.length : size });
  }

  /** Lets the clients work until all faults have ended. `inject` chooses whom a fault hits, and calls `strike`. */
  async runFaults(schedule: readonly ScheduledFault[], inject: ChooseVictim): Promise<void> {
    const aims = new FaultAims(this.referee, this.network, inject);
    this.#timetable.plan(schedule, (fault) => (fault.aim === undefined ? inject(fault) : aims.add(fault)));
    const lastStart = Math.max(TABS_BUSY_MS, ...schedule.map(({ atMs }) => atMs));
    await this.advance(lastStart);
    await this.advance(RECOVERY_MS, () => aims.isIdle);
    await this.advance(Math.max(0, this.#timetable.lastEndMs + AFTER_FAULTS_MS - this.referee.time.now));
    this.referee.isBusy = false;
  }

  /**
   * Records a fault, and starts it by calling `begin`, which returns a function that ends it, or null if it ends by
   * itself.
   */
  strike({ kind, forMs }: ScheduledFault, victim: Person, begin: () => (() => void) | null): void {
    const { referee } = this;
    this.#faults.set(kind, (this.#faults.get(kind) ?? 0) + 1);
    referee.note('fault', `${kind} of ${victim.name} for ${forMs} ms`);
    referee.onFault(forMs, kind);
    this.#timetable.during(forMs, begin());
  }

  /** Reloads the tabs that have stopped, and `alsoReloaded`. Then all members must become ready. */
  async recover(alsoReloaded?: MemberPerson): Promise<void> {
    for (const member of this.members()) {
      const isRunning = member.app !== null && member.app.cluster.status.phase !== 'stopped';
      if (isRunning && member !== alsoReloaded) continue;
      this.referee.onFault(0);
      member.reload(0);
    }
    await this.#expect('a tab does not recover', () =>
      this.members().every(({ app }) => app?.cluster.status.phase === 'ready'),
    );
    await this.advance(AFTERMATH_MS + AFTER_FAULTS_MS);
  }

  /** Returns early once `isDone` holds, or an invariant is broken. */
  advance(forMs: number, isDone = (): boolean => false): Promise<boolean> {
    return this.referee.time.advance(forMs, () => this.referee.violation !== null || isDone());
  }

  resultOf(seed: number): RunResult {
    const terms = this.members().map(({ tab }) => tab.worker?.replica?.raft.term ?? 1);
    return this.referee.resultOf({
      seed,
      elections: Math.max(...terms) - 1,
      committed: this.referee.oracle.latest.revision,
      faults: this.#faults,
    });
  }

  async #expect(otherwise: string, holds: () => boolean): Promise<void> {
    this.referee.check(await this.advance(RECOVERY_MS, holds), 'works', otherwise);
  }
}

/** Draws a seed's network options. If `limits` is given, only those limits may be lowered. */
export function drawNetwork(
  seed: number,
  voters: number,
  hasBulk: boolean,
  limits?: readonly (keyof DrawnLimits)[],
): SimNetworkOptions {
  const random = createRandom(seed ^ 0x7ab5);
  const snapshots = {
    snapshotEntries: nextInteger(random, 60, 300),
    retainedEntries: nextInteger(random, 10, 40),
  };
  const config = {
    ...APP_DEFAULTS,
    servers: Array.from(MEMBER_NAMES.slice(0, voters), (name) => ({ name })),
    limits: { ...APP_DEFAULTS.limits, ...(!hasBulk && snapshots) },
  };
  return {
    seed,
    ...drawLimits(seed, config, limits),
    portMs: [0, nextFraction(random) < 0.5 ? 2 : 30],
    networkMs: [1, nextInteger(random, 2, 60) + (hasUnevenLinks(seed) ? UNEVEN_MS : 0)],
    hasUnevenLinks: hasUnevenLinks(seed),
    diskMs: [1, nextInteger(random, 2, 30)],
  };
}
