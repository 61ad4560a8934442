import { inMicrotask } from '../../shared/base/microtask.ts';
import { isWorthKeeping, Writer } from '../../core/common/bytes.ts';

const CAPACITY = 16 * 1024;

/**
 * Returns a function that batches writes into one buffer, which is sent in a microtask. If a `write` callback throws,
 * its output is discarded. The function's `flush` method sends the buffer early.
 */
export function createBatchWriter(
  send: (bytes: Uint8Array<ArrayBuffer>) => void,
): ((write: (writer: Writer) => void) => void) & { flush(): void } {
  let writer = new Writer(CAPACITY);
  const flush = (): void => {
    if (writer.length === 0) return;
    const full = writer;
    if (!isWorthKeeping(full)) writer = new Writer(CAPACITY);
    const bytes = full.finish();
    full.clear();
    send(bytes);
  };
  const add = (write: (writer: Writer) => void): void => {
    const { length } = writer;
    try {
      write(writer);
    } catch (error) {
      writer.truncate(length);
      throw error;
    }
    if (length === 0) inMicrotask(flush);
  };
  return Object.assign(add, { flush });
}
