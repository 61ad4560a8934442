import type { Entry } from '../../../src/lab/real/api/check/entries.ts';
import type { Journal } from '../../../src/lab/real/api/check/journal.ts';
import type { Thread } from '../../../src/sim/threads/thread.ts';

/** The checks' journal of one simulated browser. */
export class SimJournal {
  /** If true, appending fails as it does on a full disk. */
  isFull = false;
  /** Counts the uses of the journal. */
  uses = 0;
  #entries: Entry[] = [];
  readonly #pages = new Map<string, () => void>();

  viewFrom(thread: Thread): Journal {
    const use = async <T>(step: () => T): Promise<T> => {
      this.uses += 1;
      const result = step();
      await thread.sleep(1);
      return result;
    };
    const current = (): string | null => (this.#entries[0]?.kind === 'begun' ? this.#entries[0].check : null);
    return {
      enter: (page, onChange) =>
        use(() => {
          this.#pages.set(page, () => thread.after(1, onChange));
          thread.onEnd(() => this.#pages.delete(page));
        }),
      pages: () => use(() => [...this.#pages.keys()]),
      announce: () => {
        for (const tell of this.#pages.values()) tell();
      },
      current: () => use(current),
      begin: (begun) =>
        use(() => {
          if (current() !== null) return false;
          this.#entries = [begun];
          return true;
        }),
      append: (entries) =>
        use(() => {
          if (this.isFull) throw new DOMException('', 'QuotaExceededError');
          this.#entries.push(...structuredClone(entries));
        }),
      read: () => use(() => [...this.#entries]),
      take: () => use(() => this.#entries.splice(0)),
    };
  }
}

const journals = new WeakMap<object, SimJournal>();

export function journalOf(browser: object): SimJournal {
  const journal = journals.get(browser) ?? new SimJournal();
  journals.set(browser, journal);
  return journal;
}
