import { concatenate, DecodeError, Reader } from '../common/bytes.ts';
import type { ArrivingState } from '../kv/machine.ts';

/** Loads a snapshot chunk by chunk, while the current state remains in use. Both methods throw `DecodeError`. */
export interface Restoring {
  /** Reads the next chunk, which may end mid-record. The bytes may be retained, so the caller must not modify them. */
  add(chunk: Uint8Array): void;
  /** Replaces the current state with the snapshot's. Call this after the last chunk. */
  finish(): void;
}

export class ChunkedRestoring implements Restoring {
  /** The incomplete data that the last call to `#read` could not parse. */
  #unread = new Uint8Array();
  /** The chunks that have arrived since the last call to `#read`. */
  #added: Uint8Array[] = [];
  #addedBytes = 0;
  #state: ArrivingState | null = null;

  /** `begin` parses the snapshot's header. It is retried until enough bytes arrive, so it must have no side effects. */
  constructor(private readonly begin: (reader: Reader) => ArrivingState) {}

  add(chunk: Uint8Array): void {
    this.#added.push(chunk);
    this.#addedBytes += chunk.length;
    // The sessions and the history can be parsed only when complete, and may span many chunks. Retrying after every
    // chunk would take quadratic time, so wait until the buffered data has doubled.
    if (this.#addedBytes >= this.#unread.length) this.#read();
  }

  #read(): void {
    const [first] = this.#added;
    if (first === undefined) return;
    const reader = new Reader(
      this.#unread.length === 0 ? first : concatenate([this.#unread, ...this.#added]),
    );
    this.#added = [];
    this.#addedBytes = 0;
    this.#state ??= reader.whole(() => this.begin(reader));
    this.#state?.read(reader);
    // Copy the remainder, because a view would keep the whole chunk in memory.
    this.#unread = reader.rest.slice();
  }

  finish(): void {
    this.#read();
    if (this.#state === null) throw new DecodeError('a snapshot lacks its start');
    this.#state.finish(new Reader(this.#unread));
  }
}
