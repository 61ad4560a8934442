import type { Instruction } from '../../core/kv/instruction.ts';
import { isChange, isKnownOp } from '../../core/kv/ops.ts';
import type { BriefChange, BriefEntry, KnownEntry } from './contract.ts';

/** The maximum reported length of a key or value, in UTF-16 code units. The log diagram shows fewer. */
export const MAX_TEXT_LENGTH = 32;
/** The maximum length of a key whose value a page requests from the members. The stage shows no longer key. */
export const MAX_KEY_LENGTH = 256;
/** Two changes are enough, because a log cell shows only a transaction's first change and whether there are more. */
export const MAX_CHANGES = 2;
/** How many of each log's newest entries are shown with their content. */
export const SHOWN_ENTRIES = 64;

/** Truncates a long value with an ellipsis, without splitting a surrogate pair. */
export function shortenValue(value: string | null): string | null {
  if (value === null || value.length <= MAX_TEXT_LENGTH) return value;
  return `${value.slice(0, MAX_TEXT_LENGTH).replace(/[\ud800-\udbff]$/, '')}…`;
}

export function shortenEntry({ index, term, kind, data, run, changedNothing }: KnownEntry): BriefEntry {
  const entry = { index, term, kind, ...(run && { run }), ...(changedNothing && { changedNothing }) };
  if (kind !== 'transaction' || !Array.isArray(data)) return { ...entry, data: null };
  const changes = (data as Instruction[]).filter((each) => !isKnownOp(each.op) || isChange(each));
  return { ...entry, data: changes.slice(0, MAX_CHANGES).map(shortenChange) };
}

/** Keeps the end of the key and the start of the value, which are the parts that the log diagram shows. */
function shortenChange(instruction: Instruction): BriefChange {
  const val = 'val' in instruction ? (instruction.val?.slice(0, MAX_TEXT_LENGTH) ?? null) : null;
  return { op: instruction.op, key: instruction.key.slice(-MAX_TEXT_LENGTH), val };
}
