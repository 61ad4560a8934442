import type { HistoryOperation, RegisterCall, ValidHistory } from '../history/history.ts';
import { namesIn } from '../history/parts.ts';
import { EventError } from '../history/event-error.ts';
import { fieldsOf, looksLikeOther, textOf } from './edn.ts';

type Notation = ValidHistory['notation'];

const MISSING = ['nil', 'null'];
/** The process name for the writes that the checker inserts to set initial values. */
export const INITIAL_WRITER = 'initial value';

/** Parses the `--initial` argument into the history's notation. Throws an `EventError` if it is invalid. */
export function parseInitial(argument: string, notation: Notation): string | null {
  if (MISSING.includes(argument)) return null;
  if (notation === 'edn' ? !looksLikeOther(argument) : !argument.startsWith('"')) return argument;
  try {
    if (notation === 'strings') return String(JSON.parse(argument));
    return textOf('--initial', fieldsOf(`{:value ${argument}}`)?.get(':value'));
  } catch {
    throw new EventError(`--initial: expected one value, such as nil, 0 or "text", received ${argument}`);
  }
}

/** The inverse of `parseInitial`. */
export function formatInitial(value: string | null, notation: Notation): string {
  if (value === null) return 'nil';
  if (notation === 'edn' && looksLikeOther(value)) return value;
  return /^\w+$/.test(value) && !MISSING.includes(value) ? value : JSON.stringify(value);
}

/** Prepends a write of the initial value to each key, because the models assume that all keys start out missing. */
export function withInitialValue(
  operations: readonly HistoryOperation[],
  value: string | null,
): readonly HistoryOperation[] {
  if (value === null) return operations;
  const firsts = new Map<string, HistoryOperation>();
  for (const operation of operations)
    for (const key of namesIn(operation).keys) if (!firsts.has(key)) firsts.set(key, operation);
  const writes = [...firsts].map(([key, first], id): RegisterCall => ({
    ...first,
    id,
    process: INITIAL_WRITER,
    f: 'put',
    key,
    input: value,
    output: null,
    applied: true,
    revision: null,
    outcome: 'ok',
    call: 2 * id,
    return: 2 * id + 1,
    returnTime: first.callTime,
  }));
  const later = operations.map((operation) => ({
    ...operation,
    id: operation.id + writes.length,
    call: operation.call + 2 * writes.length,
    return: operation.return + 2 * writes.length,
  }));
  return [...writes, ...later];
}
