import type { Timeout } from '../../../shared/base/deadline.ts';
import { checkNames } from '../../../shared/config/option-names.ts';
import type { Consistency } from '../../../shared/base/results.ts';
import { invalid } from '../../api/cluster-error.ts';
import type { CallOptions, ReadOptions } from '../../api/types.ts';

const MAX_TIMEOUT_MS = 3_600_000;

/** Makes the error for a bad option. The lab's calls throw a different class from an app's. */
type Reject = (problem: string) => Error;

export function timeoutOf(
  options: CallOptions | undefined,
  defaultMs: number,
  reject: Reject = invalid,
): number {
  const timeoutMs = options?.timeoutMs ?? defaultMs;
  if (typeof timeoutMs === 'number' && timeoutMs > 0 && timeoutMs <= MAX_TIMEOUT_MS) return timeoutMs;
  throw reject(`timeoutMs: expected a number above 0, at most ${MAX_TIMEOUT_MS}`);
}

/** The options of a read. The library's own reads pass their running `timeout` in place of `timeoutMs`. */
export interface OwnReadOptions extends ReadOptions {
  readonly timeout?: Timeout;
  /** If true, the results include the `owner` of each ephemeral key. That field is hidden from apps and guests. */
  readonly withOwners?: boolean;
  /**
   * If true, a local read goes through the leader instead of using the node's fallback. That replica may be on the other
   * side of a fork, where the same revisions stand for other values.
   */
  readonly comparesRevisions?: boolean;
}

export function consistencyOf(options: ReadOptions | undefined, reject: Reject = invalid): Consistency {
  const consistency = options?.consistency ?? 'linearizable';
  if (['linearizable', 'local'].includes(consistency)) return consistency;
  throw reject('consistency: expected "linearizable" or "local"');
}

export function check(problem: string | null): void {
  if (problem !== null) throw invalid(problem);
}

export function checkOptions(options: unknown, names: readonly string[]): string | null {
  return options === undefined ? null : checkNames(options, names);
}
