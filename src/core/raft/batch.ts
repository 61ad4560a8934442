import { DecodeError, encoded, Reader, sameBytes } from '../common/bytes.ts';
import { MAX_COMMAND_BYTES } from './log-entry.ts';
import type { CommandOperation } from './message.ts';

/**
 * The maximum number of commands in a batch, which is one request with several commands (docs/decisions/consensus.md). The
 * leader appends them as consecutive entries. The result holds the last entry's index and all the replies.
 */

export const MAX_BATCH_COMMANDS = 4096;

export function commandsOf({ command, more = [] }: CommandOperation): Uint8Array[] {
  return [command].concat(more);
}

/** Encodes a batch's replies with run-length encoding, because almost all of them are equal. */
export function joinReplies(replies: readonly Uint8Array[]): Uint8Array {
  return encoded((writer) => {
    let start = 0;
    replies.forEach((reply, at) => {
      const next = replies[at + 1];
      // Compare bytes, not identity: when a recording is replayed, equal replies are separate objects.
      if (next !== undefined && sameBytes(reply, next)) return;
      writer.integer(at + 1 - start);
      writer.bytes(reply);
      start = at + 1;
    });
  });
}

/** Splits a result's value into one reply for each of the request's `count` commands. Throws `DecodeError`. */
export function splitReplies(value: Uint8Array, count: number): Uint8Array[] {
  if (count === 1) return [value];
  const reader = new Reader(value);
  const replies = new Array<Uint8Array>(count);
  for (let start = 0; start < count;) {
    const end = start + reader.integer();
    if (end > count) throw new DecodeError('a batch has more replies than commands');
    replies.fill(reader.bytes(MAX_COMMAND_BYTES), start, end);
    start = end;
  }
  reader.end();
  return replies;
}
