import type { ClientConnection } from './connection.ts';
import type { RelayCounts } from './counts.ts';
import { roleOf } from './guests.ts';
import type { SignalingLimits } from '../options/options.ts';
import { FRAME_COST_BYTES, QueueTotal } from './queue-total.ts';

/**
 * In a room for guests, a sender's frames may take this part of the space that is still free in a queue. However many
 * guests flood a host, some space stays for the others (Choudhury and Hahne's dynamic queue length thresholds).
 */
const SENDER_SHARE = 1 / 4;

/** The frames that wait for their receivers to read them. Each queue has a bound, and so has their sum. */
export class RelayQueues {
  readonly #total: QueueTotal;

  constructor(
    private readonly limits: Readonly<SignalingLimits>,
    connections: ReadonlySet<ClientConnection>,
    counts: RelayCounts,
  ) {
    this.#total = new QueueTotal('relayQueueBytes', limits.relayServerBufferBytes, connections, counts);
  }

  /** Returns false if the receiver's queue is full, or the sender's share of it. */
  send(receiver: ClientConnection, sender: string, frame: Uint8Array | string): boolean {
    const cost = frame.length + FRAME_COST_BYTES;
    const free = this.limits.relayReceiverBufferBytes - receiver.relayQueueBytes;
    const shares = roleOf(receiver.place?.room ?? '', sender) === 'member' ? null : receiver.relayQueueShares;
    const share = (shares?.get(sender) ?? 0) + cost;
    if (share > (shares === null ? free : free * SENDER_SHARE)) return false;
    shares?.set(sender, share);
    // A frame is a view of a larger read buffer. Queuing a copy lets that buffer be freed.
    const mustWait =
      typeof frame !== 'string' &&
      receiver.socket.bufferedAmount > 0 &&
      frame.length < frame.buffer.byteLength;
    receiver.socket.send(mustWait ? new Uint8Array(frame) : frame, () => {
      const rest = (shares?.get(sender) ?? 0) - cost;
      if (rest > 0) shares?.set(sender, rest);
      else shares?.delete(sender);
      this.#total.release(receiver, cost);
    });
    this.#total.add(receiver, cost);
    return true;
  }
}
