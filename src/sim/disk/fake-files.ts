import { createRandom, nextInteger, type Random } from '../../core/common/random.ts';
import type { LogFile } from '../../node/storage/wal/file.ts';

/** Thrown by the first call after the process has died. */
export class Crash extends Error {}

/** Counts the calls that change a file. The process dies after `allowed` of them. */
export class Countdown {
  made = 0;
  constructor(public allowed = Number.POSITIVE_INFINITY) {}

  step(): void {
    if (this.made >= this.allowed) throw new Crash(`after ${this.made} calls`);
    this.made += 1;
  }
}

/** The ways in which browsers report that a write does not fit. */
export const FULL_WRITES = ['a short count', 'an exception', 'an error code'] as const;
export type FullWrite = (typeof FULL_WRITES)[number];

/** Chromium's error code -8, as the unsigned count that `write` returns (crbug.com/541725401). */
const NO_SPACE_CODE = 4_294_967_288;

/** The space that several files share. */
export interface FakeSpace {
  freeBytes: number;
  readonly fullWrite: FullWrite;
}

type Change = { readonly at: number; readonly bytes: Uint8Array } | { readonly size: number };

/** The unit of atomic writes. A crash tears a write only at sector boundaries. */
const SECTOR_BYTES = 16;

/** A file in memory. Only its flushed data is certain to survive a crash. */
export class FakeFile implements LogFile {
  #bytes: Uint8Array<ArrayBuffer>;
  #durable: Uint8Array<ArrayBuffer>;
  #pending: Change[] = [];
  #isClosed = false;
  bytesWritten = 0;

  constructor(
    bytes: Uint8Array = new Uint8Array(),
    private readonly countdown = new Countdown(),
    private readonly space: FakeSpace = { freeBytes: Number.POSITIVE_INFINITY, fullWrite: 'a short count' },
  ) {
    this.#bytes = bytes.slice();
    this.#durable = this.#bytes;
  }

  get bytes(): Uint8Array<ArrayBuffer> {
    return this.#bytes.slice();
  }

  read(buffer: AllowSharedBufferSource, { at = 0 } = {}): number {
    this.#check();
    if (!(buffer instanceof Uint8Array)) throw new Error('bytes are read');
    const found = this.#bytes.subarray(at, at + buffer.length);
    buffer.set(found);
    return found.length;
  }

  write(buffer: AllowSharedBufferSource, { at = 0 } = {}): number {
    if (!(buffer instanceof Uint8Array)) throw new Error('bytes are written');
    this.#check();
    const fitting = Math.max(0, this.#bytes.length + this.space.freeBytes - at);
    if (fitting < buffer.length) {
      const { fullWrite } = this.space;
      if (fullWrite === 'an exception')
        throw new DOMException('There is no space left.', 'QuotaExceededError');
      if (fullWrite === 'an error code') return NO_SPACE_CODE;
      if (fitting === 0) return 0;
    }
    const bytes = buffer.slice(0, fitting);
    this.#change({ at, bytes });
    this.bytesWritten += bytes.length;
    return bytes.length;
  }

  truncate(size: number): void {
    this.#change({ size });
  }

  getSize(): number {
    this.#check();
    return this.#bytes.length;
  }

  flush(): void {
    this.#check();
    this.countdown.step();
    this.#durable = this.#bytes;
    this.#pending = [];
  }

  close(): void {
    this.#isClosed = true;
  }

  /** The file's content after a power failure. It may have any part of the unflushed changes. */
  crashed(random: Random): Uint8Array {
    let bytes = this.#durable;
    for (const change of this.#pending) {
      const fate = nextInteger(random, 0, 3);
      if (fate === 0) continue;
      bytes = fate === 1 && 'bytes' in change ? tornly(bytes, change, random) : applied(bytes, change);
    }
    return bytes;
  }

  #change(change: Change): void {
    this.#check();
    this.countdown.step();
    const bytes = applied(this.#bytes, change);
    this.space.freeBytes -= bytes.length - this.#bytes.length;
    this.#bytes = bytes;
    this.#pending.push(change);
  }

  #check(): void {
    if (this.#isClosed) throw new Error('the file is closed');
  }
}

/** The two files of a log. */
export function fakeFiles(
  bytes: readonly Uint8Array[] = [],
  countdown = new Countdown(),
  space?: FakeSpace,
): readonly [FakeFile, FakeFile] {
  return [new FakeFile(bytes[0], countdown, space), new FakeFile(bytes[1], countdown, space)];
}

export function crashedFiles(files: readonly FakeFile[], seed: number): Uint8Array[] {
  const random = createRandom(seed);
  return files.map((file) => file.crashed(random));
}

function applied(bytes: Uint8Array, change: Change): Uint8Array<ArrayBuffer> {
  const size = 'size' in change ? change.size : Math.max(bytes.length, change.at + change.bytes.length);
  const result = new Uint8Array(size);
  result.set(bytes.subarray(0, size));
  if ('bytes' in change) result.set(change.bytes, change.at);
  return result;
}

/** Simulates a torn write: the file may grow only partly, and only some of the written sectors survive. */
function tornly(
  bytes: Uint8Array,
  { at, bytes: written }: Extract<Change, { bytes: Uint8Array }>,
  random: Random,
): Uint8Array<ArrayBuffer> {
  const size =
    nextInteger(random, 0, 1) === 0 ? at + nextInteger(random, 0, written.length) : at + written.length;
  let result = applied(bytes, { size: Math.max(bytes.length, size) });
  for (let from = 0; from < written.length; from += SECTOR_BYTES) {
    const sector = written.subarray(from, Math.min(from + SECTOR_BYTES, size - at));
    if (sector.length > 0 && nextInteger(random, 0, 1) === 1)
      result = applied(result, { at: at + from, bytes: sector });
  }
  return result;
}
