import { DecodeError, Reader, utf16Length, Writer } from '../common/bytes.ts';
import { MAX_TEXT_BYTES } from './limits.ts';

/** A change that one log entry made to one key. A null `value` or `previous` means that the key is absent. */
export interface StoredChange {
  /** The index of the entry. */
  readonly revision: number;
  readonly key: string;
  readonly value: string | null;
  readonly previous: string | null;
}

export const MAX_CHANGES = 4096;
/**
 * The limit on the total length of keys and values in the history, in UTF-16 code units. The history is replicated, so
 * all releases must compute this size in the same way.
 */
const MAX_SIZE = 256 * 1024;
/** The buffer is compacted once the discarded changes occupy this many bytes more than the retained ones. */
const SLACK_BYTES = 16 * 1024;

/**
 * The most recent changes, for watches that start at a past revision. They are part of the replicated state, so a watch
 * misses nothing when its node restarts or installs another node's snapshot.
 *
 * Changes are kept in snapshot encoding and decoded only for a watch, because allocating an object for each would cost
 * more than the write itself. The arrays are ring buffers, with change `n` at index `n % MAX_CHANGES`.
 */
export class History {
  readonly #bytes = new Writer();
  /** How many bytes were ever removed from the start of `#bytes`. */
  #removedBytes = 0;
  readonly #revisions: number[] = [];
  readonly #sizes: number[] = [];
  /**
   * The offset of each change, counted from the first byte ever written. Subtract `#removedBytes` to index `#bytes`.
   */
  readonly #starts: number[] = [];
  /** The sequence number of the oldest retained change. `#end` is the number of the next change to be added. */
  #first = 0;
  #end = 0;
  #size = 0;
  /** The highest revision whose changes may have been discarded. The history is complete for all later revisions. */
  #forgotten = 0;

  constructor(private readonly maxChanges = MAX_CHANGES) {}

  /** Records a change, discarding the oldest ones if necessary. `value` and `previous` are UTF-8, and are copied. */
  add(revision: number, key: string, value: Uint8Array | null, previous: Uint8Array | null): void {
    const size =
      key.length +
      (value === null ? 0 : utf16Length(value)) +
      (previous === null ? 0 : utf16Length(previous));
    if (size > MAX_SIZE) {
      this.startAt(revision);
      return;
    }
    while (this.#end - this.#first === this.maxChanges || this.#size + size > MAX_SIZE) this.#forgetOldest();
    this.#compact();
    const at = this.#end % MAX_CHANGES;
    this.#revisions[at] = revision;
    this.#sizes[at] = size;
    this.#starts[at] = this.#removedBytes + this.#bytes.length;
    this.#end += 1;
    this.#size += size;
    this.#bytes.integer(revision);
    this.#bytes.text(key);
    writeValue(this.#bytes, value);
    writeValue(this.#bytes, previous);
  }

  /** Returns the changes from `revision` up to `last`, in log order, or null if some of them have been discarded. */
  from(revision: number, last = Infinity): readonly StoredChange[] | null {
    if (revision <= this.#forgotten) return null;
    const first = this.#firstAt(revision);
    const reader = new Reader(this.#bytesFrom(first));
    return Array.from({ length: this.#firstAt(last + 1) - first }, () => ({
      revision: reader.integer(),
      key: reader.text(MAX_TEXT_BYTES),
      value: reader.textOrNull(MAX_TEXT_BYTES),
      previous: reader.textOrNull(MAX_TEXT_BYTES),
    }));
  }

  /** The sequence number of the first change at or after `revision`. */
  #firstAt(revision: number): number {
    let low = this.#first;
    let high = this.#end;
    while (low < high) {
      const middle = Math.floor((low + high) / 2);
      if ((this.#revisions[middle % MAX_CHANGES] ?? 0) < revision) low = middle + 1;
      else high = middle;
    }
    return low;
  }

  /** Discards all changes. The history then covers only the revisions after `revision`. */
  startAt(revision: number): void {
    this.#first = this.#end;
    this.#size = 0;
    this.#forgotten = revision;
  }

  snapshot(writer: Writer): void {
    writer.integer(this.#forgotten);
    writer.integer(this.#end - this.#first);
    writer.raw(this.#bytesFrom(this.#first));
  }

  /**
   * Restores the history from a snapshot. Returns the revision of the last change to a key that satisfies `matters`. If
   * there is none, returns the last discarded revision, which may have changed such a key. Throws `DecodeError`.
   */
  restore(reader: Reader, matters: (key: string) => boolean = () => true): number {
    this.startAt(reader.integer());
    let last = this.#forgotten;
    let lastThatMatters = last;
    for (let left = reader.count(MAX_CHANGES); left > 0; left -= 1) {
      const revision = reader.integer();
      if (revision < last) throw new DecodeError('the changes in a snapshot are out of order');
      last = revision;
      const key = reader.text(MAX_TEXT_BYTES);
      this.add(revision, key, reader.utf8OrNull(MAX_TEXT_BYTES), reader.utf8OrNull(MAX_TEXT_BYTES));
      if (matters(key)) lastThatMatters = revision;
    }
    return lastThatMatters;
  }

  /** Returns the offset in `#bytes` of the change with this sequence number. */
  #startOf(number: number): number {
    return number === this.#end
      ? this.#bytes.length
      : (this.#starts[number % MAX_CHANGES] ?? 0) - this.#removedBytes;
  }

  #bytesFrom(number: number): Uint8Array {
    return this.#bytes.view().subarray(this.#startOf(number));
  }

  #forgetOldest(): void {
    const at = this.#first % MAX_CHANGES;
    this.#forgotten = this.#revisions[at] ?? 0;
    this.#size -= this.#sizes[at] ?? 0;
    this.#first += 1;
  }

  #compact(): void {
    const forgottenBytes = this.#startOf(this.#first);
    if (2 * forgottenBytes < this.#bytes.length + SLACK_BYTES) return;
    const known = this.#bytesFrom(this.#first);
    this.#bytes.clear();
    this.#bytes.raw(known);
    this.#removedBytes += forgottenBytes;
  }
}

function writeValue(writer: Writer, value: Uint8Array | null): void {
  writer.bool(value !== null);
  if (value !== null) writer.bytes(value);
}
