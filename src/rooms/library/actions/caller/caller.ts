import {
  afterTimeout,
  ClusterError,
  deadlineOf,
  dueAt,
  encodeCall,
  MAX_GUEST_CALLS,
  RECEIPTS_PREFIX,
  REQUEST_TOPIC,
  VERSION_KEY,
  type CallRequest,
  type EncodedCall,
  type ExecutorResponse,
} from '../../addon.ts';
import type { ErrorCode } from '../../index.ts';
import {
  describeOlderMembers,
  epochOf,
  executorOf,
  reviewVersion,
  standingOf,
  timeOf,
  type ActionContext,
} from '../context.ts';
import { failed, restoredError } from '../errors.ts';
import { invocationOf } from '../invocation.ts';
import { receiptIn, type ExecutorRecord } from '../stored-state.ts';
import { CallTimeouts } from './call-timeouts.ts';
import type { PendingCall } from './pending-call.ts';
import { RecentRevision } from './recent-revision.ts';

/** A call is sent to at most this many executors, because it may be blocking them with an endless loop. */
const MAX_EXECUTORS = 4;
/** The slowest transfer rate assumed for a request. A larger request is given more ticks before it is resent. */
const MIN_CHARS_PER_TICK = 16 * 1024;
/** Requests are split at about this length, so that earlier calls can commit while later ones are still in transit. */
const REQUEST_CHARS = 16 * 1024;

const IN_DOUBT =
  'This tab was away for so long that the cluster has forgotten whether the action was executed.';
const RESTORED = 'The room was restored from a backup, which does not say whether the action was executed.';
const EXECUTOR_LOST = 'The tab that executed the action has stopped responding.';

/** Updates the views. Resolves once they show the change. */
type ShowChange = (change: 'call-added' | 'calls-ended') => Promise<void>;

/** Sends this tab's action calls to the executor, and resends them until the tab's receipt shows that they have run. */
export class ActionCaller {
  /** The pending calls, keyed by their consecutive call numbers. They are stored and settled in that order. */
  readonly pending = new Map<number, PendingCall>();
  readonly recentRevision: RecentRevision;
  readonly #opening: string;
  #lastNumber = 0;
  /** The executor's page id. Null if no executor is known yet, in which case nothing has been sent. */
  #executorPage: string | null = null;
  /** The page id of the executor that `announceNewerVersion` last notified. */
  #announcedTo: string | null = null;
  /** The last call number sent to the executor. 0: the next request starts from the oldest pending call. */
  #sentUpTo = 0;
  #isSendPlanned = false;
  /**
   * The number of polls (calls of `ask`) without a sign that the executor has the pending calls. It is reset when calls
   * are resent, a call finishes, or the executor acknowledges the oldest call.
   */
  #unconfirmedAsks = 1;
  readonly #timeouts: CallTimeouts;

  constructor(
    private readonly context: ActionContext,
    private readonly showChange: ShowChange,
  ) {
    const { seam } = context;
    this.#opening = seam.kind === 'guest' ? seam.opening : seam.createId();
    seam.clock.watchCounters?.(() => ({ pendingActions: this.pending.size }));
    this.#timeouts = new CallTimeouts(seam, () => this.pending.values().next().value?.startedAt ?? Infinity);
    this.recentRevision = new RecentRevision(context, () => this.#sendIfPending());
  }

  run(action: string, args: readonly unknown[]): Promise<unknown> {
    const { context } = this;
    const { seam } = context;
    const endWait = seam.beginWait();
    let endWrite: (() => void) | undefined;
    return new Promise((resolve, reject) => {
      const invocation = invocationOf(context, action, args);
      this.#checkCanCall(action);
      endWrite = seam.openWrites.begin();
      const timeout = context.options.timeoutMs ?? this.#timeouts.start();
      this.#lastNumber += 1;
      const call: PendingCall = {
        number: this.#lastNumber,
        order: seam.kind === 'member' ? seam.pendingWrites.nextOrder() : 0,
        invocation,
        calledAt: timeOf(context),
        startedAt: seam.clock.now(),
        deadline: deadlineOf(timeout, seam.clock.now()),
        since: null,
        executors: 0,
        prediction: null,
        resolve,
        reject,
        cancelTimeout: afterTimeout(seam.clock, timeout, () => this.#onTimeout(call)),
      };
      this.pending.set(call.number, call);
      this.recentRevision.renew();
      void this.showChange('call-added');
      this.#planSend();
    }).finally(() => {
      endWait();
      endWrite?.();
    });
  }

  /** Settles finished calls, and sends pending ones if the executor has changed. Call this after each mirror change. */
  review(): void {
    const { context } = this;
    if (this.#executorPage === null) this.#dropRefused();
    const hasEnded = this.#endExecuted();
    if (hasEnded) {
      this.#unconfirmedAsks = 0;
      this.#timeouts.onExecuted();
    }
    const executor = executorOf(context);
    // Reject the calls that may have been executed before checking the version, because the `outdated` error would tell
    // the app that they had no effect.
    this.#failInDoubt(executor?.collected ?? 0);
    const outdated = reviewVersion(context);
    if (outdated !== null) this.fail('outdated', outdated);
    const isReplaced = (executor?.page ?? null) !== this.#executorPage;
    if (isReplaced) this.#switchTo(executor);
    // A new executor needs all pending calls. A finished call frees space in the send window for more.
    if (isReplaced || hasEnded) this.#sendIfPending();
  }

  /**
   * Asks the executor for a response, and resends the calls if they seem to be lost. Call it each tick while the tab
   * waits.
   *
   * The poll overtakes large requests, so an upload does not look like a blocked executor.
   */
  ask(): void {
    this.#timeouts.onTick();
    if (this.#unconfirmedAsks * MIN_CHARS_PER_TICK > this.#sentChars) {
      this.#sentUpTo = 0;
      this.#unconfirmedAsks = 0;
    }
    this.#unconfirmedAsks += 1;
    this.#send({ wantsResponse: true });
  }

  /**
   * Sends this guest's app version to the executor if it is newer than the room's. The executor tells the members, and
   * a keeper checks for a deploy. They would not otherwise know, because such a guest rejects its calls locally.
   *
   * Call this each tick. It sends one request per executor, and another after a call was rejected.
   */
  announceNewerVersion(): void {
    if (this.#announcedTo === this.#executorPage || standingOf(this.context) !== 'newer') return;
    this.#announcedTo = this.#executorPage;
    this.#send({ wantsResponse: false });
  }

  /**
   * Resends the pending calls. Call this when the path to the executor changes, because requests may have been lost.
   */
  resend(): void {
    this.#sentUpTo = 0;
    this.#sendIfPending();
  }

  /**
   * Rejects all sent calls after the room is restored from a backup. The backup may include their effects but has no
   * receipts, so resending them could execute them twice.
   */
  onRestore(): void {
    const lastSent = this.#lastNumberWhere(({ since }) => since !== null);
    this.fail('session-expired', RESTORED, lastSent);
    this.recentRevision.forget();
  }

  onResponse(response: ExecutorResponse): void {
    const { error, last, received } = response;
    if (received !== undefined && this.pending.has(received)) {
      this.#unconfirmedAsks = 0;
      this.#timeouts.onReceived(response);
    }
    if (error !== undefined) this.fail(error.code as ErrorCode, error.message, last);
  }

  /** Rejects all pending calls with `error`, or with `closed` if it is null. */
  end(error: ClusterError | null): void {
    this.fail(error?.code ?? 'closed', error?.message ?? 'This cluster was closed.');
  }

  /** Rejects the pending calls whose number is at most `upTo`. */
  fail(code: ErrorCode, message: string, upTo = Infinity): void {
    this.#settle(upTo, 0, (call) => {
      // A call that was sent may still take effect. The exception is an outdated tab's call, which no executor runs.
      const mayTakeEffect = call.since !== null && code !== 'outdated';
      call.reject(new ClusterError(code, mayTakeEffect ? 'unknown' : 'failed', message));
    });
  }

  #checkCanCall(action: string): void {
    const { seam } = this.context;
    const refusal = seam.failure() ?? this.#refusalOfGuest(action);
    if (refusal !== null) throw refusal;
    const outdated = reviewVersion(this.context);
    if (outdated !== null) throw failed('outdated', outdated);
    const maxCalls = Math.min(seam.limits.pendingCalls, seam.kind === 'guest' ? MAX_GUEST_CALLS : Infinity);
    if (this.pending.size >= maxCalls)
      throw failed('overloaded', `This tab has ${maxCalls} pending actions.`);
  }

  /**
   * Returns the error that prevents this guest from calling the action. Null if none is known, or this tab is a member.
   */
  #refusalOfGuest(action: string): ClusterError | null {
    const { seam, mirror } = this.context;
    if (seam.kind === 'member') return null;
    const refusal = seam.refusal({ action });
    if (refusal !== null) return refusal;
    // A guest cannot become the executor, so its calls fail if its version is newer than the room's.
    const isNewer = mirror.items.has(VERSION_KEY) && standingOf(this.context) === 'newer';
    if (isNewer) this.#announcedTo = null;
    // Outdated guests are excluded here, so that they get the `outdated` error instead.
    const isStalled = seam.lacksExecutor() && standingOf(this.context) === 'current';
    return isNewer || isStalled ? failed('older-tabs', describeOlderMembers(this.context)) : null;
  }

  /**
   * Rejects the disallowed calls that a guest made before it knew its permissions. No call has been sent yet, so the
   * remaining ones can be renumbered to close the gaps.
   */
  #dropRefused(): void {
    const calls = [...this.pending.values()];
    this.#lastNumber -= calls.length;
    this.pending.clear();
    for (const call of calls) {
      const refusal = this.#refusalOfGuest(call.invocation.action);
      if (refusal === null) {
        this.#lastNumber += 1;
        call.number = this.#lastNumber;
        this.pending.set(call.number, call);
      } else {
        call.cancelTimeout();
        call.reject(refusal);
      }
    }
  }

  /** Returns an error if an update of this guest's invitation has removed the call's action. */
  #lostRight({ invocation: { action } }: PendingCall): ClusterError | null {
    const { seam } = this.context;
    return seam.kind === 'guest' ? seam.refusal({ action }) : null;
  }

  /** Rejects the oldest calls if they are no longer allowed. Later ones wait for their turn, because calls settle in order. */
  #failForbidden(): void {
    for (const call of this.pending.values()) {
      const error = this.#lostRight(call);
      if (error === null) return;
      this.fail(error.code, error.message, call.number);
    }
  }

  /** Rejects the call and all earlier ones, because calls must settle in order. */
  #onTimeout(call: PendingCall): void {
    const { hasQuorum, message } = this.context.cluster.status;
    const text = `The action timed out. ${message ?? ''}`.trim();
    this.fail(hasQuorum ? 'timed-out' : 'no-leader', text, call.number);
  }

  /** Settles the calls that this tab's receipt records as executed. Returns true if there were any. */
  #endExecuted(): boolean {
    const item = this.context.mirror.items.get(RECEIPTS_PREFIX + this.#opening);
    const receipt = receiptIn(item);
    return this.#settle(receipt.last, item?.revision ?? 0, (call) => {
      const outcome = receipt.outcomes[call.number];
      if (outcome?.error === undefined) call.resolve(outcome?.value);
      else call.reject(restoredError(outcome.error));
    });
  }

  /**
   * Rejects the calls whose receipt may have been deleted. The executor cannot tell whether they have already run, so
   * it neither runs nor answers them.
   */
  #failInDoubt(deletedReceiptsUpTo: number): void {
    if (this.context.mirror.items.has(RECEIPTS_PREFIX + this.#opening)) return;
    const upTo = this.#lastNumberWhere(({ since }) => since !== null && since < deletedReceiptsUpTo);
    this.fail('session-expired', IN_DOUBT, upTo);
  }

  #switchTo(executor: ExecutorRecord | null): void {
    // If the previous executor was blocked by an unidentified call, any call sent to it may be the cause. Fail all such
    // calls, so that they cannot block the new executor too.
    const maxExecutors = executor?.wasBlocked === true ? 1 : MAX_EXECUTORS;
    const lastSuspect = this.#lastNumberWhere(({ executors }) => executors >= maxExecutors);
    this.fail('timed-out', EXECUTOR_LOST, lastSuspect);
    for (const call of this.pending.values()) if (call.since !== null) call.executors += 1;
    this.#executorPage = executor?.page ?? null;
    this.#sentUpTo = 0;
  }

  get #sentChars(): number {
    const sent = [...this.pending.values()].filter(({ number }) => number <= this.#sentUpTo);
    return sent.reduce((sum, { invocation }) => sum + invocation.args.length, 0);
  }

  /** Returns the number of the last pending call that matches, or 0 if none does. */
  #lastNumberWhere(matches: (call: PendingCall) => boolean): number {
    return [...this.pending.values()].findLast(matches)?.number ?? 0;
  }

  /** Schedules a send, so that all calls made in the current task share one request. */
  #planSend(): void {
    if (this.#isSendPlanned) return;
    this.#isSendPlanned = true;
    this.context.seam.clock.soon(() => {
      this.#isSendPlanned = false;
      this.#send({ wantsResponse: false });
    });
  }

  #sendIfPending(): void {
    if (this.pending.size > 0) this.#send({ wantsResponse: false });
  }

  #send({ wantsResponse }: { readonly wantsResponse: boolean }): void {
    const { cluster, options, seam } = this.context;
    if (this.#executorPage === null || seam.page() === null) return;
    this.#failForbidden();
    const { calls, hasMore } = this.#takeUnsent();
    const [oldest] = this.pending.values();
    const request: CallRequest = {
      opening: this.#opening,
      caller: cluster.self.id,
      version: options.version,
      epoch: epochOf(this.context),
      first: oldest?.number ?? this.#lastNumber + 1,
      since: oldest?.since ?? 0,
      calls,
      wantsResponse,
    };
    seam.send(this.#executorPage, REQUEST_TOPIC, request);
    if (hasMore) this.#send({ wantsResponse: false });
  }

  /** Returns the next unsent calls that fit in the window, and marks them as sent. */
  #takeUnsent(): { calls: EncodedCall[]; hasMore: boolean } {
    const recentRevision = this.recentRevision.value;
    const unsent: EncodedCall[] = [];
    let chars = 0;
    let requestChars = 0;
    for (const call of this.pending.values()) {
      if (chars >= this.context.seam.limits.sentCallChars) break;
      chars += call.invocation.args.length;
      if (call.number <= this.#sentUpTo) continue;
      if (this.#lostRight(call) !== null) break;
      if (requestChars >= REQUEST_CHARS) return { calls: unsent, hasMore: true };
      requestChars += call.invocation.args.length;
      if (call.since === null) {
        // A new call waits until the leader has confirmed a revision.
        if (recentRevision === null) break;
        call.since = recentRevision;
        call.executors = 1;
      }
      unsent.push(encodeCall({ number: call.number, ...call.invocation }));
      this.#sentUpTo = call.number;
    }
    return { calls: unsent, hasMore: false };
  }

  /**
   * Removes the pending calls whose number is at most `upTo`, and returns true if there were any. `settle` is called
   * for each of them once the views have dropped their predictions and reached `revision`, the revision of their
   * writes. Pass 0 if there are no writes to wait for.
   */
  #settle(upTo: number, revision: number, settle: (call: PendingCall) => void): boolean {
    const ended: PendingCall[] = [];
    for (const call of this.pending.values()) {
      if (call.number > upTo) break;
      call.cancelTimeout();
      this.pending.delete(call.number);
      ended.push(call);
    }
    const [oldest] = ended;
    if (oldest === undefined) return false;
    const { seam, mirror } = this.context;
    // Wait only for the views of the keys in `changedInRoom`. That list includes every key that the calls wrote,
    // because their writes were committed together with the receipt.
    const written =
      revision > 0 ? seam.untilShown(revision, dueAt(oldest.deadline), mirror.changedInRoom) : null;
    const shown = Promise.all([this.showChange('calls-ended'), written]);
    void shown.then(() => ended.forEach(settle));
    return true;
  }
}
