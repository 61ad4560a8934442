import { checkNames } from '../../../shared/config/option-names.ts';
import { boundsOfPrefix, type KeyRange } from '../../../core/kv/range.ts';
import { invalid } from '../../api/cluster-error.ts';
import type { Range } from '../../api/types.ts';

const NAMES = ['prefix', 'from', 'to', 'limit', 'reverse'];

/** Converts an app's range to key bounds. Throws a `ClusterError` if the range is invalid. */
export function keyRangeOf(range: Range): KeyRange {
  const problem = checkNames(range, NAMES);
  if (problem !== null) throw invalid(problem);
  const { prefix, from, to, limit = Number.MAX_SAFE_INTEGER, reverse = false } = range;
  for (const [name, text] of Object.entries({ prefix, from, to }))
    if (text !== undefined && typeof text !== 'string') throw invalid(`${name}: expected a string`);
  if (!Number.isSafeInteger(limit) || limit < 1) throw invalid(`limit: expected an integer from 1`);
  if (typeof reverse !== 'boolean') throw invalid('reverse: expected true or false');
  const within = boundsOfPrefix(prefix ?? '');
  const start = from !== undefined && from > within.from ? from : within.from;
  const end = to !== undefined && (within.to === null || to < within.to) ? to : within.to;
  return { from: start, to: end, limit, isReversed: reverse };
}
