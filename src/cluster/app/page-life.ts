import { sleep, type Clock } from '../../base/clock.ts';
import type { AppHandle } from '../member/app-handle.ts';
import type { LongWaits } from '../status/long-waits.ts';
import type { PageEvent } from '../supervisor/platform.ts';
import type { Supervisor } from '../supervisor/supervisor.ts';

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

/** Frees a page's members before the browser stops the page, and restarts its node afterwards (docs/decisions/0075). */
export class PageLife {
  /** The last run that has ended because the page was hidden. */
  pausedRun: AppHandle | null = null;
  /** `pausing`: the page may be suspended at any moment, and finishes its calls. `paused`: it runs no node until it is visible. */
  #state: 'active' | 'pausing' | 'paused' = 'active';
  #cancelDeadline: (() => void) | null = null;
  /** The node restarts after the page was frozen or cached. One return brings several events. */
  #isRestarting = false;

  constructor(private readonly deps: PageLifeDeps) {}

  onEvent(event: PageEvent): void {
    const { clock, supervisor, onError } = this.deps;
    if (event === 'visible' || event === 'restored') this.#state = 'active';
    if (event === 'suspending') {
      this.#finishCallsAndPause().catch(onError);
    } else if (event === 'departing') {
      this.deps.depart();
      // A page whose timers still run has not gone after all.
      clock.after(DEPARTURE_MS, () => this.onEvent('resumed'));
    } else if (event === 'restored' || supervisor.run?.hasDeparted === true) {
      this.#restartNode();
    }
  }

  /** Call this after each change of the member, because a new run may begin while the page is paused. */
  onChange(): void {
    if (this.#state === 'paused') this.deps.clock.soon(() => this.#departIfPaused());
  }

  async #finishCallsAndPause(): Promise<void> {
    const { clock, supervisor, waits } = this.deps;
    if (this.#state === 'active') this.#state = 'pausing';
    this.#cancelDeadline?.();
    this.#cancelDeadline = clock.after(LAST_CALLS_MS, () => this.#pause());
    // The app's own listeners may still write. A hidden page's timers are late, so this waits for the worker instead.
    await supervisor.run?.refresh();
    while (this.#state === 'pausing' && !waits.isIdle) await sleep(clock, POLL_MS);
    this.#pause();
  }

  #pause(): void {
    if (this.#state === 'pausing') this.#state = 'paused';
    this.#departIfPaused();
  }

  /** A hand-over, a wipe or a move to a successor ends first. */
  #departIfPaused(): void {
    const { run, isChanging } = this.deps.supervisor;
    const mayInterrupt = !isChanging || this.#isRestarting;
    if (this.#state !== 'paused' || run?.hasDeparted !== false || !mayInterrupt) return;
    this.pausedRun = run;
    this.deps.depart();
  }

  #restartNode(): void {
    if (this.#isRestarting || this.#state !== 'active') return;
    this.#isRestarting = true;
    this.deps.supervisor
      .restart(false)
      .catch(this.deps.onError)
      .finally(() => (this.#isRestarting = false));
  }
}
