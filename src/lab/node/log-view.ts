import { decodeEpochCommand } from '../../core/abd/epochs.ts';
import { DecodeError } from '../../core/common/bytes.ts';
import { decodeTransaction } from '../../core/kv/instruction.ts';
import type { KeyValueMachine } from '../../core/kv/machine.ts';
import type { LogEntry } from '../../core/raft/log-entry.ts';
import type { Raft } from '../../core/raft/state.ts';
import { decodeEnvelope } from '../../core/session/envelope.ts';
import type { LogEntryView } from './contract.ts';
import { withEffect } from './effect.ts';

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
