import type { RaftLog } from '../../core/raft/log.ts';
import type { Entry } from '../../core/raft/log-entry.ts';
import { uncompressedLength } from '../../core/session/envelope.ts';
import type { BriefEntry, LogPosition } from './contract.ts';
import { describeEntry } from './log-view.ts';
import { shortenEntry, SHOWN_ENTRIES } from './shorten.ts';

/** A longer command is not decoded, because the node would pay for it with each write. */
const MAX_COMMAND_BYTES = 16_384;
/** The entries of a log that grows faster than people can read. */
const SHOWN_IF_BUSY = 16;

export function isTooLongToDecode({ payload }: Entry): boolean {
  return payload.kind === 'command' && uncompressedLength(payload.command) > MAX_COMMAND_BYTES;
}

export function briefEntry(entry: Entry): BriefEntry {
  const { index, term } = entry;
  if (isTooLongToDecode(entry)) return { index, term, kind: 'transaction', data: null };
  return shortenEntry(describeEntry(entry));
}

export function newestEntries(log: RaftLog, count = SHOWN_ENTRIES): Entry[] {
  return log.range(Math.max(log.firstIndex, log.lastIndex - count + 1), log.lastIndex);
}

/** The newest entries that a page lacks, if it has seen this log end at `seen`. Null: it has not seen the log. */
export function entriesAfter(log: RaftLog, seen: LogPosition | null): BriefEntry[] {
  return newestEntries(log, countAfter(log, seen)).map(briefEntry);
}

function countAfter(log: RaftLog, seen: LogPosition | null): number {
  if (seen === null) return SHOWN_ENTRIES;
  const added = log.lastIndex - seen.index;
  if (added > SHOWN_ENTRIES) return SHOWN_IF_BUSY;
  // With another term there, entries before `seen` may have been replaced too (§5.3).
  return log.termAt(seen.index) === seen.term ? added : SHOWN_ENTRIES;
}
