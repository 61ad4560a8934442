import type { ClientConnection } from './connection.ts';
import type { RelayCounts } from './counts.ts';
import { roleOf } from './guests.ts';
import type { SignalingLimits } from '../options/options.ts';

/** A frame costs its length plus this overhead for CPU and memory. This bounds a flood of tiny frames. */
export const FRAME_COST_BYTES = 512;

/**
 * In a room for guests, a sender's frames may take this part of the space that is still free in a queue. However many
 * guests flood a host, some space stays for the others (Choudhury and Hahne's dynamic queue length thresholds).
 */
const SENDER_SHARE = 1 / 4;

/** The frames that wait for their receivers to read them. Each queue has a bound, and so has their sum. */
export class RelayQueues {
  constructor(
    private readonly limits: Readonly<SignalingLimits>,
    private readonly connections: ReadonlySet<ClientConnection>,
    private readonly counts: RelayCounts,
  ) {}

  /** Returns false if the receiver's queue is full, or the sender's share of it. */
  send(receiver: ClientConnection, sender: string, frame: Uint8Array | string): boolean {
    const cost = frame.length + FRAME_COST_BYTES;
    const free = this.limits.relayReceiverBufferBytes - receiver.relayQueueBytes;
    const shares = roleOf(receiver.place?.room ?? '', sender) === 'member' ? null : receiver.relayQueueShares;
    const share = (shares?.get(sender) ?? 0) + cost;
    if (share > (shares === null ? free : free * SENDER_SHARE)) return false;
    shares?.set(sender, share);
    receiver.relayQueueBytes += cost;
    this.counts.queuedBytes += cost;
    // A frame is a view of a larger read buffer. Queuing a copy lets that buffer be freed.
    const mustWait =
      typeof frame !== 'string' &&
      receiver.socket.bufferedAmount > 0 &&
      frame.length < frame.buffer.byteLength;
    receiver.socket.send(mustWait ? new Uint8Array(frame) : frame, () => {
      const rest = (shares?.get(sender) ?? 0) - cost;
      if (rest > 0) shares?.set(sender, rest);
      else shares?.delete(sender);
      this.#release(receiver, cost);
    });
    if (this.counts.queuedBytes > this.limits.relayServerBufferBytes) this.#closeSlowest(receiver);
    return true;
  }

  #release(receiver: ClientConnection, bytes: number): void {
    // Never go below zero: `#closeSlowest` may already have released this connection's whole queue.
    const released = Math.min(bytes, receiver.relayQueueBytes);
    receiver.relayQueueBytes -= released;
    this.counts.queuedBytes -= released;
  }

  /**
   * Closes the connection with the longest queue when the total limit is exceeded. Dropping the new frame instead would
   * let slow readers starve all others. One connection is enough, since its queue is at least as large as that frame.
   */
  #closeSlowest(receiver: ClientConnection): void {
    let slowest = receiver;
    for (const other of this.connections)
      if (other.relayQueueBytes > slowest.relayQueueBytes) slowest = other;
    this.#release(slowest, slowest.relayQueueBytes);
    this.counts.closedReaders += 1;
    slowest.socket.terminate();
  }
}
