import { NODE_DEFAULTS } from '../../config/node-config.ts';
import { createRandom, nextFraction, nextInteger } from '../../core/random.ts';
import type { RunOptions, RunResult } from '../result.ts';
import { drawFaults, TAB_FAULT_KINDS, TABS_BUSY_MS, type Fault } from '../schedule.ts';
import { INJECT } from './nemesis.ts';
import { TabNetwork, type NetworkOptions } from './platform/network.ts';
import { AFTERMATH_MS, Referee } from './referee.ts';
import { User, type Gathering } from './user.ts';

const NAMES = 'ABCDEF';
/** The longest pause before a node restarts, and then an election. */
const RECOVERY_MS = 45_000;

/** Runs one seed of whole tabs: the cluster forms, clients call it under faults, the faults end, and all must settle. */
export async function runTabs(options: RunOptions): Promise<RunResult> {
  const run = new TabRun(options);
  const { referee } = run;
  const onUncaught = (error: unknown): void => referee.check(false, 'uncaught', String(error));
  const undo = options.mutant?.patchTabs?.();
  process.on('unhandledRejection', onUncaught);
  await run.play().catch(onUncaught);
  process.off('unhandledRejection', onUncaught);
  undo?.();
  const { violation, coverage, time, hash, ledger } = referee;
  return {
    seed: options.seed,
    violation,
    hash: hash.digest(),
    steps: time.scheduler.steps,
    virtualMs: time.now,
    operations: coverage.get('call') ?? 0,
    acknowledged: coverage.get('answer') ?? 0,
    elections: Math.max(...run.users.map(({ tab }) => tab.worker?.replica?.raft.term ?? 1)) - 1,
    committed: ledger.latest.revision,
    isLost: false,
    faults: run.faults,
    coverage,
  };
}

function drawNetwork(seed: number, voters: number, hasBulk: boolean): NetworkOptions {
  const random = createRandom(seed ^ 0x7ab5);
  const snapshots = {
    snapshotEntries: nextInteger(random, 60, 300),
    retainedEntries: nextInteger(random, 10, 40),
  };
  return {
    seed,
    config: {
      ...NODE_DEFAULTS,
      servers: Array.from(NAMES.slice(0, voters), (name) => ({ name })),
      limits: { ...NODE_DEFAULTS.limits, ...(!hasBulk && snapshots) },
    },
    portMs: [0, nextFraction(random) < 0.5 ? 2 : 30],
    networkMs: [1, nextInteger(random, 2, 60)],
    diskMs: [1, nextInteger(random, 2, 30)],
  };
}

class TabRun {
  readonly referee: Referee;
  readonly users: User[] = [];
  readonly faults = new Map<string, number>();
  readonly #network: TabNetwork;
  readonly #voters: number;

  constructor(private readonly options: RunOptions) {
    const { seed, nodes, narrate } = options;
    const hasBulk = seed % 5 === 0;
    this.#voters = nodes ?? 3;
    const network = new TabNetwork({
      ...drawNetwork(seed, this.#voters, hasBulk),
      onReplica: (replica) => this.referee.ledger.follow(replica),
    });
    this.#network = network;
    this.referee = new Referee(network.time, narrate);
    const gathering: Gathering = { referee: this.referee, grants: new Map(), hasBulk, invitation: '' };
    // In some runs, the first browser has a second tab.
    for (let at = 0; at < this.#voters + Number(seed % 3 === 0); at += 1) {
      const browser = at < this.#voters ? undefined : this.users[0]?.tab.browser;
      this.users.push(new User(NAMES.charAt(at), network.openTab(browser), gathering));
    }
  }

  async play(): Promise<void> {
    const { referee, users, options } = this;
    const { time, ledger } = referee;
    for (const user of users) await time.run(user.open());
    const voters = ({ app }: User): number =>
      app?.cluster.status.members.filter(({ kind }) => kind === 'voter').length ?? 0;
    await this.#expect('the cluster does not form', () =>
      users.every((user) => voters(user) === this.#voters),
    );
    const faults = options.faults ?? drawFaults(options.seed, 'tabs');
    for (const fault of faults) time.after(fault.atMs, () => this.#inject(fault));
    await this.#advance(Math.max(TABS_BUSY_MS, ...faults.map(({ atMs, forMs }) => atMs + forMs + 2000)));
    referee.isBusy = false;
    for (const user of users) {
      if (user.app !== null && user.app.cluster.status.phase !== 'stopped') continue;
      referee.onFault(0);
      user.reload(0);
    }
    await this.#expect('a tab does not recover', () =>
      users.every(({ app }) => app?.cluster.status.phase === 'ready'),
    );
    await this.#advance(AFTERMATH_MS + 2000);
    for (const check of referee.finalChecks) check();
    const { requests } = ledger.latest;
    referee.check(requests.size === 0, 'freed', `requests remain for ${[...requests.keys()].join(', ')}`);
  }

  #inject(fault: Fault): void {
    const { referee, users } = this;
    const kind = TAB_FAULT_KINDS.find((known) => known === fault.kind);
    const leader = users.find(({ app }) => app?.cluster.status.role === 'leader');
    const holder = users.find(({ app }) => app !== null && app.heldLocks > 0);
    // Half of the faults hit a tab that holds a lock. It keeps the lock for longer than the fault lasts.
    const chosen =
      (fault.pick >= 500 ? holder : undefined) ?? users[fault.pick % (users.length + 1)] ?? leader;
    // Only one voter may lose its data, or the cluster would lose its quorum permanently.
    const user = kind === 'storage-cleared' ? users[1] : chosen;
    if (kind === undefined || user === undefined) return;
    if (user === holder && user.app !== null) user.app.busyUntil = referee.time.now + fault.forMs + 1500;
    this.faults.set(kind, (this.faults.get(kind) ?? 0) + 1);
    referee.note('fault', `${kind} of ${user.name} for ${fault.forMs} ms`);
    referee.onFault(fault.forMs);
    const end = INJECT[kind](user, fault, this.#network);
    if (end !== null) referee.time.after(fault.forMs, end);
  }

  async #expect(otherwise: string, holds: () => boolean): Promise<void> {
    this.referee.check(await this.#advance(RECOVERY_MS, holds), 'works', otherwise);
  }

  #advance(forMs: number, isDone = (): boolean => false): Promise<boolean> {
    return this.referee.time.advance(forMs, () => this.referee.violation !== null || isDone());
  }
}
