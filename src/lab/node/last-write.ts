import type { StoredChange } from '../../core/kv/history.ts';
import { changesOneKey } from '../../core/kv/ops.ts';
import type { Instruction } from '../../core/kv/instruction.ts';
import type { KeyValueMachine } from '../../core/kv/machine.ts';
import { RESERVED } from '../../core/kv/reserved.ts';
import type { LogEntry } from '../../core/raft/log-entry.ts';
import { snapshotIndex, type Raft } from '../../core/raft/state.ts';
import { scriptOf } from '../../shared/base/script-keys.ts';
import { newestEntries } from './brief-entries.ts';
import type { Copy, LastWrite } from './contract.ts';
import { ignoredAmong, isTooLongToDecode } from './ignored-entries.ts';
import { describeEntry } from './log-view.ts';
import { foldedEntries, runUpTo } from './script-runs.ts';
import { MAX_KEY_LENGTH, shortenValue, SHOWN_ENTRIES } from './shorten.ts';

/** Compares two writes as an election compares two logs (§5.4.1). Null stands for no write. */
export function newerWrite(one: LastWrite | null, other: LastWrite | null): LastWrite | null {
  if (one === null || other === null) return one ?? other;
  const isOtherNewer = other.term === one.term ? other.index > one.index : other.term > one.term;
  return isOtherNewer ? other : one;
}

/** The maximum number of revisions to search in the state machine's history. */
const MAX_REVISIONS = 4096;

/** Caches each state machine's last known user write, because a test's writes can push it out of the history. */
const searched = new WeakMap<
  KeyValueMachine,
  { readonly revision: number; readonly write: LastWrite | null }
>();

/**
 * The newest write by a user or a running lesson, or null if the node knows none. Writes that are compacted, far back
 * in the log or too long to decode are looked up in the state machine's history.
 */
export function lastWriteOf(raft: Raft, values: KeyValueMachine): LastWrite | null {
  const logged = lastLogged(raft);
  if (logged !== null && logged.index >= values.revision) return logged;
  return newerWrite(logged, lastApplied(raft, values));
}

/** The state machine's value for the key of `write`. Undefined if there is no write, or its key was omitted. */
export function copyOf(values: KeyValueMachine, write: LastWrite | null): Copy | undefined {
  const key = write?.key ?? null;
  return key === null ? undefined : { key, value: shortenValue(values.get(key)) };
}

function lastLogged({ log }: Raft): LastWrite | null {
  const ignored = ignoredAmong(newestEntries(log));
  let left = SHOWN_ENTRIES;
  let isLessonOver = false;
  for (const entry of foldedEntries(log)) {
    isLessonOver ||= runUpTo(log, entry) !== undefined;
    const key = ignored.has(entry) ? null : keyWrittenBy(entry, isLessonOver);
    if (key !== null) return writeOf(entry.index, entry.term, key);
    left -= 1;
    if (left === 0) break;
  }
  return null;
}

/** If the entry writes several keys, returns the first, which is the one in the entry's label. */
function keyWrittenBy(entry: LogEntry, isLessonOver: boolean): string | null {
  if (isTooLongToDecode(entry)) return null;
  const { kind, data } = describeEntry(entry);
  if (kind !== 'transaction' || !Array.isArray(data)) return null;
  const writes = (data as Instruction[]).filter(changesOneKey);
  return writes.find(({ key }) => isShown(key, isLessonOver))?.key ?? null;
}

function lastApplied(raft: Raft, values: KeyValueMachine): LastWrite | null {
  const { revision } = values;
  const before = searched.get(values);
  const isValid =
    before !== undefined && before.revision <= revision && isShownIn(values, before.write?.key ?? '');
  const write = isValid
    ? (lastAmong(raft, newestChanges(values, revision - before.revision)) ?? before.write)
    : lastAmong(raft, newestChanges(values, revision));
  searched.set(values, { revision, write });
  return write;
}

function lastAmong(raft: Raft, changes: readonly StoredChange[]): LastWrite | null {
  const index = changes.at(-1)?.revision;
  const first = changes.find(({ revision }) => revision === index);
  if (first === undefined) return null;
  // If the entry has been compacted, use the snapshot's term instead.
  const term = raft.log.termAt(first.revision) ?? raft.log.termAt(snapshotIndex(raft)) ?? 0;
  return writeOf(first.revision, term, first.key);
}

/**
 * Returns some of the newest user changes. Starts with one revision and widens the search gradually, because every
 * change read must be decoded. Narrows it again if it reaches past the retained history.
 */
function newestChanges(values: KeyValueMachine, revisions: number): StoredChange[] {
  let tooFew = 0;
  let tooMany = Math.min(revisions, MAX_REVISIONS) + 1;
  while (tooFew + 1 < tooMany) {
    const count = Math.min(2 * tooFew + 1, (tooFew + tooMany) >> 1);
    const changes = values
      .changesFrom(values.revision - count + 1)
      ?.filter(({ key }) => isShownIn(values, key));
    if (changes === undefined) tooMany = count;
    else if (changes.length === 0) tooFew = count;
    else return changes;
  }
  return [];
}

/**
 * Whether to show a key on the members' cards. Keys of tests and finished lessons are hidden, because their deletion
 * would look like data loss.
 */
function isShown(key: string, isLessonOver: boolean): boolean {
  const script = scriptOf(key);
  return script === null ? !key.startsWith(RESERVED) : script === 'lesson' && !isLessonOver;
}

function isShownIn(values: KeyValueMachine, key: string): boolean {
  return isShown(key, values.get(key) === null);
}

function writeOf(index: number, term: number, key: string): LastWrite {
  return { index, term, key: key.length <= MAX_KEY_LENGTH ? key : null };
}
