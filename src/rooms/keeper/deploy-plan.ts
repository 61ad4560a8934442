import { backoffMs } from '../../shared/base/backoff.ts';
import { EarlyChecks } from './early-checks.ts';
import type { DeployWatch, LoadedPage } from './page/deploys.ts';
import type { PageTiming } from './poll-page.ts';
import { causeOf, type KeptState } from './room-state.ts';

export interface DeployPlanDeps extends PageTiming {
  readonly deploys: Pick<DeployWatch, 'findNewCode'>;
}

/** A failed trial is repeated with a backoff, because the deploy may have been only half uploaded. */
const RETRY_MS = { first: 60_000, most: 900_000 };
/** The pause between trials caused by missing or outdated actions. It is long, because reloading may not help. */
const RELOAD_MS = 300_000;
/** The state mentions failed checks once this many have failed in a row. */
const REPORTED_FAILURES = 3;

/**
 * Decides when `tabraft keep` starts a *trial*: it opens a second page of the app, which replaces the page that serves
 * the room if it works. The usual reason is a *deploy*, which shows as code that the app's server has and the serving
 * page lacks. A new link to the room counts as a deploy too.
 */
export class DeployPlan {
  readonly early: EarlyChecks;
  /** The digests of the code that is on the server but not in the serving page. */
  #newCode: readonly string[] = [];
  /** `#newCode` at the end of the last trial. If a fresh page still lacks this code, a further trial would not help. */
  #triedCode: readonly string[] = [];
  /** The room's URL, if the serving page has loaded another. */
  #newLink: string | null = null;
  /** The URL of the last trial. */
  #triedLink: string | null = null;
  #failure: { readonly cause: string; readonly retries: number; readonly retryAt: number } | null = null;
  #failedChecks = { count: 0, cause: '' };
  #checkedAt: number;
  #reloadAt = -Infinity;

  constructor(private readonly deps: DeployPlanDeps) {
    this.early = new EarlyChecks(deps.clock);
    this.#checkedAt = deps.clock.now();
  }

  /**
   * Called after polls of the serving page. Asks the app's server for new code, once in `deployEveryMs` unless an early
   * check is due. It never rejects.
   */
  async check(page: LoadedPage): Promise<void> {
    const { clock, deploys, deployEveryMs } = this.deps;
    if (clock.now() - this.#checkedAt < Math.min(deployEveryMs, this.early.maxGapMs)) return;
    this.early.onCheck();
    try {
      const found = await deploys.findNewCode(page);
      this.#failedChecks.count = 0;
      // Keep the previous result if `found` is null. The code then differs, but only the next check can tell a deploy
      // from a token that changes with each request.
      if (found !== null) this.#setNewCode(found);
    } catch (error) {
      this.#failedChecks = { count: this.#failedChecks.count + 1, cause: causeOf(error) };
    }
    this.#checkedAt = clock.now();
  }

  /** Called after polls of the serving page, with the room's URL if that page has loaded another. */
  setNewLink(url: string | null): void {
    this.#newLink = url;
    if (url === null) this.#triedLink = null;
    if (!this.#isDeployPending) this.#failure = null;
  }

  /** If this is false, any failed deploy was reverted. */
  get #isDeployPending(): boolean {
    return this.#newCode.length > 0 || this.#newLink !== null;
  }

  /** Records a check's result. */
  #setNewCode(found: readonly string[]): void {
    // A shorter list means that a trial succeeded or a deploy was reverted. Forget which code was tried, so that any
    // code that remains or reappears gets a new trial.
    if (found.length < this.#triedCode.length) this.#triedCode = [];
    this.#newCode = found;
  }

  /**
   * A trial is due for untried code, for the retry of a failed deploy, or if the serving page's actions are missing or
   * outdated. Actions are versioned functions of the app. A wrong version can reveal a deploy that the check has missed.
   */
  isTrialDue({ state }: KeptState): boolean {
    const now = this.deps.clock.now();
    if (this.#hasUntriedCode || now >= (this.#failure?.retryAt ?? Infinity)) return true;
    return (state === 'outdated' || state === 'no-actions') && now >= this.#reloadAt;
  }

  get #hasUntriedCode(): boolean {
    if (this.#newLink !== null && this.#newLink !== this.#triedLink) return true;
    return this.#newCode.some((digest) => !this.#triedCode.includes(digest));
  }

  /**
   * Records a trial's result. `cause` is why it has failed, or null. The backoff doubles while the same code keeps
   * failing.
   */
  onTrialEnd(cause: string | null, url: string): void {
    const now = this.deps.clock.now();
    const retries = this.#failure === null || this.#hasUntriedCode ? 0 : this.#failure.retries + 1;
    const retryAt = now + backoffMs(RETRY_MS, retries);
    // A trial without new code was caused by missing or outdated actions. Its failure is not reported as a bad deploy,
    // and `#reloadAt` schedules the retry.
    this.#failure = cause !== null && this.#isDeployPending ? { cause, retries, retryAt } : null;
    this.#triedCode = this.#newCode;
    this.#triedLink = url;
    this.#reloadAt = now + RELOAD_MS;
  }

  /** Adds the deploy status to the serving page's state. That page's own problems take precedence. */
  withDeployState(own: KeptState): KeptState {
    if (this.#failure !== null) {
      const failed = `The new deploy failed, so the old page is still running. ${this.#failure.cause}`;
      if (own.state === 'ready') return { state: 'bad-deploy', message: failed };
      return { state: own.state, message: own.message === null ? failed : `${own.message} ${failed}` };
    }
    if (own.state !== 'ready') return own;
    if (this.#hasUntriedCode) return { state: 'ready', message: 'The app has a new version.' };
    // The state stays `ready`. Otherwise a health check might restart the keeper, which then could not load the app.
    const { count, cause } = this.#failedChecks;
    if (count < REPORTED_FAILURES) return own;
    return { state: 'ready', message: `The deploy check keeps failing: ${cause}` };
  }
}
