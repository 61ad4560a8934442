import type { Write } from '../../addon.ts';
import { executorOf, TICK_MS, timeOf, type MemberContext } from '../context.ts';
import { TRIALS_KEY, trialsIn, writeOf } from '../stored-state.ts';
import type { TimerPlace } from '../timers.ts';

/**
 * The maximum number of timers listed in `TRIALS_KEY`. There can be several, because executors may order simultaneous
 * timers differently. The limit is needed because a timer that is cancelled while listed is not removed.
 */
const MAX_OPEN_TRIALS = 16;

/**
 * Whether a timer is suspected of blocking executors. See `TimerSuspects` for how trials work.
 *
 * - `trusted`: as far as this tab knows, no previous executor started the timer.
 * - `suspect`: a previous executor may have started it, so it needs a trial.
 * - `on-trial`: this tab has recorded that it is running the timer.
 * - `guilty`: a previous executor recorded a trial and never finished it.
 */
export type TimerStanding = 'trusted' | 'suspect' | 'on-trial' | 'guilty';

/**
 * Identifies a timer that blocks its executors (docs/decisions/actions.md). A blocked page cannot report what it is
 * running, so the next executor gives each timer that was already due a *trial*: it commits the timer's name, runs the
 * timer in isolation, and removes the name. If a later executor still finds the name, the attempt has failed.
 *
 * An executor that loses its quorum during a trial counts as blocked, because its successor cannot tell the difference.
 * Recording every timer would add a commit to each, and counting takeovers could not identify one within a batch.
 */
export class TimerSuspects {
  /** Timers due up to this cluster time are suspects, because a previous executor may have started them. */
  #upTo = 0;
  /**
   * The cluster time up to which the current executor may have started due timers.
   *
   * It advances only while the executor is reachable, so timers that come due in a closed room are not suspects.
   */
  #dueUnderExecutor = 0;
  /**
   * The number of timers that this executor may still run in isolation. It is limited because such trials are slow and
   * delay all calls.
   */
  #trialsLeft = 0;
  #ownTrial: string | null = null;
  #hintedUpTo = 0;

  constructor(private readonly context: MemberContext) {}

  /** Updates `#dueUnderExecutor`. Call this each tick, and after each mirror message. */
  watch(): void {
    const executor = executorOf(this.context);
    if (executor === null) return;
    // Add one tick, because a reachable executor may start a timer before the next check.
    const seenUpTo = this.context.seam.isReachable(executor.page) ? timeOf(this.context) + TICK_MS : 0;
    this.#dueUnderExecutor = Math.max(this.#dueUnderExecutor, executor.since ?? 0, seenUpTo);
  }

  /**
   * Marks the timers that the previous executor may have started as suspects. When the executor changes, call this
   * before the next `watch()`.
   */
  onNewExecutor(): void {
    const { seam } = this.context;
    const takenOverAt = executorOf(this.context)?.since ?? 0;
    this.#upTo = Math.max(Math.min(this.#dueUnderExecutor, takenOverAt), seam.timersBegunUpTo());
    this.#trialsLeft = seam.limits.batchActions;
  }

  standingOf(runId: string, { at, stored }: TimerPlace): TimerStanding {
    const name = this.#nameOf(runId);
    if (this.#trials.includes(name)) return name === this.#ownTrial ? 'on-trial' : 'guilty';
    if (stored.retry?.hasBlocked === true) return 'suspect';
    return at <= this.#upTo && this.#trialsLeft > 0 ? 'suspect' : 'trusted';
  }

  /** Returns the write that records the start of a timer's trial. Commit this write before running the timer. */
  beginTrial(runId: string): Write {
    this.#trialsLeft -= 1;
    const others = this.#trials.filter((name) => name !== this.#ownTrial);
    this.#ownTrial = this.#nameOf(runId);
    return writeOf(TRIALS_KEY, [...others, this.#ownTrial].slice(-MAX_OPEN_TRIALS));
  }

  endTrial(runId: string): Write {
    const others = this.#trials.filter((name) => name !== this.#nameOf(runId));
    return writeOf(TRIALS_KEY, others);
  }

  /**
   * Records in browser storage that a timer is about to run. If it blocks the page while no other member is open, this
   * is the only evidence that it started.
   */
  noteRun(at: number): void {
    if (at <= this.#hintedUpTo) return;
    this.#hintedUpTo = timeOf(this.context);
    this.context.seam.noteTimersBegun(this.#hintedUpTo);
  }

  /**
   * The names of the timers with an unfinished trial. The mirror is never stale here, because no batch runs while a
   * write to `TRIALS_KEY` is in flight.
   */
  get #trials(): readonly string[] {
    return trialsIn(this.context.mirror.items.get(TRIALS_KEY));
  }

  /**
   * Returns a timer's name in `TRIALS_KEY`. It includes the app version, because a deploy may have fixed the action.
   */
  #nameOf(runId: string): string {
    return `${runId} ${this.context.options.version}`;
  }
}
