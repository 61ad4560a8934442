import type { ItemView, Write } from '../../cluster/addon.ts';
import { itemsUnder, timeOf, type MemberContext } from '../common/context.ts';
import { timeOfTimer, TIMERS_PREFIX, timeSetBy } from '../common/stored-state.ts';

/** The timers that should have fired, by the mirror. */
export function dueTimers(context: MemberContext): ItemView[] {
  const now = timeOf(context);
  return itemsUnder(context, TIMERS_PREFIX).filter((item) => timeOfTimer(item) <= now);
}

/** The times of the timers, as a batch sees them: those of the mirror, changed by the writes so far. */
export class TimerTimes {
  /** By the timer's key. */
  readonly #times = new Map<string, number>();
  /** No timer is before this time. It may be too early, and saves a search for most calls. */
  #lowerBound = Infinity;

  constructor(context: MemberContext) {
    for (const item of itemsUnder(context, TIMERS_PREFIX)) this.set(item.key, timeOfTimer(item));
  }

  /** Null: there is no such timer. */
  set(key: string, at: number | null): void {
    // A deleted timer keeps its place, so timers with the same time fire in a stable order.
    this.#times.set(key, at ?? Infinity);
    this.#lowerBound = Math.min(this.#lowerBound, at ?? Infinity);
  }

  /** Ignores a write of any other key. */
  noteWrite(write: Write): void {
    if (write.key.startsWith(TIMERS_PREFIX)) this.set(write.key, timeSetBy(write));
  }

  mayHaveDue(until: number): boolean {
    return this.#lowerBound <= until;
  }

  /** The key of the earliest timer. Null: none is due by that time. */
  firstDue(until: number): string | null {
    let first: string | null = null;
    this.#lowerBound = Infinity;
    for (const [key, at] of this.#times) {
      if (at >= this.#lowerBound) continue;
      first = key;
      this.#lowerBound = at;
    }
    return this.#lowerBound <= until ? first : null;
  }
}
