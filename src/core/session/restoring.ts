import { concatenate, DecodeError, Reader } from '../common/bytes.ts';
import type { ArrivingState } from '../kv/machine.ts';

/** Loads a snapshot chunk by chunk, while the current state remains in use. Both methods throw `DecodeError`. */
export interface Restoring {
  /** Reads the next chunk. Chunks may end anywhere. The state may keep the bytes, so they must not change. */
  add(chunk: Uint8Array): void;
  /** Replaces the current state with the snapshot's. Call this after the last chunk. */
  finish(): void;
}

export class ChunkedRestoring implements Restoring {
  /** The bytes that the last attempt left unread. */
  #unread = new Uint8Array();
  /** The chunks that have arrived since that attempt. */
  #added: Uint8Array[] = [];
  #addedBytes = 0;
  #state: ArrivingState | null = null;

  /** `begin` parses the snapshot's header. It is retried until enough bytes arrive, so it must have no side effects. */
  constructor(private readonly begin: (reader: Reader) => ArrivingState) {}

  add(chunk: Uint8Array): void {
    this.#added.push(chunk);
    this.#addedBytes += chunk.length;
    // The sessions and the history are read as a whole, and may span many chunks. An attempt for each chunk would take
    // quadratic time, so the next one waits until the bytes have doubled.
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
    // A copy, so that the chunk does not stay in memory for its last bytes.
    this.#unread = reader.rest.slice();
  }

  finish(): void {
    this.#read();
    if (this.#state === null) throw new DecodeError('a snapshot lacks its start');
    this.#state.finish(new Reader(this.#unread));
  }
}
