import { unreadable } from '../errors.ts';
import type { FilePlace } from './live.ts';
import type { ByteSource } from './format.ts';

/** A file of the log. Nothing is durable before `flush` returns. */
export type LogFile = FileSystemSyncAccessHandle;

const WINDOW_BYTES = 1_048_576;
const READ_ATTEMPTS = 2;

/**
 * A buffered file reader. It reads large blocks, because most records are small and each read call is slow. The file
 * must not change while the reader is in use.
 */
export class FileReader implements ByteSource {
  readonly size: number;
  #window = new Uint8Array();
  #windowAt = 0;

  constructor(private readonly file: LogFile) {
    this.size = file.getSize();
  }

  read(at: number, length: number): Uint8Array {
    const from = at - this.#windowAt;
    if (from < 0 || from + length > this.#window.length) {
      this.#window = readExactly(this.file, at, Math.max(length, Math.min(WINDOW_BYTES, this.size - at)));
      this.#windowAt = at;
      return this.#window.subarray(0, length);
    }
    return this.#window.subarray(from, from + length);
  }

  readPlace({ at, length }: FilePlace): Uint8Array {
    return this.read(at, length);
  }
}

/** Reads bytes that the log has written. If that fails twice although the file is open, the log is corrupt. */
export function readExactly(file: LogFile, at: number, length: number): Uint8Array<ArrayBuffer> {
  const bytes = new Uint8Array(length);
  let cause: unknown;
  for (let attempt = 0; attempt < READ_ATTEMPTS; attempt += 1) {
    try {
      if (file.read(bytes, { at }) === length) return bytes;
    } catch (error) {
      cause = error;
    }
  }
  file.getSize(); // Throws if the browser has closed the file, which says nothing about its data.
  throw unreadable(cause);
}
