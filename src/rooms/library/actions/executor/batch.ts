import {
  RECEIPTS_PREFIX,
  type GuestCall,
  type Instruction,
  type Invocation,
  type InvitationAt,
  type WriteOverlay,
  type ReadSet,
  type StoredError,
  type Write,
} from '../../addon.ts';
import type { RunFacts } from '../action-scope.ts';
import { executorOf, timeOf, type MemberContext } from '../context.ts';
import { failed, invalid, storedError } from '../errors.ts';
import { invoke } from '../invoke.ts';
import type { LateCalls } from '../late-calls.ts';
import {
  deletionOf,
  FAILURES_KEY,
  failuresIn,
  timerIn,
  TIMERS_PREFIX,
  timerSetBy,
  writeOfFailures,
  writeOfTimer,
  type CallOutcome,
  type FailedTimer,
  type ScheduledTimer,
} from '../stored-state.ts';
import { BatchTimers, type TimerPlace, type TimerTimes } from '../timers.ts';
import { BatchNumbers } from './batch-numbers.ts';
import { BatchReader } from './batch-reader.ts';
import { BatchReceipt, receiptKeyOf } from './batch-receipt.ts';
import type { CallWatchdog } from './call-watchdog.ts';
import type { CallerQueue } from './caller-queue.ts';
import { EMPTY_COMMIT, grown, MAX_MEBIBYTES } from './commit-size.ts';
import type { LostRuns } from './lost-runs.ts';
import type { ReceiptQuota } from './receipt-quota.ts';
import type { CallSchedule, ScheduledCall } from './schedule.ts';
import type { TimerStanding, TimerSuspects } from './suspects.ts';
import { reportFailure } from './timer-failures.ts';
import type { TimerGate } from './timer-gate.ts';
import { FULL_ROOM_RETRY_MS, retryOf, type FailureCause } from './timer-retries.ts';

const DEFAULT_DEADLINE_MS = 2000;
/**
 * A batch stops accepting actions after running for `MAX_MS`, excluding time spent waiting for reads, or after
 * `MAX_TRIPS` round trips to the worker.
 */
const MAX_MS = 20;
const MAX_TRIPS = 32;
/** An action does not time out while it waits for the worker, unless it has made more round trips than this. */
const EXCUSED_TRIPS = 32;
/** The number of callers (their receipts and grants) or timers to prefetch in one round trip to the worker. */
const READ_TOGETHER = 64;
/** The number of timer failures to keep, besides those of the latest batch. */
const MAX_STORED_FAILURES = 20;
/** A command has room for this many conditions in addition to `commitInstructions` and the receipts. */
const SPARE_CONDITIONS = 256;

/** The state shared by successive batches. */
export interface ExecutorState {
  readonly schedule: CallSchedule;
  readonly gate: TimerGate;
  readonly quota: ReceiptQuota;
  readonly lateCalls: LateCalls;
  readonly lostRuns: LostRuns;
  readonly suspects: TimerSuspects;
  readonly watchdog: CallWatchdog;
  /** The writes of earlier batches whose commits are still in flight. */
  readonly inFlight: ReadonlyMap<string, Write>;
}

/** A caller whose calls this batch may run. */
interface BatchCaller {
  readonly receipt: BatchReceipt;
  /** Returns a guest's invitation if it is valid at a given time. This field is null if the caller is a member. */
  readonly invitationAt: InvitationAt | null;
}

interface ActionRun {
  readonly outcome: CallOutcome;
  readonly writes: readonly Write[];
  readonly privateError?: StoredError | undefined;
  readonly isRefusal?: boolean | undefined;
}

/**
 * Whether a batch accepts more actions.
 *
 * - `open`: it does.
 * - `full`: it does not.
 * - `needs-commits`: it does not, and the next batch must wait for all commits in flight. This happens if an action is
 *   too large for the batch or reads the version of an uncommitted write. It also happens before and after a timer runs
 *   in isolation (see `TimerSuspects`).
 */
type BatchState = 'open' | 'full' | 'needs-commits';

/** A group of actions that run sequentially and commit as one transaction. */
export class ActionBatch {
  /** Assertions that everything the batch has read is unchanged, including receipts and guests' grants. */
  readonly conditions: Instruction[];
  /** The writes of the actions, and the receipts of their callers. They take effect together, so no call runs twice. */
  readonly writes: Map<string, Write>;
  /** The number of each queue's last call in this batch. */
  readonly served = new Map<CallerQueue, number>();
  /** The guests' calls in this batch, each with its original error if it has failed. */
  readonly guestCalls = new Map<GuestCall, StoredError | undefined>();
  /** The queues whose call was discarded because storing its outcome would exceed the invitation's receipt quota. */
  readonly rejected = new Map<CallerQueue, GuestCall>();
  /** An id for each call and timer in this batch. It stays the same across retries. */
  readonly runIds: string[] = [];
  /** The names of the actions that have started. */
  readonly actionNames = new Set<string>();
  state: BatchState = 'open';
  readonly #reader: BatchReader;
  readonly #reads: ReadSet;
  /** The source for actions' reads. It checks this batch's writes, then the writes in flight, and then the replica. */
  readonly #layer: WriteOverlay;
  /**
   * A copy of the writes that were in flight when the batch began. It is kept even after they commit, because the
   * reader may have cached older values.
   */
  readonly #inFlight: Map<string, Write>;
  readonly #numbers: BatchNumbers;
  readonly #timers: BatchTimers;
  readonly #retries: BatchTimers;
  readonly #failures: Omit<FailedTimer, 'number'>[] = [];
  readonly #callers = new Map<CallerQueue, BatchCaller>();
  /** The queues that may run no more calls in this batch. They do not delay timers. */
  readonly #skipped = new Set<CallerQueue>();
  readonly #startedAt: number;
  #size = EMPTY_COMMIT;
  /** The number of conditions that `#size` includes. */
  #measuredConditions = 0;
  /** The number of conditions on which the writes and outcomes so far depend. Nothing may remove these. */
  #requiredConditions = 0;
  #dependsOnCallsInFlight = false;
  #actions = 0;
  #chars = 0;

  constructor(
    private readonly context: MemberContext,
    private readonly executor: ExecutorState,
  ) {
    const { seam } = context;
    const inFlight = new Map(executor.inFlight);
    this.#inFlight = inFlight;
    this.#reader = new BatchReader(seam, (isReading) =>
      executor.watchdog.report(isReading ? 'waiting' : 'running'),
    );
    this.#reads = seam.readSet(this.#reader, inFlight);
    this.conditions = this.#reads.conditions;
    this.#layer = seam.layer(this.#reads);
    this.writes = this.#layer.writes;
    this.#numbers = new BatchNumbers(this.writes, inFlight);
    this.#startedAt = seam.clock.now();
    this.#timers = new BatchTimers(context.timers, false);
    this.#retries = new BatchTimers(context.timers, true);
    for (const write of inFlight.values()) {
      // Make this batch conditional on the timer writes in flight, so that it fails if their commit fails.
      if (write.key.startsWith(TIMERS_PREFIX))
        this.conditions.push({ op: 'ASSERT', key: write.key, val: write.val });
      this.#noteIfTimer(write);
    }
  }

  /**
   * True if a read has failed. The whole batch must then be discarded, because an action may have caught the error and
   * produced a wrong result.
   */
  get isBroken(): boolean {
    return this.#reader.hasFailed;
  }

  /**
   * Runs the waiting calls and the timers that are due, until the batch is full. Retries get batches of their own, so
   * that they neither delay another action's commit nor make it fail.
   */
  async run(): Promise<void> {
    if (this.executor.schedule.doRetriesGoFirst) await this.#runRetries();
    if (this.writes.size === 0) await this.#runCallsAndTimers();
    if (this.writes.size === 0 && this.#timers.firstDue(timeOf(this.context)) === null)
      await this.#runRetries();
    if (this.#failures.length > 0) await this.#storeFailures();
  }

  async #runRetries(): Promise<void> {
    while (this.#takesMore) {
      const timer = this.#retries.firstDue(timeOf(this.context));
      if (timer === null) return;
      const wasPostponed = (await this.#fire(timer)) === 'postponed';
      this.executor.schedule.noteRetry(wasPostponed);
    }
  }

  async #runCallsAndTimers(): Promise<void> {
    while (this.#takesMore) {
      const timer = this.#timers.firstDue(timeOf(this.context));
      const next = this.executor.schedule.next(timer, this.#skipped);
      if (next !== null) await this.#serve(next, timer !== null);
      else if (timer !== null && !this.executor.gate.holds(timer.at)) await this.#fire(timer);
      else break;
    }
    for (const [queue, { receipt }] of this.#callers) if (this.served.has(queue)) this.#write(receipt.write);
  }

  get #takesMore(): boolean {
    const { seam } = this.context;
    if (this.state !== 'open' || this.isBroken || !seam.isSureOfTime()) return false;
    // The first action always runs, however long the reads before it took.
    if (this.#actions === 0) return true;
    const { trips, waitedMs } = this.#reader;
    const { batchActions, batchChars } = seam.limits;
    const ownMs = seam.clock.now() - this.#startedAt - waitedMs;
    return ownMs <= MAX_MS && trips < MAX_TRIPS && this.#actions < batchActions && this.#chars < batchChars;
  }

  async #serve(next: ScheduledCall, delaysTimer: boolean): Promise<void> {
    const { queue, call } = next;
    const caller = this.#callers.get(queue);
    // Read the caller's receipt first, and then let the schedule choose again: the call may already have run.
    if (caller === undefined) return this.#readCaller(queue);
    const facts = this.#factsIfInvited(next, caller);
    if (facts === null) {
      this.#skipped.add(queue);
      return;
    }
    const { clock } = this.context.seam;
    const startedAt = clock.now();
    const id = `${receiptKeyOf(queue)} ${call.number}`;
    const run = await this.#attemptCall(id, call.invocation, facts);
    if (run === null) {
      if (delaysTimer) this.executor.schedule.notePostponed(next, startedAt);
      return;
    }
    this.executor.schedule.noteRun(next, delaysTimer ? startedAt : null);

    const { receipt } = caller;
    const guestCall: GuestCall = { id, action: call.invocation.action, guest: facts.caller };
    const growth = receipt.growthBy(run.outcome, !this.served.has(queue));
    if (facts.invitation !== null && growth > 0 && !this.executor.quota.take(facts.invitation.id, growth)) {
      queue.rejected = call.number;
      this.rejected.set(queue, guestCall);
      return;
    }
    for (const write of run.writes) this.#write(write);
    const charsBefore = this.served.has(queue) ? receipt.chars : 0;
    receipt.add(call.number, facts.now, run.outcome);
    this.#requireConditions();
    this.#chars += receipt.chars - charsBefore;
    queue.continueAfter(call.number);
    this.served.set(queue, call.number);
    if (facts.invitation !== null) this.guestCalls.set(guestCall, run.privateError ?? run.outcome.error);
  }

  /** Runs a call, or fails it if it has blocked an earlier executor. Returns null if it must wait for a later batch. */
  async #attemptCall(id: string, invocation: Invocation, facts: RunFacts): Promise<ActionRun | null> {
    const { watchdog } = this.executor;
    if (watchdog.hasBlocked(id)) return blockingRun(invocation.action);
    watchdog.beginCall(id, invocation.action);
    try {
      return await this.#attempt(id, invocation, facts);
    } finally {
      watchdog.endCall();
    }
  }

  /**
   * Reads a caller's receipt and, for a guest, its grant. Both reads become commit conditions, so a guest's call cannot
   * take effect after revocation.
   */
  async #readCaller(queue: CallerQueue): Promise<void> {
    const { seam } = this.context;
    const { grant } = queue.header;
    const upcoming = this.#reader.hasRead(receiptKeyOf(queue)) ? null : this.#readUpcomingCallers();
    const [item, invitationAt] = await Promise.all([
      this.#layer.item(receiptKeyOf(queue)),
      grant === undefined ? null : seam.readGrant(grant, this.#layer),
      upcoming,
    ]);
    const collected = executorOf(this.context)?.collected ?? 0;
    const receipt = new BatchReceipt(queue, item, collected, seam.limits.outcomeChars);
    queue.continueAfter(receipt.last);
    this.#callers.set(queue, { receipt, invitationAt });
    queue.isHeld = !receipt.isUsable;
    if (queue.isHeld) this.#skipped.add(queue);
  }

  /**
   * Prefetches the receipts and grants of the next callers. These reads add no commit conditions, because the batch may
   * end before it serves those callers.
   */
  #readUpcomingCallers(): Promise<unknown> {
    const reader = this.#reader;
    const queues = this.executor.schedule.upcoming(
      READ_TOGETHER,
      (each) => !reader.hasRead(receiptKeyOf(each)),
    );
    const readsOf = (queue: CallerQueue): unknown[] => {
      const { grant } = queue.header;
      const invitationAt = grant === undefined ? null : this.context.seam.readGrant(grant, reader);
      return [reader.item(receiptKeyOf(queue)), invitationAt];
    };
    return Promise.all(queues.flatMap(readsOf));
  }

  /** Returns the `tx` metadata for a call, or null if the caller is a guest who may no longer make it. */
  #factsIfInvited({ queue, call, arrivedAt }: ScheduledCall, { invitationAt }: BatchCaller): RunFacts | null {
    const now = timeOf(this.context);
    const invitation = invitationAt?.(now, call.invocation.action) ?? null;
    if (invitationAt !== null && invitation === null) return null;
    // Cap `arrivedAt` at `now`, because the cluster time may have been corrected since the call arrived.
    const times = { now, arrivedAt: Math.min(arrivedAt, now) };
    return { caller: queue.header.caller, invitation, ...times, timer: null, isPrediction: false };
  }

  /** Runs a due timer. Deletes it if its action returns or throws the app's own `Error`, and retries it otherwise. */
  async #fire(place: TimerPlace): Promise<'done' | 'postponed'> {
    const { key, at } = place;
    // Disarm the watchdog, so that it does not blame the previous call if this timer blocks the page.
    this.executor.watchdog.disarm();
    const timer = await this.#readTimer(place);
    const now = timeOf(this.context);
    // The timer index can lag behind the replica. If the timer was moved or deleted, record that instead of firing it.
    if (timer?.at !== place.stored.at || at > now) {
      this.#noteTimer(key, timer);
      return 'done';
    }

    const id = key.slice(TIMERS_PREFIX.length);
    const runId = `${key} ${timer.at}`;
    const { invocation, caller, invitation } = timer;
    const { action } = invocation;
    const rejection = this.executor.lostRuns.rejectionOfFailure(runId);
    if (rejection !== null) {
      this.#retryWithoutWriting(place, runId);
      reportFailure(this.context, { timer: id, action, error: storedError(rejection) });
      return 'done';
    }

    await this.#dependOnCallsInFlight();
    const arrivedAt = timer.retry?.dueAt ?? timer.at;
    const facts = { caller, invitation, now, arrivedAt, timer: id, isPrediction: false };
    const standing = this.executor.suspects.standingOf(runId, place);
    this.executor.suspects.noteRun(at);
    const run = await this.#attemptTimer(runId, standing, invocation, facts);
    if (run === null) return 'postponed';
    const { error } = run.outcome;
    if (error === undefined || run.isRefusal === true) {
      for (const write of [deletionOf(key), ...run.writes]) this.#write(write);
    } else {
      const cause = causeOf(error, standing);
      this.#write(
        writeOfTimer(id, retryOf(timer, timeOf(this.context), this.context.options.version, cause)),
      );
    }
    if (error !== undefined) {
      this.#failures.push({ timer: id, action, error });
      this.#chars += JSON.stringify(this.#failures.at(-1)).length;
    }
    return 'done';
  }

  /** Reads a timer, and prefetches the next ones that are due. */
  async #readTimer({ key, isRetry }: TimerPlace): Promise<ScheduledTimer | null> {
    const reader = this.#reader;
    const timers = isRetry ? this.#retries : this.#timers;
    const upcoming = reader.hasRead(key) ? [] : timers.dueKeys(timeOf(this.context), READ_TOGETHER);
    const [item] = await Promise.all([this.#layer.item(key), ...upcoming.map((each) => reader.item(each))]);
    return item === undefined ? null : timerIn(item);
  }

  /** Postpones a timer in this tab's index only, so that it does not hold up the calls that could free space. */
  #retryWithoutWriting(place: TimerPlace, runId: string): void {
    this.executor.lostRuns.forget([runId]);
    this.context.timers.put({ ...place, at: timeOf(this.context) + FULL_ROOM_RETRY_MS, isRetry: true });
    this.#noteTimer(place.key, null);
  }

  /** Runs a timer's action, subject to `TimerSuspects`. Returns null if the timer must wait for a later batch. */
  async #attemptTimer(
    id: string,
    standing: TimerStanding,
    invocation: Invocation,
    facts: RunFacts,
  ): Promise<ActionRun | null> {
    const { suspects, lostRuns } = this.executor;
    const { action } = invocation;
    // This timer may have blocked an earlier executor, so commit its name (begin a trial) before running it. Adding it
    // to `runIds` makes the timer fail if the cluster keeps rejecting that commit.
    if (standing === 'suspect' && lostRuns.errorOf(id, action) === null) {
      this.#write(suspects.beginTrial(id));
      this.runIds.push(id);
      this.state = 'needs-commits';
      return null;
    }
    if (standing === 'guilty') this.runIds.push(id);
    const run = standing === 'guilty' ? guiltyRun(action) : await this.#attempt(id, invocation, facts);
    if (run !== null && standing !== 'trusted') {
      this.#write(suspects.endTrial(id));
      // Commit the timer's removal from the trial list before running anything else. Otherwise, this timer would be
      // blamed if the next action blocked the page.
      this.state = 'needs-commits';
    }
    return run;
  }

  /**
   * Makes the batch conditional on the receipts in flight. If an earlier call's commit fails, this batch fails too, so
   * a timer cannot overtake that call's retry.
   */
  async #dependOnCallsInFlight(): Promise<void> {
    if (this.#dependsOnCallsInFlight) return;
    this.#dependsOnCallsInFlight = true;
    const receiptKeys = [...this.#inFlight.keys()].filter((key) => key.startsWith(RECEIPTS_PREFIX));
    await Promise.all(receiptKeys.map((key) => this.#reads.item(key)));
  }

  async #storeFailures(): Promise<void> {
    const earlier = failuresIn(await this.#layer.item(FAILURES_KEY));
    const first = (earlier.at(-1)?.number ?? 0) + 1;
    const added = this.#failures.map((failure, at) => ({ number: first + at, ...failure }));
    this.#write(writeOfFailures([...earlier.slice(-MAX_STORED_FAILURES), ...added]));
  }

  /**
   * Runs the action, or fails it if its commits have failed too often. Returns null if it must wait for a later batch.
   */
  async #attempt(id: string, invocation: Invocation, facts: RunFacts): Promise<ActionRun | null> {
    const { lostRuns } = this.executor;
    if (lostRuns.mustRunAlone(id)) {
      this.state = 'full';
      if (this.#actions > 0) return null;
    }
    const error = lostRuns.errorOf(id, invocation.action);
    const run = error === null ? await this.#runAction(invocation, facts) : failedRun(error);
    if (run !== null) this.runIds.push(id);
    return run;
  }

  /** Runs the action and checks that it fits into this commit. Returns null if it must run again in a later batch. */
  async #runAction(invocation: Invocation, facts: RunFacts): Promise<ActionRun | null> {
    const reader = this.#reader;
    const conditionsBefore = this.conditions.length;
    const tripsBefore = reader.trips;
    reader.beginAction();
    this.actionNames.add(invocation.action);
    const result = await invoke(this.context, invocation, facts, {
      source: this.#layer,
      watcher: this.#numbers,
      wait: {
        deferWait: (hasLateCall) => this.executor.lateCalls.defer(invocation.action, hasLateCall),
        onYield: () => this.executor.watchdog.report('waiting'),
      },
      limitMs: this.context.options.deadlineMs ?? DEFAULT_DEADLINE_MS,
      isVoid: () => this.isBroken,
      isExcused: () => reader.isReading && reader.trips - tripsBefore <= EXCUSED_TRIPS,
    });
    // Wait for any reads that the action did not await, because they also add commit conditions.
    if (reader.isReading) await this.#reads.settled();
    this.#actions += 1;

    const writes = result.kind === 'returned' ? result.writes : [];
    if (this.#numbers.hasReadUnknown) return this.#postpone('needs-commits');
    if (!writes.every((write) => this.#numbers.canMerge(write))) return this.#postpone('full');
    const added = [...this.conditions.slice(this.#measuredConditions), ...writes];
    // If the action is alone, raise its limit by the conditions that the batch added before it, such as the grants of
    // skipped callers. Those conditions must not make the action fail as too large.
    const spare = this.#isActionAlone ? Math.min(conditionsBefore, SPARE_CONDITIONS) : 0;
    const size = grown(this.#size, added, this.context.seam.limits.commitInstructions + spare);
    if (size === null) return this.#dropTooLarge(invocation, conditionsBefore);
    this.#size = size;
    this.#measuredConditions = this.conditions.length;
    if (result.kind === 'returned') return { outcome: { value: result.value }, writes };
    return {
      outcome: { error: result.error },
      writes,
      privateError: result.privateError,
      isRefusal: result.isRefusal,
    };
  }

  /**
   * True if no action precedes this one in the batch or in flight, so a later batch would have no more space for it.
   */
  get #isActionAlone(): boolean {
    return this.#actions === 1 && this.#inFlight.size === 0;
  }

  /** Ends the batch without the action that has just run. */
  #postpone(state: BatchState): null {
    this.conditions.length = this.#requiredConditions;
    this.state = state;
    return null;
  }

  /**
   * Handles an action that makes the commit too large: it fails if it ran alone, and is postponed otherwise. The batch
   * ends in both cases, because the action's conditions are removed, and rereading its keys would not restore them.
   */
  #dropTooLarge({ action }: Invocation, conditionsBefore: number): ActionRun | null {
    if (!this.#isActionAlone) return this.#postpone('needs-commits');
    this.conditions.length = conditionsBefore;
    this.state = 'full';
    const problem = `expected at most ${this.context.seam.limits.commitInstructions} reads and changes, with ${MAX_MEBIBYTES} MiB together`;
    return failedRun(invalid(`The action "${action}"`, problem));
  }

  #write(write: Write): void {
    this.#chars += write.key.length + (write.val?.length ?? 0);
    this.writes.set(write.key, write);
    this.#noteIfTimer(write);
    this.#requireConditions();
  }

  #noteIfTimer(write: Write): void {
    if (write.key.startsWith(TIMERS_PREFIX)) this.#noteTimer(write.key, timerSetBy(write));
  }

  #noteTimer(key: string, times: TimerTimes | null): void {
    this.#timers.set(key, times);
    this.#retries.set(key, times);
  }

  /**
   * Marks all conditions so far as required, so that `#postpone` keeps them. Every write and outcome depends on the
   * reads before it, even if no action ran to produce it.
   */
  #requireConditions(): void {
    this.#requiredConditions = this.conditions.length;
  }
}

function causeOf({ code }: StoredError, standing: TimerStanding): FailureCause {
  if (standing === 'guilty') return 'blocked';
  return code === 'conflict' ? 'conflict' : 'error';
}

function blockingRun(action: string): ActionRun {
  const message = `The tab that executed the action "${action}" has stopped responding. The action may have an endless loop.`;
  return failedRun(failed('timed-out', message));
}

function guiltyRun(action: string): ActionRun {
  const message = `Two executors stopped before the action "${action}" had ended. It may have an endless loop.`;
  return failedRun(failed('conflict', message));
}

function failedRun(error: Error): ActionRun {
  return { outcome: { error: storedError(error) }, writes: [] };
}
