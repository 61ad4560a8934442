import { partsOf } from '../../harness/module/path.ts';
import { isValidCall, WORKLOADS } from '../../harness/workloads/all.ts';
import type { Finding, InvokeResult, Operation } from '../../harness/workloads/workload.ts';
import type { OperationResponse } from '../../node/contract/contract.ts';
import { dateOf } from '../common/traces.ts';
import { scheduleEnd, scheduleSteps, type Step, type Subject } from '../module/run.ts';
import { ModuleWorld, type WorldEvent } from '../module/world.ts';
import { DELAY_MS, rejection, rulesAfter, type Done } from './actor.ts';
import { ModuleTaps } from './module-taps.ts';
import { MAX_RUN_MS, type Act, type ModuleSetup, type Position } from './script.ts';
import { TracedRun, type Goal, type Milestone } from './traced-run.ts';

/** The run rests at this fraction of a millisecond, which is later than all of the world's events in it. */
const REST_MS = 0.9;

export interface WatchedSubject extends Subject {
  /** Everything that runs the module's code happens within `work`. */
  watch<T>(work: () => Promise<T>): Promise<T>;
}

/**
 * A run of a user's module, in the world of the sweeps. A position is only a time, so it keeps its meaning after the
 * module has been edited. The run ends at its first violation.
 */
export class ModuleRun extends TracedRun {
  readonly world: ModuleWorld;
  readonly taps: ModuleTaps;
  /** The plan's steps, without those that name another member or workload. */
  readonly steps: readonly Step[];
  /** The plan's final calls have ended, and the person has not interfered. */
  hasPassed = false;
  #started: Promise<void> | null = null;
  #hasActs = false;
  #isJudged = true;
  #hasNewResults = false;
  readonly #reached = new Set<Milestone | undefined>();

  constructor(
    readonly subject: WatchedSubject,
    readonly setup: ModuleSetup,
    traceFromMs = 0,
  ) {
    super(traceFromMs);
    const world = new ModuleWorld(subject.module, setup, subject.platform, (event) => this.#observe(event));
    this.world = world;
    this.taps = new ModuleTaps(world, this);
    this.steps = setup.plan?.steps.filter((step) => this.#suits(step)) ?? [];
    if (setup.plan === null) return;
    scheduleSteps(world, this.steps);
    void scheduleEnd(subject, world, setup.plan.endMs).then((lack) => {
      // The person's faults may be the reason for a lack of progress.
      if (this.#hasActs) return;
      const finding = this.#judge() ?? lack;
      if (finding === null) this.hasPassed = true;
      else world.fail(finding);
    });
  }

  get position(): Position {
    return [0, Math.floor(this.world.clock.now())];
  }

  get violation(): Finding | null {
    return this.world.finding;
  }

  get violatedAt(): Position | null {
    return this.violation === null ? null : this.position;
  }

  get isOver(): boolean {
    return this.violation !== null || this.position[1] >= MAX_RUN_MS;
  }

  /** The time of the violation that a sweep has found, while it lies ahead and the person has not interfered. */
  get foundAtMs(): number | null {
    const { violationMs = 0 } = this.setup.plan ?? {};
    return this.#hasActs || this.position[1] >= violationMs ? null : violationMs;
  }

  get hash(): string {
    return partsOf(this.subject.module.path).hash;
  }

  now(): number {
    return dateOf(this.world.clock);
  }

  isMuted(): boolean {
    return this.world.clock.now() < this.traceFromMs && this.violation === null;
  }

  advance({ ms, until }: Goal): Promise<boolean> {
    return this.subject.watch(async () => {
      await (this.#started ??= this.world.start());
      this.#reached.clear();
      await this.#runTo(Math.min(ms, MAX_RUN_MS), () => this.#reached.has(until));
      const hasReached = this.#reached.has(until);
      if (hasReached) await this.#runTo(0);
      return hasReached;
    });
  }

  async perform(act: Act, done: Done): Promise<void> {
    await this.advance({ ms: 0 });
    this.#hasActs = true;
    await this.subject.watch(() => {
      if (act[0] === 'invoke' && this.world.nodes.has(act[1])) this.#invoke(act, done);
      else {
        const problem = this.#inject(act);
        done(problem === null ? null : rejection('invalid', problem));
      }
      return this.#runTo(0);
    });
  }

  #suits({ act }: Step): boolean {
    const named = act.kind === 'cut' ? act.links.flat() : 'member' in act ? [act.member] : [];
    if (!named.every((name) => this.world.nodes.has(name))) return false;
    return act.kind !== 'call' || isValidCall(this.subject.traits.workload, act);
  }

  /** Runs to the end of the millisecond `ms`, or of the present one if that is later. */
  #runTo(ms: number, isReached = (): boolean => false): Promise<void> {
    const isDone = (): boolean => {
      // Until its violation, a plan is judged as the sweep judged it. Another violation could otherwise come first.
      const finding = this.#hasNewResults && this.foundAtMs === null ? this.#judge() : null;
      if (finding !== null) this.world.fail(finding);
      return finding !== null || isReached();
    };
    return this.world.advance(isDone, Math.max(Math.floor(ms), this.position[1]) + REST_MS);
  }

  #judge(): Finding | null {
    this.#hasNewResults = false;
    const { workload, methods } = this.subject.traits;
    const history = this.world.clients.history.filter(({ f }) => methods.includes(f));
    const finding = this.#isJudged ? WORKLOADS[workload].check(history) : null;
    return finding?.isUndecided === true ? null : finding;
  }

  #observe(event: WorldEvent): void {
    this.taps.observe(event);
    if (event.kind === 'return') this.#hasNewResults = true;
    if (event.kind === 'state') this.#reached.add('state');
    if (event.kind === 'arrive' && !event.flight.isLost) this.#reached.add('message');
  }

  /** Returns the reason if the act is impossible. */
  #inject(act: Act): string | null {
    const { world, taps } = this;
    const [kind, member] = act;
    if (act[0] === 'set-rules' || act[0] === 'clear-rules') taps.setRules(rulesAfter(taps.own, act));
    else if (kind === 'heal') world.heal();
    else if (kind === 'drop' || kind === 'delay') this.#disturb(kind, member);
    else if (typeof member !== 'string' || !world.nodes.has(member))
      return `There is no member "${member as string}".`;
    else if (kind === 'crash' || kind === 'pause' || kind === 'resume') world.inject({ kind, member });
    else if (kind === 'restart')
      for (const step of ['crash', kind] as const) world.inject({ kind: step, member });
    else return 'Only the built-in algorithms can do this, and this run has your module.';
    return null;
  }

  #disturb(kind: 'drop' | 'delay', id: number): void {
    for (const [flight, shown] of this.taps.flights) {
      if (shown.id !== id) continue;
      if (kind === 'delay') shown.arrivesAt = flight.arrivesMs += DELAY_MS;
      else flight.isLost = this.taps.flights.delete(flight);
    }
  }

  #invoke([, member, f, args, timeoutMs]: Act & { 0: 'invoke' }, done: Done): void {
    // The other checkers rely on arguments like those that they generate, such as unique values.
    this.#isJudged &&= this.subject.traits.workload === 'register';
    const answer = (result: InvokeResult): void => done(result as OperationResponse);
    const reason = `The algorithm did not answer within ${timeoutMs} ms.`;
    const cancel = this.world.clock.after(timeoutMs, () =>
      answer({ outcome: 'unknown', code: 'timed-out', reason }),
    );
    void this.world.clients.call(member, { f, args }).then(({ outcome, result }: Operation) => {
      cancel();
      answer(outcome === 'ok' ? { outcome, result } : { outcome, code: 'algorithm', reason: String(result) });
    });
  }
}
