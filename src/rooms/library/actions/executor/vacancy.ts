import type { ActionsHealth } from '../../addon.ts';
import { executorOf, reviewVersion, standingOf, TICK_MS, type MemberContext } from '../context.ts';

/** The time allowed for an up-to-date member to start a takeover when asked, excluding the time to commit it. */
const TAKEOVER_MS = 3 * TICK_MS;

/**
 * Lets an outdated tab detect that no open member can execute actions. Members do not announce their versions, so it
 * asks them to replace the missing executor, and waits to see whether one does.
 */
export class ExecutorVacancy {
  /** The number of consecutive ticks in which this tab has asked for an executor without success. */
  #ticks = 0;

  constructor(private readonly context: MemberContext) {}

  get health(): ActionsHealth {
    if (standingOf(this.context) !== 'outdated') return 'current';
    const isOverdue = this.#ticks * TICK_MS >= TAKEOVER_MS + this.context.seam.patienceMs();
    return isOverdue ? 'no-executor' : 'outdated';
  }

  tick(): void {
    const { seam, cluster } = this.context;
    const executor = executorOf(this.context);
    const isMissing = executor === null || !seam.isReachable(executor.page);
    const mustAsk = isMissing && cluster.status.hasQuorum && standingOf(this.context) === 'outdated';
    this.#ticks = mustAsk ? this.#ticks + 1 : 0;
    if (mustAsk) seam.askForExecutor();
    this.report();
  }

  /**
   * Restarts the wait for an executor. Call this when the executor changes, or a page that could take over connects.
   */
  reset(): void {
    this.#ticks = 0;
    this.report();
  }

  report(): void {
    reviewVersion(this.context);
    this.context.seam.setHealth(this.health);
  }
}
