import type { Clock } from '../../../base/clock.ts';
import { Budget } from '../../../base/budget.ts';
import { CreditWindow, MAX_WINDOW_BYTES } from '../../net/credit-window.ts';
import type { Wire } from '../network/network.ts';

/** The first character of a text on the wire. A `mark` asks for an `ack` once all before it has been handled. */
const Kind = { part: '+', last: '.', mark: '?', ack: '!', ping: 'p', pong: 'q' } as const;
const PART_CHARS = 8192;
/** A text counts as this much longer, so the window also limits the number of short ones. */
const TEXT_COST = 64;

/** The owner calls `tick` this often. */
export const TICK_MS = 1000;
const PING_TICKS = 2;
const SILENT_TICKS = 6;
/** The first text takes the round trips of the handshake, and nobody knows yet how long they are. */
const FIRST_TICKS = 20;

export interface LineOwner {
  /** It may throw, which ends the line. */
  onMessage(message: unknown): void;
  /** The wire has closed, or the peer is silent or has broken a rule. Not called after `close`. */
  onEnd(): void;
  /** Messages wait while this is true. The owner then has to call `resume`. */
  isBusy?(): boolean;
}

export interface LineLimits {
  /** The longest message that the peer may send. */
  messageChars: number;
  /** Messages wait while these are in debt. The line charges both for characters, and the owner may charge more. */
  readonly input: Budget;
  readonly output: Budget;
}

/**
 * JSON messages of any size on a wire. The receiver acknowledges what it has handled, and the sender keeps a credit window.
 * So a peer that sends too fast only has to wait, and a peer that does not read fills no buffer of the network.
 */
export class MessageStream {
  /** The characters that wait to be sent. */
  queuedChars = 0;
  isClosed = false;
  readonly #outbox: string[] = [];
  readonly #window = new CreditWindow();
  #unacknowledged = 0;
  readonly #onDrained: (() => void)[] = [];
  readonly #inbox: string[] = [];
  #inboxCost = 0;
  #message = '';
  #isReading = false;
  #silentTicks = 0;
  /** Ticks since this side has sent anything. On a slow link, the peer would hear the response to its ping too late. */
  #idleTicks = 0;
  #limitTicks = FIRST_TICKS;
  readonly #pings: Budget;
  #cancelTimer: (() => void) | null = null;

  constructor(
    readonly wire: Wire,
    private readonly clock: Clock,
    private readonly owner: LineOwner,
    /** Absent: the peer is trusted. */
    private readonly limits?: LineLimits,
  ) {
    this.#pings = new Budget(clock, 4, 20);
    wire.onText = (text) => this.#onText(text);
    wire.onClose = () => this.#end();
  }

  send(message: unknown): void {
    if (this.isClosed) return;
    const json = JSON.stringify(message);
    for (let start = 0; start < json.length;) {
      // A part must not end within a surrogate pair.
      const end = start + PART_CHARS - ((json.codePointAt(start + PART_CHARS - 1) ?? 0) > 0xffff ? 1 : 0);
      this.#outbox.push((end < json.length ? Kind.part : Kind.last) + json.slice(start, end));
      start = end;
    }
    this.queuedChars += json.length;
    this.#write();
  }

  /** Resolves once nothing waits to be sent, or the line is closed. */
  async drained(): Promise<void> {
    if (this.#outbox.length > 0) await new Promise<void>((resolve) => this.#onDrained.push(resolve));
  }

  /** It counts ticks instead of time, so a page that was frozen does not blame its peer. */
  tick(): void {
    this.#silentTicks += 1;
    this.#idleTicks += 1;
    const isQuiet = Math.max(this.#silentTicks, this.#idleTicks) > PING_TICKS;
    if (this.#silentTicks > this.#limitTicks) this.#end();
    else if (isQuiet && !this.isClosed) this.#transmit(Kind.ping);
    this.resume();
  }

  resume(): void {
    this.#read();
    this.#write();
  }

  /** `last` is short. It is left out if other messages wait, because one of them may be sent in part. */
  close(last?: unknown): void {
    if (this.isClosed) return;
    if (last !== undefined && this.#outbox.length === 0) this.#transmit(Kind.last + JSON.stringify(last));
    this.isClosed = true;
    this.#outbox.length = this.#inbox.length = 0;
    this.#cancelTimer?.();
    this.wire.close();
    this.#write();
  }

  #transmit(text: string): void {
    this.#idleTicks = 0;
    this.wire.send(text);
  }

  #end(): void {
    if (this.isClosed) return;
    this.close();
    this.owner.onEnd();
  }

  #onText(text: string): void {
    if (this.isClosed) return;
    this.#silentTicks = 0;
    this.#limitTicks = SILENT_TICKS;
    if (this.#take(text)) this.resume();
    else this.#end();
  }

  /** False: the peer has broken a rule. */
  #take(text: string): boolean {
    if (text === Kind.ack) {
      this.#window.onAck(this.clock.now());
      return (this.#unacknowledged -= 1) >= 0;
    }
    if (text === Kind.ping) this.#transmit(Kind.pong);
    if (text === Kind.ping || text === Kind.pong) return this.#pings.take();
    this.#inbox.push(text);
    this.#inboxCost += text.length + TEXT_COST;
    return this.#inboxCost <= 2 * MAX_WINDOW_BYTES;
  }

  #read(): void {
    if (this.#isReading) return;
    this.#isReading = true;
    try {
      while (this.#inbox.length > 0 && this.owner.isBusy?.() !== true && this.#canAfford(this.limits?.input))
        this.#handle(this.#inbox.shift() ?? '');
    } catch (error) {
      this.#end();
      // With a trusted peer, this is a bug, which the page reports.
      if (this.limits === undefined)
        this.clock.soon(() => {
          throw error;
        });
    }
    this.#isReading = false;
  }

  #handle(text: string): void {
    this.#inboxCost -= text.length + TEXT_COST;
    this.limits?.input.charge(text.length + TEXT_COST);
    if (text === Kind.mark) {
      this.#transmit(Kind.ack);
      return;
    }
    const json = this.#message + text.slice(1);
    if (json.length > (this.limits?.messageChars ?? Infinity))
      throw new RangeError('The message is too long.');
    this.#message = text.startsWith(Kind.part) ? json : '';
    if (!text.startsWith(Kind.part)) this.owner.onMessage(JSON.parse(json));
  }

  #write(): void {
    while (this.#outbox.length > 0 && this.#window.hasCredit && this.#canAfford(this.limits?.output)) {
      const text = this.#outbox.shift() ?? '';
      this.queuedChars -= text.length - 1;
      this.limits?.output.charge(text.length + TEXT_COST);
      this.#transmit(text);
      if (!this.#window.add(text.length + TEXT_COST)) continue;
      this.#window.mark(this.clock.now());
      this.#unacknowledged += 1;
      this.#transmit(Kind.mark);
    }
    if (this.#outbox.length === 0) for (const resolve of this.#onDrained.splice(0)) resolve();
  }

  #canAfford(budget: Budget | undefined): boolean {
    const debtMs = budget?.debtMs ?? 0;
    if (debtMs > 0)
      this.#cancelTimer ??= this.clock.after(Math.ceil(debtMs), () => {
        this.#cancelTimer = null;
        this.resume();
      });
    return debtMs === 0;
  }
}
