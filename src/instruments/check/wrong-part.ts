import { describeOperation } from './describe.ts';
import { explanationOf } from './explain.ts';
import { isOfRegister, type RegisterCall } from './history/history.ts';
import { casParts } from './history/models.ts';
import { checkOperations, type CheckResult } from './linearizability.ts';

const TIME_LIMIT_MS = 3000;
const MAX_LINES = 12;

/** Lines that show the shortest wrong part of a history. Empty if it is linearizable. */
export function describeWrongPart(check: CheckResult, now: () => number): string[] {
  const [shortest] = check.keys
    .flatMap((result) => (result.failure === null ? [] : [{ result, prefix: result.failure.prefix }]))
    .sort((one, other) => one.prefix.length - other.prefix.length);
  if (shortest === undefined) return [];
  const { result, prefix } = shortest;
  if (!prefix.every(isOfRegister) || prefix.some(({ f }) => f === 'append'))
    return explanationOf({ ...check, keys: [result] });
  const part = shrink(prefix, now);
  const startTime = part[0]?.callTime ?? 0;
  const ms = (time: number): string => ((time - startTime) / 1e6).toFixed(1);
  const lines = part.slice(-MAX_LINES).map((operation) => {
    const end = operation.outcome === 'ok' ? ms(operation.returnTime) : '?';
    const period = `${ms(operation.callTime)} to ${end} ms`.padEnd(22);
    return `  ${period}${operation.process}: ${describeOperation(operation, result.key)}`;
  });
  const omitted = part.length > MAX_LINES ? [`  (${part.length - MAX_LINES} earlier ones)`] : [];
  return [`the shortest wrong part, on ${result.title}; no order explains it:`, ...omitted, ...lines];
}

/** Removes ever smaller runs of operations while the rest is still not linearizable (delta debugging). */
export function shrink(operations: readonly RegisterCall[], now: () => number): readonly RegisterCall[] {
  const deadline = now() + TIME_LIMIT_MS;
  const isWrong = (some: readonly RegisterCall[]): boolean =>
    checkOperations(some, { timeLimitMs: deadline - now(), explainLimitMs: 0, now }).verdict ===
    'not linearizable';
  let part = operations;
  for (let size = Math.ceil(part.length / 2); size > 0 && now() < deadline;) {
    const before = part.length;
    // Go backwards, because a write can be removed only after the reads that saw it.
    for (let end = part.length; end > 0 && now() < deadline; end -= size) {
      const rest = withCauses(part, new Set(part.filter((_, at) => at < end - size || at >= end)));
      if (rest.length < part.length && isWrong(rest)) part = rest;
    }
    if (size > 1 || part.length === before) size = Math.floor(size / 2);
  }
  return part;
}

/**
 * Adds every write that a kept operation may have seen. A valid order of the whole history then remains valid for the
 * part, so removing operations cannot invent a violation.
 */
function withCauses(all: readonly RegisterCall[], kept: Set<RegisterCall>): RegisterCall[] {
  const writes = all.filter(({ f, applied }) => f !== 'get' && applied);
  const byValue = new Map<string | null, RegisterCall[]>();
  for (const write of writes) {
    const [, value] = casParts(write);
    byValue.set(value, [...(byValue.get(value) ?? []), write]);
  }
  // The loop also visits the writes that it adds.
  for (const operation of kept) {
    if (operation.f === 'put') continue;
    const isRefused = operation.f === 'cas' && operation.outcome === 'ok' && !operation.applied;
    const seen = operation.f === 'get' ? operation.output : casParts(operation)[0];
    for (const write of isRefused ? writes : (byValue.get(seen) ?? [])) kept.add(write);
  }
  return all.filter((operation) => kept.has(operation));
}
