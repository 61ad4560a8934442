import { ByteRate } from './byte-rate.ts';
import type { ClientConnection } from './connection.ts';
import type { SignalingLimits } from '../options/options.ts';
import { FRAME_COST_BYTES } from './queue-total.ts';

/**
 * Limits the byte rate of each guest, and of all guests in a room, counting both text and binary frames. This stops
 * guests from exhausting the relay's rate limits or their hosts' bandwidth.
 */
export class GuestRates {
  readonly #own: ByteRate<ClientConnection>;
  readonly #room: ByteRate;

  constructor(limits: Readonly<SignalingLimits>) {
    this.#own = new ByteRate(limits.guestBytesPerSecond);
    this.#room = new ByteRate(limits.roomGuestsBytesPerSecond);
  }

  hold(guest: ClientConnection, room: string, bytes: number): void {
    const nowMs = performance.now();
    const cost = bytes + FRAME_COST_BYTES;
    const ownMs = this.#own.take(guest, cost, nowMs);
    const waitMs = Math.max(ownMs, this.#room.take(room, cost, nowMs));
    if (waitMs === 0 || !guest.throttle.delay(waitMs, nowMs)) return;
    const [rate, whom] = waitMs === ownMs ? [this.#own, 'one guest'] : [this.#room, 'the guests of one room'];
    const reason = `the server reads at most ${rate.bytesPerSecond} bytes a second from ${whom}`;
    guest.notify({ code: 'rate-limited', reason });
  }

  /** Discards the rate-limit state of idle guests and rooms. */
  sweep(): void {
    for (const rate of [this.#own, this.#room]) rate.sweep(performance.now());
  }
}
