import type { Clock } from '../../shared/base/clock.ts';
import type { OpenRoom } from './page/page-agent.ts';

/**
 * The minimum interval between rounds of early checks. They are rate-limited because any guest can claim a newer
 * version.
 */
const ROUND_MS = 15_000;
/** A round has two checks, because new code counts as a deploy only if two consecutive checks find it. */
const CHECKS_PER_ROUND = 2;
const CHECK_GAP_MS = 2000;
/** The poll timeout during a round. It is short because checks and trials can start only between polls. */
const POLL_MS = 500;

/**
 * Schedules extra deploy checks when a client has a higher version of the actions than the keeper's page. A newer guest
 * can run no action until the keeper has loaded the deploy.
 */
export class EarlyChecks {
  #seen = { newerRequests: 0, highestVersion: 0 };
  #isRequested = false;
  #roundEndsAt = -Infinity;
  #checksLeft = 0;

  constructor(private readonly clock: Pick<Clock, 'now'>) {}

  /** The longest time between two checks. */
  get maxGapMs(): number {
    return this.#checksLeft > 0 ? CHECK_GAP_MS : Infinity;
  }

  get maxPollMs(): number {
    return this.#isRequested || this.clock.now() < this.#roundEndsAt ? POLL_MS : Infinity;
  }

  /**
   * Starts a round of checks if a newer guest has sent a request, or a newer member has raised the room's actions
   * version. If a round is in progress, another is queued.
   */
  onPoll({ newerRequests, diagnosis: { actions } }: OpenRoom): void {
    const highestVersion = actions?.highestVersion ?? 0;
    const hasNewerMember = highestVersion > Math.max(this.#seen.highestVersion, actions?.version ?? 0);
    if (hasNewerMember || newerRequests > this.#seen.newerRequests) this.#isRequested = true;
    this.#seen = { newerRequests, highestVersion };
    if (!this.#isRequested || this.clock.now() < this.#roundEndsAt) return;
    this.#isRequested = false;
    this.#roundEndsAt = this.clock.now() + ROUND_MS;
    this.#checksLeft = CHECKS_PER_ROUND;
  }

  onCheck(): void {
    this.#checksLeft -= 1;
  }
}
