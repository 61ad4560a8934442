/** The size of the largest frame that a link sends or accepts. Every browser supports 64 KiB. */
export const MAX_FRAME_BYTES = 64 * 1024;

/**
 * Carries binary frames between two workers. It is ordered and reliable while it is open. When it closes, it does not
 * report which frames were lost. The owner sets the handlers before the first event.
 */
export interface Carrier {
  /**
   * Sends a frame. Returns false if the carrier is closed or its buffer is full, and never throws. `frame` may be a
   * view of a larger buffer, which the caller may reuse once `send` returns.
   */
  send(frame: Uint8Array<ArrayBuffer>): boolean;
  /** Bytes that were accepted but not yet handed to the network. 0 if the carrier cannot tell. */
  readonly bufferedBytes: number;
  onOpen: () => void;
  onFrame: (frame: Uint8Array) => void;
  /** Called once when the carrier closes, even if this side called `close()`. */
  onClose: () => void;
  /** Closes the carrier. Further calls have no effect. */
  close(): void;
}
