import { MAX_BUFFERED_BYTES } from '../../../node/transport/data-channel.ts';
import { PART_CHARS } from './messages.ts';
import type { OutgoingMessage, PacedQueue } from './paced-queue.ts';
import { MAX_MESSAGE_CHARS, splitMessage } from './parts.ts';
import type { Path } from '../../net/path.ts';

/** The part of `Path` that the sender uses. */
export type ControlPath = Pick<Path, 'isOpen' | 'bufferedBytes' | 'sendControl'>;

const TOO_LONG = 'it exceeds the message size limit';
const TOO_SLOW = 'the connection is too slow for it';

/**
 * Sends control messages to one page, and splits large ones, which would make the browser close the channel. A message
 * that is too large even for that is reported through `onRejected`.
 */
export class ControlSender {
  constructor(private readonly onRejected: (reason: string) => void) {}

  /** Returns false if the message was dropped. */
  send(path: ControlPath, text: string): boolean {
    if (text.length <= PART_CHARS) return path.sendControl(text);
    const bytes = new TextEncoder().encode(text).length;
    if (text.length > MAX_MESSAGE_CHARS) return this.#reject(bytes, TOO_LONG);
    if (path.isOpen && path.bufferedBytes + bytes > MAX_BUFFERED_BYTES) return this.#reject(bytes, TOO_SLOW);
    for (const part of splitMessage(text)) if (!path.sendControl(JSON.stringify(part))) return false;
    return true;
  }

  /** Like `send`, but with flow control through `queue`. */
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
