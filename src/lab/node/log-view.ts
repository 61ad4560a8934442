import { decodeEpochCommand } from '../../core/abd/epochs.ts';
import { DecodeError } from '../../core/common/bytes.ts';
import { decodeTransaction, type Instruction } from '../../core/kv/instruction.ts';
import type { KeyValueMachine } from '../../core/kv/machine.ts';
import type { LogEntry } from '../../core/raft/log-entry.ts';
import { snapshotIndex, type Raft } from '../../core/raft/state.ts';
import { decodeEnvelope } from '../../core/session/envelope.ts';
import type { LogEntryView } from '../../harness/cluster/api.ts';
import { changesKeys, isChange } from '../../core/kv/ops.ts';

/**
 * Marks a transaction that this node has applied without changing any of its keys, for example because a condition
 * failed. The evidence is the state machine's history, which snapshots include, so it survives a restart. An entry that
 * is older than the history stays unmarked, and so does one that involves a lock, which the history does not cover.
 */
export function withEffect<T extends LogEntryView>(entry: T, raft: Raft, values: KeyValueMachine): T {
  const { index, term, kind, data } = entry;
  if (kind !== 'transaction' || !Array.isArray(data)) return entry;
  if (index > raft.appliedIndex || raft.log.termAt(index) !== term) return entry;
  // Snapshots of the first cluster version have no history.
  if (!values.hasRevisions && index <= snapshotIndex(raft)) return entry;
  const wanted = (data as Instruction[]).filter(isChange);
  if (wanted.length === 0 || !wanted.every(changesKeys)) return entry;
  // Compare the keys, because sessions that expire at this entry delete their keys in the same revision.
  const isWanted = ({ key }: { readonly key: string }): boolean =>
    wanted.some((one) => (one.op === 'DELETE_PREFIX' ? key.startsWith(one.key) : key === one.key));
  return values.changesFrom(index, index)?.some(isWanted) === false
    ? { ...entry, changedNothing: true }
    : entry;
}

/** The log entries from index `from` to `to`, omitting any that have been compacted. */
export function entriesIn(raft: Raft, values: KeyValueMachine, from: number, to: number): LogEntryView[] {
  const entries = raft.log.range(from, Math.min(to, raft.log.lastIndex));
  return entries.map((entry) => withEffect(describeEntry(entry), raft, values));
}

/** A log entry as plain data, with its command decoded. */
export function describeEntry({ index, term, payload }: LogEntry): LogEntryView {
  switch (payload.kind) {
    case 'noop':
      return { index, term, kind: 'noop', data: null };
    case 'configuration':
      return { index, term, kind: 'configuration', data: payload.configuration };
    case 'level':
      return { index, term, kind: 'level', data: { level: payload.level } };
    case 'command':
      return { index, term, ...describeCommand(payload.command) };
  }
}

function describeCommand(command: Uint8Array): Pick<LogEntryView, 'kind' | 'data'> {
  try {
    const envelope = decodeEnvelope(command);
    if (envelope.kind === 'open') return { kind: 'session', data: { ttlMs: envelope.ttlMs } };
    if (envelope.kind === 'voting') return { kind: 'configuration', data: envelope.policy };
    if (envelope.kind === 'epochs') return { kind: 'epoch', data: decodeEpochCommand(envelope.command) };
    return { kind: 'transaction', data: decodeTransaction(envelope.command) };
  } catch (error) {
    if (error instanceof DecodeError) return { kind: 'transaction', data: { malformed: error.message } };
    throw error;
  }
}
