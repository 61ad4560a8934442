import type { ClientConnection } from './connection.ts';
import type { SignalingLimits } from '../options/options.ts';
import { SenderRates } from './sender-rates.ts';

/**
 * Limits the byte rate of each guest, and of all guests in a room, counting both text and binary frames. This stops
 * guests from exhausting the relay's rate limits or their hosts' bandwidth.
 */
export class GuestRates extends SenderRates<'guest' | 'room'> {
  constructor(limits: Readonly<SignalingLimits>) {
    super({ guest: limits.guestBytesPerSecond, room: limits.roomGuestsBytesPerSecond });
  }

  hold(guest: ClientConnection, room: string, bytes: number): void {
    const scope = this.charge(guest, bytes, { guest, room });
    if (scope === null) return;
    const whom = scope === 'guest' ? 'one guest' : 'the guests of one room';
    const reason = `the server reads at most ${this.bytesPerSecond[scope]} bytes a second from ${whom}`;
    guest.notify({ code: 'rate-limited', reason });
  }
}
