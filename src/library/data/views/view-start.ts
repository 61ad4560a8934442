import type { LiveOptions, PredictedSnapshot, Range, Snapshot } from '../../../tab/api/types.ts';
import type { ReadableData } from '../../../tab/data/reads/readable-data.ts';
import { ViewEntries } from './view-entries.ts';
import { createViewStore, type ViewStore } from './view-store.ts';

/** Views of the same subject differ only in their ranges and predictions. */
interface Subject {
  readonly data: object;
  readonly key: string | undefined;
  readonly prefix: string | undefined;
}

/** Each view's subject, by its `getSnapshot`. Frameworks wrap a view in a proxy, but not its functions. */
const subjects = new WeakMap<object, Subject>();

export interface StartedView<V> extends ViewStore<V, PredictedSnapshot<V>> {
  readonly entries: ViewEntries<V>;
  /**
   * Whether the view still shows the entries of the view that it replaced, and they are newer than `revision`. Only a
   * confirmed state may then replace them.
   */
  readonly keepsNewerThan: (revision: number) => boolean;
}

/**
 * Creates a view's store from validated options. Closes the view in `replaces`, and starts with its entries if it has
 * the same subject. Closing it first ensures that the new view's confirmed state is at least as new.
 */
export function startView<V>(data: ReadableData<V>, options: LiveOptions): StartedView<V> {
  const { key, prefix, reverse }: Range & { readonly key?: string } = options;
  const { predict, replaces } = options;
  const store = createViewStore<V, PredictedSnapshot<V>>(data.deps.platform.clock);
  subjects.set(store.getSnapshot, { data, key, prefix });
  if (predict === true) store.publish({ pending: false });
  replaces?.close();
  const former = replaces && subjects.get(replaces.getSnapshot);
  let keptEntries: Snapshot<V>['entries'] | null = null;
  if (replaces && former?.data === data && former.key === key && former.prefix === prefix) {
    const {
      loaded,
      stale,
      revision,
      entries,
      pending = false,
    } = replaces.getSnapshot() as Snapshot<V> & {
      readonly pending?: boolean;
    };
    keptEntries = entries;
    store.publish({ stale: loaded || stale, revision, entries, ...(predict === true && { pending }) });
  }
  return {
    ...store,
    entries: new ViewEntries(data, reverse, () => store.getSnapshot().entries),
    keepsNewerThan: (revision) => {
      const shown = store.getSnapshot();
      return shown.entries === keptEntries && revision < shown.revision;
    },
  };
}
