import type { WebSocket } from 'ws';

/** A frame costs its length plus this overhead for CPU and memory. This bounds a flood of tiny frames. */
export const FRAME_COST_BYTES = 512;

/** The property in which a connection has the size of one of its send queues. */
type QueueSize = 'relayQueueBytes' | 'textQueueBytes';
type Receiver = Record<QueueSize, number> & { readonly socket: WebSocket };

/** Bounds the sum of one kind of send queue over all connections. */
export class QueueTotal {
  constructor(
    private readonly size: QueueSize,
    private readonly limitBytes: number,
    private readonly connections: ReadonlySet<Receiver>,
    private readonly counts: { queuedBytes: number; closedReaders: number },
  ) {}

  add(receiver: Receiver, bytes: number): void {
    receiver[this.size] += bytes;
    this.counts.queuedBytes += bytes;
    if (this.counts.queuedBytes > this.limitBytes) this.#closeSlowest(receiver);
  }

  release(receiver: Receiver, bytes: number): void {
    // Never go below zero: `#closeSlowest` may already have released this connection's whole queue.
    const released = Math.min(bytes, receiver[this.size]);
    receiver[this.size] -= released;
    this.counts.queuedBytes -= released;
  }

  /**
   * Closes the connection with the longest queue. Dropping the new frame instead would let slow readers starve all
   * others. One connection is enough, since its queue is at least as large as that frame.
   */
  #closeSlowest(receiver: Receiver): void {
    let slowest = receiver;
    for (const other of this.connections) if (other[this.size] > slowest[this.size]) slowest = other;
    this.release(slowest, slowest[this.size]);
    this.counts.closedReaders += 1;
    slowest.socket.terminate();
  }
}
