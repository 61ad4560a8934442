import type { KeyValueMachine } from '../../core/kv/machine.ts';
import type { RaftLog } from '../../core/raft/log.ts';
import type { LogEntry } from '../../core/raft/log-entry.ts';
import type { Raft } from '../../core/raft/state.ts';
import type { BriefEntry, LogPosition } from './contract.ts';
import type { LogEntryView } from '../../harness/cluster/api.ts';
import { withEffect, describeEntry } from './log-view.ts';
import { ignoredAmong, isTooLongToDecode } from './ignored-entries.ts';
import { foldedEntries, runUpTo } from './script-runs.ts';
import { shortenEntry, SHOWN_ENTRIES } from './shorten.ts';

/** How many entries are reported when a log grows too fast to read. */
const SHOWN_IF_BUSY = 16;
/** How many earlier entries to search when checking whether a command is a duplicate. */
export const LOOKED_BACK = 32;

export function briefEntry(
  entry: LogEntry,
  describe: (entry: LogEntry) => LogEntryView = describeEntry,
): BriefEntry {
  const { index, term } = entry;
  if (isTooLongToDecode(entry)) return { index, term, kind: 'transaction', data: null };
  return shortenEntry(describe(entry));
}

export function newestEntries(log: RaftLog, count = SHOWN_ENTRIES): LogEntry[] {
  return log.range(Math.max(log.firstIndex, log.lastIndex - count + 1), log.lastIndex);
}

/** The newest entries after `seen`, the last entry that the page has seen (null if it has not seen this log). */
export function entriesAfter(raft: Raft, values: KeyValueMachine, seen: LogPosition | null): BriefEntry[] {
  const { log } = raft;
  const describe = (entry: LogEntry): LogEntryView => withEffect(describeEntry(entry), raft, values);
  const unseen = unseenEntries(log, seen);
  if (unseen.length === 0) return [];
  const ignored = ignoredAmong(newestEntries(log, unseen.length + LOOKED_BACK));
  return unseen.map((entry) => {
    const { index, term } = entry;
    const brief = ignored.has(entry)
      ? { index, term, kind: 'ignored', data: null }
      : briefEntry(entry, describe);
    const run = runUpTo(log, entry);
    return run === undefined ? brief : { ...brief, run };
  });
}

function unseenEntries(log: RaftLog, seen: LogPosition | null): LogEntry[] {
  // If the term at `seen` has changed, treat all entries as unseen: earlier ones may have been replaced too (§5.3).
  const known = seen !== null && log.termAt(seen.index) === seen.term ? seen.index : 0;
  let limit = seen !== null && log.lastIndex - seen.index > SHOWN_ENTRIES ? SHOWN_IF_BUSY : SHOWN_ENTRIES;
  const entries: LogEntry[] = [];
  for (const entry of foldedEntries(log, SHOWN_IF_BUSY)) {
    if (entry.index <= known || entries.length === limit) break;
    entries.push(entry);
    // If a test or lesson filled the log, use the full limit so that the user's earlier writes are still reported.
    if (runUpTo(log, entry) !== undefined) limit = SHOWN_ENTRIES;
  }
  return entries.reverse();
}
