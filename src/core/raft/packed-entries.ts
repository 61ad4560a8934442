import { broken } from '../common/assert.ts';
import { decodeEntries, encodeEntries } from './entry-codec.ts';
import type { LogEntry } from './log-entry.ts';

/** Runs with a larger average entry size are not encoded, because copying them would cost more than it saves. */
const MAX_MEAN_BYTES = 1024;

interface Run {
  readonly first: number;
  /** The cumulative size of the log before this run's first entry. */
  readonly start: number;
  /** The term of all entries in the run, or null if their terms differ. */
  readonly term: number | null;
  readonly content: Uint8Array | readonly LogEntry[];
}

interface DecodedRun {
  readonly run: Run;
  readonly entries: readonly LogEntry[];
  /** For each entry, the cumulative size of the log up to and including that entry. */
  readonly ends: readonly number[];
}

/**
 * Holds the older entries of a long log as runs: groups of consecutive entries, each encoded into one byte array. Only
 * lagging members need these entries. As objects they would take several times the memory, and slow down garbage
 * collection.
 */
export class PackedEntries {
  #runs: Run[] = [];
  /** Caches the last decoded run, because entries are usually read in order. */
  #open: DecodedRun | null = null;

  constructor(private readonly sizeOf: (entry: LogEntry) => number) {}

  /** Appends a run. `start` and `end` are the cumulative size of the log before and after its entries. */
  add(entries: readonly LogEntry[], start: number, end: number): void {
    const first = entries[0];
    const last = entries.at(-1);
    if (first === undefined) return;
    const content = end - start > MAX_MEAN_BYTES * entries.length ? entries : encodeEntries(entries);
    this.#runs.push({
      first: first.index,
      start,
      term: first.term === last?.term ? first.term : null,
      content,
    });
  }

  at(index: number): LogEntry | undefined {
    const { run, entries } = this.#read(index);
    return entries[index - run.first];
  }

  termAt(index: number): number | undefined {
    return this.#runs[this.#placeOf(index)]?.term ?? this.at(index)?.term;
  }

  endAt(index: number): number | undefined {
    const { run, ends } = this.#read(index);
    return ends[index - run.first];
  }

  /** Removes all runs that end before `index`. */
  dropBefore(index: number): void {
    this.#runs.splice(0, this.#placeOf(index));
    this.#open = null;
  }

  clear(): void {
    this.#runs = [];
    this.#open = null;
  }

  /** Returns a copy that shares the runs, which are immutable. */
  copy(): PackedEntries {
    const copy = new PackedEntries(this.sizeOf);
    copy.#runs = this.#runs.slice();
    return copy;
  }

  #read(index: number): DecodedRun {
    const open = this.#open;
    if (open !== null && index >= open.run.first && index < open.run.first + open.entries.length) return open;
    const run = this.#runs[this.#placeOf(index)] ?? broken(`entry ${index} is packed`);
    const entries = run.content instanceof Uint8Array ? decodeEntries(run.content) : run.content;
    let end = run.start;
    const ends = entries.map((entry) => (end += this.sizeOf(entry)));
    return (this.#open = { run, entries, ends });
  }

  #placeOf(index: number): number {
    return this.#runs.findLastIndex(({ first }) => first <= index);
  }
}
