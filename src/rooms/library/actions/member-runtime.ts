import {
  BACKED_UP_PREFIX,
  GUEST_RESPONSE_TOPIC,
  GUESTS_WAIT_TOPIC,
  REQUEST_TOPIC,
  RESPONSE_TOPIC,
  TRANSIENT_PREFIX,
  type CallRequest,
  type ClusterError,
  type ExecutorResponse,
  type MemberSeam,
  type Mirror,
  VERSION_KEY,
} from '../addon.ts';
import type { ActionsDiagnosis } from '../index.ts';
import { ActionCaller } from './caller/caller.ts';
import { ActionViews } from './caller/views.ts';
import {
  describeOlderMembers,
  executorOf,
  isExecutor,
  isTimerDue,
  reviewVersion,
  standingOf,
  TICK_MS,
  type AnyActionsOptions,
  type MemberContext,
  timeOf,
} from './context.ts';
import { failed, storedError } from './errors.ts';
import { type ExecutorRecord, versionIn } from './stored-state.ts';
import { TimerIndex } from './timers.ts';
import { ExecutorElection } from './executor/election.ts';
import { Executor } from './executor/executor.ts';
import { NewerGuests } from './executor/newer-guests.ts';
import { TimerFailureReporter } from './executor/timer-failures.ts';
import { ExecutorVacancy } from './executor/vacancy.ts';

/** How long a `guests-wait` message stays valid. A member repeats it each second while its guests wait. */
const GUESTS_WAIT_MS = 2500;
/** A member watches all of the add-on's reserved keys, because it may become the executor at any time. */
const FIXED_SCOPES = [{ prefix: BACKED_UP_PREFIX }];

/** The action runtime of one member's opening. It connects the components to the mirror, other pages and the clock. */
export class MemberRuntime implements MemberContext {
  readonly mirror: Mirror;
  readonly timers = new TimerIndex(() => this.options.version);
  readonly caller: ActionCaller;
  readonly views: ActionViews;
  readonly #executor = new Executor(this);
  readonly #election: ExecutorElection;
  readonly #failures = new TimerFailureReporter(this);
  readonly #vacancy = new ExecutorVacancy(this);
  readonly #newerGuests: NewerGuests;
  readonly #stopListening: () => void;
  /** The executor's page id, or null if this tab knows of no executor. */
  #executorPage: string | null = null;
  #guestsWaitUntil = -Infinity;
  #cancelTick: () => void;

  constructor(
    readonly cluster: MemberContext['cluster'],
    readonly seam: MemberSeam,
    public options: AnyActionsOptions,
  ) {
    this.views = new ActionViews(this, () => this.caller.pending.values(), FIXED_SCOPES);
    this.caller = new ActionCaller(this, (change) => this.views.refresh(change));
    this.#election = new ExecutorElection(this, (error) => this.caller.fail(error.code, error.message));
    this.#newerGuests = new NewerGuests(this);
    this.#cancelTick = seam.clock.after(TICK_MS, () => this.#tick());
    this.#stopListening = seam.onStatus(() => {
      this.caller.recentRevision.renew();
      this.#election.review();
    });
    this.mirror = seam.mirror(
      { prefix: TRANSIENT_PREFIX, also: FIXED_SCOPES, standing: 'early', listsKeys: true },
      {
        onMessage: (hasChanged) => this.#onMirror(hasChanged),
        onEnd: (error) => this.#end(error),
        table: this.timers,
      },
    );
    this.#listenToPages();
    seam.onDiagnose(() => diagnoseActions(this));
  }

  #listenToPages(): void {
    const { seam } = this;
    seam.routeGuestCalls(() => (this.#vacancy.health === 'no-executor' ? seam.page() : this.#executorPage));
    seam.onGreeted((page) => {
      this.#vacancy.reset();
      if (page === this.#executorPage) this.caller.resend();
    });
    seam.listen(REQUEST_TOPIC, (request: CallRequest, page) => this.#onRequest(request, page));
    seam.listen(GUESTS_WAIT_TOPIC, () => {
      this.#guestsWaitUntil = seam.clock.now() + GUESTS_WAIT_MS;
    });
    seam.listen(RESPONSE_TOPIC, (response: ExecutorResponse, page) => {
      if (page === this.#executorPage) this.#election.resetSilence();
      this.caller.onResponse(response);
    });
  }

  /**
   * Passes a request to this tab's `Executor`, but rejects a guest's request if all open members are outdated. This
   * rejection is the only way to tell a guest whose member has not called `withActions`.
   */
  #onRequest(request: CallRequest, page: string): void {
    this.#newerGuests.onRequest(request);
    if (this.#vacancy.health !== 'no-executor' || request.grant === undefined) {
      this.#executor.onRequest(request, page);
      return;
    }
    this.seam.send(page, GUEST_RESPONSE_TOPIC, {
      opening: request.opening,
      error: storedError(failed('older-tabs', describeOlderMembers(this))),
    } satisfies ExecutorResponse);
  }

  /**
   * Handles a mirror message. The returned promise resolves once the views show the change. Messages without a change
   * matter too, because the executor requests them to wake up for due timers.
   */
  #onMirror(hasChanged: boolean): Promise<void> | undefined {
    // While the node is still waiting for a quorum (`early`), update only the version and the views. The replica's
    // executor record and timer failures may be long outdated.
    if (this.mirror.standing === 'early') {
      reviewVersion(this);
      return this.views.refresh('mirror-changed');
    }
    this.views.confirmation.review();
    const shown = hasChanged ? this.#onMirrorChange() : undefined;
    this.#executor.review();
    return shown;
  }

  #onMirrorChange(): Promise<void> {
    const shown = this.views.refresh('mirror-changed');
    const executor = executorOf(this);
    if ((executor?.page ?? null) !== this.#executorPage) this.#onNewExecutor(executor);
    this.caller.review();
    this.#election.review();
    this.#failures.review();
    this.#vacancy.report();
    return shown;
  }

  #onNewExecutor(executor: ExecutorRecord | null): void {
    this.#executorPage = executor?.page ?? null;
    this.#election.resetSilence();
    this.#vacancy.reset();
    this.#executor.onNewExecutor(executor);
  }

  /**
   * Runs the periodic checks. The executor is polled only while this tab waits for it, so idle rooms have no traffic.
   */
  #tick(): void {
    const { caller } = this;
    const election = this.#election;
    const isWaiting = this.#isWaitingForExecutor;
    this.#cancelTick = this.seam.clock.after(TICK_MS, () => this.#tick());
    this.views.confirmation.retry();
    // Count the executor's silence only after a read has returned. Before that, the round-trip time may be unknown.
    const mayJudge = this.cluster.status.hasQuorum && caller.recentRevision.value !== null;
    election.onTick(isWaiting && mayJudge);
    caller.recentRevision.renew();
    if (isWaiting) caller.ask();
    if (this.#executorPage !== null && isExecutor(this)) election.collectReceipts(this.#executorPage);
    election.review();
    this.#executor.tick();
    this.#vacancy.tick();
    this.#newerGuests.tick();
  }

  get #isWaitingForExecutor(): boolean {
    if (standingOf(this) === 'outdated') return false;
    const doGuestsWait = this.seam.clock.now() < this.#guestsWaitUntil;
    const doesTimerWait = this.mirror.standing !== 'early' && isTimerDue(this);
    return this.caller.pending.size > 0 || doGuestsWait || doesTimerWait;
  }

  #end(error: ClusterError | null): void {
    this.#cancelTick();
    this.#stopListening();
    this.caller.end(error);
    this.views.end(error);
  }
}

/** Builds the `actions` part of `diagnose()`. It omits timer ids and arguments, because they are the app's data. */
function diagnoseActions(context: MemberContext): ActionsDiagnosis {
  const { seam, mirror, options } = context;
  const version = mirror.items.get(VERSION_KEY);
  const executor = executorOf(context);
  const timers = context.timers.inOrder;
  const now = timeOf(context);
  return {
    version: options.version,
    highestVersion: version === undefined ? null : versionIn(version),
    executor: executor && {
      peer: executor.page,
      name: seam.nameOf(executor.page),
      isReachable: executor.page === seam.page() || seam.isReachable(executor.page),
    },
    timers: {
      count: timers.length,
      due: timers.filter(({ at }) => at <= now).length,
      firstAt: timers[0]?.at ?? null,
    },
  };
}
