import { closeSync, createReadStream, openSync, readFileSync, readSync } from 'node:fs';
import { decodeText, TextFileDecoder } from '../../shared/text/decode.ts';
import { LineSplitter } from '../../shared/text/lines.ts';

const CHUNK_BYTES = 1 << 18;

/** Reads a text file, or standard input for "-", piece by piece. */
export async function* readChunks(file: string): AsyncGenerator<string> {
  const decoder = new TextFileDecoder();
  const stream = file === '-' ? process.stdin : createReadStream(file, { highWaterMark: CHUNK_BYTES });
  for await (const bytes of stream) yield decoder.decode(bytes as Buffer, false);
  yield decoder.decode(new Uint8Array(), true);
}

/** Reads a whole text file. Throws if it has invalid bytes. */
export function readWhole(file: string): string {
  return decodeText(readFileSync(file));
}

/**
 * Reads a log line by line. Only a part of the file is in memory. `number` counts from 1. Invalid bytes become U+FFFD,
 * because a crash can cut a log within a character.
 */
export function* readLines(file: string): Generator<{ readonly line: string; readonly number: number }> {
  const descriptor = openSync(file, 'r');
  try {
    const buffer = Buffer.allocUnsafe(CHUNK_BYTES);
    const decoder = new TextFileDecoder('replace');
    const splitter = new LineSplitter();
    let number = 0;
    for (let isLast = false; !isLast;) {
      const length = readSync(descriptor, buffer, 0, CHUNK_BYTES, null);
      isLast = length === 0;
      for (const line of splitter.split(decoder.decode(buffer.subarray(0, length), isLast), isLast)) {
        number += 1;
        yield { line, number };
      }
    }
  } finally {
    closeSync(descriptor);
  }
}
