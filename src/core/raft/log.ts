import { assert, broken } from '../common/assert.ts';
import type { LogEntry } from './log-entry.ts';
import { PackedEntries } from './packed-entries.ts';

/** The approximate encoded size of an entry, excluding its command. It counts towards message size limits. */
const ENTRY_OVERHEAD_BYTES = 24;
/** The number of entries that are packed into one byte array. Reading any one of them decodes the whole array. */
const RUN_ENTRIES = 2048;

export function entryBytes({ payload }: LogEntry, lengthOf = lengthAsStored): number {
  return ENTRY_OVERHEAD_BYTES + (payload.kind === 'command' ? lengthOf(payload.command) : 0);
}

export function totalBytes(entries: readonly LogEntry[]): number {
  return entries.reduce((bytes, entry) => bytes + entryBytes(entry), 0);
}

function lengthAsStored(command: Uint8Array): number {
  return command.length;
}

/** The position before the first entry in memory. Index 0 with term 0 precedes the first entry ever (§5.3). */
export interface LogBase {
  readonly index: number;
  /**
   * The term at `index`, or null if it is no longer known. Without it, a leader cannot use `index` as the `prevIndex`
   * of an append.
   */
  readonly term: number | null;
}

/**
 * The log in memory: the entries after `base`, durable or not. Entries up to and including the base are compacted
 * (§7). Invariants: indexes are contiguous, and terms never decrease along the log.
 */
export class RaftLog {
  /** The entries after the base up to `#packedTo`. */
  #packed: PackedEntries;
  /** The index of the last packed entry, or of the base if no entry is packed. */
  #packedTo: number;
  /** The entries after `#packedTo`. */
  #entries: LogEntry[];
  /**
   * Running totals of the log's uncompressed size: `#ends[i]` includes `#entries[i]` and all earlier entries.
   * Compaction does not reset the totals, so only their differences are meaningful.
   */
  #ends: number[] = [];
  /** The running total of entry sizes (see `#ends`) at the base. `#packedEnd` is the total at `#packedTo`. */
  #baseEnd = 0;
  #packedEnd = 0;
  #base: LogBase;

  constructor(
    entries: readonly LogEntry[],
    base: LogBase = { index: 0, term: 0 },
    private readonly uncompressedLength = lengthAsStored,
  ) {
    this.#base = base;
    this.#packed = new PackedEntries((entry) => entryBytes(entry, uncompressedLength));
    this.#packedTo = base.index;
    this.#entries = [...entries];
    for (const entry of entries) {
      const expected = base.index + this.#ends.length + 1;
      if (entry.index !== expected)
        broken(`the entry at index ${expected} of the log has index ${expected}, not ${entry.index}`);
      this.#ends.push(this.#endAfter(entry));
    }
  }

  /** The data from which an equal log can be built. */
  image(): { readonly entries: readonly LogEntry[]; readonly base: LogBase } {
    return { entries: this.range(0, this.lastIndex), base: this.#base };
  }

  /** Returns a copy of this log. The entries are shared, so packed ones need not be decoded. */
  copy(): RaftLog {
    const copy = new RaftLog([], this.#base, this.uncompressedLength);
    copy.#packed = this.#packed.copy();
    copy.#packedTo = this.#packedTo;
    copy.#entries = this.#entries.slice();
    copy.#ends = this.#ends.slice();
    copy.#baseEnd = this.#baseEnd;
    copy.#packedEnd = this.#packedEnd;
    return copy;
  }

  /**
   * Saves memory by encoding the oldest entries as bytes, in complete runs of `runEntries`. Packs at most `maxRuns`
   * runs, and no entry after `index`, which must be committed.
   */
  pack(index: number, maxRuns: number, runEntries = RUN_ENTRIES): void {
    const runs = Math.floor((Math.min(index, this.lastIndex) - this.#packedTo) / runEntries);
    const count = Math.min(runs, maxRuns) * runEntries;
    if (count <= 0) return;
    for (let at = 0; at < count; at += runEntries) {
      const start = this.#endAt(this.#packedTo + at);
      const end = this.#endAt(this.#packedTo + at + runEntries);
      this.#packed.add(this.#entries.slice(at, at + runEntries), start, end);
    }
    this.#dropUnpacked(count);
  }

  #dropUnpacked(count: number): void {
    this.#packedEnd = this.#endAt(this.#packedTo + count);
    this.#packedTo += count;
    this.#entries = this.#entries.slice(count);
    this.#ends = this.#ends.slice(count);
  }

  #isPacked(index: number): boolean {
    return index <= this.#packedTo && index > this.#base.index;
  }

  #endAt(index: number): number {
    if (index === this.#packedTo) return this.#packedEnd;
    const end = this.#isPacked(index) ? this.#packed.endAt(index) : this.#ends[index - this.#packedTo - 1];
    return end ?? this.#baseEnd;
  }

  /** The index of the oldest entry in memory or, if the log is empty, of the next entry to be appended. */
  get firstIndex(): number {
    return this.#base.index + 1;
  }

  get lastIndex(): number {
    return this.#packedTo + this.#entries.length;
  }

  get lastTerm(): number {
    return this.#entries.at(-1)?.term ?? this.termAt(this.#packedTo) ?? 0;
  }

  get #lastEnd(): number {
    return this.#ends.at(-1) ?? this.#packedEnd;
  }

  #endAfter(entry: LogEntry): number {
    return this.#lastEnd + entryBytes(entry, this.uncompressedLength);
  }

  /** The uncompressed size of all entries after `index` that are in memory. */
  bytesAfter(index: number): number {
    return this.#lastEnd - this.#endAt(index);
  }

  /** The term of the entry at `index`. Null if `index` is beyond the end of the log or before its base. */
  termAt(index: number): number | null {
    if (index === this.#base.index) return this.#base.term;
    if (this.#isPacked(index)) return this.#packed.termAt(index) ?? null;
    return this.#entries[index - this.#packedTo - 1]?.term ?? null;
  }

  at(index: number): LogEntry {
    const entry = this.#isPacked(index) ? this.#packed.at(index) : this.#entries[index - this.#packedTo - 1];
    if (entry === undefined) broken(`the log has an entry ${index}`);
    return entry;
  }

  /** The entries in memory from `from` to `to`, both included. */
  range(from: number, to: number): LogEntry[] {
    const packedTo = this.#packedTo;
    const newer = this.#entries.slice(Math.max(0, from - packedTo - 1), Math.max(0, to - packedTo));
    if (from > packedTo) return newer;
    const older: LogEntry[] = [];
    for (let index = Math.max(from, this.firstIndex); index <= Math.min(to, packedTo); index += 1)
      older.push(this.at(index));
    return older.concat(newer);
  }

  /** Returns as many entries as fit into `maxBytes`, starting at `from`. The first is included even if it is larger. */
  batch(from: number, maxBytes: number): LogEntry[] {
    assert(from >= this.firstIndex, 'entries to send are not compacted');
    const entries: LogEntry[] = [];
    for (let index = from, bytes = 0; index <= this.lastIndex; index += 1) {
      const entry = this.at(index);
      bytes += entryBytes(entry);
      if (bytes > maxBytes && index > from) break;
      entries.push(entry);
    }
    return entries;
  }

  append(entry: LogEntry): void {
    const { index, term } = entry;
    if (index !== this.lastIndex + 1) broken(`entry ${index} follows entry ${this.lastIndex}`);
    if (term < this.lastTerm) broken(`entry ${index} has at least the term of the entry before it`);
    this.#entries.push(entry);
    this.#ends.push(this.#endAfter(entry));
  }

  /** Removes entry `index` and all later ones. */
  truncateFrom(index: number): void {
    assert(index >= this.firstIndex, 'compacted entries are never removed');
    assert(index > this.#packedTo, 'packed entries are committed, and so are never removed');
    this.#entries.length = index - this.#packedTo - 1;
    this.#ends.length = this.#entries.length;
  }

  /** Removes entries up to and including `index`, which a snapshot covers. */
  compactTo(index: number): void {
    if (index <= this.#base.index) return;
    assert(index <= this.lastIndex, 'only entries that exist are compacted');
    const base = { index, term: this.termAt(index) };
    this.#baseEnd = this.#endAt(index);
    if (index < this.#packedTo) {
      this.#packed.dropBefore(index + 1);
    } else {
      this.#dropUnpacked(index - this.#packedTo);
      this.#packed.clear();
    }
    this.#base = base;
  }

  /** Empties the log. It continues after `base`, where a snapshot ends. */
  reset(base: LogBase): void {
    this.#base = base;
    this.#entries = [];
    this.#baseEnd = this.#lastEnd;
    this.#packed.clear();
    this.#packedTo = base.index;
    this.#packedEnd = this.#baseEnd;
    this.#ends = [];
  }

  /**
   * Returns the highest index at which this log could match another log that has the entry (`index`, `term`). Terms
   * never decrease along a log, so this searches back from `index` for an entry whose term is at most `term` (§5.3).
   */
  lastPossibleAgreement(index: number, term: number): number {
    let candidate = Math.min(index, this.lastIndex);
    while (candidate > this.#base.index && (this.termAt(candidate) ?? 0) > term) candidate -= 1;
    return candidate;
  }
}
