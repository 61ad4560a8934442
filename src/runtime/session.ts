import { encodeTransaction } from '../core/kv/instruction.ts';
import { hasJsonConditions, withStringConditions } from '../core/kv/json-fallback.ts';
import { JSON_VERSION, ORDER_VERSION } from '../core/cluster-version.ts';
import { encodeInSession } from '../core/session/client.ts';
import { encodeEnvelope, ReplyDecoder, type Reply } from '../core/session/envelope.ts';
import type { Operation, OperationResult } from '../core/raft/message.ts';
import { rejected } from '../core/raft/requests.ts';
import type { Clock } from './clock.ts';
import type { Failure } from './results.ts';
import { CommandQueue, type CommandResult, type OnResult, type QueuedCommand } from './command-queue.ts';
import { SendWindow } from './send-window.ts';

export type { CommandResult, OnResult };

/** What a session needs from the driver. */
export type Request = (
  operation: Operation,
  timeoutMs: number,
  onResult: (result: OperationResult) => void,
) => void;

/**
 * How much log time an unused session lives. While there is a leader, log time passes no faster than this node's
 * clock.
 */
export const SESSION_TTL_MS = 3_600_000;
/** A session that was idle for longer may have expired, so the node probes it before the next command. */
const MAX_IDLE_MS = SESSION_TTL_MS / 4;
/** How long the node waits before it sends a command again that found the node or the leader overloaded. */
const BACKOFF_MS = 50;

export interface SessionDeps {
  readonly clock: Clock;
  readonly request: Request;
  /** How many commands may be pending. Further ones fail as `overloaded`. */
  readonly maxPending: number;
  /** The cluster's level at the last entry that this node has applied. No later leader has a lower one. */
  clusterVersion(): number;
  /** Reads this node's own copy of a key. */
  readonly storedValue: (key: string) => string | null;
}

/**
 * Runs this node's commands in a session, which the first command opens. Each takes effect at most once, and in the
 * order of the calls (docs/decisions/0044). A command that ends as `unknown` takes effect in its place or never.
 */
export class NodeSession {
  /** It is replaced only after it has expired. Until then, a late copy of one of its commands can take effect. */
  #id: number | null = null;
  /** The sequence number of the empty command that probes an idle session. Null: no probe is needed. */
  #probe: number | null = null;
  #usedAt = 0;
  #isOpening = false;
  #isSending = false;
  #isBackingOff = false;
  #isReading = false;
  readonly #queue = new CommandQueue();
  readonly #window = new SendWindow();
  readonly #replies = new ReplyDecoder();

  /** The highest log index with which a command was answered. */
  respondedIndex = 0;

  constructor(private readonly deps: SessionDeps) {}

  /** Null: no session is open. */
  get id(): number | null {
    return this.#id;
  }

  /** The sequence number of the newest command. */
  get lastSequence(): number {
    return this.#queue.lastSequence;
  }

  /** All commands below this sequence number have ended. */
  get lowestPending(): number {
    return this.#queue.first?.sequence ?? Infinity;
  }

  /**
   * Like `Driver.request`, but the value of an `ok` is the state machine's own answer. Results may arrive in another
   * order than the commands took effect.
   */
  command(bytes: Uint8Array, timeoutMs: number, onResult: OnResult): void {
    const { size } = this.#queue;
    if (size >= this.deps.maxPending) {
      const reason = `This node already has ${size} operations in progress.`;
      this.deps.clock.soon(() => onResult({ outcome: 'failed', code: 'overloaded', reason }));
      return;
    }
    const now = this.deps.clock.now();
    if (size === 0) {
      this.#window.onIdle();
      if (this.#id !== null && now - this.#usedAt > MAX_IDLE_MS) this.#probe ??= this.#queue.takeSequence();
    }
    const command = this.#queue.add(bytes, now + timeoutMs, onResult);
    this.#sendQueued();
    this.#watchDeadline(command);
  }

  /** Opens the session in advance, so that the first command need not wait for it. */
  prepare(timeoutMs: number): void {
    if (this.#id === null && !this.#isOpening) this.#open(timeoutMs);
  }

  #sendQueued(): void {
    // A driver that does not run answers within the call.
    if (this.#isSending) return;
    this.#isSending = true;
    try {
      let hasAdvanced = true;
      while (hasAdvanced) hasAdvanced = this.#advance();
    } finally {
      this.#isSending = false;
    }
  }

  /** Takes the next step for the command at the cursor. False: there is none, or it has to wait. */
  #advance(): boolean {
    const { first, cursor: command } = this.#queue;
    if (first === null || command === null) return false;
    if (this.#isOpening || this.#isBackingOff || this.#isReading) return false;
    const clusterVersion = this.deps.clusterVersion();
    const leftMs = command.deadline - this.deps.clock.now();
    if (leftMs <= 0) this.#timeOut(command);
    else if (this.#id === null || this.#probe !== null) this.#open(leftMs);
    else if (this.#window.awaitsReply(command)) this.#queue.cursor = command.next;
    // An older state machine keeps no order, so it gets one command at a time.
    else if (command !== first && clusterVersion < ORDER_VERSION) return false;
    else if (clusterVersion < JSON_VERSION && hasJsonConditions(command.bytes))
      this.#replaceJsonConditions(command, leftMs);
    else if (!this.#window.admits(command, first.sequence, this.#queue.sentBytes)) return false;
    else this.#send(command, envelopeOf(command, this.#id, first.sequence), leftMs);
    return true;
  }

  /** A linearizable read brings this node's copy up to date first. It may also show that the level has risen. */
  #replaceJsonConditions(command: QueuedCommand, timeoutMs: number): void {
    this.#isReading = true;
    this.deps.request({ kind: 'read' }, timeoutMs, (result) => {
      this.#isReading = false;
      if (result.outcome !== 'ok') {
        if (!command.isEnded)
          this.#end(command, isWorthTrying(result) ? NOT_HANDED_OVER : { ...result, outcome: 'failed' });
      } else if (this.deps.clusterVersion() < JSON_VERSION) {
        command.bytes = withStringConditions(command.bytes, this.deps.storedValue);
      }
      this.#sendQueued();
    });
  }

  #send(command: QueuedCommand, envelope: Uint8Array, timeoutMs: number): void {
    const { round } = this.#window;
    this.#queue.onSent(command);
    command.cancelTimer?.();
    command.cancelTimer = null;
    this.deps.request({ kind: 'command', command: envelope, repeatable: true }, timeoutMs, (result) => {
      command.inFlight -= 1;
      if (command.isEnded) return;
      if (result.outcome === 'ok') this.#onReply(command, result, round);
      else this.#onFailure(command, result);
      this.#sendQueued();
      this.#watchDeadline(command);
    });
  }

  #onReply(command: QueuedCommand, result: OperationResult & { outcome: 'ok' }, round: number): void {
    const reply = this.#replies.decode(result.value);
    if (reply.kind === 'done') {
      this.#usedAt = this.deps.clock.now();
      this.respondedIndex = Math.max(this.respondedIndex, result.index);
      this.#window.onApplied(command.sequence);
      this.#end(command, resultOf(result, reply));
    } else if (reply.kind === 'early') {
      const isStranded = command.inFlight === 0 && !this.#queue.isToBeSent(command);
      if (round === this.#window.round || isStranded) this.#rewind(reply.lastApplied);
    } else if (reply.kind === 'expired') {
      // The next session would not recognise a command that this one has applied.
      const sent = this.#queue.all().filter(({ attempts }) => attempts > 0);
      this.#id = null;
      this.#endAll(sent, rejection(reply, 'This node’s'));
    } else {
      this.#end(command, rejection(reply, 'This node’s'));
    }
  }

  /** The failure of a second attempt is never definite: the network may still hold a copy of the first. */
  #onFailure(command: QueuedCommand, failure: Exclude<OperationResult, { outcome: 'ok' }>): void {
    if (command.attempts === 1) this.#end(command, failure);
    // The earlier attempts of this session may be the load.
    else if (failure.code === 'overloaded') this.#backOff();
    else if (command.inFlight === 0)
      this.#end(command, failure.code === 'no-leader' ? TIMED_OUT : { ...failure, outcome: 'unknown' });
  }

  /** Sends the pending commands again, from the oldest on. */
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

  /** Only a command that waits here needs a timer. The driver ends the others. */
  #watchDeadline(command: QueuedCommand): void {
    if (command.isEnded || command.inFlight > 0) return;
    const { clock } = this.deps;
    command.cancelTimer ??= clock.after(Math.max(0, command.deadline - clock.now()), () => {
      this.#timeOut(command);
      this.#sendQueued();
    });
  }

  #timeOut(command: QueuedCommand): void {
    this.#end(command, command.attempts === 0 ? NOT_HANDED_OVER : TIMED_OUT);
  }

  #end(command: QueuedCommand, result: CommandResult): void {
    this.#queue.remove(command);
    command.onResult(result);
  }

  /** Removes all commands before the first callback runs, because a callback may start the next command. */
  #endAll(commands: readonly QueuedCommand[], result: CommandResult): void {
    for (const command of commands) this.#queue.remove(command);
    for (const { onResult } of commands) onResult(result);
  }

  /** Opens a session, or probes the idle one. Opening two sessions does no harm: the unused one expires. */
  #open(timeoutMs: number): void {
    this.#isOpening = true;
    const id = this.#id;
    const sequence = this.#probe;
    const command =
      id === null || sequence === null
        ? encodeEnvelope({ kind: 'open', ttlMs: SESSION_TTL_MS })
        : encodeInSession({ id, sequence, lowestPending: sequence }, encodeTransaction([]));
    this.deps.request({ kind: 'command', command, repeatable: true }, timeoutMs, (result) => {
      this.#isOpening = false;
      if (result.outcome === 'ok') this.#onOpened(this.#replies.decode(result.value));
      // Whatever happened to the session, the commands themselves were never handed to a leader.
      else if (!isWorthTrying(result)) this.#endAll(this.#queue.all(), { ...result, outcome: 'failed' });
      this.#sendQueued();
    });
  }

  #onOpened(reply: Reply): void {
    this.#probe = null;
    this.#usedAt = this.deps.clock.now();
    if (reply.kind === 'opened') this.#id = reply.session;
    else if (reply.kind === 'expired') this.#id = null;
    else if (reply.kind !== 'done') this.#endAll(this.#queue.all(), NOT_HANDED_OVER);
  }
}

/** The oldest pending command waits for no other. Its `lowestPending` keeps all earlier ones from following it. */
function envelopeOf(
  { sequence, previous, bytes: command }: QueuedCommand,
  session: number,
  lowestPending: number,
): Uint8Array {
  return encodeEnvelope(
    previous === null
      ? { kind: 'session', session, sequence, lowestPending, command }
      : { kind: 'ordered', session, sequence, lowestPending, after: previous.sequence, command },
  );
}

const TIMED_OUT = {
  outcome: 'unknown',
  code: 'timed-out',
  reason: 'No answer came in the time given. The operation may have happened, or may still happen.',
} as const;

/**
 * Whether to ask for a session again. No server refused it, and the command that asked may have had less time than
 * those that still wait.
 */
export function isWorthTrying(opened: OperationResult | Failure): boolean {
  return opened.outcome !== 'ok' && ['timed-out', 'no-leader', 'lost-leadership'].includes(opened.code);
}

export const NOT_HANDED_OVER = {
  outcome: 'failed',
  code: 'no-leader',
  reason: 'No leader answered in time, so nothing was done.',
} as const;

export function resultOf(
  result: OperationResult & { outcome: 'ok' },
  reply: Reply & { kind: 'done' },
): CommandResult {
  const { value, index } = reply;
  return index === undefined ? { ...result, value } : { ...result, value, revision: index };
}

/** The result of a command that was not applied in its session. `whose` names the owner of the session. */
export function rejection(reply: Exclude<Reply, { kind: 'done' }>, whose: string): OperationResult {
  if (reply.kind === 'malformed') return rejected(reply.reason);
  const reason = `${whose} session has expired. The command may have happened before that.`;
  return { outcome: 'unknown', code: 'session-expired', reason };
}
