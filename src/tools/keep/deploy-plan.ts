import type { DeployWatch, LoadedPage } from './page/deploys.ts';
import type { PageTiming } from './poll-page.ts';
import { causeOf, type KeptState } from './room-state.ts';

export interface DeployPlanDeps extends PageTiming {
  readonly deploys: Pick<DeployWatch, 'findNewCode'>;
}

/** A failure may be transient, as when a deploy was only half uploaded. */
const FIRST_RETRY_MS = 60_000;
const MAX_RETRY_MS = 900_000;
/** A new page may not cure missing or outdated actions. */
const RELOAD_MS = 300_000;
const REPORTED_FAILURES = 3;

/** Decides when a room tries a new page beside the one that serves it, and remembers how that has ended. */
export class DeployPlan {
  /** The code that the server has, and the serving page lacks. */
  #newCode: readonly string[] = [];
  /** The new code at the last trial. After a success, another page would lack it too. */
  #triedCode: readonly string[] = [];
  #failure: { readonly cause: string; readonly retryMs: number; readonly retryAt: number } | null = null;
  #failedChecks = { count: 0, cause: '' };
  #checkedAt: number;
  #reloadAt = -Infinity;

  constructor(private readonly deps: DeployPlanDeps) {
    this.#checkedAt = deps.clock.now();
  }

  /** Asks the server, if that is due. It never rejects. */
  async check(page: LoadedPage): Promise<void> {
    const { clock, deploys, deployEveryMs } = this.deps;
    if (clock.now() - this.#checkedAt < deployEveryMs) return;
    try {
      const found = await deploys.findNewCode(page);
      this.#failedChecks.count = 0;
      if (found !== null) this.#setNewCode(found);
    } catch (error) {
      this.#failedChecks = { count: this.#failedChecks.count + 1, cause: causeOf(error) };
    }
    this.#checkedAt = clock.now();
  }

  #setNewCode(found: readonly string[]): void {
    if (found.length === 0) this.#failure = null;
    // What is left after a rollback is another deploy, and the whole one may come again.
    if (found.length < this.#triedCode.length) this.#triedCode = [];
    this.#newCode = found;
  }

  /** `state` is that of the serving page. */
  isTrialDue({ state }: KeptState): boolean {
    const now = this.deps.clock.now();
    if (this.#hasUntriedCode || now >= (this.#failure?.retryAt ?? Infinity)) return true;
    return (state === 'outdated' || state === 'no-actions') && now >= this.#reloadAt;
  }

  get #hasUntriedCode(): boolean {
    return this.#newCode.some((digest) => !this.#triedCode.includes(digest));
  }

  /** `cause`: why the new page has not replaced the old one. Null: it has. */
  onTrialEnd(cause: string | null): void {
    const now = this.deps.clock.now();
    const lastMs = this.#hasUntriedCode ? undefined : this.#failure?.retryMs;
    const retryMs = lastMs === undefined ? FIRST_RETRY_MS : Math.min(2 * lastMs, MAX_RETRY_MS);
    const isDeploy = this.#newCode.length > 0;
    this.#failure = cause !== null && isDeploy ? { cause, retryMs, retryAt: now + retryMs } : null;
    this.#triedCode = this.#newCode;
    this.#reloadAt = now + RELOAD_MS;
  }

  /** Adds what is known of deploys to the state of the serving page. */
  withDeployState(own: KeptState): KeptState {
    if (this.#failure !== null) {
      const failed = `The new deploy has failed, so the old page stays. ${this.#failure.cause}`;
      if (own.state === 'ready') return { state: 'bad-deploy', message: failed };
      return { state: own.state, message: own.message === null ? failed : `${own.message} ${failed}` };
    }
    if (own.state !== 'ready') return own;
    if (this.#hasUntriedCode) return { state: 'ready', message: 'The app has a new version.' };
    // The room works. A restart would not, so the health check must not ask for one.
    const { count, cause } = this.#failedChecks;
    if (count < REPORTED_FAILURES) return own;
    return { state: 'ready', message: `The check for deploys keeps failing: ${cause}` };
  }
}
