import { ByteRate } from './byte-rate.ts';
import type { ClientConnection } from './connection.ts';
import { FRAME_COST_BYTES } from './queue-total.ts';

/** Byte rates that apply to a frame together, such as those of its room and its address. */
export class SenderRates<Scope extends string> {
  readonly #rates: readonly (readonly [Scope, ByteRate<unknown>])[];

  constructor(readonly bytesPerSecond: Readonly<Record<Scope, number>>) {
    const scopes = Object.keys(bytesPerSecond) as Scope[];
    this.#rates = scopes.map((scope) => [scope, new ByteRate(bytesPerSecond[scope])]);
  }

  /**
   * Charges a frame to one key in each scope, and delays its sender by the longest wait. If that starts a pause, returns
   * the scope that caused it.
   */
  charge(sender: ClientConnection, bytes: number, keys: Readonly<Record<Scope, unknown>>): Scope | null {
    const nowMs = performance.now();
    let slowest: Scope | null = null;
    let longestMs = 0;
    for (const [scope, rate] of this.#rates) {
      const waitMs = rate.take(keys[scope], bytes + FRAME_COST_BYTES, nowMs);
      if (waitMs <= longestMs) continue;
      slowest = scope;
      longestMs = waitMs;
    }
    return slowest !== null && sender.throttle.delay(longestMs, nowMs) ? slowest : null;
  }

  /** Discards the state of idle keys. */
  sweep(): void {
    for (const [, rate] of this.#rates) rate.sweep(performance.now());
  }
}
