import {
  BACKED_UP_PREFIX,
  EXECUTOR_KEY,
  RECEIPTS_PREFIX,
  TRANSIENT_PREFIX,
} from '../../../src/rooms/library/addon.ts';
import type { Entry } from '../../../src/rooms/library/index.ts';
import type { StoredChange } from '../../../src/core/kv/history.ts';
import type { Referee } from '../../../src/sim/workload/referee.ts';
import { decide, FAILING_TIMER, readsOf, RULED, type RuleDecision, type RuleCall } from './rules.ts';

/** Each run also writes a key made of this prefix and the run's number, so the log shows which runs were committed. */
const JOURNAL = 'ran/';
const TIMERS = `${BACKED_UP_PREFIX}timers/`;
const FAILURES = `${TRANSIENT_PREFIX}failures`;

/** One run of a rule. At most one run per call may be committed. */
export interface Run {
  readonly deed: RuleCall;
  readonly result: string;
  /** The entries whose revisions and versions the run has read. */
  readonly numbered: readonly Entry<string>[];
  /** Null if the rule ran in a transaction instead of an action. */
  readonly executor: {
    /** The ids that the page has had. */
    readonly pages: ReadonlySet<string>;
    readonly version: number;
    /** The cluster's time when the run began. */
    readonly now: number;
    readonly arrivedAt: number;
  } | null;
}

interface PendingTimer {
  /** The id of the call that set the timer. */
  readonly id: string;
  readonly at: number;
  /** The time of the next attempt, if the timer has failed for a reason other than its rule. */
  retryAt?: number;
}

type State = ReadonlyMap<string, string>;

/**
 * The sequential model of the rules. It replays the committed runs one by one, in the order of the log, with the plain
 * writes between them. Each step gives a *position*. The history is linearizable if each run has decided as the model
 * does, and each call has a position between its start and its end.
 */
export class Ledger {
  /** The calls that have taken effect, by id. */
  readonly effects = new Map<string, { readonly position: number; readonly result: string }>();
  /** The pending timers, by name. */
  readonly timers = new Map<string, PendingTimer>();
  /** The calls whose timers have thrown. */
  readonly failedTimers: string[] = [];
  /** The revision of the last write of each key, at the current position. */
  readonly #revisions = new Map<string, number>();
  /** The keys of the rules at each position. */
  readonly #states: State[] = [new Map()];
  readonly #runs: Run[] = [];
  #executorRecord = '';
  #version = 0;
  /** The revision of each receipt, and the highest revision of a deleted one. */
  readonly #receipts = new Map<string, number>();
  #deletedUpTo = 0;

  constructor(private readonly referee: Referee) {
    referee.oracle.onEntry = (changes) => this.#onEntry(changes);
  }

  get position(): number {
    return this.#states.length - 1;
  }

  /** Registers a run, and returns the journal key that the run must write to show that it was committed. */
  add(run: Run): string {
    return `${JOURNAL}${this.#runs.push(run) - 1}`;
  }

  /** Returns the model's decision for the call, given the state at `position`. */
  decideAt(position: number, deed: RuleCall): RuleDecision {
    const reads = readsOf(deed);
    const all = [...(this.#states[position] ?? [])].sort(([a], [b]) => (a < b ? -1 : 1));
    if (!('prefix' in reads))
      return decide(
        deed,
        reads.flatMap((wanted) => all.filter(([key]) => key === wanted)),
      );
    const found = all.filter(([key]) => key.startsWith(reads.prefix));
    return decide(deed, (reads.reverse === true ? found.reverse() : found).slice(0, reads.limit));
  }

  #onEntry(changes: readonly StoredChange[]): void {
    const { referee } = this;
    const written = changes.filter(({ key }) => key.startsWith(RULED));
    // One page ran all actions in this log entry, so sorting by run number gives their execution order.
    const runs = changes
      .filter(({ key }) => key.startsWith(JOURNAL))
      .map(({ key }) => Number(key.slice(JOURNAL.length)))
      .sort((a, b) => a - b)
      .flatMap((number) => this.#runs[number] ?? []);
    // Skip the arrival check if a timer failed in this entry. A failed timer records no run, so its order among the
    // other runs is unknown.
    const hasFailure = changes.some(({ key }) => key === FAILURES);
    for (const run of runs) {
      if (!hasFailure) this.#checkArrival(run);
      this.#checkNumbers(run);
      this.#replay(run);
    }
    if (hasFailure) this.#noteFailedTimers();
    if (runs.length > 1) referee.note('actions batched');
    if (runs.length === 0 && written.length > 0) this.#step(written.map(({ key, value }) => [key, value]));
    if (runs.length > 0) this.#compare(written);
    this.#executorRecord = changes.find(({ key }) => key === EXECUTOR_KEY)?.value ?? this.#executorRecord;
    this.#checkDeletedReceipts(changes);
  }

  /**
   * Checks that the executor's record covers all deleted receipts. Once a receipt is gone, only that record keeps its
   * call from running again. The check is direct because a wrong record rarely has a visible effect in a simulation,
   * where the next deletion corrects it within seconds.
   */
  #checkDeletedReceipts(changes: readonly StoredChange[]): void {
    for (const { key, value, revision } of changes.filter((each) => each.key.startsWith(RECEIPTS_PREFIX))) {
      if (value === null) this.#deletedUpTo = Math.max(this.#deletedUpTo, this.#receipts.get(key) ?? 0);
      else this.#receipts.set(key, revision);
    }
    if (this.#deletedUpTo === 0) return;
    const { collected } = JSON.parse(this.#executorRecord) as { readonly collected: number };
    this.referee.check(
      collected >= this.#deletedUpTo,
      'receipts',
      `the receipt for revision ${this.#deletedUpTo} was deleted, but the executor knows only of deletions up to ${collected}`,
    );
  }

  /** A timer must run before later timers, and before any call that arrives after it is due, unless it has failed. */
  #checkArrival({ deed, executor }: Run): void {
    if (executor === null) return;
    for (const { id, at, retryAt } of this.timers.values())
      this.referee.check(
        retryAt !== undefined || executor.arrivedAt <= at,
        'deadline',
        `${deed.id} arrived ${executor.arrivedAt - at} ms after the timer of ${id} was due, but ran first`,
      );
  }

  #checkNumbers({ deed, numbered }: Run): void {
    this.referee.checkEntries(deed.id, numbered);
    for (const { key, revision } of numbered) {
      const last = this.#revisions.get(key);
      this.referee.note('action read numbers');
      this.referee.check(revision === last, 'numbers', `${deed.id} sees revision ${revision}, not ${last}`);
    }
  }

  /** Only the error of its rule may remove a timer that has not fired. */
  #noteFailedTimers(): void {
    const { values } = this.referee.oracle.latest;
    for (const [name, timer] of this.timers) {
      const stored = values.get(TIMERS + name);
      if (stored === undefined) {
        this.referee.check(
          name === FAILING_TIMER,
          'fires',
          `the timer of ${timer.id} was deleted by a failure`,
        );
        this.timers.delete(name);
        this.failedTimers.push(timer.id);
        continue;
      }
      const { at, retry } = JSON.parse(stored) as { readonly at: number; readonly retry?: object };
      if (retry !== undefined) timer.retryAt = at;
    }
  }

  #replay({ deed, result, executor }: Run): void {
    const { referee } = this;
    const what = `${deed.kind} ${deed.id}`;
    if (executor !== null) {
      const isNamed = [...executor.pages].some((page) => this.#executorRecord.includes(page));
      referee.check(isNamed, 'oneExecutor', `${what} ran in a page other than ${this.#executorRecord}`);
      referee.check(executor.version >= this.#version, 'newest', `${what} has run in an outdated tab`);
      this.#version = executor.version;
    }
    if (deed.kind === 'ring') this.#ring(deed.id, executor?.now ?? 0);
    else referee.check(!this.effects.has(deed.id), 'atMostOnce', `${what} was committed twice`);
    if (deed.kind === 'arm') this.#arm(deed, executor?.now ?? 0);
    const expected = this.decideAt(this.position, deed);
    referee.check(
      result === expected.result,
      'linearizable',
      `${what} has read ${result}, not ${expected.result}`,
    );
    this.#step(Object.entries(expected.writes));
    if (deed.kind !== 'ring') this.effects.set(deed.id, { position: this.position, result });
  }

  #arm({ id, timer, delayMs }: Extract<RuleCall, { kind: 'arm' }>, now: number): void {
    if (this.timers.delete(timer)) this.referee.note(delayMs === null ? 'timer cancelled' : 'timer replaced');
    if (delayMs !== null) this.timers.set(timer, { id, at: now + delayMs });
  }

  #ring(id: string, now: number): void {
    const { referee } = this;
    const [name = '', timer] = [...this.timers].find(([, each]) => each.id === id) ?? [];
    referee.note('timer fired', id);
    referee.check(timer !== undefined, 'firesOnce', `the timer of ${id} fired although it is not set`);
    referee.check(
      now >= (timer?.at ?? 0),
      'notEarly',
      `the timer of ${id} was due at ${timer?.at}, but fired at ${now}`,
    );
    this.timers.delete(name);
  }

  #step(writes: readonly (readonly [string, string | null])[]): void {
    const state = new Map(this.#states.at(-1));
    for (const [key, value] of writes)
      if (value === null) state.delete(key);
      else state.set(key, value);
    for (const [key] of writes) this.#revisions.set(key, this.referee.oracle.latest.revision);
    this.#states.push(state);
  }

  /** The entry must have written what its runs have decided, and nothing else. */
  #compare(written: readonly StoredChange[]): void {
    const { values } = this.referee.oracle.latest;
    const state: State = this.#states.at(-1) ?? new Map();
    for (const key of [...state.keys(), ...written.map((change) => change.key)])
      if (values.get(key) !== state.get(key))
        this.referee.check(false, 'linearizable', `${key} is ${values.get(key)}, not ${state.get(key)}`);
  }
}
