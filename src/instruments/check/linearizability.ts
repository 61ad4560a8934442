import type { HistoryOperation } from './history/history.ts';
import { partsOf, titleOf } from './history/parts.ts';
import { search, type Limit, type SearchLimits, type SearchResult } from './search/search.ts';
import { searchStore } from './store/search.ts';

export type Verdict = 'linearizable' | 'not linearizable' | 'unknown';

export interface CheckOptions {
  readonly timeLimitMs: number;
  /** Milliseconds from an arbitrary start. */
  readonly now: () => number;
  /** The memory limit for each key. */
  readonly maxBytes?: number;
  /**
   * The time limit for explaining each violation once it has been found. This time counts towards `timeLimitMs`. The
   * default is 500 ms, plus 0.1 ms for each operation on the key.
   */
  readonly explainLimitMs?: number;
}

/** The verdict on one key, on one lock, or on keys and locks that must be checked together. */
export interface KeyResult {
  /** The key, if the result covers exactly one key and no lock. Otherwise the same as `title`. */
  readonly key: string;
  /** A human-readable list of the keys and locks. */
  readonly title: string;
  readonly verdict: Verdict;
  /** The limit that the search reached. Present only if the verdict is `unknown`. */
  readonly limit?: Limit;
  readonly operations: readonly HistoryOperation[];
  /** A valid sequential order of the operations, or null unless the history is linearizable. */
  readonly linearization: readonly HistoryOperation[] | null;
  /** The smallest useful explanation, if the history is not linearizable. */
  readonly failure: CheckFailure | null;
}

export interface CheckFailure {
  /** The operation whose return made the history not linearizable. */
  readonly error: HistoryOperation;
  /** False if the search hit a limit, in which case an earlier operation may be the first violation. */
  readonly isFirst: boolean;
  /** The operations called before `error` returned. They alone are already not linearizable. */
  readonly prefix: readonly HistoryOperation[];
  /** The longest valid sequential orders that the search found, each covering only some operations of `prefix`. */
  readonly longest: readonly (readonly HistoryOperation[])[];
}

export interface CheckResult {
  readonly verdict: Verdict;
  readonly operations: number;
  readonly keys: readonly KeyResult[];
}

const MAX_BYTES = 256 * 1024 * 1024;
/** The default time limit for an explanation, which repeats the search about log2(history length) times. */
const EXPLAIN_LIMIT_MS = { always: 500, eachOperation: 0.1 };
/**
 * The fraction of an explanation's time limit that is spent locating the first violation. The rest is spent collecting
 * `CheckFailure.longest`.
 */
const ERROR_PART = 0.75;

type Search<O> = (operations: readonly O[], limits: SearchLimits, unexplained?: O) => SearchResult;

/**
 * Checks a history key by key. A history is linearizable if and only if the history of each key is
 * (P-compositionality). Keys and locks that one operation joins are checked together. A check that exceeds the limits
 * has the verdict `unknown`.
 */
export function checkOperations(operations: readonly HistoryOperation[], options: CheckOptions): CheckResult {
  const deadline = options.now() + options.timeLimitMs;
  const keys = partsOf(operations).map((part): KeyResult => {
    const title = titleOf(part);
    if (part.kind === 'register')
      return { key: part.key, title, ...judge(part.operations, search, options, deadline) };
    const [key = title] = part.keys.length === 1 && part.locks.length === 0 ? part.keys : [];
    return { key, title, ...judge(part.operations, searchStore, options, deadline) };
  });
  return { verdict: worst(keys), operations: operations.length, keys };
}

function judge<O extends HistoryOperation>(
  operations: readonly O[],
  searchIn: Search<O>,
  options: CheckOptions,
  deadline: number,
): Omit<KeyResult, 'key' | 'title'> {
  const limits = (until: number): SearchLimits => ({
    mayGoOn: () => options.now() < until,
    maxBytes: options.maxBytes ?? MAX_BYTES,
  });
  const relevant = operations.filter(isRelevant);
  const result = searchIn(relevant, limits(deadline));
  const judged = { verdict: result.verdict, operations, linearization: null, failure: null };
  if (result.verdict === 'linearizable') return { ...judged, linearization: pick(relevant, result.order) };
  if (result.limit !== null) return { ...judged, limit: result.limit };
  const { always, eachOperation } = EXPLAIN_LIMIT_MS;
  const begun = options.now();
  const limitMs = Math.min(
    deadline - begun,
    options.explainLimitMs ?? always + eachOperation * relevant.length,
  );
  const errorLimits = limits(begun + ERROR_PART * limitMs);
  const orderLimits = limits(begun + limitMs);
  return { ...judged, failure: explain(relevant, searchIn, result.stuckAt, errorLimits, orderLimits) };
}

function worst(keys: readonly KeyResult[]): Verdict {
  const has = (verdict: Verdict): boolean => keys.some((key) => key.verdict === verdict);
  if (has('not linearizable')) return 'not linearizable';
  return has('unknown') ? 'unknown' : 'linearizable';
}

/** Whether the search needs the operation. It skips failed operations, and reads that got no response. */
function isRelevant({ f, outcome }: HistoryOperation): boolean {
  return outcome === 'ok' || (outcome === 'info' && f !== 'get' && f !== 'entries');
}

function pick<O>(operations: readonly O[], order: readonly number[]): O[] {
  return order.flatMap((position) => operations[position] ?? []);
}

/**
 * The history up to an event. Operations that had not returned by then have an unknown outcome. If this prefix is not
 * linearizable, neither is any longer prefix.
 */
function prefixUntil<O extends HistoryOperation>(operations: readonly O[], event: number): O[] {
  return operations
    .filter(({ call }) => call <= event)
    .map((operation): O =>
      operation.return <= event || operation.outcome === 'info'
        ? operation
        : { ...operation, outcome: 'info', return: Number.POSITIVE_INFINITY },
    )
    .filter(isRelevant);
}

/**
 * Explains a violation. The history is known to be linearizable before position `stuckAt`, and not linearizable as a
 * whole. A binary search between those points finds the first operation whose return makes it not linearizable. A final
 * search collects the longest valid orders that omit this operation.
 */
function explain<O extends HistoryOperation>(
  operations: readonly O[],
  searchIn: Search<O>,
  stuckAt: number,
  errorLimits: SearchLimits,
  orderLimits: SearchLimits,
): CheckFailure | null {
  const returns = operations
    .filter(({ outcome, return: end }) => outcome === 'ok' && end >= stuckAt)
    .sort((a, b) => a.return - b.return);
  let low = 0;
  let high = returns.length - 1;
  let isFirst = true;
  while (low < high && isFirst) {
    const middle = (low + high) >> 1;
    const { verdict } = searchIn(prefixUntil(operations, returns[middle]?.return ?? 0), errorLimits);
    if (verdict === 'not linearizable') high = middle;
    else if (verdict === 'linearizable') low = middle + 1;
    else isFirst = false;
  }
  const error = returns[high];
  if (error === undefined) return null;
  const prefix = prefixUntil(operations, error.return);
  const result = searchIn(prefix, orderLimits, error);
  const orders = result.verdict === 'linearizable' ? [] : result.longest;
  return { error, isFirst, prefix, longest: orders.map((order) => pick(prefix, order)) };
}
