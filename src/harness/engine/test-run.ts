import type { FaultRule } from '../../shared/config/fault-rule.ts';
import type { WriteResult } from '../../shared/base/results.ts';
import type { TestFigure, TestViolation } from './report.ts';
import type { CustomStatus, Status } from '../cluster/api.ts';
import type { HistoryEvent } from '../../instruments/check/history/history.ts';
import { nextInteger, type Random } from '../../core/common/random.ts';
import { messageOf } from '../../core/common/error-text.ts';
import { FaultsInForce } from '../../instruments/proxy/faults-in-force.ts';
import type { Undo } from '../../instruments/proxy/kinds.ts';
import { presetRules } from '../../instruments/proxy/presets.ts';
import type { TraceEvent } from '../../instruments/trace/events/event.ts';
import { TestClient, type RetryPolicy } from './client.ts';
import {
  unsettled,
  type ClusterCondition,
  type ClusterPort,
  type MemberAction,
} from '../cluster/cluster-port.ts';
import type { Algorithm } from '../cluster/api.ts';
import type { OpenWrite } from './open-write.ts';
import { Inconclusive, ScriptDriver, STEP_MS } from '../cluster/script-driver.ts';
import { sleep, systemClock } from '../../shared/base/clock.ts';
import { isBuiltIn } from '../cluster/algorithms.ts';
import { RULE_PREFIX } from './catalog.ts';
import type { TraceMonitor } from './trace-monitor.ts';

/** The cluster has broken a guarantee. */
export class TestFailure extends Error {}

/** The cluster has violated a named safety property. */
export class PropertyViolated extends TestFailure {
  constructor(readonly violation: TestViolation) {
    const { property, section, detail } = violation;
    super(`Violation of ${property}${section === null ? '' : ` (${section})`}: ${detail}.`);
  }
}

/** The cluster did not recover in time. This fails the test only if there were no external faults. */
export class Overdue extends Error {}

export interface TestOptions {
  readonly algorithm: Algorithm;
  readonly seed: number;
  /** How long the nemesis injects faults. */
  readonly durationMs: number;
  /** The kinds of faults that the nemesis injects. An empty list selects all supported kinds. */
  readonly faults: readonly string[];
  /** How long a user's module may take wherever it must make progress. */
  readonly progressLimitMs: number;
}

export interface TestProgress {
  /** The test's progress, from 0 to 1. */
  readonly fraction: number;
  readonly text: string;
}

export interface TestRunDeps {
  readonly port: ClusterPort;
  /** The actions that `port.act` supports. */
  readonly actions: readonly MemberAction[];
  readonly random: Random;
  readonly signal: AbortSignal;
  onStep(text: string): void;
  onProgress(progress: TestProgress): void;
  /** Returns the cluster's current state and fault rules. Omitted if only the test can cause faults. */
  condition?(): Promise<ClusterCondition>;
  /** Omitted if the cluster does not record traces. */
  readonly traces?: TraceMonitor;
  /** Opens a tab, promotes it to voter, and returns a function that removes it. Omitted if tabs cannot be opened. */
  addVoter?(): Promise<Undo>;
  /** Returns a function that ends the fault in the chart. */
  onFault?(kind: string, member: string | null): () => void;
  onRepaired?(): void;
}

type Counts = Pick<TestClient, 'ended' | 'completed'> & { readonly hasRepeated?: boolean };

const SETTLE_TIMEOUT_MS = 120_000;
const POLL_MS = 100;
/** The deadline of one read of the traces. An overloaded machine may record events faster than it can read them. */
const TRACE_READ_MS = 30_000;
const TRACE_POLL_MS = 25;

/** Drives the cluster for a test, and observes it through the nodes' traces, which `onTraceEvent` delivers. */
export class TestRun extends ScriptDriver<void> {
  readonly history: HistoryEvent[] = [];
  /** The writes in the history that ended without an answer. */
  readonly openWrites: OpenWrite[] = [];
  readonly figures: TestFigure[] = [];
  /** How often each kind of fault was injected. */
  readonly faults: Record<string, number> = {};
  /** The active faults, which last until `repair` is called or the run ends. */
  readonly faultsInForce = new FaultsInForce();
  /** The names of the members whose tabs are open. */
  members: readonly string[] = [];
  voters: readonly string[] = [];
  /** The user's module at the start of the run. Null for a built-in algorithm. */
  module: CustomStatus | null = null;
  /** The member whose module has last sent a request, which is how a leader looks from outside. */
  lastRequester: string | null = null;
  /** The first failure of `checkInBackground`. */
  sideFailure: TestFailure | null = null;
  readonly #clients: Counts[] = [];
  /**
   * Starts every key, so that a run never reads another run's writes. Its random part must start with a digit for
   * `scriptOf` to recognize the keys.
   */
  readonly keyPrefix = `test-${Math.floor(Math.random() * 10 * 36 ** 5)
    .toString(36)
    .padStart(6, '0')}-`;
  #fraction = 0;
  readonly #atEnd: Undo[] = [];

  constructor(
    readonly options: TestOptions,
    private readonly deps: TestRunDeps,
  ) {
    super({ port: deps.port, signal: deps.signal, clock: systemClock, rulePrefix: RULE_PREFIX });
  }

  get random(): Random {
    return this.deps.random;
  }

  get actions(): readonly MemberAction[] {
    return this.deps.actions;
  }

  get operations(): number {
    return this.#clients.reduce((sum, { ended }) => sum + ended, 0);
  }

  get completed(): number {
    return this.#clients.reduce((sum, { completed }) => sum + completed, 0);
  }

  /** Counts operations that a tab has made for this test. */
  addOperations(counts: Counts): void {
    this.#clients.push(counts);
  }

  /** Merges separately recorded events into the history, by time. The clients must have stopped. */
  addHistory(events: readonly HistoryEvent[]): void {
    const { history, openWrites } = this;
    const merged = [...history, ...events].sort((one, other) => one.time - other.time);
    const positions = new Map(merged.map((event, index) => [event, index]));
    const moved = history.map((event) => positions.get(event) ?? 0);
    for (const [at, write] of openWrites.entries())
      openWrites[at] = { ...write, call: moved[write.call] ?? 0 };
    for (const [index, event] of merged.entries()) history[index] = { ...event, index };
  }

  step(text: string): void {
    this.deps.onStep(text);
  }

  progress(fraction: number, text: string): void {
    this.#fraction = Math.max(this.#fraction, Math.min(1, fraction));
    this.deps.onProgress({ fraction: this.#fraction, text });
  }

  key(name: string): string {
    return this.ownKey(this.options.algorithm, this.keyPrefix + name);
  }

  /** Creates a client that sends requests to the members in `options.at`, or by default to any open member. */
  client(
    name: string,
    options: { at?: readonly string[]; retryPolicy?: Partial<RetryPolicy> | undefined } = {},
  ): TestClient {
    const ofModule = { totalMs: this.options.progressLimitMs, insists: true } as const;
    const { at, retryPolicy = this.module === null ? {} : ofModule } = options;
    const client = new TestClient({
      name,
      algorithm: this.options.algorithm,
      port: this.deps.port,
      random: this.random,
      members: () => at ?? this.members,
      history: this.history,
      openWrites: this.openWrites,
      signal: this.signal,
      retryPolicy,
    });
    this.#clients.push(client);
    return client;
  }

  /** Creates a client of one member, under a name that no other client has. */
  newClient(role: string, member: string, retryPolicy?: Partial<RetryPolicy>): TestClient {
    return this.client(`${role} ${this.#clients.length + 1} at ${member}`, { at: [member], retryPolicy });
  }

  pick<T>(choices: readonly T[]): T {
    const choice = choices[nextInteger(this.random, 0, choices.length - 1)];
    if (choice === undefined) throw new Inconclusive('There is nothing to choose from.');
    return choice;
  }

  /**
   * Asserts that a response is correct. A wrong response fails the test, whatever faults are active. Once a write has
   * been repeated, its first copy may explain another response, so only the checker judges.
   */
  expect(holds: boolean, claim: string): void {
    if (!holds && !this.#clients.some(({ hasRepeated }) => hasRepeated === true))
      throw new TestFailure(claim);
    this.checkCancelled();
  }

  /** Asserts that the cluster recovered from the test's faults within a generous deadline. */
  expectInTime(holds: boolean, claim: string): asserts holds {
    this.checkCancelled();
    if (!holds) throw new Overdue(claim);
  }

  /** Asserts a precondition. If it does not hold, the test is inconclusive. */
  need(holds: boolean, claim: string): asserts holds {
    this.checkCancelled();
    if (!holds) throw new Inconclusive(claim);
  }

  /** Runs a secondary check. Its failure may only be a symptom, so the checker's verdict takes precedence. */
  async checkInBackground(check: () => Promise<void> | undefined): Promise<void> {
    try {
      await check();
    } catch (error) {
      if (!(error instanceof TestFailure)) throw error;
      this.step(error.message);
      this.sideFailure ??= error;
    }
  }

  protected async look(): Promise<void> {
    await this.readTraces();
  }

  protected async changed(): Promise<void> {
    await this.needRules();
    await this.nap(TRACE_POLL_MS);
  }

  protected describeTimeout(what: string): string {
    return `The test waited ${STEP_MS / 1000} s for ${what}.`;
  }

  async pause(delayMs: number): Promise<void> {
    await this.nap(delayMs);
    this.checkCancelled();
  }

  /** Like `pause`, but it does not throw if the run is cancelled: the caller checks that. */
  async nap(delayMs: number): Promise<void> {
    for (let leftMs = delayMs; !this.signal.aborted; leftMs -= POLL_MS) {
      await sleep(this.clock, Math.min(leftMs, POLL_MS));
      if (leftMs <= POLL_MS) return;
    }
  }

  /** Waits until every voter is reachable, a leader is known, and the registers have been transferred to the voters. */
  async settle(voters: number): Promise<void> {
    const deadline = performance.now() + SETTLE_TIMEOUT_MS;
    for (;;) {
      this.checkCancelled();
      const missing = await this.#missing(voters);
      if (missing === null) return;
      if (performance.now() > deadline)
        throw new Inconclusive(`The cluster was not ready within ${SETTLE_TIMEOUT_MS / 1000} s: ${missing}.`);
      this.progress(0, `waiting for the cluster: ${missing}`);
      await this.nap(POLL_MS);
    }
  }

  async #missing(voters: number): Promise<string | null> {
    let status;
    try {
      status = await this.deps.port.status();
    } catch (error) {
      return messageOf(error);
    }
    this.members = status.members.filter(({ reachable }) => reachable).map(({ name }) => name);
    this.voters = status.members.filter(({ kind }) => kind === 'voter').map(({ name }) => name);
    const missing = unsettled(status, voters);
    return missing === null || isBuiltIn(this.options.algorithm)
      ? missing
      : `in the built-in Raft and ABD, ${missing}`;
  }

  async status(): Promise<Status> {
    return this.deps.port.status();
  }

  /** The member at which the nemesis aims. */
  async leader(): Promise<string | null> {
    return this.module === null ? (await this.deps.port.status()).leader : this.lastRequester;
  }

  /** Checks the new trace events. Returns the members whose traces were unavailable, or were not read in time. */
  async readTraces(signal = this.signal): Promise<readonly string[]> {
    const limit = new AbortController();
    const timer = setTimeout(() => limit.abort(), TRACE_READ_MS);
    signal.addEventListener('abort', () => limit.abort(), { signal: limit.signal });
    if (signal.aborted) limit.abort();
    try {
      return (await this.deps.traces?.read(this.members, limit.signal)) ?? this.members;
    } finally {
      clearTimeout(timer);
      limit.abort();
    }
  }

  /** Calls the listener for each event that is read, until the run ends. */
  onTraceEvent(listener: (event: TraceEvent) => void): void {
    const unsubscribe = this.deps.traces?.subscribe(listener);
    this.onEnd(() => Promise.resolve(unsubscribe?.()));
  }

  /** Adds a voter until the run ends, if the test can open tabs. */
  async addVoter(): Promise<void> {
    if (this.deps.addVoter === undefined) return;
    const remove = await this.deps.addVoter();
    const { members } = this;
    this.onEnd(async () => {
      this.members = members;
      await remove();
    });
    await this.settle(this.voters.length + 1);
    this.step(`opened another tab for this test; the voters are ${this.voters.join(', ')}`);
  }

  async links(): ReturnType<ClusterPort['links']> {
    return this.deps.port.links();
  }

  async act(action: MemberAction, member: string): Promise<void> {
    await this.deps.port.act(action, member);
  }

  /** Asks another voter to remove the member. Retries while a different configuration change is in progress. */
  async removeMember(name: string): Promise<WriteResult> {
    // Pick the voter outside the loop, so that the number of retries does not affect later seeded random choices.
    const { raft } = this.at(this.pick(this.voters.filter((other) => other !== name)));
    const deadline = performance.now() + SETTLE_TIMEOUT_MS;
    for (;;) {
      const result = await raft.removeMember(name);
      const isRejected = result.outcome === 'failed' && result.code === 'change-refused';
      if (!isRejected || performance.now() > deadline) return result;
      await sleep(this.clock, POLL_MS);
    }
  }

  /** Registers `undo` to run during cleanup, regardless of the test's outcome. */
  onEnd(undo: Undo): void {
    this.#atEnd.push(undo);
  }

  /** Adds a fault to the run's chart, where it lasts until `repair` or a call of the returned function. */
  onFault(kind: string, member: string | null): (() => void) | undefined {
    return this.deps.onFault?.(kind, member);
  }

  /** Undoes all faults, the last one first. */
  async repair(): Promise<void> {
    await this.faultsInForce.repair();
    this.deps.onRepaired?.();
  }

  /** Isolates a member during `work`. The test is inconclusive if the user heals it early. */
  async whileIsolated(member: string, work: () => Promise<void>): Promise<void> {
    const ids = await this.setRules(this.preset('isolate', member));
    this.faultsInForce.add(() => this.clearRules(ids));
    this.onFault('isolate', member);
    await work();
    await this.needRules(`${member} was healed while the test needed it cut off.`);
    await this.repair();
  }

  /** Ends the test as inconclusive if the user has cleared one of the test's fault rules. */
  async needRules(claim = 'A fault rule was cleared while the test needed it.'): Promise<void> {
    const ids = this.rules;
    const inForce = (await this.deps.condition?.())?.rules.map(({ id }) => id) ?? ids;
    this.need(
      ids.every((id) => inForce.includes(id)),
      claim,
    );
  }

  /** The rules of a preset for this run's members. */
  preset(name: string, ...names: string[]): FaultRule[] {
    const rules = presetRules(name, { names, members: this.members });
    if (typeof rules === 'string') throw new Inconclusive(rules);
    return rules;
  }

  /** Ends all faults. Throws if one of them remains. */
  async healAll(): Promise<void> {
    const problems = await this.heal();
    await this.repair();
    if (problems.length > 0) throw new Error(problems.join(' '));
  }

  /** Removes all faults, rules and keys of this run as far as possible. Reports what is left. */
  async cleanUp(): Promise<void> {
    try {
      await this.healAll();
    } finally {
      // Delete the keys even if the repair fails, for example because a member's tab has closed.
      for (const undo of this.#atEnd) await undo();
      const left = await this.deleteKeys(this.members);
      if (left.length > 0) this.step(`could not delete these test keys: ${left.join(', ')}`);
    }
  }
}
