import { checkNames } from '../../../../shared/config/option-names.ts';
import { prefixAround, type KeyRange } from '../../../../core/kv/range.ts';
import { RESERVED } from '../../../../core/kv/reserved.ts';
import type { WindowScope } from '../../../../node/contract/windows.ts';
import { invalid } from '../../../../tab/api/cluster-error.ts';
import type { LiveOptions, LiveScope, Range } from '../../../../tab/api/types.ts';
import { keyRangeOf } from '../../../../tab/data/reads/key-range.ts';
import type { ReadableData } from '../../../../tab/data/reads/readable-data.ts';

const RANGE_OPTIONS = ['from', 'to', 'limit', 'reverse'] as const;
const MIN_SPARE_KEYS = 32;

interface GivenOptions extends Range {
  readonly key?: unknown;
  readonly predict?: unknown;
  readonly replaces?: { readonly getSnapshot?: unknown; readonly close?: unknown } | null | undefined;
}

export interface ViewScope {
  /** The keys to watch. */
  readonly scope: WindowScope;
  /** The keys to show, or null if the view has no range options. */
  readonly range: KeyRange | null;
}

/** Validates the options of `live`. Throws a `ClusterError` if they are invalid. */
export function viewScopeOf<V>(data: ReadableData<V>, given: LiveOptions): ViewScope {
  const problem = checkNames(given, ['key', 'prefix', ...RANGE_OPTIONS, 'predict', 'replaces']);
  if (problem !== null) throw invalid(`live: ${problem}`);
  const { predict = false, key, replaces, ...options }: GivenOptions = given;
  if (typeof predict !== 'boolean') throw invalid('predict: expected true or false');
  const isView = typeof replaces?.getSnapshot === 'function' && typeof replaces.close === 'function';
  if (replaces !== undefined && !isView) throw invalid('replaces: expected a view or undefined');
  const rangeOption = RANGE_OPTIONS.find((name) => options[name] !== undefined);
  if (rangeOption === undefined)
    return { scope: data.scopeOf({ key, prefix: options.prefix } as LiveScope), range: null };
  if (key !== undefined) throw invalid(`live: "key" cannot be combined with "${rangeOption}"`);
  const range = keyRangeOf(options);
  if (range.from.startsWith(RESERVED)) throw invalid('live: a range cannot start at a reserved key');
  return { scope: { prefix: options.prefix ?? prefixAround(range), window: range }, range };
}

/** Also watches the keys after the limit, which move up when a prediction deletes keys from the view. */
export function withSpareKeys({ scope, range }: ViewScope): ViewScope {
  if (range === null) return { scope, range };
  const limit = Math.min(range.limit + Math.max(range.limit, MIN_SPARE_KEYS), Number.MAX_SAFE_INTEGER);
  return { scope: { ...scope, window: { ...range, limit } }, range };
}
