import { concatenate, DecodeError, Reader } from '../common/bytes.ts';
import type { ArrivingState } from '../kv/machine.ts';

/** Reads a snapshot that comes in chunks, beside the machine's current state. Both methods throw `DecodeError`. */
export interface Restoring {
  /** Reads the next chunk. Chunks may end anywhere. The state may keep the bytes, so they must not change. */
  add(chunk: Uint8Array): void;
  /** All chunks are there. Their state takes the place of the current one. */
  finish(): void;
}

export class ChunkedRestoring implements Restoring {
  /** The bytes that the last attempt left unread. */
  #unread = new Uint8Array();
  /** The chunks that have arrived since that attempt. */
  #added: Uint8Array[] = [];
  #addedBytes = 0;
  #state: ArrivingState | null = null;

  /** `begin` reads the start of the snapshot. It changes nothing, because it is repeated until the start is there. */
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
