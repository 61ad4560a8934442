import { MAX_FRAME_BYTES, type Carrier } from './link.ts';

/**
 * The limit of a channel's buffer. Frames beyond it are not sent, because Chromium closes a channel whose buffer
 * exceeds about 16 MB.
 */
export const MAX_BUFFERED_BYTES = 8 * 1024 * 1024;

/** Sends frames over a WebRTC data channel, in the page or in a worker that has received the channel. */
export class DataChannelCarrier implements Carrier {
  onOpen: () => void = () => undefined;
  onFrame: (frame: Uint8Array) => void = () => undefined;
  onClose: () => void = () => undefined;
  #isClosed = false;

  constructor(private readonly channel: RTCDataChannel) {
    channel.binaryType = 'arraybuffer';
    channel.onopen = () => this.onOpen();
    channel.onmessage = ({ data }: MessageEvent<unknown>) => {
      // Pass a text message on as an empty frame, so that it is rejected like any other malformed frame.
      this.onFrame(data instanceof ArrayBuffer ? new Uint8Array(data) : new Uint8Array());
    };
    channel.onclose = () => this.#close();
  }

  get bufferedBytes(): number {
    return this.channel.bufferedAmount;
  }

  send(frame: Uint8Array<ArrayBuffer>): boolean {
    const isFull = this.channel.bufferedAmount + frame.length > MAX_BUFFERED_BYTES;
    if (this.channel.readyState !== 'open' || frame.length > MAX_FRAME_BYTES || isFull) return false;
    try {
      this.channel.send(frame);
      return true;
    } catch {
      return false; // the other side closed the channel after the check above
    }
  }

  close(): void {
    this.channel.close();
    this.#close();
  }

  #close(): void {
    if (this.#isClosed) return;
    this.#isClosed = true;
    this.onClose();
  }
}
