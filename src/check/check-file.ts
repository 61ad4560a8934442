import type { HistoryProblem, ValidHistory } from './history/history.ts';
import { checkOperations, type CheckOptions, type CheckResult } from './linearizability.ts';

export type CheckedFile = { readonly ok: true; readonly result: CheckResult } | HistoryProblem;

/** Checks a parsed file. If its times or indexes contradict its order, both orders must give the same verdict. */
export function checkFile({ operations, reordered }: ValidHistory, options: CheckOptions): CheckedFile {
  const deadline = options.now() + options.timeLimitMs;
  const result = checkOperations(operations, options);
  if (reordered === undefined || result.verdict === 'unknown') return { ok: true, result };
  const timeLimitMs = deadline - options.now();
  const other = checkOperations(reordered.operations, { ...options, timeLimitMs, explainLimitMs: 0 });
  if (other.verdict === result.verdict) return { ok: true, result };
  if (other.verdict === 'unknown') return { ok: true, result: other };
  const { field, place } = reordered;
  const reason = `${field}: the values are out of order, which affects the verdict; sort the events by this field, or remove it`;
  return { ok: false, ...place, reason };
}
