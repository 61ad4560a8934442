import type { StoredChange } from '../../../core/kv/history.ts';
import type { WatchMessage, WatchScope } from '../../../node/contract/contract.ts';
import { ClusterError, invalid } from '../../api/cluster-error.ts';
import type { KeyChange, WatchBatch, WatchOptions } from '../../api/types.ts';
import type { Unpack } from './watch.ts';

/** Converts a watch's messages into the values that the app iterates over: single changes or batches. */

type Decode<V> = (change: StoredChange) => KeyChange<V>;
type State = WatchMessage & { type: 'state' };

/** Yields single changes. For a full state, yields only the differences from the values already yielded. */
export function asChanges<V>(scope: WatchScope, decode: Decode<V>): Unpack<KeyChange<V>> {
  const known = new Map<string, string>();
  // A single-key watch must report its key once at the start, with a null value if the key does not exist.
  let unreported = 'key' in scope ? [scope.key] : [];
  function differences({ revision, items }: State): StoredChange[] {
    const existing = new Set(items.map(({ key }) => key));
    const gone = [...unreported, ...known.keys()].filter((key) => !existing.has(key));
    const changed = items.filter(({ key, value }) => known.get(key) !== value);
    return [...gone.map((key) => ({ revision, key, value: null })), ...changed].map((change) => ({
      ...change,
      previous: known.get(change.key) ?? null,
    }));
  }
  return function* (message) {
    for (const change of message.type === 'state' ? differences(message) : message.changes) {
      unreported = [];
      if (change.value === null) known.delete(change.key);
      else known.set(change.key, change.value);
      yield decode(change);
    }
  };
}

/** Yields batches. Each batch is either a full state or all changes of one revision. */
export function asBatches<V>(decode: Decode<V>): Unpack<WatchBatch<V>> {
  return function* (message) {
    if (message.type === 'state') {
      const changes = message.items.map((item) => decode({ ...item, previous: null }));
      yield { type: 'state', revision: message.revision, changes };
      return;
    }
    let start = 0;
    for (const [at, { revision }] of message.changes.entries()) {
      if (message.changes[at + 1]?.revision === revision) continue;
      yield { type: 'changes', revision, changes: message.changes.slice(start, at + 1).map(decode) };
      start = at + 1;
    }
  };
}

/**
 * Wraps `unpack` to report skipped changes, which show as an unexpected full state. The reader learns of them through
 * `onMissed` or a `state` batch. If it has neither, the watch throws.
 */
export function reportingGaps<T>(
  scope: WatchScope,
  { onMissed, batch }: Pick<WatchOptions, 'onMissed'> & { readonly batch?: boolean },
  unpack: Unpack<T>,
): Unpack<T> {
  let expectsChanges = scope.from !== undefined;
  return function* (message) {
    if (message.type === 'state' && expectsChanges) {
      if (onMissed === undefined && batch !== true) throw gapError(message);
      onMissed?.(
        message.revision,
        message.items.map(({ key }) => key),
      );
    }
    expectsChanges = true;
    yield* unpack(message);
  };
}

function gapError({ isWithheld }: State): ClusterError {
  const remedy = 'To continue with the current values, pass onMissed or batch: true, or use live().';
  if (isWithheld === true)
    return new ClusterError(
      'forbidden',
      'failed',
      `The invitation does not cover this watch’s past changes. ${remedy}`,
    );
  return invalid(`watch: the room no longer has the next changes, or has another history. ${remedy}`);
}
