import type { Instruction } from '../../core/kv/instruction.ts';
import { isChange, OPS } from '../../core/kv/ops.ts';
import { RESERVED } from '../../core/kv/reserved.ts';
import type { RaftLog } from '../../core/raft/log.ts';
import type { LogEntry } from '../../core/raft/log-entry.ts';
import { scriptOf, type ScriptKind, type ScriptRun } from '../../shared/base/script-keys.ts';
import { isTooLongToDecode } from './ignored-entries.ts';
import { describeEntry } from './log-view.ts';

/** The source of an entry. `clean-up` is a lesson deleting its keys. Unreadable entries count as `user`. */
type Author = ScriptKind | 'clean-up' | 'cluster' | 'user';

const authors = new WeakMap<LogEntry, Author>();
/**
 * Caches the run of test or lesson entries that ends at each entry. The cache never goes stale, because an entry has
 * the same predecessors in every log (§5.3).
 */
const runs = new WeakMap<LogEntry, ScriptRun>();

/** The run of test or lesson entries that ends here. Undefined unless a test or a lesson's cleanup wrote `entry`. */
export function runUpTo(log: RaftLog, entry: LogEntry): ScriptRun | undefined {
  const author = authorOf(entry);
  if (author !== 'test' && author !== 'clean-up') return undefined;
  const by = author === 'test' ? 'test' : 'lesson';
  const run = runs.get(entry) ?? { by, from: startOf(log, entry.index, by) };
  runs.set(entry, run);
  return run;
}

/** Yields log entries, newest first. After the first `unfolded` entries, yields only the last entry of each run. */
export function* foldedEntries(log: RaftLog, unfolded = 0): Generator<LogEntry> {
  let entry = entryAt(log, log.lastIndex);
  while (entry !== undefined) {
    yield entry;
    const run = log.lastIndex - entry.index < unfolded ? undefined : runUpTo(log, entry);
    entry = entryAt(log, (run?.from ?? entry.index) - 1);
  }
}

function startOf(log: RaftLog, last: number, by: ScriptKind): number {
  let start = last;
  for (let entry = entryAt(log, last - 1); entry !== undefined; entry = entryAt(log, entry.index - 1)) {
    const known = runs.get(entry);
    if (known?.by === by) return known.from;
    const author = authorOf(entry);
    if ((author === 'clean-up' ? 'lesson' : author) === by) start = entry.index;
    else if (author !== 'cluster') break;
  }
  return start;
}

function entryAt(log: RaftLog, index: number): LogEntry | undefined {
  return index < log.firstIndex ? undefined : log.range(index, index)[0];
}

function authorOf(entry: LogEntry): Author {
  const author = authors.get(entry) ?? decodeAuthor(entry);
  authors.set(entry, author);
  return author;
}

function decodeAuthor(entry: LogEntry): Author {
  if (isTooLongToDecode(entry)) return 'user';
  const { kind, data } = describeEntry(entry);
  if (kind !== 'transaction') return 'cluster';
  if (!Array.isArray(data)) return 'user';
  const changes = (data as Instruction[])
    .filter(isChange)
    .filter(({ op, key }) => OPS[op].target !== 'session' && !key.startsWith(RESERVED));
  if (changes.length === 0) return 'cluster';
  if (changes.every(({ key }) => scriptOf(key) === 'test')) return 'test';
  if (!changes.every(({ key }) => scriptOf(key) === 'lesson')) return 'user';
  return changes.every((change) => change.op === 'SET' && change.val === null) ? 'clean-up' : 'lesson';
}
