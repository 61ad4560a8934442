import type { ActionsHealth } from '../../cluster/addon.ts';
import { executorOf, reviewVersion, standingOf, TICK_MS, type MemberContext } from '../common/context.ts';

/** A member with the current version takes over within this time once it hears that somebody waits. Its commit takes longer. */
const TAKEOVER_MS = 3 * TICK_MS;

/**
 * Notices in an outdated tab that no open member can execute. Members do not announce their versions. So this tab asks them
 * to replace a missing executor, and waits whether one does (docs/decisions/actions.md).
 */
export class ExecutorVacancy {
  /** For how many ticks this tab has asked in vain. */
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

  /** A page has taken over, or has arrived and may do so. */
  reset(): void {
    this.#ticks = 0;
    this.report();
  }

  report(): void {
    reviewVersion(this.context);
    this.context.seam.setHealth(this.health);
  }
}
