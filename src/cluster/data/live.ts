import type { WatchMessage } from '../../node/contract.ts';
import type { ItemView } from '../../node/item-view.ts';
import { checkNames } from '../../config/option-names.ts';
import { invalid, type ClusterError } from '../cluster-error.ts';
import type { Entry, LiveScope, LiveView } from '../types.ts';
import type { SharedData } from './shared-data.ts';
import { createViewStore } from './view-store.ts';

/** A node that has responded to a write has applied it. The view lags behind only if that node has ended since. */
const SHOWN_WITHIN_MS = 5000;

interface Known<V> {
  readonly item: ItemView;
  /** An error: the value cannot be decoded. */
  readonly entry: Entry<V> | ClusterError;
}

/** Mirrors keys by a watch. Each message of the node ends at a whole revision. */
export function createLiveView<V>(data: SharedData<V>, given: LiveScope): LiveView<V> {
  const problem = checkNames(given, ['key', 'prefix']);
  if (problem !== null) throw invalid(`live: ${problem}`);
  const scope = data.scopeOf(given);
  const name = 'key' in scope ? scope.key : scope.prefix;
  const { publish, ...store } = createViewStore<V>(data.deps.platform.clock);
  /** The writes that wait for this view, with their revisions. */
  const waiting = new Map<() => void, number>();
  let known = new Map<string, Known<V>>();
  let reached = 0;

  const onMessage = (message: WatchMessage): void => {
    if (message.type === 'state' || message.changes.length > 0) {
      known = applied(known, message, (key, text) => data.decode(key, text));
      const all = [...known.values()].map(({ entry }) => entry);
      const entries = all.filter((entry): entry is Entry<V> => !(entry instanceof Error));
      entries.sort((a, b) => (a.key < b.key ? -1 : 1));
      const error = all.find((entry): entry is ClusterError => entry instanceof Error) ?? null;
      publish({ loaded: true, revision: message.revision, entries: Object.freeze(entries), error });
    }
    reached = message.revision;
    for (const [release, revision] of waiting) if (revision <= reached) release();
  };

  const watch = data.open<WatchMessage>(scope, function* (message) {
    yield message;
  });

  const untilShown = (keys: readonly string[], revision: number): Promise<void> | null => {
    if (revision <= reached || !keys.some((key) => key.startsWith(name) || name.startsWith(key))) return null;
    watch.ask();
    return new Promise((resolve) => {
      const release = (): void => {
        waiting.delete(release);
        cancel();
        resolve();
      };
      const cancel = data.deps.platform.clock.after(SHOWN_WITHIN_MS, release);
      waiting.set(release, revision);
    });
  };

  const follow = async (): Promise<void> => {
    try {
      if (data.calls.stop !== null) throw data.deps.errorOf(data.calls.stop);
      for await (const message of watch) onMessage(message);
    } catch (error) {
      publish({ error: error as ClusterError });
    }
    void watch.return();
    data.views.delete(untilShown);
    for (const release of waiting.keys()) release();
  };
  data.views.add(untilShown);
  void follow();

  return { ...store, close: () => void watch.return() };
}

/** Keeps the entries that have not changed. */
function applied<V>(
  before: Map<string, Known<V>>,
  message: WatchMessage,
  decode: (key: string, text: string) => V,
): Map<string, Known<V>> {
  const known = message.type === 'state' ? new Map<string, Known<V>>() : before;
  const set = (item: ItemView): void => {
    const { key, value, revision } = item;
    const old = before.get(key);
    try {
      const isSame = old?.item.revision === revision && old.item.value === value;
      known.set(key, isSame ? old : { item, entry: frozen({ ...item, value: decode(key, value) }) });
    } catch (error) {
      known.set(key, { item, entry: error as ClusterError });
    }
  };
  if (message.type === 'state') message.items.forEach(set);
  for (const { key, value, revision } of message.type === 'state' ? [] : message.changes) {
    const { createdRevision = revision, version = 0 } = known.get(key)?.item ?? {};
    if (value === null) known.delete(key);
    else set({ key, value, revision, createdRevision, version: version + 1 });
  }
  return known;
}

/** Freezes arrays and plain objects deeply. Instances of classes may need to change. */
function frozen<T>(value: T): T {
  const isPlain = Array.isArray(value) || (value instanceof Object && value.constructor === Object);
  if (isPlain && !Object.isFrozen(value)) Object.values(Object.freeze(value) as object).forEach(frozen);
  return value;
}
