import { SEAM, type Seam } from '../cluster/extend.ts';
import type { ClusterError } from '../cluster/index.ts';
import { Caller } from './caller/caller.ts';
import { executorOf, isExecutor, valueOf, versionLead, type Context } from './common/context.ts';
import { Election } from './executor/election.ts';
import { restoredError } from './common/errors.ts';
import { dueTimers, Executor } from './executor/executor.ts';
import {
  FAILURES_KEY,
  GUEST_RESPONSE,
  GUESTS_WAIT,
  BACKED_UP_PREFIX,
  TRANSIENT_PREFIX,
  REQUEST,
  RESPONSE,
  type Failure,
  type Request,
  type Response,
} from './common/protocol.ts';
import { Views } from './caller/views.ts';

export const TICK_MS = 1000;
/** A member whose guests wait says so each second. */
const GUESTS_WAIT_MS = 2500;
const FIXED = [{ prefix: BACKED_UP_PREFIX }];

/** The actions of one member's opening. It connects their parts with the mirror, the other pages and the time. */
export class Runtime implements Context {
  readonly seam: Seam<unknown>;
  readonly mirror: Context['mirror'];
  readonly caller: Caller;
  readonly views = new Views(this, () => this.caller.pending.values(), FIXED);
  readonly #executor = new Executor(this, ({ page, opening, grant }, response) =>
    this.seam.topics.deliver(page, grant ? GUEST_RESPONSE : RESPONSE, { ...response, opening }),
  );
  readonly #election = new Election(this, (error) => this.caller.fail(error.code, error.message));
  #executorPage: string | undefined;
  /** The number of the last failure of a timer that this tab has reported, or that came before it. */
  #reported: number | undefined;
  #guestsWaitUntil = -Infinity;
  #cancelTick: () => void;

  constructor(
    readonly cluster: Context['cluster'] & { readonly [SEAM]: Seam<unknown> },
    public options: Context['options'],
  ) {
    const seam = (this.seam = cluster[SEAM]);
    const onStatus = (): void => {
      this.caller.recentRevision.renew();
      this.#election.review();
    };
    this.caller = new Caller(this, (isAdded) => this.views.refresh(isAdded));
    this.#cancelTick = seam.clock.after(TICK_MS, () => this.#tick());
    seam.listeners.add(onStatus);
    this.mirror = seam.mirror(
      { prefix: TRANSIENT_PREFIX, also: FIXED },
      {
        onMessage: (hasChanged) => this.#onMessage(hasChanged),
        onEnd: (error) => {
          this.#cancelTick();
          seam.listeners.delete(onStatus);
          this.caller.fail(error?.code ?? 'closed', error?.message ?? 'This cluster was closed.');
          this.views.end(error);
        },
      },
    );
    seam.topics.greetingListeners.add((page) => {
      if (page === this.#executorPage) this.caller.resend();
    });
    seam.topics.on(REQUEST, (request: Request, page) => this.#executor.onRequest(request, page));
    seam.topics.on(GUESTS_WAIT, () => (this.#guestsWaitUntil = seam.clock.now() + GUESTS_WAIT_MS));
    seam.topics.on(RESPONSE, ({ last, error }: Response, page) => {
      if (page === this.#executorPage) this.#election.silentSeconds = 0;
      if (error) this.caller.fail(error.code as ClusterError['code'], error.message, last);
    });
  }

  #onMessage(hasChanged: boolean): Promise<void> | undefined {
    const shown = hasChanged ? this.views.refresh() : undefined;
    if (hasChanged) {
      const page = executorOf(this)?.page;
      if (page !== this.#executorPage) this.#election.silentSeconds = 0;
      this.#executorPage = page;
      this.caller.review();
      this.#election.review();
      this.#reportFailures();
    }
    this.#executor.review();
    return shown;
  }

  /** Only a tab that waits for the executor asks it, so an idle cluster has no traffic. */
  #tick(): void {
    const hasCalls = this.caller.pending.size > 0 || this.seam.clock.now() < this.#guestsWaitUntil;
    const isWaiting = versionLead(this) >= 0 && (hasCalls || dueTimers(this).length > 0);
    this.#cancelTick = this.seam.clock.after(TICK_MS, () => this.#tick());
    // Until a read has returned, this tab may not have measured how long a response takes.
    const mayJudge = this.cluster.status.hasQuorum && this.caller.recentRevision.value !== null;
    this.#election.silentSeconds = isWaiting && mayJudge ? this.#election.silentSeconds + 1 : 0;
    this.caller.recentRevision.renew();
    if (isWaiting) this.caller.ask();
    if (isExecutor(this)) this.#election.collect(this.#executorPage ?? '');
    this.#election.review();
    this.#executor.review();
  }

  #reportFailures(): void {
    const failures = (valueOf(this.mirror.items.get(FAILURES_KEY)) ?? []) as Failure[];
    const { onTimerError = logFailure } = this.options;
    for (const [number, timer, action, error] of failures)
      if (number > (this.#reported ?? Infinity))
        this.seam.clock.soon(() => onTimerError(restoredError(error), { timer, action }));
    this.#reported = failures.at(-1)?.[0] ?? 0;
  }
}

function logFailure(error: Error, { timer }: { readonly timer: string }): void {
  // eslint-disable-next-line no-console -- the library's log must not contain an app's texts
  console.error(`tabraft: the action of the timer "${timer}" has failed.`, error);
}
