import { closeSync, openSync, readFileSync, readSync } from 'node:fs';
import { buffer } from 'node:stream/consumers';
import { decodeText } from '../../shared/text/decode.ts';
import { LineSplitter } from '../../shared/text/lines.ts';

const CHUNK_SIZE = 1 << 18;

/** Reads a text file, or standard input for "-", and yields it in pieces, so that the caller can show progress. */
export async function* readChunks(file: string): AsyncGenerator<string> {
  const text = file === '-' ? decodeText(await buffer(process.stdin)) : readWhole(file);
  for (let at = 0; at < text.length; at += CHUNK_SIZE) yield text.slice(at, at + CHUNK_SIZE);
}

/** Reads a whole text file. Throws if it has invalid bytes. */
export function readWhole(file: string): string {
  return decodeText(readFileSync(file));
}

/**
 * Reads a log in UTF-8 line by line. Only a part of the file is in memory. `number` counts from 1. Invalid bytes become
 * U+FFFD, because a crash can cut a log within a character.
 */
export function* readLines(file: string): Generator<{ readonly line: string; readonly number: number }> {
  const descriptor = openSync(file, 'r');
  try {
    const bytes = Buffer.allocUnsafe(CHUNK_SIZE);
    const decoder = new TextDecoder();
    const splitter = new LineSplitter();
    let number = 0;
    for (let isLast = false; !isLast;) {
      const length = readSync(descriptor, bytes, 0, CHUNK_SIZE, null);
      isLast = length === 0;
      const text = decoder.decode(bytes.subarray(0, length), { stream: !isLast });
      for (const line of splitter.split(text, isLast)) {
        number += 1;
        yield { line, number };
      }
    }
  } finally {
    closeSync(descriptor);
  }
}
