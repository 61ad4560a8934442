import type { ItemView, MirrorTable } from '../addon.ts';
import { timerIn, TIMERS_PREFIX, type ScheduledTimer } from './stored-state.ts';

export type TimerTimes = Pick<ScheduledTimer, 'at' | 'retry'>;

/** A timer's place in the executor's schedule. */
export interface TimerPlace {
  readonly key: string;
  /** The time of the next attempt. */
  readonly at: number;
  /** True if the timer is backing off after a failure. It then no longer runs ahead of calls. */
  readonly isRetry: boolean;
  /** The stored times from which this place was derived. */
  readonly stored: TimerTimes;
}

interface IndexedTimer extends TimerPlace {
  /** The order in which this tab learned of the timer. It breaks ties between timers with the same due time. */
  readonly position: number;
}

type SortKey = Pick<IndexedTimer, 'at' | 'position'>;

/** The mirror's timers, sorted by time. They are kept separate from its other keys, so no action has to scan them. */
export class TimerIndex implements MirrorTable {
  readonly prefix = TIMERS_PREFIX;
  readonly #byKey = new Map<string, IndexedTimer>();
  /** The timers in order, built on first use. It is null while the mirror loads, so that they are sorted only once. */
  #sorted: IndexedTimer[] | null = null;
  #lastPosition = 0;
  /** The app version for which the timers are placed. */
  #version: number | null = null;

  constructor(private readonly versionOf: () => number) {}

  /** The timers, earliest first. */
  get inOrder(): readonly TimerPlace[] {
    if (this.#version !== this.versionOf()) {
      this.#version = this.versionOf();
      this.#sorted = null;
      for (const { key, stored } of [...this.#byKey.values()]) this.put(this.placeOf(key, stored));
    }
    this.#sorted ??= [...this.#byKey.values()].sort(compare);
    return this.#sorted;
  }

  /** Places a stored timer. If it failed under a lower app version, it is due at its original time again. */
  placeOf(key: string, { at, retry }: TimerTimes): TimerPlace {
    const isRetry = retry !== undefined && retry.version >= this.versionOf();
    return { key, at: isRetry ? at : (retry?.dueAt ?? at), isRetry, stored: { at, retry } };
  }

  clear(): void {
    this.#byKey.clear();
    this.#sorted = null;
  }

  set(key: string, item: ItemView): void {
    this.put(this.placeOf(key, timerIn(item)));
  }

  put(place: TimerPlace): void {
    this.delete(place.key);
    this.#lastPosition += 1;
    const timer = { ...place, position: this.#lastPosition };
    this.#byKey.set(place.key, timer);
    this.#sorted?.splice(indexOf(timer, this.#sorted), 0, timer);
  }

  delete(key: string): void {
    const timer = this.#byKey.get(key);
    if (timer === undefined) return;
    this.#byKey.delete(key);
    this.#sorted?.splice(indexOf(timer, this.#sorted), 1);
  }

  /** Returns the due time of the first timer after `now`, or null if there is none. */
  firstAfter(now: number): number | null {
    const timers = this.inOrder as readonly IndexedTimer[];
    return timers[indexOf({ at: now, position: Infinity }, timers)]?.at ?? null;
  }
}

/**
 * The timers as a batch sees them: the committed timers in `TimerIndex`, overlaid with uncommitted writes. One instance
 * holds either the retries or the other timers.
 */
export class BatchTimers {
  /** The new place of each changed timer, by key. Null means that it was deleted, or is now of the other kind. */
  readonly #changed = new Map<string, TimerPlace | null>();
  /** The cached earliest timer. It is `unknown` if it must be recomputed, and null if there are no timers. */
  #first: TimerPlace | null | 'unknown' = 'unknown';

  constructor(
    private readonly index: TimerIndex,
    private readonly holdsRetries: boolean,
  ) {}

  /** Records a timer's new times, or its deletion if `times` is null. */
  set(key: string, times: TimerTimes | null): void {
    const place = times && this.index.placeOf(key, times);
    const timer = place?.isRetry === this.holdsRetries ? place : null;
    this.#changed.set(key, timer);
    const first = this.#first;
    if (first === 'unknown' || first?.key === key) this.#first = 'unknown';
    else if (timer !== null && timer.at < (first?.at ?? Infinity)) this.#first = timer;
  }

  /** Returns the earliest timer if it is due at `now`, and null otherwise. */
  firstDue(now: number): TimerPlace | null {
    if (this.#first === 'unknown') this.#first = this.#search();
    return this.#first !== null && this.#first.at <= now ? this.#first : null;
  }

  /** The keys of the next stored timers that are due. */
  dueKeys(now: number, limit: number): string[] {
    const keys: string[] = [];
    for (const timer of this.index.inOrder) {
      if (timer.at > now || keys.length === limit) break;
      if (this.#holds(timer)) keys.push(timer.key);
    }
    return keys;
  }

  #holds({ key, isRetry }: TimerPlace): boolean {
    return isRetry === this.holdsRetries && !this.#changed.has(key);
  }

  #search(): TimerPlace | null {
    let first = this.index.inOrder.find((timer) => this.#holds(timer)) ?? null;
    for (const timer of this.#changed.values())
      if (timer !== null && timer.at < (first?.at ?? Infinity)) first = timer;
    return first;
  }
}

function compare(one: SortKey, other: SortKey): number {
  return one.at - other.at || one.position - other.position;
}

/** Returns the timer's index in `sorted`, or its insertion point, by binary search. */
function indexOf(timer: SortKey, sorted: readonly IndexedTimer[]): number {
  let low = 0;
  let high = sorted.length;
  while (low < high) {
    const middle = Math.floor((low + high) / 2);
    if (compare(sorted[middle] ?? timer, timer) < 0) low = middle + 1;
    else high = middle;
  }
  return low;
}
