import type { LogEntryView } from '../api.ts';
import { cellAt } from '../inspect/logs/grid.ts';
import type { LogSummary } from '../node/contract.ts';

/** The newest entries of a log that are read. */
const MAX_READ = 24;
/** Entries that stay, for people who look back, and for logs that still have an entry which this one has lost. */
const MAX_KEPT = 256;

/** Reads entries of this tab's own log. Null: it cannot be read now. */
export type ReadEntries = (from: number, to: number) => Promise<readonly LogEntryView[] | null>;

/** The newest entries that this tab's log has had. Each is read once. */
export class KnownEntries {
  /** In the order in which they were read. Each change creates another array. */
  list: readonly LogEntryView[] = [];
  #isReading = false;

  constructor(private readonly read: ReadEntries) {}

  /** Reads the unknown entries at the end of this log. True: there were some. */
  async follow(log: LogSummary): Promise<boolean> {
    let from = Math.max(log.first, log.last - MAX_READ + 1);
    while (from <= log.last && this.#has(from, cellAt(log, from).term)) from += 1;
    if (from > log.last || this.#isReading) return false;
    this.#isReading = true;
    try {
      const entries = (await this.read(from, log.last)) ?? [];
      const added = entries.filter(({ index, term }) => !this.#has(index, term));
      if (added.length > 0) this.list = [...this.list, ...added].slice(-MAX_KEPT);
      return added.length > 0;
    } finally {
      this.#isReading = false;
    }
  }

  #has(index: number, term: number | null): boolean {
    return this.list.some((entry) => entry.index === index && entry.term === term);
  }
}
