import type { CallRequest, RequestHeader } from '../../addon.ts';
import { epochOf, isExecutor, type MemberContext } from '../context.ts';
import type { TimerPlace } from '../timers.ts';
import { CallerQueue, type ArrivedCall } from './caller-queue.ts';
import type { TimerGate } from './timer-gate.ts';

/** A queue is dropped after this long without a request. A waiting caller sends one every second. */
const SILENT_MS = 5000;
/**
 * Replaces `SILENT_MS` while this tab is the executor. It is longer so that a call that arrived in time is still
 * executed if its caller falls silent.
 */
const EXECUTOR_SILENT_MS = 30_000;
/** The maximum time by which one caller's calls may delay due timers. */
const MAX_DELAY_MS = 1000;
/** The maximum time for which other work may keep all retries of failed timers waiting. */
const MAX_RETRY_WAIT_MS = 5000;

/** A call that may run now. */
export interface ScheduledCall {
  readonly queue: CallerQueue;
  readonly call: ArrivedCall;
  readonly arrivedAt: number;
}

/**
 * Decides which call runs next. Callers' queues are served round-robin. A due timer runs after the calls that arrived
 * before its due time. A failed timer's retry yields to both.
 */
export class CallSchedule {
  /** The call queues, keyed by opening id. */
  readonly #queues = new Map<string, CallerQueue>();
  /** Contains every queue whose next call has arrived, least recently served first. */
  readonly #turns = new Set<CallerQueue>();
  /**
   * The time for which each caller's calls have delayed due timers, keyed by caller id. The totals are reset when a
   * timer later than `#delayedUpTo` becomes due.
   */
  readonly #delaysMs = new Map<string, number>();
  #delayedUpTo = -Infinity;
  /** When the first run of a postponed call began. */
  readonly #postponedAt = new WeakMap<ArrivedCall, number>();
  /** From this monotonic time on, due retries run before calls and other timers. */
  #retriesGoFirstAt = -Infinity;

  constructor(
    private readonly context: MemberContext,
    private readonly gate: TimerGate,
  ) {}

  get hasCalls(): boolean {
    return this.#waiting().next().done !== true;
  }

  get doRetriesGoFirst(): boolean {
    return this.context.seam.clock.now() >= this.#retriesGoFirstAt;
  }

  /** Records a retry. One that was postponed, such as for its trial, keeps its turn for the next batch. */
  noteRetry(wasPostponed: boolean): void {
    this.#retriesGoFirstAt = wasPostponed ? -Infinity : this.context.seam.clock.now() + MAX_RETRY_WAIT_MS;
  }

  add(request: CallRequest, page: string): CallerQueue {
    const { clock, limits } = this.context.seam;
    const queue = this.#queues.get(request.opening) ?? new CallerQueue(request, page, limits.pendingCalls);
    queue.add(request, page, clock.now());
    this.#queues.set(request.opening, queue);
    this.#turns.add(queue);
    return queue;
  }

  /** Returns the next call to run, or null if no call is waiting or the due `timer` must run first. */
  next(timer: TimerPlace | null, skipped: ReadonlySet<CallerQueue>): ScheduledCall | null {
    if (timer !== null && timer.at > this.#delayedUpTo) {
      this.#delaysMs.clear();
      this.#delayedUpTo = this.context.seam.clusterTime();
    }
    for (const { queue, call } of this.#waiting()) {
      if (skipped.has(queue)) continue;
      call.arrivedAt ??= this.#arrivalOf(call, queue);
      const { arrivedAt } = call;
      const hasTimeLeft = call.isPaid || (this.#delaysMs.get(queue.header.caller) ?? 0) < MAX_DELAY_MS;
      if (timer === null || (arrivedAt < timer.at && hasTimeLeft)) return { queue, call, arrivedAt };
    }
    return null;
  }

  /** Returns the next `limit` waiting queues that satisfy `isWanted`, in the order in which they will be served. */
  upcoming(limit: number, isWanted: (queue: CallerQueue) => boolean): CallerQueue[] {
    const queues: CallerQueue[] = [];
    for (const { queue } of this.#waiting()) {
      if (queues.length === limit) break;
      if (isWanted(queue)) queues.push(queue);
    }
    return queues;
  }

  /**
   * Records that a call was postponed to a later batch while a timer was due. `noteRun` then counts the whole time
   * since `startedAt` against the caller's budget for delaying timers.
   */
  notePostponed({ call }: ScheduledCall, startedAt: number): void {
    if (!this.#postponedAt.has(call)) this.#postponedAt.set(call, startedAt);
  }

  /**
   * Records that a call has run, and moves its queue to the back. `delaysSince` is the call's start time if a timer was
   * due, and null otherwise. That delay counts against the caller's budget only once per call, because retries after a
   * conflict are not the caller's fault.
   */
  noteRun({ queue, call }: ScheduledCall, delaysSince: number | null): void {
    const { caller } = queue.header;
    if (delaysSince !== null && !call.isPaid) {
      const delayMs = this.context.seam.clock.now() - (this.#postponedAt.get(call) ?? delaysSince);
      this.#delaysMs.set(caller, (this.#delaysMs.get(caller) ?? 0) + delayMs);
      call.isPaid = true;
    }
    if (this.#turns.delete(queue)) this.#turns.add(queue);
  }

  /**
   * Requeues all calls after failed batches. The `first` queues get priority, since the executor claimed their keys.
   */
  rewind(first: readonly CallerQueue[]): void {
    const known = new Set(this.#queues.values());
    const order = new Set([...first.filter((queue) => known.has(queue)), ...this.#turns, ...known]);
    this.#turns.clear();
    for (const queue of order) {
      queue.rewind();
      this.#turns.add(queue);
    }
  }

  forgetSilent(): void {
    const limitMs = isExecutor(this.context) ? EXECUTOR_SILENT_MS : SILENT_MS;
    const now = this.context.seam.clock.now();
    for (const [opening, queue] of this.#queues) {
      if (now - queue.heardAt <= limitMs) continue;
      this.#queues.delete(opening);
      this.#turns.delete(queue);
    }
  }

  forgetAll(): void {
    this.#queues.clear();
    this.#turns.clear();
  }

  *#waiting(): Generator<Pick<ScheduledCall, 'queue' | 'call'>, void> {
    for (const queue of this.#turns) {
      const call = queue.next;
      if (call === null) this.#turns.delete(queue);
      else if (this.#isCurrent(queue.header)) yield { queue, call };
    }
  }

  #isCurrent({ version, epoch }: RequestHeader): boolean {
    return (
      version === this.context.options.version && (epoch === undefined || epoch === epochOf(this.context))
    );
  }

  #arrivalOf({ heardAt }: ArrivedCall, { page, header }: CallerQueue): number {
    const { seam } = this.context;
    const time = Math.floor(seam.clusterTime() - (seam.clock.now() - heardAt));
    // A remote call may have waited in this page's task queue, so `TimerGate` may assign it an earlier arrival time.
    // This page's own calls have no such delay.
    const isOwn = page === seam.page() && header.grant === undefined;
    return isOwn ? time : Math.min(time, this.gate.latestArrivalOf(heardAt));
  }
}
