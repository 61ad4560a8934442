import { drawOne } from '../../core/common/random.ts';
import { NO_NOISE, type Fault } from '../../harness/faults/plan.ts';
import type { Bundle } from '../../harness/module/bundle.ts';
import { ModuleErrors, textOf } from '../../harness/module/errors.ts';
import { Clients } from '../../harness/workloads/clients.ts';
import type { Call, Finding, InvokeResult, Operation } from '../../harness/workloads/workload.ts';
import type { Clock } from '../../shared/base/clock.ts';
import { Scheduler } from '../common/scheduler.ts';
import { Dice } from './dice.ts';
import { simulatedGlobals } from './globals.ts';
import { ModuleNetwork, type Flight } from './network.ts';
import { ModuleNode, NEVER_MS } from './node.ts';

export interface LoadedModule {
  /** `algorithm/HASH/FILE`. */
  readonly path: string;
  readonly bundle: Bundle;
}

/** Together with the module and the steps, this determines a run. */
export interface Setup {
  readonly seed: number;
  /** Null: the seed chooses three or five. */
  readonly nodes: number | null;
  /** The time that every message takes. Null: the seed chooses the speeds of the network and the disks. */
  readonly latencyMs: number | null;
  readonly hasFaults: boolean;
  readonly progressLimitMs: number;
}

export type Act =
  | Fault
  | { readonly kind: 'heal' }
  | ({ readonly kind: 'call'; readonly member: string } & Call);

export type WorldEvent =
  | Fault
  | { readonly kind: 'send' | 'arrive'; readonly flight: Flight }
  | { readonly kind: 'call' | 'return'; readonly operation: Operation }
  | { readonly kind: 'state' | 'log' | 'error'; readonly member: string; readonly text: string };

/** What a run needs from Node or from a browser. */
export interface Platform {
  /** Calls back in a new task of the real event loop, when all promises that can settle have done so. */
  nextTask(callback: () => void): void;
  /** Sets the only listener for the errors that nothing has caught, and for unhandled rejections. */
  onUncaught(listener: (error: unknown) => void): void;
  /** Resolves once every unhandled rejection so far has been reported. Absent if `nextTask` ensures that. */
  readonly flush?: () => Promise<void>;
  /** Called during a long check, which must not be taken for a module that hangs. */
  readonly onWork?: () => void;
}

/** Errors of these types are mistakes in the code. Any other error may be the module's way to give up on a call. */
const BUGS = [TypeError, ReferenceError, RangeError, SyntaxError];
const NAMES = 'ABCDEFGHIJKLMNOPQRSTUVWXY';
const MAX_ERRORS = 20;
const MAX_EVENTS_PER_NODE_AND_SECOND = 20_000;
/** Each call raises that second's limit, because hundreds of final reads can start together, and contend. */
const MAX_EVENTS_PER_CALL = 1000;
const CRASHED: InvokeResult = { outcome: 'failed', code: 'not-running', reason: 'This node has crashed.' };

/** A cluster that runs a user's module in virtual time. Each event is one task, followed by all its microtasks. */
export class ModuleWorld {
  readonly members: readonly string[];
  readonly nodes: ReadonlyMap<string, ModuleNode>;
  readonly network: ModuleNetwork;
  readonly clients: Clients;
  readonly diskMs: number;
  readonly hopMs: number;
  readonly scheduler = new Scheduler();
  /** The clock of everything outside the nodes. */
  readonly clock: Pick<Clock, 'after' | 'now'> = {
    now: () => this.scheduler.now,
    after: (ms, step) => this.after(ms, null, step),
  };
  /** The first reason to end the run. */
  finding: Finding | null = null;
  /** The distinct errors that the module has thrown. */
  readonly errors = new Set<string>();
  /** How many timers without a delay have led to the running event. */
  timerChain = 0;
  /** Virtual time waits for these. */
  readonly realWork: Promise<unknown>[] = [];
  /** Receives every event. Observing a run does not change it. */
  readonly tell: ((event: WorldEvent) => void) | null;
  /** The nodes whose state may have changed in the running event. */
  readonly #woken: ModuleNode[] = [];
  #events = 0;
  #invariant: unknown;
  readonly #toldStates = new Map<string, string>();
  #second = { endMs: 0, steps: 0, calls: 0 };

  constructor(
    readonly module: LoadedModule,
    readonly setup: Setup,
    private readonly platform: Platform,
    observe?: (event: WorldEvent, atMs: number) => void,
  ) {
    const { seed, latencyMs, progressLimitMs } = setup;
    const random = new Dice(seed, 'world').at(0);
    const pick = (...choices: number[]): number => drawOne(random, choices) ?? 0;
    const size = pick(3, 3, 3, 3, 5);
    const networkMs = latencyMs ?? pick(2, 10, 60);
    this.diskMs = latencyMs === null ? pick(1, 10, 60) : 1;
    this.hopMs = networkMs + this.diskMs;
    this.tell = observe === undefined ? null : (event) => observe(event, this.scheduler.now);
    this.members = Array.from({ length: setup.nodes ?? size }, (_, at) => NAMES.charAt(at));
    this.nodes = new Map(this.members.map((name) => [name, new ModuleNode(name, this)]));
    this.network = new ModuleNetwork(this, [latencyMs ?? 1, networkMs]);
    this.clients = new Clients({
      clock: this.clock,
      members: this.members,
      progressLimitMs,
      invoke: (member, call) =>
        this.#wake(member).instance?.invoke(call, NEVER_MS) ?? Promise.resolve(CRASHED),
      onOperation: (operation) =>
        this.tell?.({ kind: operation.returnMs === null ? 'call' : 'return', operation }),
    });
  }

  /** Starts all nodes. The invariant gets an evaluation of the module of its own, so it can remember earlier states. */
  async start(): Promise<void> {
    const ignore = (): void => undefined;
    let isEvaluated = false;
    // Its timers run only for a top-level `await`.
    const setTimeout = (step: () => void, ms = 0): void =>
      void this.after(ms, null, () => isEvaluated || step());
    const timers = { setTimeout, setInterval: ignore, clearTimeout: ignore, clearInterval: ignore };
    const globals = simulatedGlobals(this.setup.seed, 'invariant', this.clock.now, ignore, (work) => {
      this.realWork.push(work.catch(ignore));
      return work;
    });
    // The nodes report a module that cannot be evaluated.
    this.module.bundle.default({ ...globals, ...timers }).then(({ invariant }) => {
      isEvaluated = true;
      this.#invariant = invariant;
    }, ignore);
    for (const member of this.members) this.#wake(member).start();
    await this.advance(() => true);
  }

  get hasInvariant(): boolean {
    return this.#invariant !== undefined;
  }

  /** Runs a step in a later, whole millisecond. `node` is the one that it may change. */
  after(ms: number, node: ModuleNode | null, step: () => void): () => void {
    return this.at(Math.floor(this.scheduler.now) + Math.max(1, Math.ceil(ms)), () => {
      if (node !== null) this.#woken.push(node);
      step();
    });
  }

  at(timeMs: number, step: () => void): () => void {
    let pending: (() => void) | null = step;
    this.scheduler.at(timeMs, () => {
      if (pending === null) return;
      this.#events += 1;
      this.timerChain = 0;
      pending();
    });
    return () => (pending = null);
  }

  inject(fault: Fault): void {
    this.tell?.(fault);
    if (fault.kind === 'crash') this.#toldStates.delete(fault.member);
    if (fault.kind === 'cut') this.network.cut(fault.links);
    else if (fault.kind === 'noise') this.network.noise = fault;
    else if (fault.kind === 'crash') this.#wake(fault.member).crash();
    else if (fault.kind === 'restart') this.#wake(fault.member).start();
    else this.#wake(fault.member).instance?.awake.setHeld(fault.kind === 'pause');
  }

  perform(act: Act): void {
    if (act.kind === 'call') void this.clients.call(act.member, act);
    else if (act.kind === 'heal') this.heal();
    else this.inject(act);
  }

  /** Ends all faults. */
  heal(): void {
    this.inject({ kind: 'cut', links: [] });
    if (this.network.noise !== NO_NOISE) this.inject(NO_NOISE);
    for (const [member, { instance }] of this.nodes)
      if (instance === null) this.inject({ kind: 'restart', member });
      else if (instance.awake.isHeld) this.inject({ kind: 'resume', member });
  }

  fail(finding: Finding): void {
    this.finding ??= finding;
  }

  onError(member: string, text: string, error: unknown): void {
    this.tell?.({ kind: 'error', member, text });
    if (BUGS.some((type) => error instanceof type))
      this.fail({ property: 'error', text: `At ${member}: ${text}` });
    else if (this.errors.size < MAX_ERRORS) this.errors.add(text);
  }

  /** Runs events until `isDone` holds after one, there is a finding, or the next event is later than `untilMs`. */
  advance(isDone: () => boolean, untilMs = Number.MAX_SAFE_INTEGER): Promise<void> {
    const { platform } = this;
    platform.onUncaught((error) =>
      (this.#woken.at(-1) ?? this.#wake(NAMES.charAt(0))).errors.reportUncaught(error),
    );
    return new Promise((resolve) => {
      const turn = (): void => {
        if (this.realWork.length > 0) {
          void Promise.all(this.realWork.splice(0)).then(() => platform.nextTask(turn));
          return;
        }
        this.#afterEvent();
        if (this.finding === null && !isDone() && this.#step(untilMs)) platform.nextTask(turn);
        else resolve();
      };
      platform.nextTask(turn);
    });
  }

  /** Runs the next event that has not been cancelled. Returns false if none is due. */
  #step(untilMs: number): boolean {
    const before = this.#events;
    while (this.scheduler.step(untilMs)) if (this.#events > before) return true;
    return false;
  }

  #wake(member: string): ModuleNode {
    const node = this.nodes.get(member);
    if (node === undefined) throw new Error(`There is no member ${member}.`);
    this.#woken.push(node);
    return node;
  }

  #afterEvent(): void {
    this.#watchRate();
    const woken = this.#woken;
    if (woken.length === 0) return;
    // `state()` is called whether or not anything needs it, so that an error in it is found by every run alike.
    for (const node of woken) node.state = node.instance?.state();
    if (this.tell !== null) for (const node of woken) this.#tellState(node);
    if (this.#invariant !== undefined) this.#checkInvariant(this.#invariant as (states: object) => unknown);
    woken.length = 0;
  }

  #tellState({ name, state }: ModuleNode): void {
    const text = state === undefined ? '' : textOf(state);
    if (text !== '' && text !== this.#toldStates.get(name))
      this.tell?.({ kind: 'state', member: name, text });
    this.#toldStates.set(name, text);
  }

  #checkInvariant(invariant: (states: object) => unknown): void {
    const states: Record<string, unknown> = {};
    for (const { name, state } of this.nodes.values()) if (state !== undefined) states[name] = state;
    try {
      const result = invariant(states);
      if (result === false) throw new Error('it returned false');
      if (result instanceof Promise) throw new TypeError('the invariant must not be async');
    } catch (error) {
      const errors = new ModuleErrors(this.module.path, () => undefined);
      errors.bundle = this.module.bundle;
      this.fail({ property: 'invariant', text: errors.report(error, invariant) });
    }
  }

  #watchRate(): void {
    const { now, steps } = this.scheduler;
    const calls = this.clients.history.length;
    if (now >= this.#second.endMs) this.#second = { endMs: now + 1000, steps, calls };
    const limit =
      MAX_EVENTS_PER_NODE_AND_SECOND * this.members.length +
      MAX_EVENTS_PER_CALL * (calls - this.#second.calls);
    if (steps - this.#second.steps <= limit) return;
    const text = `More than ${limit} timers and messages were due within one simulated second. They seem to multiply without end.`;
    this.fail({ property: 'termination', text, isUndecided: true });
  }
}
