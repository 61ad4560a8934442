import { DecodeError, Reader, utf16Length, Writer } from '../common/bytes.ts';
import { MAX_TEXT_BYTES } from './limits.ts';

/** One key, as one entry of the log has changed it. A null value: the key did not exist. */
export interface StoredChange {
  /** The index of the entry. */
  readonly revision: number;
  readonly key: string;
  readonly value: string | null;
  readonly previous: string | null;
}

export const MAX_CHANGES = 4096;
/** The size of all texts together, in UTF-16 units. It is replicated, so all releases must count alike. */
const MAX_SIZE = 256 * 1024;
/** Forgotten changes may take this much memory, and as much again as the known ones. */
const SLACK_BYTES = 16 * 1024;

/**
 * The newest changes, for watches that begin at a revision. They are a part of the replicated state, so a watch misses
 * nothing when its node restarts, or gets a snapshot of another one.
 *
 * The changes are kept as bytes, as a snapshot has them, and are decoded only for a watch. Change `n` of all is at place
 * `n % MAX_CHANGES` of each list. Every write adds a change, and an object for each would cost more than the write.
 */
export class History {
  readonly #bytes = new Writer();
  /** How many bytes were ever removed from the start of `#bytes`. */
  #removedBytes = 0;
  readonly #revisions: number[] = [];
  readonly #sizes: number[] = [];
  /** Where each change starts, with the removed bytes counted. */
  readonly #starts: number[] = [];
  /** The number of the oldest change that is known, and of the next one. */
  #first = 0;
  #end = 0;
  #size = 0;
  /** The revision of the newest change that is forgotten. */
  #forgotten = 0;

  constructor(private readonly maxChanges = MAX_CHANGES) {}

  /** The values are in UTF-8, and are copied. */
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

  /** All changes from `revision` on, in the order of the log. Null: some of them are forgotten. */
  from(revision: number): readonly StoredChange[] | null {
    if (revision <= this.#forgotten) return null;
    let low = this.#first;
    let high = this.#end;
    while (low < high) {
      const middle = Math.floor((low + high) / 2);
      if ((this.#revisions[middle % MAX_CHANGES] ?? 0) < revision) low = middle + 1;
      else high = middle;
    }
    const reader = new Reader(this.#bytesFrom(low));
    return Array.from({ length: this.#end - low }, () => ({
      revision: reader.integer(),
      key: reader.text(MAX_TEXT_BYTES),
      value: reader.textOrNull(MAX_TEXT_BYTES),
      previous: reader.textOrNull(MAX_TEXT_BYTES),
    }));
  }

  /** Forgets everything up to `revision`. */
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

  /** Returns the last revision that may have changed a key which `matters`. Throws `DecodeError`. */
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

  /** Where the change with this number starts in `#bytes`. */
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
