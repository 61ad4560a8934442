import { isOfRegister, type HistoryOperation } from './history/history.ts';
import { casParts } from './history/models.ts';
import { keyOf, type StoreItem } from './history/store-request.ts';
import type { CheckResult } from './linearizability.ts';

/**
 * A violation that a wrong initial value might explain: an operation observed a key before any write had definitely
 * overwritten it.
 */
export interface EarlyRead {
  readonly operation: HistoryOperation;
  /** The initial value that might explain the violation. Only another check can confirm it. */
  readonly value: string;
  /** True if a client had already tried to write this value, so the read may have seen a failed write. */
  readonly mayBeDirty: boolean;
}

/** Returns the first violation if it is an early read, and otherwise null. */
export function earlyReadOf(
  { keys }: CheckResult,
  operations: readonly HistoryOperation[],
): EarlyRead | null {
  const error = keys.find(({ failure }) => failure !== null)?.failure?.error;
  if (error === undefined) return null;
  // Match by file position, not by id, because inserting the writes of the initial value shifts the ids.
  const operation = operations.find(({ line, column }) => line === error.line && column === error.column);
  if (operation === undefined) return null;
  const seen = itemsSeenBy(operation);
  const writes = new Map<string, Write[]>(seen.map(({ key }) => [key, []]));
  for (const other of operations) {
    if (other === operation || other.call > operation.return) continue;
    for (const write of writesOf(other)) writes.get(write.key)?.push(write);
  }
  const reads = seen.flatMap(({ key, value }) => asEarlyRead(operation, value, writes.get(key) ?? []) ?? []);
  return reads.find(({ mayBeDirty }) => !mayBeDirty) ?? reads[0] ?? null;
}

/** An operation's attempt to change one key. */
interface Write {
  readonly by: HistoryOperation;
  readonly key: string;
  readonly value: string | null;
}

function asEarlyRead(operation: HistoryOperation, seen: string, writes: readonly Write[]): EarlyRead | null {
  const isOverwritten = writes.some(
    ({ by }) => by.f !== 'append' && by.outcome === 'ok' && by.applied && by.return < operation.call,
  );
  if (isOverwritten) return null;
  const suffixes = writes.flatMap(({ by, value }) =>
    by.f === 'append' && by.outcome !== 'fail' ? (value ?? []) : [],
  );
  const value = withoutSuffixes(seen, suffixes);
  // If appends alone produce the observed value, no initial value explains the violation: appending to "" gives the
  // same result as appending to a missing key.
  if (value === '' && seen !== '') return null;
  return { operation, value, mayBeDirty: writes.some((write) => write.value === value) };
}

/** The keys that existed, and their values, according to the operation's response. */
function itemsSeenBy(operation: HistoryOperation): readonly StoreItem[] {
  if (!operation.applied) return [];
  if (isOfRegister(operation)) {
    const value = operation.f === 'cas' ? casParts(operation)[0] : operation.output;
    return value === null ? [] : [{ key: operation.key, value }];
  }
  if (operation.f === 'entries') return operation.output ?? [];
  if (operation.f !== 'transact') return [];
  return operation.input.if.flatMap((condition) =>
    'value' in condition && condition.value !== null ? { key: condition.key, value: condition.value } : [],
  );
}

function writesOf(by: HistoryOperation): Write[] {
  if (isOfRegister(by)) return by.f === 'get' ? [] : [{ by, key: by.key, value: casParts(by)[1] }];
  if (by.f !== 'transact') return [];
  return (by.applied ? by.input.then : by.input.else).map((change) => ({
    by,
    key: keyOf(change),
    value: 'put' in change ? change.value : null,
  }));
}

/**
 * Strips appended `suffixes` from the end of `value`, using each at most once. It prefers the latest one, but accepts
 * any order, because appends may be concurrent.
 */
function withoutSuffixes(value: string, suffixes: readonly string[]): string {
  const unused = [...suffixes];
  let rest = value;
  for (;;) {
    const at = unused.findLastIndex((suffix) => rest.endsWith(suffix));
    if (at === -1) return rest;
    const [suffix = ''] = unused.splice(at, 1);
    rest = rest.slice(0, rest.length - suffix.length);
  }
}
