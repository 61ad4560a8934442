import { checkNames } from '../../../config/option-names.ts';
import type { KeyScope } from '../../../node/contract/key-scope.ts';
import { invalid } from '../../api/cluster-error.ts';
import type { LiveScope, LiveView } from '../../api/types.ts';
import { Mirror } from './mirror.ts';
import type { ReadableData } from './readable-data.ts';
import { ViewEntries } from './view-entries.ts';
import { createViewStore } from './view-store.ts';

export function createLiveView<V>(data: ReadableData<V>, scope: LiveScope): LiveView<V> {
  const { publish, ...store } = createViewStore<V>(data.deps.platform.clock);
  const entries = new ViewEntries(data);
  const mirror: Mirror = new Mirror(data, liveScopeOf(data, scope), {
    onMessage: (hasChanged) => {
      if (hasChanged)
        publish({
          loaded: true,
          revision: mirror.revision,
          ...entries.update(mirror.items, mirror.changed.keys()),
        });
    },
    onEnd: (error) => {
      if (error !== null) publish({ error });
    },
  });
  return { ...store, close: () => void mirror.watch.return() };
}

/** Throws a `ClusterError` for an invalid scope. */
export function liveScopeOf<V>(data: ReadableData<V>, given: LiveScope): KeyScope {
  const problem = checkNames(given, ['key', 'prefix']);
  if (problem !== null) throw invalid(`live: ${problem}`);
  return data.scopeOf(given);
}
