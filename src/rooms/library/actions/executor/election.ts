import {
  EXECUTOR_KEY,
  RECEIPTS_PREFIX,
  unchangedIn,
  VERSION_KEY,
  versionMarkerOf,
  type ClusterError,
  type Instruction,
  type ItemView,
} from '../../addon.ts';
import {
  executorOf,
  isTimerDue,
  itemsUnder,
  standingOf,
  TICK_MS,
  timeOf,
  type MemberContext,
} from '../context.ts';
import { isLasting } from '../errors.ts';
import { deletionOf, receiptIn, versionIn, writeOf } from '../stored-state.ts';

const RETRY_MS = 1000;
/**
 * After taking over as executor, a leader waits this long before it takes the role back from a responsive tab. That tab
 * may be unable to reach the leader, so the two would otherwise keep replacing each other.
 */
const REPLACED_MS = 10_000;
const MAX_STALE_CHARS = 256 * 1024;

/**
 * Why a tab takes over. `blocked` means that the executor's node responds but its page does not, possibly because an
 * action is stuck in a loop.
 */
type TakeoverReason = 'blocked' | 'other';

/** Decides when this tab becomes the executor. It takes over by replacing the `ExecutorRecord`. */
export class ExecutorElection {
  /** The number of consecutive ticks in which the executor has not responded. */
  #silentTicks = 0;
  #isTakingOver = false;
  /** After a failed takeover, the next one waits until this time. */
  #retryAt = -Infinity;
  #tookOverAt = -Infinity;

  constructor(
    private readonly context: MemberContext,
    /** Called if the cluster rejects the takeover, which means that no call can be executed. */
    private readonly onRejected: (error: ClusterError) => void,
  ) {}

  /** Takes over as executor if necessary. Call this each tick, and after the status or the mirror changes. */
  review(): void {
    const { seam, cluster, mirror } = this.context;
    const page = seam.page();
    const isMirrorLoaded = mirror.standing !== 'early';
    if (page === null || !isMirrorLoaded || !cluster.status.hasQuorum || !this.#mayTakeOver) return;
    const reason = this.#reasonToTakeOver(page);
    if (reason !== null) void this.#takeOver(page, reason);
  }

  /**
   * Counts the ticks for which the executor is silent. `isAsking` is true if this tab expects a response and can
   * receive it.
   */
  onTick(isAsking: boolean): void {
    this.#silentTicks = isAsking ? this.#silentTicks + 1 : 0;
  }

  /** Call this when the executor responds, or when another page becomes the executor. */
  resetSilence(): void {
    this.#silentTicks = 0;
  }

  /**
   * Deletes stale receipts once they are numerous or large. Only the takeover transaction deletes receipts, so the
   * executor commits one that names its own page again.
   */
  collectReceipts(page: string): void {
    const stale = this.#staleReceipts();
    const chars = stale.reduce((sum, { value }) => sum + value.length, 0);
    const isWorthIt = stale.length === this.context.seam.limits.staleReceipts || chars >= MAX_STALE_CHARS;
    if (this.#mayTakeOver && isWorthIt) void this.#takeOver(page, 'other');
  }

  get #mayTakeOver(): boolean {
    return !this.#isTakingOver && this.context.seam.clock.now() >= this.#retryAt;
  }

  /** Returns the reason for this tab to become the executor, or null if it should not take over. */
  #reasonToTakeOver(ownPage: string): TakeoverReason | null {
    const { seam, cluster } = this.context;
    const executor = executorOf(this.context);
    const standing = standingOf(this.context);
    if (standing === 'outdated') return null;
    if (executor === null || standing === 'newer') return 'other';
    if (executor.page === ownPage) return null;

    // The leader is preferred, because its commits take one round trip less.
    const isLeader = cluster.status.role === 'leader';
    if (!seam.isReachable(executor.page)) return isLeader || this.#silentTicks > 1 ? 'other' : null;
    if (this.#silentTicks * TICK_MS > seam.patienceMs()) return 'blocked';
    // Do not take over while a timer may be running, or the timer would be suspected of blocking the executor.
    if (isTimerDue(this.context)) return null;
    return isLeader && seam.clock.now() > this.#tookOverAt + REPLACED_MS ? 'other' : null;
  }

  #staleReceipts(): ItemView[] {
    const { receiptAgeMs, staleReceipts } = this.context.seam.limits;
    const staleBefore = timeOf(this.context) - receiptAgeMs;
    return itemsUnder(this.context, RECEIPTS_PREFIX)
      .filter((item) => receiptIn(item).at < staleBefore)
      .slice(0, staleReceipts);
  }

  async #takeOver(page: string, reason: TakeoverReason): Promise<void> {
    const { seam } = this.context;
    const instructions = this.#instructionsOf(page, reason);
    this.#isTakingOver = true;
    try {
      const { applied } = await seam.commit(instructions, 'first');
      if (applied) this.#tookOverAt = seam.clock.now();
    } catch (error) {
      if (isLasting(error)) this.onRejected(error);
      this.#retryAt = seam.clock.now() + RETRY_MS;
    }
    this.#isTakingOver = false;
  }

  /** Builds the takeover transaction. If two tabs take over concurrently, its conditions let only one succeed. */
  #instructionsOf(page: string, reason: TakeoverReason): Instruction[] {
    const { context } = this;
    const { version } = context.options;
    const isUnchanged = (key: string): Instruction => unchangedIn(context.mirror.items, key);
    const stale = this.#staleReceipts();
    const collected = Math.max(executorOf(context)?.collected ?? 0, ...stale.map(({ revision }) => revision));
    const wasBlocked = reason === 'blocked' && executorOf(context)?.hasWatchdog !== true;
    const instructions = [
      isUnchanged(EXECUTOR_KEY),
      isUnchanged(VERSION_KEY),
      ...stale.flatMap(({ key }) => [isUnchanged(key), deletionOf(key)]),
      writeOf(EXECUTOR_KEY, { page, collected, wasBlocked, hasWatchdog: true, since: timeOf(context) }),
      // Every takeover writes the marker, because backups omit it and 2.0.0 does not write it.
      writeOf(versionMarkerOf(version), version),
    ];
    const former = versionIn(context.mirror.items.get(VERSION_KEY));
    if (version > former) instructions.push(writeOf(VERSION_KEY, version));
    if (version > former && former >= 0) instructions.push(deletionOf(versionMarkerOf(former)));
    return instructions;
  }
}
