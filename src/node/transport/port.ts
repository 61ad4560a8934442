import { DataChannelCarrier, MAX_BUFFERED_BYTES } from './data-channel.ts';
import { MAX_FRAME_BYTES, type Carrier } from './link.ts';

/**
 * The worker's send window: half of the channel's buffer. The page returns credit only while the channel is at most
 * half full. The worker therefore never overflows the channel, and queues at most this much for a busy page.
 */
const WINDOW_BYTES = MAX_BUFFERED_BYTES / 2;

/**
 * The messages between a worker and its page, when the page holds the data channel or circuit. An `ArrayBuffer` is a
 * frame, and `open` and `close` report the channel's state. `taken` returns credit: the page has passed `bytes` bytes
 * to the channel, so the worker may send that many more.
 */
export type PortMessage =
  | ArrayBuffer
  | { readonly type: 'open' }
  | { readonly type: 'taken'; readonly bytes: number }
  | { readonly type: 'close' };

/** A carrier in the worker that sends and receives frames through the page, which relays them to the peer. */
export class PortCarrier implements Carrier {
  onOpen: () => void = () => undefined;
  onFrame: (frame: Uint8Array) => void = () => undefined;
  onClose: () => void = () => undefined;
  #bufferedBytes = 0;
  #isOpen = false;
  #isClosed = false;

  constructor(private readonly port: MessagePort) {
    port.onmessage = ({ data }: MessageEvent<PortMessage>) => {
      if (data instanceof ArrayBuffer) this.onFrame(new Uint8Array(data));
      else this.#onWord(data);
    };
  }

  /** Bytes sent to the page that the channel has not taken yet. */
  get bufferedBytes(): number {
    return this.#bufferedBytes;
  }

  send(frame: Uint8Array<ArrayBuffer>): boolean {
    const isFull = this.#bufferedBytes + frame.length > WINDOW_BYTES;
    if (!this.#isOpen || frame.length > MAX_FRAME_BYTES || isFull) return false;
    this.#bufferedBytes += frame.length;
    const { buffer } = frame.slice();
    this.port.postMessage(buffer, [buffer]);
    return true;
  }

  close(): void {
    this.port.postMessage({ type: 'close' });
    this.#close();
  }

  #onWord(word: Exclude<PortMessage, ArrayBuffer>): void {
    switch (word.type) {
      case 'open':
        this.#isOpen = true;
        this.onOpen();
        return;
      case 'taken':
        this.#bufferedBytes -= word.bytes;
        return;
      case 'close':
        this.#close();
        return;
    }
  }

  #close(): void {
    if (this.#isClosed) return;
    this.#isClosed = true;
    this.#isOpen = false;
    this.onClose();
    this.port.close();
  }
}

/** The page's end: relays frames between the channel and the worker's port until either closes. */
export function relay(channel: RTCDataChannel, port: MessagePort): void {
  const carrier = new DataChannelCarrier(channel);
  const post = (message: PortMessage, transfer: Transferable[] = []): void =>
    port.postMessage(message, transfer);
  carrier.onOpen = () => post({ type: 'open' });
  carrier.onFrame = (frame) => {
    const buffer = frame.buffer as ArrayBuffer;
    post(buffer, [buffer]);
  };
  carrier.onClose = () => post({ type: 'close' });

  let takenBytes = 0;
  const tellTaken = (): void => {
    if (takenBytes === 0 || channel.bufferedAmount > WINDOW_BYTES) return;
    post({ type: 'taken', bytes: takenBytes });
    takenBytes = 0;
  };
  channel.bufferedAmountLowThreshold = WINDOW_BYTES;
  channel.onbufferedamountlow = tellTaken;
  port.onmessage = ({ data }: MessageEvent<PortMessage>) => {
    if (data instanceof ArrayBuffer) {
      takenBytes += data.byteLength;
      carrier.send(new Uint8Array(data));
      tellTaken();
    } else if (data.type === 'close') channel.close();
  };
}
