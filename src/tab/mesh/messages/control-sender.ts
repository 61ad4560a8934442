import { MAX_BUFFERED_BYTES } from '../../../node/transport/data-channel.ts';
import { PART_CHARS, type Readable } from './messages.ts';
import type { OutgoingMessage, PacedQueue } from './paced-queue.ts';
import { MAX_MESSAGE_CHARS, splitMessage } from './parts.ts';
import type { Path } from '../../net/path.ts';

/** The part of `Path` that the sender uses. */
export type ControlPath = Pick<Path, 'isOpen' | 'maxMessageBytes' | 'bufferedBytes' | 'sendControl'>;

/** How many large messages may wait for the other page's greeting. */
const MAX_WAITING = 8;

const TOO_LONG = 'it exceeds the message size limit';
const TOO_SLOW = 'the connection is too slow for it';

/**
 * Sends control messages to one page, splitting large ones if that page supports it. A message that is too large is
 * reported through `onRejected` instead of being sent, because sending it would make the browser close the channel.
 */
export class ControlSender {
  /** The message types that the other page supports, or null until its greeting arrives. */
  #reads: readonly string[] | null = null;
  /** Large messages that are held until the other page's greeting shows whether it supports split messages. */
  #waiting: string[] = [];

  constructor(private readonly onRejected: (reason: string) => void) {}

  /** Whether the other page has announced support for this message type. Older releases lack some types. */
  reads(type: Readable): boolean {
    return this.#reads?.includes(type) ?? false;
  }

  onOpen(): void {
    this.#waiting = [];
  }

  onGreeted(path: ControlPath, reads: readonly string[]): void {
    this.#reads = reads;
    const waiting = this.#waiting;
    this.#waiting = [];
    for (const text of waiting) this.send(path, text);
  }

  /** Sends a message, or holds a large one until the greeting arrives. Returns false if the message was dropped. */
  send(path: ControlPath, text: string): boolean {
    if (text.length <= PART_CHARS) return path.sendControl(text);
    const bytes = new TextEncoder().encode(text).length;
    if (text.length > MAX_MESSAGE_CHARS) return this.#reject(bytes, TOO_LONG);
    if (path.isOpen && path.bufferedBytes + bytes > MAX_BUFFERED_BYTES) return this.#reject(bytes, TOO_SLOW);
    if (this.reads('part')) {
      for (const part of splitMessage(text)) if (!path.sendControl(JSON.stringify(part))) return false;
      return true;
    }
    if (bytes <= path.maxMessageBytes) return path.sendControl(text);
    if (this.#reads !== null || this.#waiting.length >= MAX_WAITING)
      return this.#reject(bytes, 'the other tab runs an older release; reload that tab');
    this.#waiting.push(text);
    return true;
  }

  /** Like `send`, but with flow control through `queue`. The other page must support `ack` messages. */
  enqueue(path: ControlPath, queue: PacedQueue, message: OutgoingMessage): boolean {
    const { length } = message.text;
    if (length > MAX_MESSAGE_CHARS) return this.#reject(length, TOO_LONG);
    if (path.bufferedBytes + queue.waitingChars + length > MAX_BUFFERED_BYTES)
      return this.#reject(length, TOO_SLOW);
    queue.add(message);
    return true;
  }

  #reject(bytes: number, why: string): false {
    this.onRejected(`a message of ${Math.ceil(bytes / 1024)} KiB was not sent, because ${why}`);
    return false;
  }
}
