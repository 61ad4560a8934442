import type { HintStorage } from '../../library/platform.ts';
import type { Thread } from '../../../sim/threads/thread.ts';
import type { VirtualTime } from '../../../sim/threads/virtual-time.ts';

/** Chromium writes Web Storage to the disk lazily and at a limited rate, so a crash can undo this much. */
export const MAX_UNSAVED_MS = 120_000;

interface Change {
  readonly atMs: number;
  readonly key: string;
  readonly previous: string | undefined;
  /** Null if a test has changed the map itself. All pages see that at once. */
  readonly page: Thread | null;
}

/** One page's copy of the storage. */
export interface PageStorage extends HintStorage<string> {
  keys(): string[];
}

/** `localStorage` or `sessionStorage`. The map has the newest values, which a page may not see yet, and a crash can undo. */
export class SimWebStorage extends Map<string, string> {
  /** How long a page takes to see another page's change. */
  lagMs = 0;
  /** The changes that a crash can still undo, oldest first. */
  #unsaved: Change[] = [];
  #writer: Thread | null = null;

  constructor(private readonly time: VirtualTime) {
    super();
  }

  override set(key: string, value: string): this {
    this.#note(key);
    return super.set(key, value);
  }

  override delete(key: string): boolean {
    this.#note(key);
    return super.delete(key);
  }

  override clear(): void {
    for (const key of super.keys()) this.#note(key);
    super.clear();
  }

  /** Writes all changes to the disk, as a browser does when it quits normally. */
  save(): void {
    this.#unsaved = [];
  }

  /** Returns to the state of `lostMs` ago, as after a crash. It never goes back further than to the last `save` or crash. */
  revert(lostMs: number): void {
    for (const { atMs, key, previous } of this.#unsaved.toReversed()) {
      if (atMs < this.time.now - lostMs) break;
      if (previous === undefined) super.delete(key);
      else super.set(key, previous);
    }
    this.save();
  }

  /** As in Chromium, a page sends only the writes that change its own copy, which may be outdated. */
  of(page: Thread): PageStorage {
    const getItem = (key: string): string | null => this.#seenBy(page, key) ?? null;
    const write = (key: string, value: string | null): void => {
      // An ended page finishes its task in the simulation.
      if (!page.isAlive || getItem(key) === value) return;
      this.#writer = page;
      try {
        if (value === null) this.delete(key);
        else this.set(key, value);
      } finally {
        this.#writer = null;
      }
    };
    return {
      getItem,
      setItem: write,
      removeItem: (key) => write(key, null),
      keys: () => {
        const changed = this.#inFlightTo(page).map(({ key }) => key);
        return [...new Set([...this.keys(), ...changed])].filter((key) => getItem(key) !== null);
      },
    };
  }

  #seenBy(page: Thread, key: string): string | undefined {
    let value = this.get(key);
    if (this.lagMs === 0) return value;
    for (const change of this.#inFlightTo(page)) {
      if (change.key !== key) continue;
      if (change.page === page || change.page === null) break;
      value = change.previous;
    }
    return value;
  }

  /** The most recent changes, newest first. A page loads those that were made before it started. */
  #inFlightTo(page: Thread): Change[] {
    const sinceMs = this.time.now - Math.min(this.lagMs, page.now());
    return this.#unsaved.slice(this.#unsaved.findLastIndex(({ atMs }) => atMs <= sinceMs) + 1).reverse();
  }

  #note(key: string): void {
    const { now } = this.time;
    // Drop saved changes in batches, because a busy room makes one change per write.
    if ((this.#unsaved[0]?.atMs ?? now) < now - 2 * MAX_UNSAVED_MS)
      this.#unsaved = this.#unsaved.filter(({ atMs }) => atMs >= now - MAX_UNSAVED_MS);
    this.#unsaved.push({ atMs: now, key, previous: this.get(key), page: this.#writer });
  }
}
