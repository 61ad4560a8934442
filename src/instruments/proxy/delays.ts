import type { Clock } from '../../shared/base/clock.ts';
import type { FaultRule } from '../../shared/config/fault-rule.ts';
import { isInForce, type Wait } from './rules.ts';

interface Delay {
  readonly clock: Clock;
  readonly startedAt: number;
  readonly onEnd: () => void;
  waits: readonly Wait[];
  cancel: () => void;
}

/** The running delays of messages. A rule's share of a delay lasts only as long as the rule stays unchanged. */
export class Delays {
  readonly #running = new Set<Delay>();

  /** Calls `onEnd` once the sum of `waits` has passed, but never synchronously. */
  start(clock: Clock, waits: readonly Wait[], onEnd: () => void): void {
    const cancel = clock.after(totalMs(waits), () => this.#end(delay));
    const delay: Delay = { clock, startedAt: clock.now(), onEnd, waits, cancel };
    this.#running.add(delay);
  }

  /** Drops the waits of all other rules. Delays that are then over end synchronously, oldest first. */
  keepOnly(rules: readonly FaultRule[]): void {
    for (const delay of [...this.#running]) {
      const waits = delay.waits.filter(({ rule }) => isInForce(rule, rules));
      if (waits.length === delay.waits.length) continue;
      delay.cancel();
      delay.waits = waits;
      const leftMs = delay.startedAt + totalMs(waits) - delay.clock.now();
      if (leftMs > 0) delay.cancel = delay.clock.after(leftMs, () => this.#end(delay));
      else this.#end(delay);
    }
  }

  #end(delay: Delay): void {
    if (this.#running.delete(delay)) delay.onEnd();
  }
}

export function totalMs(waits: readonly Wait[]): number {
  return waits.reduce((sum, { ms }) => sum + ms, 0);
}
