import { Budget } from '../../../../shared/base/budget.ts';
import type { Clock } from '../../../../shared/base/clock.ts';
import { utf8Bytes } from '../../../../core/common/bytes.ts';
import {
  CreditWindow,
  INITIAL_BURST_BYTES,
  MAX_WINDOW_BYTES,
} from '../../../../node/transport/credit-window.ts';
import type { Wire } from '../network/network.ts';

/**
 * The first character of each string on the wire. A message consists of any number of `part`s and one `last`. An
 * `ackRequest` asks for an `ack` once everything before it has been handled.
 */
const Kind = { part: '+', last: '.', ackRequest: '?', ack: '!', ping: 'p', pong: 'q' } as const;
const MAX_PART_CHARS = 8192;
const MIN_SHARED_WINDOW_BYTES = 1024;
/** A fixed overhead added to each string's size, so that the window also limits the number of short strings. */
const TEXT_COST = 64;
/** The size limit for received strings that await handling. A peer that respects flow control never reaches it. */
const MAX_INBOX_COST = 2 * MAX_WINDOW_BYTES;
/** The rate limit for a peer's pings and pongs. */
const PINGS = { perSecond: 4, burst: 20 };

/** The owner calls `tick` this often. */
export const TICK_MS = 1000;
const PING_TICKS = 2;
const SILENT_TICKS = 6;
/**
 * The timeout for the peer's first message. It is longer, because it includes the handshake and the round-trip time is
 * unknown.
 */
const FIRST_TICKS = 20;

export interface StreamOwner {
  /** Handles a message. Throwing ends the stream. */
  onMessage(message: unknown): void;
  /** Called when the wire closes, or the peer times out or violates the protocol. Not called after `close`. */
  onEnd(): void;
  /** Delivery pauses while this returns true. The owner must call `resume` when it is no longer busy. */
  isBusy?(): boolean;
  /** Called on each tick if more of a partially received message has arrived since the previous tick. */
  onProgress?(): void;
  /** Called for each ping that this side sends. */
  onPing?(): void;
  /** Called whenever anything arrives from the peer. */
  onHeard?(): void;
}

/** Counts the bytes in flight on all of a member's guest streams, which share an uplink with its Raft heartbeats. */
export interface SharedUplink {
  unacknowledgedBytes: number;
}

/** The limits that a member imposes on a guest. */
export interface StreamLimits {
  /** The longest message that the peer may send. */
  messageChars: number;
  /**
   * Rate limits for each direction. Messages wait while a budget is overdrawn. The stream charges per character, and
   * the owner may add its own charges.
   */
  readonly input: Budget;
  readonly output: Budget;
  readonly uplink: SharedUplink;
}

/**
 * Sends JSON messages of any size over a wire, with flow control. The receiver acknowledges the data that it has
 * handled, and the sender limits unacknowledged data to a credit window. A fast sender is therefore slowed down, and a
 * stalled receiver does not cause network buffers to fill up.
 */
export class MessageStream {
  /** The number of characters waiting to be sent. */
  queuedChars = 0;
  isClosed = false;

  // Sending
  /** The queued messages, as JSON. If the first one is partly sent, only its remainder is kept. */
  #outbox: string[] = [];
  readonly #window: CreditWindow;
  /**
   * One entry per expected ack: the size of the part that preceded its request. An ack that arrives while this list is
   * empty violates the protocol.
   */
  readonly #dueAcks: number[] = [];
  readonly #uplink: SharedUplink;
  readonly #onDrained: (() => void)[] = [];

  // Receiving
  #inbox: string[] = [];
  #inboxCost = 0;
  /** The parts of the message that is arriving. */
  #partial = '';
  #hasPartialGrown = false;
  #isReading = false;

  // Failure detection
  #silentTicks = 0;
  #maxSilentTicks = FIRST_TICKS;
  /**
   * Ticks since this side last sent anything. An idle side pings on its own, because on a slow link its response to the
   * peer's ping could arrive too late.
   */
  #idleTicks = 0;
  readonly #pings: Budget;
  /** Cancels the timeout of the current `probe()`. Null if no probe is awaiting a response. */
  #cancelProbe: (() => void) | null = null;

  /** Cancels the timer that resumes the stream when a rate limit allows it. Null if no such timer is set. */
  #cancelBudgetTimer: (() => void) | null = null;

  constructor(
    readonly wire: Wire,
    private readonly clock: Clock,
    private readonly owner: StreamOwner,
    /** The limits to impose on the peer. Omit them if the peer is trusted. */
    private readonly limits?: StreamLimits,
  ) {
    this.#uplink = limits?.uplink ?? { unacknowledgedBytes: 0 };
    // A member's streams share its uplink with its heartbeats, so guests that load together share one initial burst.
    const initialBytes = (): number => INITIAL_BURST_BYTES - this.#uplink.unacknowledgedBytes;
    // A guest (no `limits`) uses a larger minimum window. It has no Raft heartbeats to protect from queuing, and late
    // acks may only mean that the member is throttling it.
    this.#window = new CreditWindow(
      clock,
      limits === undefined
        ? { minBytes: INITIAL_BURST_BYTES }
        : { minBytes: MIN_SHARED_WINDOW_BYTES, initialBytes },
    );
    this.#pings = new Budget(clock, PINGS.perSecond, PINGS.burst);
    clock.watchCounters?.(() => ({
      // Report this counter even after the stream closes, because other streams share it.
      uplinkBytes: this.#uplink.unacknowledgedBytes,
      ...(!this.isClosed && {
        outboxChars: this.queuedChars,
        inboxCost: this.#inboxCost,
        streamWindowBytes: this.#window.unacknowledgedBytes,
      }),
    }));
    wire.onText = (text) => this.#onText(text);
    wire.onClose = () => this.#end();
  }

  send(message: unknown): void {
    if (this.isClosed) return;
    const json = JSON.stringify(message);
    this.#outbox.push(json);
    this.queuedChars += json.length;
    this.#write();
  }

  /** Resolves once nothing waits to be sent, or the stream is closed. */
  async drained(): Promise<void> {
    if (this.#outbox.length > 0) await new Promise<void>((resolve) => this.#onDrained.push(resolve));
  }

  /** Timeouts count ticks instead of elapsed time, so that a page that was frozen does not time out its peer. */
  tick(): void {
    if (this.#hasPartialGrown) this.owner.onProgress?.();
    this.#hasPartialGrown = false;
    this.#silentTicks += 1;
    this.#idleTicks += 1;
    const isQuiet = this.#silentTicks > PING_TICKS || this.#idleTicks > PING_TICKS;
    if (this.#silentTicks > this.#maxSilentTicks) this.#end();
    else if (isQuiet && !this.isClosed) this.ping();
    this.resume();
  }

  /** Pings the peer, and ends the stream if nothing arrives before the timeout. */
  probe(timeoutMs: number): void {
    if (this.hasUnansweredProbe) return;
    this.#cancelProbe = this.clock.after(timeoutMs, () => this.#end());
    this.ping();
  }

  ping(): void {
    this.owner.onPing?.();
    this.#transmit(Kind.ping);
  }

  get hasUnansweredProbe(): boolean {
    return this.#cancelProbe !== null;
  }

  resume(): void {
    this.#read();
    this.#write();
  }

  /**
   * Closes the stream after sending the optional `lastMessage`, which must be short. That message is dropped if others
   * are still queued, because one of them may be partly sent.
   */
  close(lastMessage?: unknown): void {
    if (this.isClosed) return;
    if (lastMessage !== undefined && this.#outbox.length === 0)
      this.#transmit(Kind.last + JSON.stringify(lastMessage));
    this.isClosed = true;
    this.#outbox = [];
    this.#inbox = [];
    for (const bytes of this.#dueAcks.splice(0)) this.#uplink.unacknowledgedBytes -= bytes;
    this.#cancelBudgetTimer?.();
    this.#cancelProbe?.();
    this.wire.close();
    this.#reportDrained();
  }

  #end(): void {
    if (this.isClosed) return;
    this.close();
    this.owner.onEnd();
  }

  #onText(text: string): void {
    if (this.isClosed) return;
    this.#cancelProbe?.();
    this.#cancelProbe = null;
    this.#silentTicks = 0;
    this.#maxSilentTicks = SILENT_TICKS;
    this.owner.onHeard?.();
    if (this.#accept(text)) this.resume();
    else this.#end();
  }

  /** Handles acks, pings and pongs immediately, and queues everything else. Returns false on a protocol violation. */
  #accept(text: string): boolean {
    switch (text) {
      case Kind.ack:
        this.#window.onAck();
        this.#uplink.unacknowledgedBytes -= this.#dueAcks[0] ?? 0;
        return this.#dueAcks.shift() !== undefined;
      case Kind.ping:
        this.#transmit(Kind.pong);
        return this.#pings.take();
      case Kind.pong:
        return this.#pings.take();
      default:
        this.#inbox.push(text);
        this.#inboxCost += costOf(text);
        return this.#inboxCost <= MAX_INBOX_COST;
    }
  }

  #read(): void {
    // Prevent reentry, because the owner may call `resume` while it handles a message.
    if (this.#isReading) return;
    this.#isReading = true;
    try {
      while (this.#canRead()) this.#handle(this.#inbox.shift() ?? '');
    } catch (error) {
      this.#end();
      // If the peer is trusted, the error indicates a bug, so rethrow it as an uncaught error.
      if (this.limits === undefined)
        this.clock.soon(() => {
          throw error;
        });
    }
    this.#isReading = false;
  }

  #canRead(): boolean {
    return this.#inbox.length > 0 && this.owner.isBusy?.() !== true && this.#canAfford(this.limits?.input);
  }

  #handle(text: string): void {
    this.#inboxCost -= costOf(text);
    this.limits?.input.charge(costOf(text));
    if (text === Kind.ackRequest) {
      this.#transmit(Kind.ack);
      return;
    }
    const json = this.#partial + text.slice(1);
    if (json.length > (this.limits?.messageChars ?? Infinity))
      throw new RangeError('The message is too long.');
    this.#hasPartialGrown = text.startsWith(Kind.part);
    if (this.#hasPartialGrown) {
      this.#partial = json;
    } else {
      this.#partial = '';
      this.owner.onMessage(JSON.parse(json));
    }
  }

  #write(): void {
    while (this.#outbox.length > 0 && this.#window.hasCredit && this.#canAfford(this.limits?.output)) {
      const text = this.#takeText();
      this.queuedChars -= text.length - Kind.part.length;
      this.limits?.output.charge(costOf(text));
      this.#transmit(text);
      const bytes = utf8Bytes(text) + TEXT_COST;
      const needsAck = this.#window.needsAck(bytes);
      this.#window.onSent(bytes, needsAck);
      if (needsAck) {
        this.#dueAcks.push(bytes);
        this.#uplink.unacknowledgedBytes += bytes;
        this.#transmit(Kind.ackRequest);
      }
    }
    if (this.#outbox.length === 0) this.#reportDrained();
  }

  /**
   * Takes the next part of the first message. Surrogate pairs are never split, because each part is encoded separately.
   */
  #takeText(): string {
    const json = this.#outbox.shift() ?? '';
    const maxChars = Math.min(MAX_PART_CHARS, this.#window.partBytes);
    if (json.length <= maxChars) return Kind.last + json;
    const splitsPair = (json.codePointAt(maxChars - 1) ?? 0) > 0xffff;
    const end = splitsPair ? maxChars - 1 : maxChars;
    this.#outbox.unshift(json.slice(end));
    return Kind.part + json.slice(0, end);
  }

  #transmit(text: string): void {
    this.#idleTicks = 0;
    this.wire.send(text);
  }

  #reportDrained(): void {
    for (const resolve of this.#onDrained.splice(0)) resolve();
  }

  /** Returns false if the budget is overdrawn, and schedules `resume` for when it has refilled. */
  #canAfford(budget: Budget | undefined): boolean {
    const debtMs = budget?.debtMs ?? 0;
    if (debtMs === 0) return true;
    this.#cancelBudgetTimer ??= this.clock.after(Math.ceil(debtMs), () => {
      this.#cancelBudgetTimer = null;
      this.resume();
    });
    return false;
  }
}

function costOf(text: string): number {
  return text.length + TEXT_COST;
}
