import type { WatchScope } from '../../../../node/contract/contract.ts';
import type { LiveOptions, LiveView, Snapshot } from '../../../../tab/api/types.ts';
import { Mirror } from './mirror.ts';
import type { ReadableData } from '../../../../tab/data/reads/readable-data.ts';
import type { ViewCache } from './view-cache.ts';
import { createViewItems } from './view-items.ts';
import { viewScopeOf } from './view-scope.ts';
import { startView } from './view-start.ts';

/**
 * Creates a live view. While it is loading, it shows possibly stale entries from the local replica or, for a guest,
 * from the cache.
 */
export function createLiveView<V>(
  data: ReadableData<V>,
  options: LiveOptions,
  cache: ViewCache | null = null,
): LiveView<V> {
  return createView(data, { ...viewScopeOf(data, options).scope, standing: 'early' }, cache, options);
}

/**
 * Creates the view behind a presence. It stays empty until it has loaded, because a stale replica may list tabs that
 * closed long ago.
 */
export function createPresenceView<V>(data: ReadableData<V>, name: string): LiveView<V> {
  const prefix = `${name}/`;
  return createView(data, { prefix, standing: 'unconfirmed' }, null, { prefix });
}

/**
 * Creates a view without optimistic updates. `predict` only adds `pending: false` to the snapshot. It is used for
 * guests, which cannot write directly and so have no pending writes.
 */
function createView<V>(
  data: ReadableData<V>,
  scope: WatchScope,
  cache: ViewCache | null,
  options: LiveOptions,
): LiveView<V> {
  const { publish, fail, getSnapshot, subscribe, entries, keepsNewerThan } = startView(data, options);
  const range = scope.window ?? null;
  // The mirror may have more than the range, because a node can ignore the window.
  const inRange =
    range &&
    createViewItems({ scope, range }, { range: (keys) => mirror.range(keys), pendingKeys: () => [] });
  const changedKeys = new Set<string>();
  const decodeChanges = (): Pick<Snapshot<V>, 'entries' | 'error'> => {
    if (inRange === null) return entries.update(mirror.items, changedKeys);
    for (const key of changedKeys) inRange.touch({ key });
    const changed = inRange.update(mirror.items, () => undefined);
    return entries.update(inRange.shown, changed);
  };
  const reparse = (): void => {
    const changes = entries.reparse(inRange?.shown ?? mirror.items);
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
        const stale = mirror.standing !== 'confirmed';
        if (stale && keepsNewerThan(mirror.revision, () => mirror.stateOf(scope).items)) return;
        const loaded = mirror.standing !== 'early';
        if (loaded) cache?.save(scope, mirror.stateOf(scope));
        publish({
          loaded,
          stale,
          revision: mirror.revision,
          ...('pending' in getSnapshot() && { pending: false }),
          ...decodeChanges(),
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
