import { sleep, type Clock } from '../../shared/base/clock.ts';
import type { AppHandle } from '../member/app-handle.ts';
import type { LongWaits } from '../../tab/data/calls/long-waits.ts';
import type { PageEvent } from '../../tab/supervisor/platform.ts';
import type { Supervisor } from '../../tab/supervisor/supervisor.ts';

/** A page is unloaded or frozen within this time after the browser's event. */
const DEPARTURE_MS = 3000;
/** A page that is about to be suspended gives its calls in flight this long. */
const LAST_CALLS_MS = 500;
const POLL_MS = 20;

interface PageLifeDeps {
  readonly clock: Clock;
  readonly supervisor: Supervisor<AppHandle>;
  readonly waits: LongWaits;
  /** Ends all runs of this page within the current task. */
  depart(): void;
  readonly onError: (error: unknown) => void;
}

/**
 * Ends a page's nodes before the browser unloads, freezes or suspends the page, and restarts its own node afterwards. A
 * frozen worker would keep its member's Web Lock, so no other tab could run that member (docs/decisions/voters.md).
 *
 * A *run* is one life of a node. A run *departs* by telling the other tabs that it ends, and ending its worker at once.
 */
export class PageLife {
  /** The last run that has ended because the page was hidden. */
  pausedRun: AppHandle | null = null;
  /**
   * `pausing`: the page may be suspended at any moment, and finishes its calls. `paused`: it runs no node until it is
   * visible.
   */
  #state: 'active' | 'pausing' | 'paused' = 'active';
  #cancelDeadline: (() => void) | null = null;
  /**
   * The node is restarting after the page's return. One return fires several events, which must cause only one restart.
   */
  #isRestarting = false;

  constructor(private readonly deps: PageLifeDeps) {}

  /**
   * Handles the browser's events. `departing`: the page is about to be unloaded or frozen. `suspending`: it is hidden,
   * and its browser (on iOS) will stop it without another event. `resumed`: it is no longer frozen, but may still be
   * hidden, so a pause continues. `restored`: it has returned from the back/forward cache with closed connections, so
   * it always needs a new run. After `visible` and `resumed`, only a run that has departed is replaced.
   */
  onEvent(event: PageEvent): void {
    const { clock, supervisor, onError } = this.deps;
    if (event === 'visible' || event === 'restored') this.#state = 'active';
    if (event === 'suspending') {
      this.#finishCallsAndPause().catch(onError);
    } else if (event === 'departing') {
      this.deps.depart();
      // If this timer fires, the page is still running and needs its node back.
      clock.after(DEPARTURE_MS, () => this.onEvent('resumed'));
    } else if (event === 'restored' || supervisor.run?.hasDeparted === true) {
      this.#restartNode();
    }
  }

  /** Call this after each change of the member, because a new run may begin while the page is paused. */
  onChange(): void {
    if (this.#state === 'paused') this.deps.clock.soon(() => this.#departIfPaused());
  }

  /** Pauses once no call is in flight, or after `LAST_CALLS_MS`. Apps often save at the moment when they are hidden. */
  async #finishCallsAndPause(): Promise<void> {
    const { clock, supervisor, waits } = this.deps;
    if (this.#state === 'active') this.#state = 'pausing';
    this.#cancelDeadline?.();
    this.#cancelDeadline = clock.after(LAST_CALLS_MS, () => this.#pause());
    // This round trip to the worker is only a delay, so that the app's `visibilitychange` listeners can start their
    // writes first. A hidden page's timer would be late.
    await supervisor.run?.refresh();
    while (this.#state === 'pausing' && !waits.isIdle) await sleep(clock, POLL_MS);
    this.#pause();
  }

  /** Does nothing if the page has become visible again meanwhile. */
  #pause(): void {
    if (this.#state === 'pausing') this.#state = 'paused';
    this.#departIfPaused();
  }

  /**
   * Ends the runs of a paused page. It does not interrupt a hand-over, a wipe or a move to another cluster: `onChange`
   * tries again afterwards. It may interrupt the restart that this class has begun.
   */
  #departIfPaused(): void {
    const { run, isChanging } = this.deps.supervisor;
    const mayInterrupt = !isChanging || this.#isRestarting;
    if (this.#state !== 'paused' || run?.hasDeparted !== false || !mayInterrupt) return;
    this.pausedRun = run;
    this.deps.depart();
  }

  /** Starts a new run after the page's return, unless the page is pausing or paused. */
  #restartNode(): void {
    if (this.#isRestarting || this.#state !== 'active') return;
    this.#isRestarting = true;
    this.deps.supervisor
      // `false`: the member keeps its data.
      .restart(false)
      .catch(this.deps.onError)
      .finally(() => (this.#isRestarting = false));
  }
}
