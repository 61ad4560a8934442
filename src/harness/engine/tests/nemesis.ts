import { TRAITS, hasLog } from '../../cluster/algorithms.ts';
import { nextFraction, nextInteger } from '../../../core/common/random.ts';
import { runNemesis } from '../../../instruments/proxy/nemesis.ts';
import { PRESETS } from '../../../instruments/proxy/presets.ts';
import { FAULT_COUNTERS, FAULTS, type FaultCounter } from '../../../shared/config/fault-rule.ts';
import type { TestClient } from '../client.ts';
import { LibraryWorkload } from '../library/workload.ts';
import type { TestRun } from '../test-run.ts';
import { plural } from '../../../shared/text/plural.ts';
import { FAULT_KINDS } from './faults.ts';

type FaultKind = (typeof FAULT_KINDS)[number];

const CLIENTS = 10;
const KEYS = 5;
const THINK_MS = 25;
/**
 * The run continues until every fault kind has been injected. These constants limit the wait for the next new kind,
 * rather than the total time, so that a slow machine can finish.
 */
const MAX_OVERTIME = 4;
const MIN_LIMIT_PER_KIND_MS = 10_000;
/** The minimum throughput, averaged over the run. A cluster that recovers between faults reaches it easily. */
const MIN_COMPLETED_PER_SECOND = 100 / 3;
/** The lower rate for a user's selection of faults, which may allow almost no progress. */
const MIN_UNDER_CHOSEN_FAULTS = 1;
/** The part of the progress bar that the faults fill. The recovery and the checks take the rest. */
export const FAULTS_SHARE = 0.9;
const RETURN_TIMEOUT_VOTERS = 3;
/** Short timeouts, so that clients move on from an unresponsive tab. A write that times out there is `unknown`. */
const RETRY_POLICY = { attemptMs: 1000, totalMs: 6000 };

/** Runs clients of a built-in algorithm while injecting faults, and records their history. With Raft, some clients use the library's API. */
export async function nemesis(run: TestRun): Promise<void> {
  const kinds = kindsOf(run);
  const workload = new Workload(run);
  const library = hasLog(run.options.algorithm) ? new LibraryWorkload(run) : null;
  run.onEnd(async () => library?.endWatches());
  const seen = new FaultsSeen(run);
  const count = (): number =>
    run.history.concat(library?.history ?? []).filter(({ type }) => type === 'invoke').length;
  try {
    await strikeAll(run, kinds, seen, count);
    run.progress(FAULTS_SHARE, 'waiting for the clients’ last operations');
  } finally {
    await workload.stop().finally(() => run.checkInBackground(() => library?.stop()));
  }
  const completedUnderFaults = run.completed;
  await run.clearRules();
  await run.settle(RETURN_TIMEOUT_VOTERS);
  run.step('all faults have ended, and all members are back');
  run.progress(FAULTS_SHARE, 'reading the final state at every member');
  await workload.readAll();
  run.step(`faults: ${seen.describe()}`);
  if (run.sideFailure === null) await run.checkInBackground(() => library?.finish());
  const rate = run.options.faults.length === 0 ? MIN_COMPLETED_PER_SECOND : MIN_UNDER_CHOSEN_FAULTS;
  const wanted = Math.ceil((run.options.durationMs / 1000) * rate);
  run.need(
    completedUnderFaults >= wanted,
    `only ${plural(completedUnderFaults, 'operation')} completed, but the test requires ${wanted}`,
  );
  seen.expectAll(kinds);
}

export function kindsOf(run: TestRun): FaultKind[] {
  const { faults } = run.options;
  // A wipe changes the voters, which would empty the state of a user's algorithm.
  const actions = run.actions.filter((action) => action !== 'wipe' || run.module === null);
  const isPossible = ({ needs }: FaultKind): boolean => needs.every((action) => actions.includes(action));
  const unknown = faults.filter(
    (name) => !FAULT_KINDS.some((kind) => kind.name === name && isPossible(kind)),
  );
  run.need(unknown.length === 0, `these faults are not available here: ${unknown.join(', ')}`);
  return FAULT_KINDS.filter((kind) => (faults.length === 0 ? isPossible(kind) : faults.includes(kind.name)));
}

/** Runs the nemesis until the time is up and each kind of fault has had an effect. */
export async function strikeAll(
  run: TestRun,
  kinds: readonly FaultKind[],
  seen: FaultsSeen,
  count: () => number,
  durationMs = run.options.durationMs,
): Promise<void> {
  const limitMs = Math.max(durationMs * MAX_OVERTIME, kinds.length * MIN_LIMIT_PER_KIND_MS);
  const start = performance.now();
  const elapsed = (): number => performance.now() - start;
  await runNemesis(run, {
    isOver: () => {
      if (performance.now() - seen.newKindAtMs >= limitMs) seen.expectAll(kinds);
      return elapsed() >= durationMs && seen.missing(kinds).length === 0;
    },
    nextKinds: () =>
      elapsed() < durationMs || seen.missing(kinds).length === 0 ? kinds : seen.missing(kinds),
    onInjected: ({ name }, what, victim) => {
      seen.add(name);
      run.onFault(name, victim);
      const missing = seen.missing(kinds).map((kind) => kind.name);
      const fraction = Math.min((elapsed() + 1) / durationMs, 1 - missing.length / kinds.length);
      const isOvertime = elapsed() >= durationMs && missing.length > 0;
      const awaited = isOvertime
        ? `; past the duration, until these faults have had an effect: ${missing.join(', ')}`
        : '';
      run.progress(FAULTS_SHARE * fraction, `${plural(count(), 'operation')}; now ${what}${awaited}`);
    },
    beforeRepair: () => seen.lookAtLinks(),
    recover: () => run.settle(RETURN_TIMEOUT_VOTERS),
  });
}

/** Tracks the injected faults, and their effects as counted by the proxies. */
export class FaultsSeen {
  newKindAtMs = performance.now();
  readonly #counts = new Map<string, number>();
  readonly #effects = new Set<FaultCounter>();

  constructor(private readonly run: TestRun) {}

  add(kind: string): void {
    if (!this.#counts.has(kind)) this.newKindAtMs = performance.now();
    this.#counts.set(kind, (this.#counts.get(kind) ?? 0) + 1);
    this.run.faults[kind] = (this.run.faults[kind] ?? 0) + 1;
  }

  /** The kinds that have not been injected, or whose effects no proxy has counted. */
  missing(kinds: readonly FaultKind[]): FaultKind[] {
    return kinds.filter(
      ({ name }) => !this.#counts.has(name) || effectsOf(name).some((effect) => !this.#effects.has(effect)),
    );
  }

  /** Counters reset when a node restarts, so they are read after every fault. */
  async lookAtLinks(): Promise<void> {
    for (const link of await this.run.links())
      for (const effect of FAULT_COUNTERS) if (link[effect] > 0) this.#effects.add(effect);
  }

  describe(): string {
    return [...this.#counts].map(([name, count]) => `${name} ${count}`).join(', ');
  }

  expectAll(kinds: readonly FaultKind[]): void {
    const missing = this.missing(kinds).map(({ name }) => name);
    const had = [...this.#effects].join(', ') || 'nothing';
    this.run.need(
      missing.length === 0,
      `${missing.join(', ')}: not injected, or had no effect. Injected: ${this.describe()}; affected messages: ${had}`,
    );
  }
}

/** Clients that run until they are stopped. No value is written twice, so a read tells which write it saw. */
class Workload {
  readonly #keys: readonly string[];
  readonly #done: Promise<unknown>;
  #isStopped = false;

  constructor(private readonly run: TestRun) {
    this.#keys = Array.from({ length: KEYS }, (_, number) => run.key(`key-${number}`));
    this.#done = Promise.all(
      Array.from({ length: CLIENTS }, (_, number) => this.#work(`client ${number + 1}`)),
    );
    // Prevent an unhandled rejection. `stop` awaits the promise later and reports the error.
    this.#done.catch(() => undefined);
  }

  async stop(): Promise<void> {
    this.#isStopped = true;
    await this.#done;
  }

  /** Every member reads every key, to see the final state. */
  async readAll(): Promise<void> {
    for (const member of this.run.members) {
      const client = this.run.client(`last reader at ${member}`, { at: [member] });
      for (const key of this.#keys) {
        const read = await client.get(key);
        this.run.expectInTime(read.outcome === 'ok', `${member} cannot read although all faults have ended`);
      }
    }
  }

  async #work(name: string): Promise<void> {
    const { run } = this;
    const client = run.client(name, { retryPolicy: RETRY_POLICY });
    for (let number = 1; !this.#isStopped && !run.signal.aborted; number += 1) {
      const key = run.pick(this.#keys);
      await this.#operate(client, key, `${name}, ${number}`);
      await run.nap(nextInteger(run.random, 0, 2 * THINK_MS));
    }
  }

  async #operate(client: TestClient, key: string, value: string): Promise<void> {
    const chance = nextFraction(this.run.random);
    const { hasCas } = TRAITS[this.run.options.algorithm];
    if (hasCas && chance < 0.3) {
      const read = await client.get(key);
      // Compare against the value just read, so that many swaps succeed. Only a successful swap can reveal that a
      // transaction was applied twice.
      if (read.outcome === 'ok') await client.cas(key, read.value, value);
    } else if (chance < 0.6) {
      await client.get(key);
    } else {
      await client.put(key, chance > 0.97 ? null : value);
    }
  }
}

/** The effects that the proxies must count for this fault. A rule that holds all messages masks other effects. */
export function effectsOf(fault: string): FaultCounter[] {
  if (fault === 'hold') return ['held'];
  const preset = PRESETS.find(({ name }) => name === fault);
  const rules = preset?.rules({ names: preset.needsName === true ? ['A'] : [], members: ['A', 'B', 'C'] });
  return Array.isArray(rules) ? [...new Set(rules.map(({ kind }) => FAULTS[kind].counter))] : [];
}
