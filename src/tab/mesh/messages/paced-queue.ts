import type { Clock } from '../../../shared/base/clock.ts';
import { utf8Bytes } from '../../../core/common/bytes.ts';
import { CreditWindow, INITIAL_BURST_BYTES } from '../../../node/transport/credit-window.ts';
import { PART_CHARS } from './messages.ts';
import { partOf } from './parts.ts';

const WINDOW = { minBytes: 4096, initialBytes: () => INITIAL_BURST_BYTES };
/** Messages up to this length may bypass flow control. */
const SMALL_CHARS = 1024;
const ACK_REQUEST = '\n{"type":"ack-request"}';

export interface OutgoingMessage {
  readonly text: string;
  /** Messages with the same lane are sent in order. If the lane is null, the message may overtake any other. */
  readonly lane: string | null;
}

/**
 * Sends large control messages over one path, no faster than the path carries them. They wait here instead of in the
 * modem's queue, where they would delay heartbeats. Small messages of other lanes overtake them.
 */
export class PacedQueue {
  waitingChars = 0;
  readonly #waiting: OutgoingMessage[] = [];
  readonly #window: CreditWindow;
  /** How much of the first message has been sent. */
  #sentChars = 0;
  #isStarted = false;

  constructor(
    clock: Pick<Clock, 'now'>,
    private readonly send: (lines: string) => void,
  ) {
    this.#window = new CreditWindow(clock, WINDOW);
  }

  get counters(): Record<string, number> {
    return { pacedChars: this.waitingChars, pacedWindowBytes: this.#window.unacknowledgedBytes };
  }

  /**
   * Starts sending. Call this once the other end of the path is open, because it cannot acknowledge data before that.
   */
  start(): void {
    this.#isStarted = true;
    this.#drain();
  }

  mayBypass({ text, lane }: OutgoingMessage): boolean {
    return text.length <= SMALL_CHARS && (lane === null || this.#waiting.every((each) => each.lane !== lane));
  }

  add(message: OutgoingMessage): void {
    this.#waiting.push(message);
    this.waitingChars += message.text.length;
    this.#drain();
  }

  /** Removes and returns all messages that are not completely sent, so that another path can resend them in full. */
  takeWaiting(): OutgoingMessage[] {
    this.waitingChars = 0;
    this.#sentChars = 0;
    return this.#waiting.splice(0);
  }

  onAck(receivedAt: number): void {
    this.#window.onAck(receivedAt);
    this.#drain();
  }

  #drain(): void {
    while (this.#isStarted && this.#window.hasCredit && this.#waiting[0] !== undefined) {
      const line = this.#takeLine(this.#waiting[0].text);
      const bytes = utf8Bytes(line);
      const needsAck = this.#window.needsAck(bytes);
      this.#window.onSent(bytes, needsAck);
      this.send(needsAck ? line + ACK_REQUEST : line);
    }
  }

  /**
   * Takes the next part of `text`, the first queued message. If the message fits in one part, it is returned unwrapped.
   */
  #takeLine(text: string): string {
    const part = partOf(text, this.#sentChars, Math.min(PART_CHARS, this.#window.partBytes));
    this.#sentChars += part.text.length;
    if (part.isLast) {
      this.#waiting.shift();
      this.waitingChars -= text.length;
      this.#sentChars = 0;
    }
    return part.text.length === text.length ? text : JSON.stringify(part);
  }
}
