import type { RaftLog } from '../../core/raft/log.ts';
import type { LogEntry } from '../../core/raft/log-entry.ts';
import type { BriefEntry, LogPosition } from './contract.ts';
import { ignoredAmong, isTooLongToDecode } from './ignored-entries.ts';
import { describeEntry } from './log-view.ts';
import { shortenEntry, SHOWN_ENTRIES } from './shorten.ts';

/** The entries of a log that grows faster than people can read. */
const SHOWN_IF_BUSY = 16;
/** The first copy of a command is looked for among so many earlier entries. */
const LOOKED_BACK = 32;

export function briefEntry(entry: LogEntry): BriefEntry {
  const { index, term } = entry;
  if (isTooLongToDecode(entry)) return { index, term, kind: 'transaction', data: null };
  return shortenEntry(describeEntry(entry));
}

export function newestEntries(log: RaftLog, count = SHOWN_ENTRIES): LogEntry[] {
  return log.range(Math.max(log.firstIndex, log.lastIndex - count + 1), log.lastIndex);
}

/** The newest entries that a page lacks, if it has seen this log end at `seen`. Null: it has not seen the log. */
export function entriesAfter(log: RaftLog, seen: LogPosition | null): BriefEntry[] {
  const count = countAfter(log, seen);
  if (count === 0) return [];
  const ignored = ignoredAmong(newestEntries(log, count + LOOKED_BACK));
  return newestEntries(log, count).map((entry) =>
    ignored.has(entry)
      ? { index: entry.index, term: entry.term, kind: 'ignored', data: null }
      : briefEntry(entry),
  );
}

function countAfter(log: RaftLog, seen: LogPosition | null): number {
  if (seen === null) return SHOWN_ENTRIES;
  const added = log.lastIndex - seen.index;
  if (added > SHOWN_ENTRIES) return SHOWN_IF_BUSY;
  // With another term there, entries before `seen` may have been replaced too (§5.3).
  return log.termAt(seen.index) === seen.term ? added : SHOWN_ENTRIES;
}
