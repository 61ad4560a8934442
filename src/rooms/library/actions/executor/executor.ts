import {
  ClusterError,
  EXECUTOR_KEY,
  GUEST_RESPONSE_TOPIC,
  RESPONSE_TOPIC,
  sleep,
  unchangedIn,
  type CallRequest,
  type Claim,
  type ExecutorResponse,
  type Instruction,
  type Write,
} from '../../addon.ts';
import type { TransactionResult } from '../../index.ts';
import { isExecutor, timeOf, TICK_MS, type MemberContext } from '../context.ts';
import { failed, isLasting, storedError } from '../errors.ts';
import { LateCalls } from '../late-calls.ts';
import type { ExecutorRecord } from '../stored-state.ts';
import { ActionBatch } from './batch.ts';
import { receiptKeyOf } from './batch-receipt.ts';
import { CallWatchdog } from './call-watchdog.ts';
import type { CallerQueue } from './caller-queue.ts';
import { LostRuns } from './lost-runs.ts';
import { ReceiptQuota } from './receipt-quota.ts';
import { CallSchedule } from './schedule.ts';
import { watchStrayErrors } from './stray-errors.ts';
import { TimerSuspects } from './suspects.ts';
import { TimerGate } from './timer-gate.ts';

/** The delay before retrying after a failure other than a conflict. */
const RETRY_MS = 250;
/** The worker wakes the executor at least this often while there are timers. */
const MAX_ALARM_MS = 5000;

const NO_ROOM = 'The cluster keeps too many results for the guests of this invitation. Try again later.';

/**
 * The state of the commit pipeline. Each batch builds on the writes of earlier ones, so new batches start only while it
 * is `healthy`.
 *
 * - `conflict`: another write changed a key that a batch had read. `instructions` and `queues` belong to that batch.
 * - `failed`: a read or a commit ended with an error, or an action used `tx` after it had returned.
 */
type Pipeline =
  | { readonly state: 'healthy' }
  | {
      readonly state: 'conflict';
      readonly instructions: readonly Instruction[];
      readonly queues: readonly CallerQueue[];
    }
  | { readonly state: 'failed' };

/**
 * Runs the actions of all tabs while this tab is the executor. A batch reads the writes of earlier batches without
 * waiting for them to commit. If those writes do not take effect, the batch's own commit fails too.
 *
 * A tab queues incoming calls even while it is not the executor, because a caller may learn of this tab's takeover
 * before the tab itself does.
 */
export class Executor {
  readonly #gate: TimerGate;
  readonly #schedule: CallSchedule;
  readonly #quota: ReceiptQuota;
  readonly #lateCalls = new LateCalls();
  readonly #lostRuns: LostRuns;
  readonly #suspects: TimerSuspects;
  readonly #watchdog: CallWatchdog;
  readonly #commits = new Set<Promise<void>>();
  /** The limit on commits in flight. It drops to 1 while an action waits for them to finish. */
  #maxCommits: number;
  /** The latest write of each key among the commits in flight. */
  readonly #inFlight = new Map<string, Write>();
  #pipeline: Pipeline = { state: 'healthy' };
  /**
   * The claim taken after a conflict, which delays other writes to the batch's keys. It is released when a commit
   * succeeds or no work is left.
   */
  #claim: Claim | null = null;
  /**
   * The last successful commit. The next batch waits until the mirror reaches it, so that the timers are current.
   * `page` detects a node restart, which changes the page id and ends this wait.
   */
  #lastCommit: { readonly page: string | null; readonly revision: number } | null = null;
  #isWorking = false;
  /** True if `#wake` has been called since the last check for work. */
  #isWoken = false;

  constructor(private readonly context: MemberContext) {
    this.#gate = new TimerGate(context, () => this.review());
    this.#schedule = new CallSchedule(context, this.#gate);
    this.#quota = new ReceiptQuota(context);
    this.#lostRuns = new LostRuns(context);
    this.#suspects = new TimerSuspects(context);
    this.#watchdog = new CallWatchdog(context);
    context.seam.clock.watchCounters?.(() => ({
      actionCommits: this.#commits.size,
      actionWrites: this.#inFlight.size,
    }));
    this.#maxCommits = context.seam.limits.commitsInFlight;
  }

  onRequest(request: CallRequest, page: string): void {
    this.#gate.look();
    const queue = this.#schedule.add(request, page);
    if (queue.rejected >= request.first) this.#tellRejected(queue);
    if (request.wantsResponse && this.context.cluster.status.hasQuorum) {
      const hasReceived = isExecutor(this.context) && queue.has(request.first);
      this.#respond(
        queue,
        page,
        hasReceived ? { received: request.first, ...this.#transfersFor(queue) } : {},
      );
    }
    this.#wake();
  }

  /** Reports on this tab's transfers, but only if one of the queue's calls may be waiting to run or to commit. */
  #transfersFor(queue: CallerQueue): Pick<ExecutorResponse, 'isTransferring'> {
    const { seam } = this.context;
    const isRunnable = queue.next !== null && !queue.isHeld;
    // After a failed batch, its calls wait for the other commits in flight before they run again.
    const mayRunAgain = this.#pipeline.state !== 'healthy';
    if (!isRunnable && !mayRunAgain && !this.#inFlight.has(receiptKeyOf(queue))) return {};
    return { isTransferring: seam.clock.now() - seam.transferAdvancedAt() < 2 * TICK_MS };
  }

  /** Discards expired state and checks for work. Call this each second. */
  tick(): void {
    this.#schedule.forgetSilent();
    this.#lostRuns.forgetOld();
    this.#quota.forget();
    this.review();
  }

  /** Checks for due timers and waiting calls. Call this after each mirror message. */
  review(): void {
    this.#gate.look();
    this.#suspects.watch();
    if (isExecutor(this.context)) this.#setAlarm();
    this.#wake();
  }

  onNewExecutor(executor: ExecutorRecord | null): void {
    this.#suspects.onNewExecutor();
    this.#watchdog.onNewExecutor();
    // Discard the queued calls, because one of them may have blocked the previous executor. This tab can hold the same
    // calls, since a member without the add-on broadcasts its guests' calls to all pages. Callers resend the calls that
    // are still pending.
    if (executor?.wasBlocked === true) this.#schedule.forgetAll();
  }

  /**
   * Asks the worker for a message when the next timer is due, which triggers `review`. The page's own timers are not
   * used, because browsers throttle them in hidden pages.
   */
  #setAlarm(): void {
    const { timers, mirror } = this.context;
    if (timers.inOrder.length === 0) return;
    const now = timeOf(this.context);
    mirror.watch.ask(
      Math.min(MAX_ALARM_MS, this.#gate.nextLookInMs, (timers.firstAfter(now) ?? Infinity) - now),
    );
  }

  #wake(): void {
    this.#isWoken = true;
    if (!this.#isWorking) void this.#work();
  }

  async #work(): Promise<void> {
    this.#isWorking = true;
    while (this.#isWoken) {
      this.#isWoken = false;
      if (this.#pipeline.state !== 'healthy') await this.#recover();
      if (this.#canStartBatch) await this.#runBatch();
    }
    if (this.#commits.size === 0) this.#releaseClaim();
    this.#isWorking = false;
  }

  get #canStartBatch(): boolean {
    const { context } = this;
    const last = this.#lastCommit;
    if (last?.page === context.seam.page() && context.mirror.revision < last.revision) return false;
    return isExecutor(context) && context.seam.isSureOfTime() && this.#commits.size < this.#maxCommits;
  }

  /** Records only the first failure, because it causes the later ones. */
  #interrupt(setback: Pipeline): void {
    if (this.#pipeline.state === 'healthy') this.#pipeline = setback;
  }

  /**
   * Recovers from a failed batch. Waits for all commits in flight and then rewinds the queues, so that the next batch
   * continues from the stored receipts.
   */
  async #recover(): Promise<void> {
    const { seam } = this.context;
    await Promise.all(this.#commits);
    const pipeline = this.#pipeline;
    if (pipeline.state !== 'conflict') {
      await sleep(seam.clock, RETRY_MS);
    } else if (isExecutor(this.context)) {
      this.#claim ??= seam.takeClaim();
      await this.#claim.turn(pipeline.instructions);
    }
    this.#schedule.rewind(pipeline.state === 'conflict' ? pipeline.queues : []);
    this.#pipeline = { state: 'healthy' };
  }

  async #runBatch(): Promise<void> {
    const { context } = this;
    const firstTimer = context.timers.inOrder.find(({ key }) => !this.#inFlight.has(key));
    const hasDueTimer = firstTimer !== undefined && firstTimer.at <= timeOf(context);
    if (!this.#schedule.hasCalls && !hasDueTimer) return;

    // This condition makes the commit fail if another tab has become the executor in the meantime.
    const fence = unchangedIn(context.mirror.items, EXECUTOR_KEY);
    const state = {
      schedule: this.#schedule,
      gate: this.#gate,
      quota: this.#quota,
      lateCalls: this.#lateCalls,
      lostRuns: this.#lostRuns,
      suspects: this.#suspects,
      watchdog: this.#watchdog,
      inFlight: this.#inFlight,
    };
    const batch = new ActionBatch(context, state);
    const stopWatching = watchStrayErrors(context, batch.actionNames);
    const hasEnded = await this.#runToEnd(batch);
    this.#watchdog.endBatch();
    const hasLateCall = await this.#lateCalls.findAny();
    stopWatching();
    this.#maxCommits = batch.state === 'needs-commits' ? 1 : context.seam.limits.commitsInFlight;
    for (const [queue, call] of batch.rejected) {
      this.#tellRejected(queue);
      context.seam.onGuestFailure?.(call, failed('overloaded', NO_ROOM));
    }

    if (!hasEnded || batch.isBroken || hasLateCall) this.#interrupt({ state: 'failed' });
    else if (batch.writes.size > 0) this.#commit(batch, fence);
    else if (batch.state === 'open' && batch.rejected.size === 0) return;
    // Run the loop again, because more calls may be waiting.
    this.#isWoken = true;
  }

  /** Runs the batch. Returns false if it throws. */
  async #runToEnd(batch: ActionBatch): Promise<boolean> {
    try {
      await batch.run();
      return true;
    } catch (error) {
      // A `ClusterError` means that a read from the node failed. Any other error is a bug, so rethrow it as uncaught.
      if (!(error instanceof ClusterError))
        this.context.seam.clock.soon(() => {
          throw error;
        });
      return false;
    }
  }

  #commit({ conditions, writes, served, runIds, guestCalls }: ActionBatch, fence: Instruction): void {
    const { seam } = this.context;
    const ownPage = seam.page();
    const instructions = [fence, ...conditions, ...writes.values()];
    for (const [key, write] of writes) this.#inFlight.set(key, write);

    const onResult = ({ applied, revision }: TransactionResult): void => {
      if (applied) {
        this.#lastCommit = { page: ownPage, revision };
        this.#lostRuns.forget(runIds);
        this.#releaseClaim();
        // A failure is final only now, because a conflict would have run the action again.
        for (const [call, error] of guestCalls) if (error !== undefined) seam.onGuestFailure?.(call, error);
      } else {
        if (this.#pipeline.state === 'healthy') this.#lostRuns.noteLost(runIds, null);
        this.#interrupt({ state: 'conflict', instructions, queues: [...served.keys()] });
      }
      for (const { page } of served.keys()) seam.pushCommitTo(page);
    };
    const onError = (error: unknown): void => {
      this.#interrupt({ state: 'failed' });
      if (!isLasting(error)) return;
      this.#lostRuns.noteLost(runIds, error);
      for (const call of guestCalls.keys()) seam.onGuestFailure?.(call, error);
      for (const [queue, last] of served)
        this.#respond(queue, queue.page, { last, error: storedError(error) });
    };
    const onEnd = (): void => {
      for (const [key, write] of writes) if (this.#inFlight.get(key) === write) this.#inFlight.delete(key);
      this.#commits.delete(commit);
      this.#wake();
    };
    // A commit must not wait for the executor's own claim.
    const place = this.#claim === null ? 'last' : 'first';
    const commit = seam.commit(instructions, place).then(onResult, onError).then(onEnd);
    this.#commits.add(commit);
  }

  #tellRejected(queue: CallerQueue): void {
    this.#respond(queue, queue.page, {
      last: queue.rejected,
      error: storedError(failed('overloaded', NO_ROOM)),
    });
  }

  #respond({ header }: CallerQueue, page: string, response: Omit<ExecutorResponse, 'opening'>): void {
    const topic = header.grant === undefined ? RESPONSE_TOPIC : GUEST_RESPONSE_TOPIC;
    this.context.seam.send(page, topic, { ...response, opening: header.opening });
  }

  #releaseClaim(): void {
    this.#claim?.release();
    this.#claim = null;
  }
}
