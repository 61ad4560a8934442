import { withActions, type ActionScope } from '../../../src/rooms/library/actions/index.ts';
import { SEAM, type MemberSeam } from '../../../src/rooms/library/addon.ts';
import { ClusterError, type Cluster } from '../../../src/rooms/library/index.ts';
import { drawOne } from '../../../src/core/common/random.ts';
import type { App } from '../../../src/sim/workload/app.ts';
import { causesOfAction } from '../workload/error-causes.ts';
import type { Ledger, Run } from './ledger.ts';
import {
  COUNTER,
  decide,
  FAILING_TIMER,
  NOTES,
  readIn,
  REJECTED,
  RULED,
  SEATS,
  type RuleCall,
} from './rules.ts';
import { TimerErrors } from './timer-errors.ts';
import { browseViews } from './view-client.ts';

const TIMEOUT_MS = 15_000;
/** With this timeout, many calls end as `unknown` while an executor still has them. */
const SHORT_TIMEOUT_MS = 1200;

/** The state shared by all tabs of one app. */
export interface Deploy {
  readonly ledger: Ledger;
  /** The version that a tab gets when it opens the cluster. */
  version: number;
}

interface Answer {
  readonly result: string;
  readonly isRejected: boolean;
}

interface Call {
  readonly deed: RuleCall;
  readonly isAction: boolean;
  /** The ledger's positions at the start of the call, and at its end. */
  readonly from: number;
  to: number;
  /** The call's result or error, or null while it is pending. */
  end: Answer | Pick<ClusterError, 'outcome'> | null;
}

/** Calls the rules as actions and as transactions, and writes their keys directly. It checks each call with the ledger. */
export class ActionClient {
  readonly version: number;
  readonly #calls: Call[] = [];
  /** This tab's increments in call order. Each has the value that its function last returned. */
  readonly #updates: { value?: string }[] = [];
  readonly #pages = new Set<string>();
  readonly #timeoutMs: number;
  readonly #timerErrors: TimerErrors;
  readonly #actions;

  constructor(
    private readonly app: App<Cluster>,
    private readonly deploy: Deploy,
  ) {
    const { cluster, referee } = app;
    const seam = Reflect.get(cluster, SEAM) as MemberSeam;
    const notePage = (): void => {
      const page = seam.page();
      if (page !== null) this.#pages.add(page);
    };
    notePage();
    seam.onStatus(notePage);
    this.version = deploy.version;
    this.#timeoutMs = app.chance(0.2) ? SHORT_TIMEOUT_MS : TIMEOUT_MS;
    this.#timerErrors = new TimerErrors(app, deploy.ledger);
    this.#actions = withActions(cluster, {
      version: this.version,
      timeoutMs: this.#timeoutMs,
      // Use a long deadline. Otherwise freezing a page could time out a timer's action, which `TimerErrors` rejects.
      deadlineMs: 600_000,
      actions: {
        act: (tx: ActionScope<string>, deed: RuleCall, _ballast?: string) => this.#execute(tx, deed),
      },
      onTimerError: (error, { timer }) => this.#timerErrors.onError(error, timer),
    });
    this.#watchNotes();
    void browseViews(app, this.#actions, () => (app.chance(0.5) ? SEATS : RULED));
    referee.finalChecks.push(() => this.#checkCalls());
    // Some clients call rarely or await each call, because only then can their receipts expire.
    const awaits = app.chance(0.6);
    app.keepCalling([1, app.chance(0.2) ? 25_000 : 3000], () => {
      if (awaits && this.#pendingActions > 0) return;
      for (let left = referee.time.draw([1, 4]); left > 0; left -= 1) void this.#callAny();
    });
  }

  get #pendingActions(): number {
    return this.#calls.filter(({ isAction, end }) => isAction && end === null).length;
  }

  get #notes(): string {
    return NOTES + this.app.name;
  }

  count(): Promise<void> {
    return this.#call({ id: this.app.uniqueName(), kind: 'count' }, true);
  }

  async #callAny(): Promise<unknown> {
    const { app } = this;
    const { cluster } = app;
    if (app.chance(0.85)) {
      const deed = this.#drawDeed();
      return this.#call(deed, deed.kind === 'arm' || deed.kind === 'note' || app.chance(0.9));
    }
    if (app.chance(0.5)) return app.call('seat', cluster.put(SEATS + app.uniqueName(), 'taken'));
    if (app.chance(0.3)) return app.call('clear', cluster.delete({ prefix: SEATS }));
    if (app.chance(0.5)) return app.call('reset', cluster.put(COUNTER, '0'));
    return this.#update();
  }

  #drawDeed(): RuleCall {
    const { app } = this;
    const { time } = app.referee;
    const id = app.uniqueName();
    const from = time.draw([0, 2]);
    const deeds: RuleCall[] = [
      { id, kind: 'count' },
      { id, kind: app.chance(0.5) ? 'count' : 'audit' },
      { id, kind: 'transfer', from, to: (from + time.draw([1, 2])) % 3, amount: time.draw([1, 4]) },
      app.chance(0.6) ? { id, kind: 'save' } : { id, kind: 'fill', cells: time.draw([2, 24]) },
      { id, kind: 'sit' },
      { id, kind: 'stand', reverse: app.chance(0.5) },
      { id, kind: 'note', list: this.#notes },
      {
        id,
        kind: 'arm',
        timer: app.chance(0.2) ? FAILING_TIMER : `t${from}`,
        delayMs: app.chance(0.2) ? null : time.draw([0, 6000]),
      },
    ];
    return drawOne(time.random, deeds) ?? { id, kind: 'count' };
  }

  async #update(): Promise<void> {
    const { app } = this;
    const { cluster, referee } = app;
    const from = referee.oracle.latest.revision;
    const call: { value?: string } = {};
    const index = this.#updates.push(call) - 1;
    const increment = (count = '0'): string => (call.value = String(Number(count) + 1));
    const update = cluster.update(COUNTER, increment, { timeoutMs: TIMEOUT_MS });
    const updated = await app.call('update', update, TIMEOUT_MS);
    if (updated instanceof ClusterError) return;
    const { revision, value } = updated;
    const [change] = referee.oracle.between(COUNTER, revision, revision);
    // Queued updates share a commit. Each step of the counter must then come from one of them, in call order.
    const previous = Number(change?.previous);
    const steps = Array.from({ length: Number(change?.value) - previous }, (_, at) =>
      String(previous + at + 1),
    );
    const first = index - steps.indexOf(String(value));
    const isNext =
      revision > from &&
      first <= index &&
      steps.every((step, at) => this.#updates[first + at]?.value === step);
    referee.check(
      isNext,
      'linearizable',
      `an update returned ${value}, but the log has ${JSON.stringify(change)}`,
    );
  }

  async #execute(tx: ActionScope<string>, deed: RuleCall): Promise<string> {
    if (deed.kind === 'arm') {
      const { id, timer, delayMs } = deed;
      if (delayMs === null) tx.cancel(timer);
      else tx.schedule(timer, { action: 'act', args: [{ id, kind: 'ring', timer }], at: tx.now + delayMs });
    }
    // For a timer, use the earlier of the two clocks that an action can read, because it must be due by both.
    const now = deed.kind === 'ring' ? Math.min(tx.now, this.app.cluster.now()) : tx.now;
    const executor = { pages: this.#pages, version: this.version, now, arrivedAt: tx.arrivedAt };
    return this.#perform(tx, deed, executor, tx.isPrediction);
  }

  async #perform(
    tx: Pick<ActionScope<string>, 'get' | 'entries' | 'put' | 'delete'>,
    deed: RuleCall,
    executor: Run['executor'],
    isPrediction = false,
  ): Promise<string> {
    const { app } = this;
    const entries = await readIn(tx, deed);
    const { result, writes, isRejected } = decide(
      deed,
      entries.map(({ key, value }) => [key, value]),
    );
    const numbered = deed.kind === 'save' ? entries.map((entry) => ({ ...entry })) : [];
    // Sometimes pause, so that other writes and faults happen between the reads and the commit.
    if (!isPrediction && app.chance(0.1)) await app.pause([1, 200]);
    for (const [key, value] of Object.entries(writes))
      if (value === null) tx.delete(key);
      else tx.put(key, value);
    if (!isPrediction) tx.put(this.deploy.ledger.add({ deed, result, numbered, executor }), 'yes');
    if (isRejected) throw Object.assign(new Error(result), { code: REJECTED });
    return result;
  }

  async #call(deed: RuleCall, isAction: boolean): Promise<void> {
    const { app, deploy } = this;
    const call: Call = { deed, isAction, from: deploy.ledger.position, to: Infinity, end: null };
    const timeoutMs = isAction ? this.#timeoutMs : TIMEOUT_MS;
    const pending = this.#pendingActions;
    this.#calls.push(call);
    if (isAction) app.referee.onTransition('action-call', app.page);
    const running = isAction
      ? this.#actions.run('act', deed, app.ballast())
      : app.cluster.runTransaction((tx) => this.#perform(tx, deed, null), { timeoutMs });
    const ending = running.then(
      (result) => ({ result, isRejected: false }),
      (error: unknown) => {
        const { code, message } = error as { code?: string; message: string };
        if (code === REJECTED) return { result: message, isRejected: true };
        if (code === 'invalid' && this.#mayBeTooLarge(deed)) return error as ClusterError;
        if (code !== 'outdated' || this.version === deploy.version) throw error;
        app.referee.note('action outdated');
        return error as ClusterError;
      },
    );
    call.end = await app.call(
      `${isAction ? 'action' : 'transaction'} ${deed.kind} ${deed.id}`,
      ending,
      timeoutMs,
      isAction ? causesOfAction(app, pending) : {},
    );
    call.to = deploy.ledger.position;
    if (isAction) app.referee.note(`action ${describe(call.end)}`);
  }

  /**
   * Whether the call may exceed the limit on instructions per commit. Each cell needs a condition and a write, and the
   * receipt and journal key need a few more.
   */
  #mayBeTooLarge(deed: RuleCall): boolean {
    const { commitInstructions = Infinity } = this.app.referee.limits;
    return deed.kind === 'fill' && 2 * deed.cells + 8 > commitInstructions;
  }

  /**
   * Checks that the calls took effect in call order, by assigning each its earliest possible position in the ledger. If
   * this greedy assignment fails, no other can succeed.
   */
  #checkCalls(): void {
    const { referee } = this.app;
    const { ledger } = this.deploy;
    let reached = 0;
    for (const call of this.#calls) {
      const { deed, end, isAction } = call;
      const effect = ledger.effects.get(deed.id);
      const what = `${deed.kind} ${deed.id} returned ${JSON.stringify(end)}, but the log has ${JSON.stringify(effect)}`;
      let positions = effect === undefined ? [] : [effect.position - 1];
      if (end !== null && ('outcome' in end ? end.outcome === 'failed' : end.isRejected))
        referee.check(effect === undefined, 'outcome', what);
      if (end !== null && 'result' in end) {
        if (end.isRejected) positions = this.#rejectingPositions(call, end.result);
        const isTrue = end.isRejected || (effect?.result === end.result && effect.position <= call.to);
        referee.check(isTrue && positions.some((position) => position >= call.from), 'linearizable', what);
      }
      if (!isAction || positions.length === 0) continue;
      const found = positions.find((position) => position >= reached);
      referee.check(found !== undefined, 'order', `${what}, but an earlier action is at ${reached}`);
      reached = (found ?? reached) + Number(effect !== undefined);
    }
  }

  /**
   * Returns the ledger positions during the call at which the model rejects it with the same result. A rejected call
   * writes nothing, so the log does not show its position.
   */
  #rejectingPositions({ deed, from, to }: Call, result: string): number[] {
    return Array.from({ length: to - from + 1 }, (_, at) => from + at).filter((position) => {
      const decision = this.deploy.ledger.decideAt(position, deed);
      return decision.isRejected === true && decision.result === result;
    });
  }

  /** Checks that a note disappears from the view only if its call fails. Only this tab writes to its list of notes. */
  #watchNotes(): void {
    const { app } = this;
    const { referee } = app;
    const view = this.#actions.live({ key: this.#notes });
    const dropped = new Set<string>();
    let before: string[] = [];
    view.subscribe(({ entries: [entry], pending, loaded }) => {
      if (loaded) this.#timerErrors.onLoaded();
      const shown = entry?.value.trimEnd().split(' ') ?? [];
      if (pending) referee.note('action predicted');
      referee.check(new Set(shown).size === shown.length, 'predicted', `${app.name} sees ${shown.join()}`);
      for (const id of before) if (!shown.includes(id)) dropped.add(id);
      before = shown;
    });
    referee.finalChecks.push(() => {
      for (const { deed, end } of this.#calls)
        if (dropped.has(deed.id) && end !== null)
          referee.check(
            'outcome' in end,
            'predicted',
            `${deed.id} was dropped from the view although it succeeded`,
          );
      const { entries, pending, error } = view.getSnapshot();
      if (!app.isOpen || error !== null) return;
      const stored = referee.oracle.latest.values.get(this.#notes);
      const detail = `${app.name} ends with "${entries[0]?.value}", not "${stored}"`;
      referee.check(!pending && entries[0]?.value === stored, 'predicted', detail);
    });
  }
}

function describe(end: NonNullable<Call['end']>): string {
  if ('outcome' in end) return end.outcome;
  return end.isRejected ? REJECTED : 'done';
}
