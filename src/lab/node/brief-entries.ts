import type { LogEntryView } from '../api.ts';
import type { Instruction } from '../../core/kv/instruction.ts';
import type { Entry } from '../../core/raft/log-entry.ts';
import { uncompressedLength } from '../../core/session/envelope.ts';
import { describeEntry } from './log-view.ts';

/** A longer command is not decoded, because the node would pay for it with each write. */
const MAX_COMMAND_BYTES = 16_384;
/** Of a key or a value, in UTF-16 code units. A box of a log shows fewer. */
export const MAX_TEXT_LENGTH = 32;
/** A box shows the first change of a transaction, and whether there is another. */
const MAX_CHANGES = 2;

/** An entry with only as much content as a box of a log can show. `data` is null for all but short transactions. */
export function briefEntry(entry: Entry): LogEntryView {
  const { index, term, payload } = entry;
  if (payload.kind === 'command' && uncompressedLength(payload.command) > MAX_COMMAND_BYTES)
    return { index, term, kind: 'transaction', data: null };
  const { kind, data } = describeEntry(entry);
  if (kind !== 'transaction' || !Array.isArray(data)) return { index, term, kind, data: null };
  const changes = (data as Instruction[]).filter(({ op }) => op !== 'ELSE' && !op.startsWith('ASSERT'));
  return { index, term, kind, data: changes.slice(0, MAX_CHANGES).map(shortened) };
}

/** Keeps the end of the key and the start of the value, as the box does. */
function shortened(instruction: Instruction): { op: string; key: string; val: string | null } {
  const val = 'val' in instruction ? (instruction.val?.slice(0, MAX_TEXT_LENGTH) ?? null) : null;
  return { op: instruction.op, key: instruction.key.slice(-MAX_TEXT_LENGTH), val };
}
