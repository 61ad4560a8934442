import type { Clock } from '../../shared/base/clock.ts';
import { totalMs, type Delays } from './delays.ts';
import type { FaultVerdict, Wait } from './rules.ts';

/** A dropped or held message is retransmitted after this delay, as on any reliable connection. */
const RETRY_MS = 200;

interface Delivery {
  readonly deliver: () => void;
  state: 'lost' | 'late' | 'due';
}

/** Returns the delay that a verdict gives a message, or null if it blocks the message. */
export function delayOf(verdict: FaultVerdict): readonly Wait[] | null {
  if (verdict.action === 'disturb') return verdict.delay;
  return verdict.action === 'pass' ? [] : null;
}

/** One direction of a reliable, ordered connection with faults. A lost message holds up all later ones. */
export class ReliableLane {
  #deliveries: Delivery[] = [];
  #isRetrying = false;

  /**
   * `nextDelay` returns the delay of one attempt to transmit a message, or null if that attempt is lost. The caller
   * must tell `delays` when the rules change.
   */
  constructor(
    private readonly clock: Clock,
    private readonly delays: Delays,
    private readonly nextDelay: () => readonly Wait[] | null,
  ) {}

  add(deliver: () => void): void {
    const delivery: Delivery = { deliver, state: 'lost' };
    this.#deliveries.push(delivery);
    this.#try(delivery);
  }

  /** Discards the messages that have not been delivered. */
  clear(): void {
    this.#deliveries = [];
  }

  #try(delivery: Delivery): void {
    const waits = this.nextDelay();
    if (waits === null) {
      this.#retryLater();
      return;
    }
    delivery.state = 'late';
    const arrive = (): void => {
      delivery.state = 'due';
      while (this.#deliveries[0]?.state === 'due') this.#deliveries.shift()?.deliver();
    };
    if (totalMs(waits) === 0) arrive();
    else this.delays.start(this.clock, waits, arrive);
  }

  #retryLater(): void {
    if (this.#isRetrying) return;
    this.#isRetrying = true;
    this.clock.after(RETRY_MS, () => {
      this.#isRetrying = false;
      for (const delivery of this.#deliveries.filter(({ state }) => state === 'lost')) this.#try(delivery);
    });
  }
}
