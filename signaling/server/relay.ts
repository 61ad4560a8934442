import type { JoinRejection } from '../requests/admission.ts';
import { MAX_CIRCUIT_FRAME_BYTES, writeCircuitFrame } from '../protocol/circuit-frames.ts';
import type { ClientConnection } from './connection.ts';
import type { RelayCounts, RelayRate } from './counts.ts';
import type { Fleet, OwnRelay } from '../redis/fleet.ts';
import type { DropReason, PeerPlace, FleetRoute } from '../redis/fleet-messages.ts';
import { reaches } from './guests.ts';
import type { SignalingLimits } from '../options/options.ts';
import { FRAME_COST_BYTES } from './queue-total.ts';
import type { RelayQueues } from './relay-queues.ts';
import type { Rooms } from './rooms.ts';
import { SenderRates } from './sender-rates.ts';

const TOO_LARGE: JoinRejection = {
  code: 'too-large',
  reason: `a binary frame has at most ${MAX_CIRCUIT_FRAME_BYTES} bytes`,
};

/**
 * Forwards the binary frames of circuits between the pages of a room (`circuit-frames.ts`). It keeps no state for a
 * circuit. A sender over a byte rate is read more slowly. A frame that cannot be queued is dropped, and its sender is told.
 */
export class Relay implements OwnRelay {
  readonly #rates: SenderRates<RelayRate>;
  /** The cost of the frames that Redis has not confirmed yet. */
  #redisBytes = 0;

  constructor(
    private readonly limits: Readonly<SignalingLimits>,
    private readonly rooms: Rooms,
    private readonly queues: RelayQueues,
    private readonly counts: RelayCounts,
  ) {
    this.#rates = new SenderRates({
      room: limits.relayRoomBytesPerSecond,
      address: limits.relayAddressBytesPerSecond,
      server: limits.relayServerBytesPerSecond,
    });
  }

  get redisBytes(): number {
    return this.#redisBytes;
  }

  /** Forwards a frame from a page that joined with `circuits`. May modify `frame` in place. */
  forward(sender: ClientConnection, { room, peer: from }: PeerPlace, frame: Buffer): JoinRejection | null {
    if (frame.length > MAX_CIRCUIT_FRAME_BYTES) return TOO_LARGE;
    this.counts.frames += 1;
    this.counts.bytes += frame.length;
    this.#holdRates(sender, room, frame.length);

    const route = { room, sender: from, to: frame.toString('latin1', 1, 1 + (frame[0] ?? 0)) };
    const { fleet } = this.rooms;
    const stamped = withPeer(frame, from);
    const server = this.rooms.find(room, route.to) === undefined ? fleet?.circuitServerOf(route) : undefined;
    if (fleet !== null && server !== undefined) {
      this.#publish(fleet, server, route, stamped);
    } else {
      const reason = this.deliver(route, stamped);
      if (reason !== null) this.onDropped(route, reason);
    }
    return null;
  }

  deliver({ room, sender, to }: FleetRoute, frame: Buffer): DropReason | null {
    const receiver = this.rooms.find(room, to);
    if (receiver?.hasCircuits !== true || !reaches(room, sender, to)) return this.#drop(frame, 'absent');
    return this.queues.send(receiver, sender, frame) ? null : this.#drop(frame, 'busy');
  }

  onDropped({ room, sender, to }: FleetRoute, reason: DropReason): void {
    const connection = this.rooms.find(room, sender);
    if (connection?.hasCircuits !== true) return;
    connection.send(writeCircuitFrame(to, new Uint8Array()));
    if (reason === 'busy')
      connection.notify({ code: 'peer-busy', reason: `${to} is not reading its frames` });
  }

  /** Discards the rate-limit state of idle rooms and addresses. */
  sweep(): void {
    this.#rates.sweep();
  }

  #holdRates(sender: ClientConnection, room: string, bytes: number): void {
    const rate = this.#rates.charge(sender, bytes, { room, address: sender.address, server: null });
    if (rate === null) return;
    this.counts.pauses[rate] += 1;
    sender.notify({
      code: `relay-${rate}-rate`,
      reason: `the relay carries at most ${this.#rates.bytesPerSecond[rate]} bytes a second for one ${rate}`,
    });
  }

  #publish(fleet: Fleet, server: string, route: FleetRoute, frame: Buffer): void {
    const cost = frame.length + FRAME_COST_BYTES;
    const drop = (): void => {
      if (this.#drop(frame, 'redis') !== null) this.onDropped(route, 'redis');
    };
    if (this.#redisBytes + cost > this.limits.relayRedisBufferBytes) {
      drop();
      return;
    }
    this.#redisBytes += cost;
    void fleet
      .forward(server, route, frame)
      .catch(drop)
      .then(() => (this.#redisBytes -= cost));
  }

  /**
   * Counts a dropped frame, and returns the reason to report to its sender. Returns null for a frame that closes a
   * circuit, because the report is also such a frame and could cause a loop.
   */
  #drop(frame: Buffer, reason: DropReason): DropReason | null {
    this.counts.drops[reason] += 1;
    return frame.length > 1 + (frame[0] ?? 0) ? reason : null;
  }
}

/** Replaces the id in a frame. The ids of pages all have one length, so this usually needs no copy. */
function withPeer(frame: Buffer, peer: string): Buffer {
  const end = 1 + (frame[0] ?? 0);
  if (end !== 1 + peer.length || end > frame.length) {
    return Buffer.from(writeCircuitFrame(peer, frame.subarray(end)).buffer);
  }
  frame.write(peer, 1, 'latin1');
  return frame;
}
