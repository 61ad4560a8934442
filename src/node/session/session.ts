import { afterTimeout, deadlineOf, dueAt, timeoutUntil, type Timeout } from '../../shared/base/deadline.ts';
import { encodeTransaction } from '../../core/kv/instruction.ts';
import { openingRequest, requestInSession } from '../../core/session/client.ts';
import { encodeEnvelope, ReplyDecoder, type Reply } from '../../core/session/envelope.ts';
import { MAX_BATCH_COMMANDS, splitReplies } from '../../core/raft/batch.ts';
import type { CommandOperation, Operation, OperationResult } from '../../core/raft/message.ts';
import { rejected } from '../../core/raft/requests.ts';
import type { Clock, DeviceClock } from '../../shared/base/clock.ts';
import type { OnLost } from '../driver/pending-requests.ts';
import type { Failure } from '../../shared/base/results.ts';
import {
  CommandQueue,
  type Batch,
  type Command,
  type CommandResult,
  type OnResult,
} from './command-queue.ts';
import { MAX_COPIES, SendWindow } from './send-window.ts';

export type { CommandResult, OnResult };

/** Submits an operation to the driver. See `Driver.request`. */
export type Request = (
  operation: Operation,
  timeout: Timeout,
  onResult: (result: OperationResult) => void,
  onLost?: OnLost,
) => void;

/**
 * How long an unused session lasts, in log time. While there is a leader, log time advances no faster than this node's
 * clock, so the node can use that clock to tell whether the session may have expired.
 */
export const SESSION_TTL_MS = 3_600_000;
/** After being idle for this fraction of its TTL, a session is checked for expiry before the next command uses it. */
const IDLE_SHARE = 1 / 4;
/** How long to wait before resending a command that was rejected as `overloaded`. */
const BACKOFF_MS = 50;
const MAX_ENVELOPE_BYTES = 32;

export const SESSION_LIMITS = {
  sessionTtlMs: SESSION_TTL_MS,
  /** The size limit of a batch, including its session envelopes. It lets a batch fit into one frame. */
  commandBatchBytes: 60 * 1024,
};

export type SessionLimits = Readonly<typeof SESSION_LIMITS>;

export interface SessionDeps {
  readonly clock: Clock & Partial<DeviceClock>;
  readonly request: Request;
  readonly limits: SessionLimits;
  /** How many commands may be pending. Further ones fail as `overloaded`. */
  readonly maxPending: number;
  /** Whether the current leader takes several commands as one request. */
  takesBatches(): boolean;
}

/**
 * Runs this node's commands in a session, which is opened on first use. Commands take effect at most once, in call
 * order (docs/decisions/consensus.md). Even a command that ends as `unknown` never takes effect after a later one.
 *
 * This class does all the retries. The core only reports that a request seems lost.
 */
export class NodeSession {
  /**
   * The session's id. It is replaced only after the session expires, because until then a delayed command can take
   * effect.
   */
  #id: number | null = null;
  /** The sequence number of the empty command that probes an idle session. Null: no probe is needed. */
  #probe: number | null = null;
  #usedAt = 0;
  /** The time of the last use by the device's clock, which also advances while the device sleeps. */
  #usedOn = 0;
  #isOpening = false;
  #isSending = false;
  #isSendPlanned = false;
  #isBackingOff = false;
  readonly #queue = new CommandQueue();
  /** Batches that may need a deadline timer. `#sendQueued` sets one for each that has no request in flight. */
  readonly #untimed: Batch[] = [];
  readonly #window = new SendWindow();
  readonly #replies = new ReplyDecoder();

  /** The highest log index among the results of successful commands. */
  respondedIndex = 0;
  /** How many commands were reported as lost, and sent again. */
  resent = 0;

  constructor(private readonly deps: SessionDeps) {
    deps.clock.watchCounters?.(() => ({ queuedCommands: this.#queue.size }));
  }

  /** The session's id, or null if no session is open. */
  get id(): number | null {
    return this.#id;
  }

  /** The sequence number of the newest command. */
  get lastSequence(): number {
    return this.#queue.lastSequence;
  }

  /** The size of the commands that were sent and have not ended. */
  get sentBytes(): number {
    return this.#queue.sentBytes;
  }

  /** All commands below this sequence number have ended. */
  get lowestPending(): number {
    return this.#queue.first?.sequence ?? Infinity;
  }

  /**
   * Runs a command in the session. On success, the result's `value` is the key-value machine's reply, without the
   * session's wrapper. Commands take effect in call order, but their results may arrive in any order.
   */
  command(bytes: Uint8Array, timeout: Timeout, onResult: OnResult): void {
    this.add({ bytes, deadline: deadlineOf(timeout, this.deps.clock.now()), onResult });
  }

  /**
   * Like `command`, but takes a `Command` object. Commands added in the same task with the same deadline are batched.
   */
  add(command: Command): void {
    const { clock, maxPending, limits } = this.deps;
    const { size } = this.#queue;
    if (size >= maxPending) {
      const reason = `This node already has ${size} operations in progress.`;
      clock.soon(() => command.onResult({ outcome: 'failed', code: 'overloaded', reason }));
      return;
    }
    if (size === 0) {
      this.#window.onIdle();
      const mayHaveExpired = this.#id !== null && this.#idleMs() > IDLE_SHARE * limits.sessionTtlMs;
      if (mayHaveExpired) this.#probe ??= this.#queue.takeSequence();
    }
    const mayBatch = this.deps.takesBatches();
    const open = mayBatch ? this.#queue.openBatch() : null;
    if (open !== null && fits(command, open, limits.commandBatchBytes)) {
      this.#queue.extend(open, command);
      return;
    }
    this.#untimed.push(this.#queue.add(command));
    if (mayBatch) this.#sendSoon();
    else this.#sendQueued();
  }

  /** Opens the session in advance, so that the first command need not wait for it. */
  prepare(timeout: Timeout): void {
    if (this.#id === null && !this.#isOpening) this.#open(timeout);
  }

  #noteUse(): void {
    const { clock } = this.deps;
    this.#usedAt = clock.now();
    this.#usedOn = clock.deviceNow?.() ?? 0;
  }

  #idleMs(): number {
    const { clock } = this.deps;
    return Math.max(clock.now() - this.#usedAt, (clock.deviceNow?.() ?? 0) - this.#usedOn);
  }

  #sendSoon(): void {
    if (this.#isSendPlanned) return;
    this.#isSendPlanned = true;
    this.deps.clock.soon(() => {
      this.#isSendPlanned = false;
      this.#sendQueued();
    });
  }

  #sendQueued(): void {
    // Guard against re-entry, because a stopped or paused driver responds synchronously.
    if (this.#isSending) return;
    this.#isSending = true;
    try {
      let hasAdvanced = true;
      while (hasAdvanced) hasAdvanced = this.#advance();
    } finally {
      this.#isSending = false;
    }
    for (const batch of this.#untimed.splice(0)) this.#watchDeadline(batch);
  }

  /** Takes the next step for the batch at the cursor. Returns false if there is no such batch, or if it must wait. */
  #advance(): boolean {
    const { first, cursor: batch } = this.#queue;
    if (first === null || batch === null) return false;
    if (this.#isOpening || this.#isBackingOff) return false;
    const now = this.deps.clock.now();
    const timeout = timeoutUntil(batch.deadline, now);
    if (dueAt(batch.deadline) <= now) this.#timeOut(batch);
    else if (this.#id === null || this.#probe !== null) this.#open(timeout);
    else if (this.#window.awaitsReply(batch)) this.#queue.cursor = batch.next;
    else if (!this.#window.admits(batch, first.sequence, this.#queue.sentBytes)) return false;
    else this.#send(batch, operationOf(batch, this.#id, first.sequence), timeout);
    return true;
  }

  #send(batch: Batch, operation: CommandOperation, timeout: Timeout): void {
    const { round } = this.#window;
    this.#queue.onSent(batch);
    batch.round = round;
    batch.cancelTimer?.();
    batch.cancelTimer = null;
    let isLost = false;
    const onResult = (result: OperationResult): void => {
      if (!isLost) batch.inFlight -= 1;
      if (batch.isEnded) return;
      this.#untimed.push(batch);
      if (result.outcome === 'ok') this.#onReplies(batch, result, round);
      else if (!isLost) this.#onFailure(batch, result);
      this.#sendQueued();
    };
    this.deps.request(operation, timeout, onResult, (cancel) => {
      isLost = true;
      batch.inFlight -= 1;
      if (batch.isEnded) cancel();
      else this.#onLost(batch, cancel);
    });
  }

  #onLost(batch: Batch, cancel: () => void): void {
    if (batch.lost.push(cancel) > MAX_COPIES) batch.lost.shift()?.();
    this.resent += batch.commands.length;
    this.#untimed.push(batch);
    this.#queue.rewindTo(batch);
    this.#sendSoon();
  }

  #onReplies(batch: Batch, result: OperationResult & { outcome: 'ok' }, round: number): void {
    const replies = splitReplies(result.value, batch.commands.length).map((each) =>
      this.#replies.decode(each),
    );
    const reply = replies.find((each) => each.kind !== 'done');
    if (reply === undefined) {
      this.#onDone(batch, result, replies as Done[]);
    } else if (reply.kind === 'early') {
      const isStranded = batch.inFlight === 0 && !this.#queue.isToBeSent(batch);
      if (round === this.#window.round || isStranded) this.#rewind(reply.lastApplied);
    } else if (reply.kind === 'expired') {
      // End the commands that were already sent. A new session could not deduplicate them, so retrying is unsafe.
      const sent = this.#queue.all().filter(({ attempts }) => attempts > 0);
      this.#id = null;
      this.#end(sent, rejection(reply, 'This node’s'));
    } else {
      this.#onRejected(batch, rejection(reply, 'This node’s'));
    }
  }

  #onDone(
    batch: Batch,
    { index, term }: OperationResult & { outcome: 'ok' },
    replies: readonly Done[],
  ): void {
    this.#noteUse();
    this.respondedIndex = Math.max(this.respondedIndex, index);
    this.#window.onApplied(batch);
    this.#queue.remove(batch);
    const firstIndex = index + 1 - replies.length;
    replies.forEach((reply, at) => batch.commands[at]?.onResult(resultOf(firstIndex + at, term, reply)));
  }

  /**
   * Handles a failed attempt. After a retry, the outcome is `unknown` rather than `failed`, because an earlier attempt
   * may still be in the network and take effect.
   */
  #onFailure(batch: Batch, failure: Exclude<OperationResult, { outcome: 'ok' }>): void {
    if (batch.attempts === 1) this.#onRejected(batch, failure);
    // This session's earlier attempts may have caused the overload, so back off instead of failing.
    else if (failure.code === 'overloaded') this.#backOff();
    else if (batch.inFlight === 0)
      this.#onRejected(batch, failure.code === 'no-leader' ? TIMED_OUT : { ...failure, outcome: 'unknown' });
  }

  /**
   * Ends a rejected batch. If it was too large or unreadable, a single command may be the cause, so its commands are
   * instead resent one by one.
   */
  #onRejected(batch: Batch, failure: OperationResult): void {
    const isAboutContent = failure.outcome !== 'ok' && ['too-large', 'unreadable'].includes(failure.code);
    if (batch.commands.length === 1 || !isAboutContent) this.#end([batch], failure);
    else this.#untimed.push(...this.#queue.split(batch, failure.outcome === 'failed' ? 0 : 1));
  }

  /** Sends the pending batches again, from the oldest on. */
  #rewind(lastApplied?: number): void {
    this.#window.onGap(lastApplied);
    this.#queue.cursor = this.#queue.first;
  }

  #backOff(): void {
    if (this.#isBackingOff) return;
    this.#isBackingOff = true;
    this.#rewind();
    this.deps.clock.after(BACKOFF_MS, () => {
      this.#isBackingOff = false;
      this.#sendQueued();
    });
  }

  /** Sets a deadline timer for a batch with no request in flight. The driver times out the other batches. */
  #watchDeadline(batch: Batch): void {
    if (batch.isEnded || batch.inFlight > 0) return;
    const { clock } = this.deps;
    batch.cancelTimer ??= afterTimeout(clock, timeoutUntil(batch.deadline, clock.now()), () => {
      this.#timeOut(batch);
      this.#sendQueued();
    });
  }

  #timeOut(batch: Batch): void {
    this.#end([batch], batch.attempts === 0 ? NOT_HANDED_OVER : TIMED_OUT);
  }

  /**
   * Ends the batches with `result`. All are dequeued before any callback runs, because a callback may add a command.
   */
  #end(batches: readonly Batch[], result: CommandResult): void {
    for (const batch of batches) this.#queue.remove(batch);
    for (const { commands } of batches) for (const command of commands) command.onResult(result);
  }

  /** Opens a session or, if a probe is due, sends an empty command to check whether the current one has expired. */
  #open(timeout: Timeout): void {
    this.#isOpening = true;
    const id = this.#id;
    const sequence = this.#probe;
    const operation =
      id === null || sequence === null
        ? openingRequest(this.deps.limits.sessionTtlMs)
        : requestInSession({ id, sequence, lowestPending: sequence }, encodeTransaction([]));
    this.deps.request(operation, timeout, (result) => {
      this.#isOpening = false;
      if (result.outcome === 'ok') this.#onOpened(this.#replies.decode(result.value));
      // Report `failed` even if this request's outcome is unknown, because the queued commands were never sent.
      else if (!isWorthTrying(result)) this.#end(this.#queue.all(), { ...result, outcome: 'failed' });
      this.#sendQueued();
    });
  }

  #onOpened(reply: Reply): void {
    this.#probe = null;
    this.#noteUse();
    if (reply.kind === 'opened') this.#id = reply.session;
    else if (reply.kind === 'expired') this.#id = null;
    else if (reply.kind !== 'done') this.#end(this.#queue.all(), NOT_HANDED_OVER);
  }
}

function fits({ bytes, deadline }: Command, batch: Batch, maxBytes: number): boolean {
  const count = batch.commands.length + 1;
  if (deadline !== batch.deadline || count > MAX_BATCH_COMMANDS) return false;
  return batch.bytes + bytes.length + count * MAX_ENVELOPE_BYTES <= maxBytes;
}

/**
 * Wraps a batch's commands in session envelopes. Each names its predecessor in `after`, which enforces their order. The
 * oldest pending command needs none, because `lowestPending` already prevents earlier commands from being applied after
 * it.
 */
function operationOf(batch: Batch, session: number, lowestPending: number): CommandOperation {
  const envelopeOf = ({ bytes: command }: Command, sequence: number, after?: number): Uint8Array =>
    encodeEnvelope(
      after === undefined
        ? { kind: 'session', session, sequence, lowestPending, command }
        : { kind: 'ordered', session, sequence, lowestPending, after, command },
    );
  const { commands, sequence, previous } = batch;
  const command = envelopeOf(commands[0], sequence, previous?.lastSequence);
  if (commands.length === 1) return { kind: 'command', command, repeatable: true };
  const more = commands.slice(1).map((each, at) => envelopeOf(each, sequence + at + 1, sequence + at));
  return { kind: 'command', command, repeatable: true, more };
}

const TIMED_OUT = {
  outcome: 'unknown',
  code: 'timed-out',
  reason: 'No answer came in the time given. The operation may have happened, or may still happen.',
} as const;

/**
 * Whether a failure to open a session is transient, so that it should be retried. That includes timeouts, because the
 * waiting commands may have later deadlines than the failed attempt.
 */
export function isWorthTrying(opened: OperationResult | Failure): boolean {
  return opened.outcome !== 'ok' && ['timed-out', 'no-leader', 'lost-leadership'].includes(opened.code);
}

export const NOT_HANDED_OVER = {
  outcome: 'failed',
  code: 'no-leader',
  reason: 'No leader answered in time, so nothing was done.',
} as const;

type Done = Extract<Reply, { kind: 'done' }>;

/** The result of a command whose entry has this index and term. */
export function resultOf(index: number, term: number, reply: Done): CommandResult {
  const result = { outcome: 'ok', index, term, value: reply.value } as const;
  return reply.index === undefined ? result : { ...result, revision: reply.index };
}

/** The result of a command that was not applied in its session. `whose` names the owner of the session. */
export function rejection(reply: Exclude<Reply, { kind: 'done' }>, whose: string): OperationResult {
  if (reply.kind === 'malformed') return rejected(reply.reason);
  const reason = `${whose} session has expired. The command may have happened before that.`;
  return { outcome: 'unknown', code: 'session-expired', reason };
}
