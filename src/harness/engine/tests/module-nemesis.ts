import { messageOf } from '../../../core/common/error-text.ts';
import { Recorder, type RecordedRequest } from '../../../instruments/check/history/recorder.ts';
import type { Clock } from '../../../shared/base/clock.ts';
import { plural } from '../../../shared/text/plural.ts';
import type { CustomStatus } from '../../cluster/api.ts';
import { unanswered } from '../../cluster/endpoint.ts';
import { Inconclusive } from '../../cluster/script-driver.ts';
import { FaultPlan, type Link } from '../../faults/plan.ts';
import { workloadNamed, WORKLOADS } from '../../workloads/all.ts';
import { Clients, describeOperation, lastOf } from '../../workloads/clients.ts';
import type { Call, Finding, Generator, Operation, Workload } from '../../workloads/workload.ts';
import { Overdue, PropertyViolated, type TestRun } from '../test-run.ts';
import { FAULTS_SHARE, FaultsSeen, kindsOf, strikeAll } from './nemesis.ts';
import { PlanFaults } from './plan-faults.ts';

const PACE_MS = { least: 500, most: 10_000 };
const PACES_PER_PLAN = 10;
const HOP_MS = 10;
const POLL_MS = 10;
/** The faults that only a browser can cause, and so no plan has. */
const OF_TABS: readonly string[] = ['reload', 'freeze', 'kill-tab', 'kill-browser'];

/** The nemesis test of a user's module. It has the simulator's workloads and, unless the user chooses, its faults. */
export class ModuleNemesis {
  readonly #workload: Workload;
  /** The members that get calls. */
  readonly #members: readonly string[];
  readonly #clients: Clients;
  readonly #faults: PlanFaults;
  /** Its timers end with the test. */
  readonly #clock: Pick<Clock, 'after' | 'now'>;
  readonly #timers = new Set<() => void>();
  #plan: FaultPlan | null = null;
  #paceMs = PACE_MS.least;
  #generators = 0;

  constructor(
    private readonly run: TestRun,
    private readonly module: CustomStatus,
  ) {
    const { progressLimitMs } = run.options;
    this.#workload = WORKLOADS[workloadNamed(module.workload)];
    // An available member answers from its own copy, which a tab that is only a client lacks.
    this.#members = this.#workload.isAvailable ? run.voters : run.members;
    this.#faults = new PlanFaults(run);
    this.#clock = { now: () => performance.now(), after: (ms, step) => this.#after(ms, step) };
    const counts = { ended: 0, completed: 0 };
    run.addOperations(counts);
    const record = module.workload === 'register' ? recorderOf(run) : null;
    this.#clients = new Clients({
      clock: this.#clock,
      members: this.#members,
      progressLimitMs,
      invoke: (member, { f, args }) =>
        run
          .at(member)
          .custom.invoke(f, args, { timeoutMs: progressLimitMs })
          .catch((error: unknown) => unanswered(messageOf(error))),
      onOperation(operation) {
        record?.(operation);
        if (operation.returnMs !== null) counts.ended += 1;
        if (operation.outcome === 'ok') counts.completed += 1;
      },
    });
    run.onTraceEvent((event) => {
      if (event.kind !== 'send' || event.message !== 'custom' || event.name === null) return;
      const type = String(event.facts['type']);
      const isResponse = !module.types.includes(type);
      if (!isResponse) run.lastRequester = event.name;
      this.#plan?.onSent(event.name, type, isResponse);
    });
  }

  async test(): Promise<void> {
    const { run } = this;
    let lack: Finding | null;
    try {
      lack = (await this.#strike()) ?? (await this.#finish());
    } finally {
      this.#plan?.stop();
      for (const cancel of this.#timers) cancel();
      run.step(
        `faults: ${
          Object.entries(run.faults)
            .map((one) => one.join(' '))
            .join(', ') || 'none'
        }`,
      );
    }
    // The runner checks a register's history, because it also draws it.
    const wrong = this.module.workload === 'register' ? null : this.#workload.check(this.#clients.history);
    const finding = wrong?.isUndecided === true ? (lack ?? wrong) : (wrong ?? lack);
    if (finding === null) return;
    const { property, text, operations = [], isUndecided } = finding;
    for (const line of lastOf(operations.map(describeOperation))) run.step(`  ${line}`);
    if (isUndecided === true) throw new Inconclusive(text);
    if (finding === lack) throw new Overdue(text);
    throw new PropertyViolated({ property, section: null, detail: text.replace(/\.$/, '') });
  }

  async #strike(): Promise<Finding | null> {
    const { run } = this;
    const { durationMs, faults } = run.options;
    const isPlanned = faults.length === 0;
    const kinds = kindsOf(run).filter(({ name }) => !isPlanned || OF_TABS.includes(name));
    const count = (): number => this.#clients.history.length;
    this.#faults.mayCrash = (await run.status()).isInMemory !== true;
    let lack = await this.#unlessCancelled(this.#clients.begin(this.#workload));
    lack ??= await this.#expectWrites('before any fault');
    const startMs = performance.now();
    const share = (): number => (performance.now() - startMs) / durationMs;
    // A short plan may have no fault.
    const isOver = (): boolean => !isPlanned || (share() >= 1 && Object.keys(run.faults).length > 0);
    while (lack === null && !isOver()) {
      const plan = this.#startPlan(true);
      const endMs = performance.now() + Math.min(PACES_PER_PLAN * this.#paceMs, durationMs);
      while (performance.now() < endMs) {
        await this.#faults.applyWaiting();
        await run.pause(POLL_MS);
        run.progress(0.75 * Math.min(1, share()), plural(count(), 'operation'));
      }
      plan.stop();
      await this.#faults.heal();
      await run.settle(run.voters.length);
      lack = await this.#expectWrites('although all faults had ended');
    }
    if (lack !== null || kinds.length === 0) return lack;
    const plan = this.#startPlan(false);
    await strikeAll(run, kinds, new FaultsSeen(run), count, isPlanned ? 0 : durationMs);
    plan.stop();
    await run.settle(run.voters.length);
    return null;
  }

  #startPlan(hasFaults: boolean): FaultPlan {
    const clients = this.#clients;
    const generate = this.#generator();
    const members = this.#members;
    const call = async (member: string, kind: 'read' | 'write'): Promise<boolean> =>
      (await clients.call(member, generate(kind, clients.history))).outcome === 'ok';
    const inject = this.#faults.add.bind(this.#faults);
    const stage = { members, clock: this.#clock, paceMs: this.#paceMs, hopMs: HOP_MS, inject, call };
    return (this.#plan = new FaultPlan(stage, this.run.random, hasFaults));
  }

  /** Later faults last in proportion to the time that this takes, so that a slow module meets the same situations. */
  async #expectWrites(situation: string): Promise<Finding | null> {
    const startMs = performance.now();
    const lack = await this.#unlessCancelled(
      this.#clients.expectAnswers(this.#generator(), ['write'], situation),
    );
    this.#paceMs = Math.min(Math.max(PACE_MS.least, Math.ceil(performance.now() - startMs)), PACE_MS.most);
    return lack;
  }

  async #finish(): Promise<Finding | null> {
    const workload = this.#workload;
    const members = this.#members;
    const generate = this.#generator();
    this.run.progress(FAULTS_SHARE, 'reading the final state at every member');
    if (workload.isAvailable) {
      const links = members.flatMap((from) =>
        members.filter((to) => to !== from).map((to): Link => [from, to]),
      );
      await this.#faults.apply({ kind: 'cut', links });
      const answers = this.#clients.expectAnswers(
        generate,
        ['write', 'read'],
        'while it was cut off from the others',
      );
      const lack = await this.#unlessCancelled(answers);
      await this.#faults.heal();
      if (lack !== null) return lack;
    }
    // A member makes one final read at a time, because a long run has thousands.
    const lastReads = new Map<string, Promise<Operation>>();
    const readFinally: Workload['readFinally'] = (history, _, insist) =>
      workload.readFinally(history, members, (member, call) => {
        const read = Promise.resolve(lastReads.get(member)).then(() => insist(member, call));
        lastReads.set(member, read);
        return read;
      });
    return this.#unlessCancelled(this.#clients.finish({ ...workload, readFinally }, generate));
  }

  #generator(): Generator {
    const { random, keyPrefix } = this.run;
    this.#generators += 1;
    return this.#workload.generator({
      random,
      prefix: `${keyPrefix}${this.#generators}-`,
      methods: this.module.methods,
    });
  }

  async #unlessCancelled<T>(work: Promise<T>): Promise<T> {
    const ended = work.then(() => true);
    while ((await Promise.race([ended, this.run.nap(10 * POLL_MS)])) !== true) this.run.checkCancelled();
    return work;
  }

  #after(ms: number, step: () => void): () => void {
    if (this.run.signal.aborted) return () => undefined;
    const clear = this.run.clock.after(ms, () => {
      this.#timers.delete(cancel);
      step();
    });
    const cancel = (): void => {
      this.#timers.delete(cancel);
      clear();
    };
    this.#timers.add(cancel);
    return cancel;
  }
}

/** Adds a register's operations to the run's history. A member has as many clients as concurrent calls. */
function recorderOf(run: TestRun): (operation: Operation) => void {
  const clients: { readonly member: string; readonly recorder: Recorder; call: number | null }[] = [];
  const newClient = (member: string): (typeof clients)[number] => {
    const name = `client ${clients.length + 1} at ${member}`;
    const client = { member, recorder: new Recorder(name, run.history, () => performance.now()), call: null };
    clients.push(client);
    return client;
  };
  return ({ member, call, f, args, outcome, result, returnMs }) => {
    const sought = returnMs === null ? null : call;
    const client = clients.find((one) => one.member === member && one.call === sought) ?? newClient(member);
    client.call = returnMs === null ? call : null;
    const { recorder } = client;
    const asked = requestOf({ f, args });
    if (f !== 'get') run.ownKey('custom', asked.key);
    if (returnMs === null) recorder.record('invoke', asked);
    else if (outcome !== 'ok') recorder.fail(asked, outcome);
    else if (f === 'get') recorder.record('ok', asked, { value: result as string | null });
    else recorder.record('ok', asked, f === 'cas' && result === false ? { applied: false } : {});
  };
}

function requestOf({ f, args: [key, ...values] }: Call): RecordedRequest {
  return { f, key, value: f === 'cas' ? values : (values[0] ?? null) } as RecordedRequest;
}
