import type { Write } from '../../addon.ts';
import { executorOf, TICK_MS, timeOf, type MemberContext } from '../common/context.ts';
import { TRIALS_KEY, trialsIn, writeOf } from '../common/stored-state.ts';

/**
 * Several trials can be open, because tabs may order simultaneous timers differently. The trial of a cancelled timer
 * never ends, so their number is capped.
 */
const MAX_OPEN_TRIALS = 16;

/**
 * `trusted`: as far as this tab knows, no previous executor started the timer. `suspect`: one may have, so the timer
 * needs a trial. `on-trial`: this tab has recorded that it is running the timer. `guilty`: a previous executor recorded
 * a trial and never finished it.
 */
export type TimerStanding = 'trusted' | 'suspect' | 'on-trial' | 'guilty';

/**
 * Identifies a timer that blocks its executors (docs/decisions/actions.md). A blocked page cannot report what it is
 * running, so the next executor gives each leftover timer a trial: it commits the timer's name, and then runs that
 * timer in isolation.
 */
export class TimerSuspects {
  /** The timers up to this cluster time were due under a former executor. */
  #upTo = 0;
  /** The timers up to this cluster time were due under the current executor. */
  #dueUnderExecutor = 0;
  /** Trials are slow and block all calls, so each executor runs at most `limits.batchActions` of them. */
  #trialsLeft = 0;
  #ownTrial: string | null = null;
  #hintedUpTo = 0;

  constructor(private readonly context: MemberContext) {}

  /** Call this each tick, and after each message of the mirror. */
  watch(): void {
    const executor = executorOf(this.context);
    if (executor === null) return;
    // Add one tick, because a reachable executor may start a timer before the next check.
    const seenUpTo = this.context.seam.isReachable(executor.page) ? timeOf(this.context) + TICK_MS : 0;
    this.#dueUnderExecutor = Math.max(this.#dueUnderExecutor, executor.since ?? 0, seenUpTo);
  }

  /** Call this before the `watch` that sees the new executor. */
  onNewExecutor(): void {
    const { seam } = this.context;
    const takenOverAt = executorOf(this.context)?.since ?? 0;
    this.#upTo = Math.max(Math.min(this.#dueUnderExecutor, takenOverAt), seam.timersBegunUpTo());
    this.#trialsLeft = seam.limits.batchActions;
  }

  standingOf(runId: string, at: number): TimerStanding {
    const name = this.#nameOf(runId);
    if (this.#trials.includes(name)) return name === this.#ownTrial ? 'on-trial' : 'guilty';
    return at <= this.#upTo && this.#trialsLeft > 0 ? 'suspect' : 'trusted';
  }

  /** The timer may run once the write is committed. */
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

  /** The open trials. The mirror is current for this key, because no batch runs while a write to it is in flight. */
  get #trials(): readonly string[] {
    return trialsIn(this.context.mirror.items.get(TRIALS_KEY));
  }

  /** A deploy may have fixed the action, so each version has its own trial. */
  #nameOf(runId: string): string {
    return `${runId} ${this.context.options.version}`;
  }
}
