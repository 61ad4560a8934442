import type { ItemView, MirrorTable, Write } from '../../addon.ts';
import { timeOfTimer, TIMERS_PREFIX, timeSetBy } from './stored-state.ts';

export interface TimerPlace {
  readonly key: string;
  readonly at: number;
}

interface IndexedTimer extends TimerPlace {
  /** The order in which this tab learned of the timer. It breaks ties between timers with the same due time. */
  readonly position: number;
}

/** The mirror's timers, sorted by time. They are kept separate from its other keys, so no action has to scan them. */
export class TimerIndex implements MirrorTable {
  readonly prefix = TIMERS_PREFIX;
  readonly #byKey = new Map<string, IndexedTimer>();
  /** The timers in order, built on first use. It is null while the mirror loads, so that they are sorted only once. */
  #sorted: IndexedTimer[] | null = null;
  #lastPosition = 0;

  /** The timers, earliest first. */
  get inOrder(): readonly TimerPlace[] {
    this.#sorted ??= [...this.#byKey.values()].sort(compare);
    return this.#sorted;
  }

  clear(): void {
    this.#byKey.clear();
    this.#sorted = null;
  }

  set(key: string, item: ItemView): void {
    this.delete(key);
    this.#lastPosition += 1;
    const timer = { key, at: timeOfTimer(item), position: this.#lastPosition };
    this.#byKey.set(key, timer);
    this.#sorted?.splice(placeOf(timer, this.#sorted), 0, timer);
  }

  delete(key: string): void {
    const timer = this.#byKey.get(key);
    if (timer === undefined) return;
    this.#byKey.delete(key);
    this.#sorted?.splice(placeOf(timer, this.#sorted), 1);
  }

  /** Returns the due time of the first timer after `now`, or null if there is none. */
  firstAfter(now: number): number | null {
    const timers = this.inOrder as readonly IndexedTimer[];
    return timers[placeOf({ key: '', at: now, position: Infinity }, timers)]?.at ?? null;
  }
}

/** The timers as a batch sees them: the committed timers in `TimerIndex`, overlaid with uncommitted writes. */
export class BatchTimers {
  /** The new time of each changed timer, by key. Null means that the timer was deleted. */
  readonly #changed = new Map<string, number | null>();
  /** The cached earliest timer. It is `unknown` if it must be recomputed, and null if there are no timers. */
  #first: TimerPlace | null | 'unknown' = 'unknown';

  constructor(private readonly index: TimerIndex) {}

  /** Records a timer's new time, or its deletion if `at` is null. */
  set(key: string, at: number | null): void {
    this.#changed.set(key, at);
    const first = this.#first;
    if (first === 'unknown' || first?.key === key) this.#first = 'unknown';
    else if (at !== null && at < (first?.at ?? Infinity)) this.#first = { key, at };
  }

  /** Records the write if it sets or deletes a timer. */
  noteWrite(write: Write): void {
    if (write.key.startsWith(TIMERS_PREFIX)) this.set(write.key, timeSetBy(write));
  }

  /** Returns the earliest timer if it is due at `now`, and null otherwise. */
  firstDue(now: number): TimerPlace | null {
    if (this.#first === 'unknown') this.#first = this.#search();
    return this.#first !== null && this.#first.at <= now ? this.#first : null;
  }

  /** The keys of the next stored timers that are due. */
  dueKeys(now: number, limit: number): string[] {
    const keys: string[] = [];
    for (const { key, at } of this.index.inOrder) {
      if (at > now || keys.length === limit) break;
      if (!this.#changed.has(key)) keys.push(key);
    }
    return keys;
  }

  #search(): TimerPlace | null {
    let first = this.index.inOrder.find(({ key }) => !this.#changed.has(key)) ?? null;
    for (const [key, at] of this.#changed)
      if (at !== null && at < (first?.at ?? Infinity)) first = { key, at };
    return first;
  }
}

function compare(one: IndexedTimer, other: IndexedTimer): number {
  return one.at - other.at || one.position - other.position;
}

/** Returns the timer's index in `sorted`, or its insertion point, by binary search. */
function placeOf(timer: IndexedTimer, sorted: readonly IndexedTimer[]): number {
  let low = 0;
  let high = sorted.length;
  while (low < high) {
    const middle = Math.floor((low + high) / 2);
    if (compare(sorted[middle] ?? timer, timer) < 0) low = middle + 1;
    else high = middle;
  }
  return low;
}
