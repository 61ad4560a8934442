import { EXECUTOR_KEY, sleep } from '../../addon.ts';
import { isExecutor, timeOf, type MemberContext } from '../context.ts';

/** A timer that is overdue by more than this indicates a long task in the page. */
const LONG_TASK_MS = 50;
/** The maximum time for which a due timer waits after a long task, so that queued messages can be decrypted. */
const MAX_PAUSE_MS = 100;
/** If the cluster time advances this much further than the monotonic clock, the device is assumed to have slept. */
const SLEEP_MS = 250;
/** The number of past `Drain` periods to keep. A queued call may need one to determine its arrival time much later. */
const MAX_KEPT_DRAINS = 1024;

/** A period in which the page handles the messages that were queued when it noticed a due timer. */
interface Drain {
  readonly timerAt: number;
  /** The start and end of the period, in monotonic time. While the drain is running, `until` is its deadline. */
  readonly from: number;
  until: number;
}

/**
 * Delays a due timer until the page has handled its queued messages. The page cannot tell
 * when they arrived, so their calls count as arriving before the timer.
 */
export class TimerGate {
  /**
   * The cluster time and monotonic time of the last `look()`, which has dealt with all timers due by then. Null if this
   * page was not the executor or was unsure of the time.
   */
  #lastLook: { readonly time: number; readonly monotonic: number } | null = null;
  /** The recent drains, oldest first. */
  readonly #drains: Drain[] = [];
  /** Timers due at or after this cluster time must wait for the current drain. Null if no drain is running. */
  #heldFrom: number | null = null;
  #pause: { readonly until: number; readonly end: () => void } | null = null;

  constructor(
    private readonly context: MemberContext,
    /** Called when a pause begins, and when a drain ends. */
    private readonly onChange: () => void,
  ) {}

  /** The delay until `look` must be called again. The worker times it, because a hidden page's timers are throttled. */
  get nextLookInMs(): number {
    return (this.#pause?.until ?? Infinity) - this.context.seam.clock.now();
  }

  /**
   * Starts a drain if a timer has become due since the last call. Call this before queuing a request, and whenever the
   * worker wakes the executor.
   */
  look(): void {
    const { context } = this;
    const { seam } = context;
    if (this.nextLookInMs <= 0) this.#pause?.end();
    if (this.#heldFrom !== null) return;

    const last = this.#lastLook;
    const time = timeOf(context);
    const monotonic = seam.clock.exactNow?.() ?? seam.clock.now();
    const isWatching = isExecutor(context) && seam.isSureOfTime();
    this.#lastLook = isWatching ? { time, monotonic } : null;
    if (last === null || !isWatching) return;
    const hasSlept = time - last.time > monotonic - last.monotonic + SLEEP_MS;
    // Look back at most `patienceMs`, so that calls sent during a long freeze are not all treated as on time.
    const timerAt = context.timers.firstAfter(Math.max(last.time, time - seam.patienceMs()));
    if (timerAt !== null && timerAt <= time && !hasSlept) void this.#drain(timerAt);
  }

  /** Whether a timer that is due must still wait. */
  holds(timerAt: number): boolean {
    this.look();
    return this.#heldFrom !== null && timerAt >= this.#heldFrom;
  }

  /** An upper bound, in cluster time, on the arrival of a remote call that was handled at monotonic time `heardAt`. */
  latestArrivalOf(heardAt: number): number {
    const drain = this.#drains.findLast(({ from }) => from <= heardAt);
    return drain !== undefined && heardAt <= drain.until ? Math.ceil(drain.timerAt) - 1 : Infinity;
  }

  async #drain(timerAt: number): Promise<void> {
    const { seam } = this.context;
    const from = seam.clock.now();
    const drain = { timerAt, from, until: from + seam.patienceMs() };
    this.#drains.push(drain);
    if (this.#drains.length > MAX_KEPT_DRAINS) this.#drains.shift();
    this.#heldFrom = timerAt;

    await this.#afterWaitingTasks();
    const lateMs = timeOf(this.context) - timerAt;
    // Give queued messages time to be decrypted. Pause for at most half of the time by which the timer is overdue, so
    // that a series of late timers can still catch up.
    if (lateMs > LONG_TASK_MS) await this.#pauseFor(Math.min(MAX_PAUSE_MS, lateMs / 2));
    // Wait once more, because a relayed message is delivered in a second task after it is decrypted.
    await this.#afterWaitingTasks();

    drain.until = Math.min(drain.until, seam.clock.now());
    this.#heldFrom = null;
    this.onChange();
  }

  /**
   * Resolves after the tasks already queued in the page. It waits for a worker response or, if the worker is slow, for
   * a timer. Both are queued behind those tasks.
   */
  #afterWaitingTasks(): Promise<unknown> {
    const { seam } = this.context;
    const response = seam.read([EXECUTOR_KEY], { consistency: 'local' }).catch(() => undefined);
    return Promise.race([response, sleep(seam.clock, LONG_TASK_MS)]);
  }

  async #pauseFor(pauseMs: number): Promise<void> {
    const { clock } = this.context.seam;
    await new Promise<void>((end) => {
      this.#pause = { until: clock.now() + pauseMs, end };
      clock.after(pauseMs, end);
      this.onChange();
    });
    this.#pause = null;
  }
}
