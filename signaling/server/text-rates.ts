import { ByteRate } from './byte-rate.ts';
import type { ClientConnection } from './connection.ts';
import type { TextCounts } from './counts.ts';
import type { SignalingLimits } from '../options/options.ts';
import { FRAME_COST_BYTES } from './queue-total.ts';

/**
 * Limits the byte rate of everything that pages send, except for the relay's frames. Without it, text messages would be
 * a second relay that has no limits and cannot be turned off. A sender over a rate is read more slowly, and loses nothing.
 */
export class TextRates {
  readonly #connection: ByteRate<ClientConnection>;
  readonly #address: ByteRate<string | null>;
  readonly #server: ByteRate<null>;

  constructor(
    limits: Readonly<Required<SignalingLimits>>,
    private readonly counts: TextCounts,
  ) {
    this.#connection = new ByteRate(limits.textConnectionBytesPerSecond);
    this.#address = new ByteRate(limits.textAddressBytesPerSecond);
    this.#server = new ByteRate(limits.textServerBytesPerSecond);
  }

  hold(sender: ClientConnection, bytes: number): void {
    const nowMs = performance.now();
    const cost = bytes + FRAME_COST_BYTES;
    const ownMs = this.#connection.take(sender, cost, nowMs);
    const addressMs = this.#address.take(sender.address, cost, nowMs);
    const waitMs = Math.max(ownMs, addressMs, this.#server.take(null, cost, nowMs));
    if (!sender.throttle.delay(waitMs, nowMs)) return;
    const scope = waitMs === ownMs ? 'connection' : waitMs === addressMs ? 'address' : 'server';
    this.counts.pauses[scope] += 1;
    // A page that has not joined would take the notice for a rejection of its join.
    if (sender.place === null) return;
    const { bytesPerSecond } = { connection: this.#connection, address: this.#address, server: this.#server }[
      scope
    ];
    const reason = `the server reads at most ${bytesPerSecond} bytes of messages a second for one ${scope}`;
    // Pages of earlier releases cannot parse a new code.
    sender.notify({ code: 'rate-limited', reason });
  }

  /** Discards the rate-limit state of idle connections and addresses. */
  sweep(): void {
    for (const rate of [this.#connection, this.#address]) rate.sweep(performance.now());
  }
}
