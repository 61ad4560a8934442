import { inMicrotask } from '../../shared/base/microtask.ts';
import { isWorthKeeping, Writer } from '../../core/common/bytes.ts';

const CAPACITY = 16 * 1024;

/** Batches items into one buffer, which is sent in a microtask. */
export class BatchWriter {
  #writer = new Writer(CAPACITY);
  /** The length of the items that have ended. */
  #completeBytes = 0;

  constructor(private readonly send: (bytes: Uint8Array<ArrayBuffer>) => void) {}

  /** Returns the writer for the next item. The item is discarded unless `end` follows, so encoding it may throw. */
  begin(): Writer {
    this.#writer.truncate(this.#completeBytes);
    return this.#writer;
  }

  end(): void {
    if (this.#completeBytes === 0) inMicrotask(this.flush);
    this.#completeBytes = this.#writer.length;
  }

  /** Sends the buffer now. */
  readonly flush = (): void => {
    if (this.#completeBytes === 0) return;
    this.#writer.truncate(this.#completeBytes);
    const bytes = this.#writer.finish();
    this.#completeBytes = 0;
    if (!isWorthKeeping(this.#writer)) this.#writer = new Writer(CAPACITY);
    this.send(bytes);
  };
}
