import type { RegisterCall } from '../history/history.ts';

const ZERO = '0';
const STARTS_EMPTY = 'each register is initially nil, and a read of nil is taken literally';
const STARTS_WITH_ZERO =
  'each register is initially 0, because 0 was read before it was written; a read of nil carries no information';

/**
 * Chooses the initial value of the registers, which a history does not state. Jepsen's start as nil, and some of
 * Knossos's as 0. The value is 0 if a client saw 0 before any client invoked a write of 0. Each register then begins
 * with such a write. `chosen` describes the choice.
 */
export function withFirstValue(operations: readonly RegisterCall[]): {
  readonly operations: readonly RegisterCall[];
  readonly chosen: string;
} {
  if (!startWithZero(operations)) return { operations, chosen: STARTS_EMPTY };
  const firsts = new Map<string, RegisterCall>();
  for (const operation of operations) if (!firsts.has(operation.key)) firsts.set(operation.key, operation);
  const writes = [...firsts.values()].map((first, id): RegisterCall => {
    const write = {
      process: 'at first',
      f: 'put',
      input: ZERO,
      output: null,
      applied: true,
      outcome: 'ok',
    } as const;
    return { ...first, ...write, id, call: 2 * id, return: 2 * id + 1, returnTime: first.callTime };
  });
  const later = operations.map((operation): RegisterCall => {
    const { id, f, outcome, output, call } = operation;
    const moved = { ...operation, id: id + writes.length, call: call + 2 * writes.length };
    // Knossos's models allow any value for a read of nil, and a register that begins with 0 is never nil.
    return f === 'get' && outcome === 'ok' && output === null
      ? { ...moved, outcome: 'info', return: Number.POSITIVE_INFINITY }
      : { ...moved, return: operation.return + 2 * writes.length };
  });
  return { operations: [...writes, ...later], chosen: STARTS_WITH_ZERO };
}

function startWithZero(operations: readonly RegisterCall[]): boolean {
  const writtenAt = new Map<string, number>();
  for (const { key, f, input, call, outcome } of operations) {
    const written = f === 'cas' ? input?.[1] : f === 'put' ? input : null;
    if (written === ZERO && outcome !== 'fail' && !writtenAt.has(key)) writtenAt.set(key, call);
  }
  return operations.some((operation) => {
    const { key, f, input, output, outcome, applied } = operation;
    if (outcome !== 'ok') return false;
    const seen = f === 'get' ? output : f === 'cas' && applied ? input?.[0] : null;
    return seen === ZERO && operation.return < (writtenAt.get(key) ?? Number.POSITIVE_INFINITY);
  });
}
