import { DecodeError, type Reader, type Writer } from '../bytes.ts';
import { MAX_TEXT_BYTES } from './limits.ts';

/** One key, as one entry of the log has changed it. A null value: the key did not exist. */
export interface StoredChange {
  /** The index of the entry. */
  readonly revision: number;
  readonly key: string;
  readonly value: string | null;
  readonly previous: string | null;
}

const MAX_CHANGES = 4096;
/** The size of all texts together, in characters. */
const MAX_SIZE = 256 * 1024;

/**
 * The newest changes, for watches that begin at a revision. They are a part of the replicated state, so a watch misses
 * nothing when its node restarts, or gets a snapshot of another one.
 *
 * Change `n` of all is at place `n % MAX_CHANGES` of each list: every write adds one, and an object for each would cost
 * more than the rest of the write.
 */
export class History {
  readonly #revisions: number[] = [];
  readonly #keys: string[] = [];
  readonly #values: (string | null)[] = [];
  readonly #previous: (string | null)[] = [];
  /** The number of the oldest change that is known, and of the next one. */
  #first = 0;
  #end = 0;
  #size = 0;
  /** The revision of the newest change that is forgotten. */
  #forgotten = 0;

  add(revision: number, key: string, value: string | null, previous: string | null): void {
    if (this.#end - this.#first === MAX_CHANGES) this.#forgetOldest();
    const at = this.#end % MAX_CHANGES;
    this.#revisions[at] = revision;
    this.#keys[at] = key;
    this.#values[at] = value;
    this.#previous[at] = previous;
    this.#end += 1;
    this.#size += this.#sizeAt(at);
    while (this.#size > MAX_SIZE) this.#forgetOldest();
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
    return Array.from({ length: this.#end - low }, (_, offset) => this.#changeAt(low + offset));
  }

  /** Whatever happened up to `revision` is forgotten. */
  startAt(revision: number): void {
    while (this.#first < this.#end) this.#forgetOldest();
    this.#forgotten = revision;
  }

  snapshot(writer: Writer): void {
    writer.integer(this.#forgotten);
    writer.integer(this.#end - this.#first);
    for (let number = this.#first; number < this.#end; number += 1) {
      const { revision, key, value, previous } = this.#changeAt(number);
      writer.integer(revision);
      writer.text(key);
      writer.textOrNull(value);
      writer.textOrNull(previous);
    }
  }

  /** Throws `DecodeError`. */
  restore(reader: Reader): void {
    this.startAt(reader.integer());
    let last = this.#forgotten;
    for (let left = reader.count(MAX_CHANGES); left > 0; left -= 1) {
      const revision = reader.integer();
      if (revision < last) throw new DecodeError('the changes in a snapshot are out of order');
      last = revision;
      const key = reader.text(MAX_TEXT_BYTES);
      const value = reader.textOrNull(MAX_TEXT_BYTES);
      this.add(revision, key, value, reader.textOrNull(MAX_TEXT_BYTES));
    }
  }

  #changeAt(number: number): StoredChange {
    const at = number % MAX_CHANGES;
    return {
      revision: this.#revisions[at] ?? 0,
      key: this.#keys[at] ?? '',
      value: this.#values[at] ?? null,
      previous: this.#previous[at] ?? null,
    };
  }

  #sizeAt(at: number): number {
    return (
      (this.#keys[at]?.length ?? 0) + (this.#values[at]?.length ?? 0) + (this.#previous[at]?.length ?? 0)
    );
  }

  /** Lets go of its texts, too, which may be large. */
  #forgetOldest(): void {
    const at = this.#first % MAX_CHANGES;
    this.#forgotten = this.#revisions[at] ?? 0;
    this.#size -= this.#sizeAt(at);
    this.#keys[at] = '';
    this.#values[at] = null;
    this.#previous[at] = null;
    this.#first += 1;
  }
}
