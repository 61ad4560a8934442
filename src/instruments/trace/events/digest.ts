import type { Payload } from '../../../core/raft/log-entry.ts';
import { TraceHash, wordAt } from './hash.ts';

export const NOOP_DIGEST = 0;
const HEAD_BYTES = 16;
const TAIL_BYTES = 8;

/**
 * Hashes an entry's payload, to detect different entries with the same index and term. For a command, it covers only
 * the length, the start (with the session id and sequence number) and the end. The result has 30 bits, because
 * JavaScript engines may allocate larger numbers on the heap.
 */
export function payloadDigest(payload: Payload): number {
  if (payload.kind === 'noop') return NOOP_DIGEST;
  if (payload.kind === 'command') return commandDigest(payload.command) >>> 2;
  const hash = new TraceHash();
  hash.text(JSON.stringify(payload.kind === 'level' ? payload.level : payload.configuration));
  return hash.high >>> 2;
}

/** Hashes only a command's length, start and end. This must be cheap, because every node runs it for every entry. */
function commandDigest(command: Uint8Array): number {
  const { length } = command;
  const isShort = length <= HEAD_BYTES + TAIL_BYTES;
  const head = isShort ? length : HEAD_BYTES;
  let digest = mixed(0x811c9dc5, length);
  for (let at = 0; at < head; at += 4) digest = mixed(digest, wordAt(command, at));
  if (isShort) return digest;
  digest = mixed(digest, wordAt(command, length - TAIL_BYTES));
  return mixed(digest, wordAt(command, length - TAIL_BYTES + 4));
}

function mixed(digest: number, word: number): number {
  const product = Math.imul(digest ^ word, 0x85ebca6b);
  return product ^ (product >>> 13);
}
