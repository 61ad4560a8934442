import type { Connection } from './connection.ts';
import type { RelayCounts } from './counts.ts';
import type { SignalingLimits } from './options.ts';

/** A frame costs its length plus this overhead for CPU and memory. This bounds a flood of tiny frames. */
export const FRAME_COST_BYTES = 512;

/** The frames that wait for their receivers to read them. Each queue has a bound, and so has their sum. */
export class RelayQueues {
  constructor(
    private readonly limits: Readonly<SignalingLimits>,
    private readonly connections: ReadonlySet<Connection>,
    private readonly counts: RelayCounts,
  ) {}

  /** Returns false if the receiver's queue is full. */
  send(receiver: Connection, frame: Uint8Array): boolean {
    const cost = frame.length + FRAME_COST_BYTES;
    if (receiver.relayQueueBytes + cost > this.limits.relayReceiverBufferBytes) return false;
    receiver.relayQueueBytes += cost;
    this.counts.queuedBytes += cost;
    // A frame is a view of a larger read buffer. Queuing a copy lets that buffer be freed.
    const mustWait = receiver.socket.bufferedAmount > 0 && frame.length < frame.buffer.byteLength;
    receiver.socket.send(mustWait ? new Uint8Array(frame) : frame, () => this.#release(receiver, cost));
    if (this.counts.queuedBytes > this.limits.relayServerBufferBytes) this.#closeSlowest(receiver);
    return true;
  }

  #release(receiver: Connection, bytes: number): void {
    // If the connection was closed for its long queue, that queue is already released.
    const released = Math.min(bytes, receiver.relayQueueBytes);
    receiver.relayQueueBytes -= released;
    this.counts.queuedBytes -= released;
  }

  /**
   * Dropping the newest frame would let slow readers starve all others. The longest queue is at least as long as that
   * frame, so closing one connection is enough.
   */
  #closeSlowest(receiver: Connection): void {
    let slowest = receiver;
    for (const other of this.connections)
      if (other.relayQueueBytes > slowest.relayQueueBytes) slowest = other;
    this.#release(slowest, slowest.relayQueueBytes);
    this.counts.closedReaders += 1;
    slowest.socket.terminate();
  }
}
