import type { ClientConnection } from './connection.ts';
import type { TextCounts } from './counts.ts';
import type { SignalingLimits } from '../options/options.ts';
import { SenderRates } from './sender-rates.ts';

/**
 * Limits the byte rate of everything that pages send, except for the relay's frames. Without it, text messages would be
 * a second relay that has no limits and cannot be turned off. A sender over a rate is read more slowly, and loses nothing.
 */
export class TextRates extends SenderRates<keyof TextCounts['pauses']> {
  constructor(
    limits: Readonly<Required<SignalingLimits>>,
    private readonly counts: TextCounts,
  ) {
    super({
      connection: limits.textConnectionBytesPerSecond,
      address: limits.textAddressBytesPerSecond,
      server: limits.textServerBytesPerSecond,
    });
  }

  hold(sender: ClientConnection, bytes: number): void {
    const scope = this.charge(sender, bytes, { connection: sender, address: sender.address, server: null });
    if (scope === null) return;
    this.counts.pauses[scope] += 1;
    // A page that has not joined would take the notice for a rejection of its join.
    if (sender.place === null) return;
    const reason = `the server reads at most ${this.bytesPerSecond[scope]} bytes of messages a second for one ${scope}`;
    // Pages of earlier releases cannot parse a new code.
    sender.notify({ code: 'rate-limited', reason });
  }
}
