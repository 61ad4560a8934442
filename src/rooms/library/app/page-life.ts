import { sleep, type Clock } from '../../../shared/base/clock.ts';
import type { AppHandle } from '../member/app-handle.ts';
import type { LongWaits } from '../../../tab/data/calls/long-waits.ts';
import type { PageEvent } from '../../../tab/supervisor/platform.ts';
import type { Supervisor } from '../../../tab/supervisor/supervisor.ts';

/** How long the browser may take to unload or freeze a page after the `departing` event. */
const DEPARTURE_MS = 3000;
/** How long to wait for in-flight calls before pausing a page that is about to be suspended. */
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
 * Stops a page's nodes before the browser unloads, freezes or suspends the page, and restarts the tab's own node when
 * the page resumes. Otherwise a frozen worker would keep its member's Web Lock, and no other tab could run that member
 * (docs/decisions/membership.md).
 *
 * A node *departs* by sending a goodbye to the other tabs and terminating its worker immediately.
 */
export class PageLife {
  /** The last run that has ended because the page was hidden. */
  pausedRun: AppHandle | null = null;
  /**
   * In `pausing`, the page is finishing its calls, because the browser may suspend it at any moment. In `paused`, the
   * page runs no node until it becomes visible again.
   */
  #state: 'active' | 'pausing' | 'paused' = 'active';
  #cancelDeadline: (() => void) | null = null;
  /**
   * True while the node restarts after the page resumes. Resuming fires several events, and this flag prevents
   * duplicate restarts.
   */
  #isRestarting = false;

  constructor(private readonly deps: PageLifeDeps) {}

  /**
   * Handles a page lifecycle event:
   *
   * - `departing`: the page is about to be unloaded or frozen, so its nodes stop immediately.
   * - `suspending`: the page is hidden, and iOS will suspend it without another event, so it pauses.
   * - `resumed`: the page is no longer frozen. A departed node restarts, unless the page is still paused.
   * - `visible`: any pause ends, and a departed node restarts.
   * - `restored`: the page is back from the back/forward cache with closed connections, so its node always restarts.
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

  /** Stops any node that has started while the page is paused. Call this after each change of the member. */
  onChange(): void {
    if (this.#state === 'paused') this.deps.clock.soon(() => this.#departIfPaused());
  }

  /**
   * Pauses once no call is in flight, or after `LAST_CALLS_MS`. The wait is needed because apps often save their state
   * when the page is hidden.
   */
  async #finishCallsAndPause(): Promise<void> {
    const { clock, supervisor, waits } = this.deps;
    if (this.#state === 'active') this.#state = 'pausing';
    this.#cancelDeadline?.();
    this.#cancelDeadline = clock.after(LAST_CALLS_MS, () => this.#pause());
    // Wait for one round trip to the worker, so that the app's `visibilitychange` listeners can start their writes
    // first. A timer is unsuitable, because browsers throttle timers in hidden pages.
    await supervisor.run?.refresh();
    while (this.#state === 'pausing' && !waits.isIdle) await sleep(clock, POLL_MS);
    this.#pause();
  }

  /** Pauses the page and stops its nodes, unless the page has become visible again. */
  #pause(): void {
    if (this.#state === 'pausing') this.#state = 'paused';
    this.#departIfPaused();
  }

  /**
   * Stops the page's nodes if the page is paused. During a handover, a wipe or a move to another cluster, this does
   * nothing, and `onChange` retries afterwards. Only a restart begun by `#restartNode` may be interrupted.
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
