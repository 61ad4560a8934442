import { checkNames } from '../../../shared/config/option-names.ts';
import type { WatchScope } from '../../../node/contract/contract.ts';
import type { KeyScope } from '../../../node/contract/key-scope.ts';
import { invalid } from '../../../tab/api/cluster-error.ts';
import type { LiveOptions, LiveView, PredictedSnapshot } from '../../../tab/api/types.ts';
import { Mirror } from './mirror.ts';
import type { ReadableData } from '../../../tab/data/reads/readable-data.ts';
import type { ViewCache } from './view-cache.ts';
import { ViewEntries } from './view-entries.ts';
import { createViewStore } from './view-store.ts';

/**
 * Creates a live view. While it is loading, it shows possibly stale entries from the local replica or, for a guest,
 * from the cache.
 */
export function createLiveView<V>(
  data: ReadableData<V>,
  options: LiveOptions,
  cache: ViewCache | null = null,
): LiveView<V> {
  return createView(data, { ...liveScopeOf(data, options), standing: 'early' }, cache, options.predict);
}

/**
 * Creates the view behind a presence. It stays empty until it has loaded, because a stale replica may list tabs that
 * closed long ago.
 */
export function createPresenceView<V>(data: ReadableData<V>, name: string): LiveView<V> {
  return createView(data, { prefix: `${name}/`, standing: 'unconfirmed' }, null);
}

/**
 * Creates a view without optimistic updates. `predict` only adds `pending: false` to the snapshot. It is used for
 * guests, which cannot write directly and so have no pending writes.
 */
function createView<V>(
  data: ReadableData<V>,
  scope: WatchScope,
  cache: ViewCache | null,
  predict = false,
): LiveView<V> {
  const { publish, fail, getSnapshot, subscribe } = createViewStore<V, PredictedSnapshot<V>>(
    data.deps.platform.clock,
  );
  if (predict) publish({ pending: false });
  const entries = new ViewEntries(data);
  const changedKeys = new Set<string>();
  const reparse = (): void => {
    const changes = entries.reparse(mirror.items);
    if (changes !== null) publish(changes);
  };
  data.schemaListeners.add(reparse);
  const mirror: Mirror = new Mirror(
    data,
    { ...scope, takesState: true },
    {
      onMessage: (hasChanged) => {
        if (!hasChanged) return;
        for (const key of mirror.changed.keys()) changedKeys.add(key);
        const last = getSnapshot();
        const stale = mirror.standing !== 'confirmed';
        // Keep showing cached entries while they are newer than the member's unconfirmed state. A confirmed state
        // always replaces them, because the room may have been restored from a backup.
        if (cache !== null && stale && !last.loaded && mirror.revision < last.revision) return;
        const loaded = mirror.standing !== 'early';
        if (loaded) cache?.save(scope, mirror.stateOf(scope));
        publish({
          loaded,
          stale,
          revision: mirror.revision,
          ...entries.update(mirror.items, changedKeys),
        });
        changedKeys.clear();
      },
      onEnd: (error) => {
        data.schemaListeners.delete(reparse);
        if (error !== null) fail(error);
      },
    },
  );
  const cached = data.failure === null ? cache?.load(scope) : null;
  if (cached) mirror.startWith(cached);
  return { getSnapshot, subscribe, close: () => void mirror.watch.return() };
}

/** Validates the options of `live`, and returns the keys to watch. Throws a `ClusterError` if they are invalid. */
export function liveScopeOf<V>(data: ReadableData<V>, given: LiveOptions): KeyScope {
  const problem = checkNames(given, ['key', 'prefix', 'predict']);
  if (problem !== null) throw invalid(`live: ${problem}`);
  const { predict = false, ...scope } = given;
  if (typeof predict !== 'boolean') throw invalid('predict: expected true or false');
  return data.scopeOf(scope);
}
