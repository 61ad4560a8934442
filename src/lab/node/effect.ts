import type { Instruction } from '../../core/kv/instruction.ts';
import type { KeyValueMachine } from '../../core/kv/machine.ts';
import { changesKeys, isChange } from '../../core/kv/ops.ts';
import { snapshotIndex, type Raft } from '../../core/raft/state.ts';
import type { LogEntryView } from './contract.ts';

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
