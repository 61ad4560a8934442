import { checkNames } from '../../../config/option-names.ts';
import type { ItemView } from '../../../node/contract/item-view.ts';
import type { KeyScope } from '../../../node/contract/key-scope.ts';
import { invalid, type ClusterError } from '../../api/cluster-error.ts';
import type { Entry, LiveScope, LiveView, Snapshot } from '../../api/types.ts';
import { Mirror } from './mirror.ts';
import type { ReadableData } from './readable-data.ts';
import { createViewStore } from './view-store.ts';

export function createLiveView<V>(data: ReadableData<V>, scope: LiveScope): LiveView<V> {
  const { publish, ...store } = createViewStore<V>(data.deps.platform.clock);
  const decode = createEntryDecoder(data);
  const mirror: Mirror = new Mirror(data, liveScopeOf(data, scope), {
    onMessage: (hasChanged) => {
      if (hasChanged)
        publish({ loaded: true, revision: mirror.revision, ...decode([...mirror.items.values()]) });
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

/** Returns a function that makes a snapshot's entries. An item that it has seen before gets the same entry again. */
export function createEntryDecoder<V>(
  data: ReadableData<V>,
): (items: readonly ItemView[]) => Pick<Snapshot<V>, 'entries' | 'error'> {
  const known = new WeakMap<ItemView, Entry<V> | ClusterError>();
  const entryOf = (item: ItemView): Entry<V> | ClusterError => {
    let entry = known.get(item);
    try {
      entry ??= frozen({ ...item, value: data.decode(item.key, item.value) });
    } catch (error) {
      entry = error as ClusterError;
    }
    known.set(item, entry);
    return entry;
  };
  return (items) => {
    const all = items.map(entryOf);
    const entries = all.filter((entry): entry is Entry<V> => !(entry instanceof Error));
    entries.sort((a, b) => (a.key < b.key ? -1 : 1));
    const error = all.find((entry): entry is ClusterError => entry instanceof Error) ?? null;
    return { entries: Object.freeze(entries), error };
  };
}

/** Freezes arrays and plain objects deeply. Instances of classes may need to change. */
function frozen<T>(value: T): T {
  const isPlain = Array.isArray(value) || (value instanceof Object && value.constructor === Object);
  if (isPlain && !Object.isFrozen(value)) Object.values(Object.freeze(value) as object).forEach(frozen);
  return value;
}
