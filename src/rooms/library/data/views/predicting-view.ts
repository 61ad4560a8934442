import type { LiveOptions, PredictingView } from '../../../../tab/api/types.ts';
import { Mirror } from './mirror.ts';
import { createViewItems } from './view-items.ts';
import { withSpareKeys, type ViewScope } from './view-scope.ts';
import { startView } from './view-start.ts';
import type { SharedData } from '../../../../tab/data/writes/shared-data.ts';

/** A live view that also shows this tab's pending calls of `put`, `delete` and `update`. */
export function createPredictingView<V>(
  data: SharedData<V>,
  wanted: ViewScope,
  options: LiveOptions,
): PredictingView<V> {
  const { scope, range } = withSpareKeys(wanted);
  const { pendingWrites } = data;
  const { publish, fail, invalidate, entries, keepsNewerThan, ...store } = startView(data, options);
  const items = createViewItems(
    { scope, range },
    { range: (keys) => mirror.range(keys), pendingKeys: () => pendingWrites.keysIn(scope, () => []) },
  );
  let hasMessage = false;

  function show(): void {
    // Before its first message, the mirror is empty because it knows nothing, so only its revision counts.
    const getItems = hasMessage ? () => mirror.stateOf(scope).items : undefined;
    if (mirror.standing !== 'confirmed' && keepsNewerThan(mirror.revision, getItems)) return;
    const last = store.getSnapshot();
    const changed = items.update(mirror.items, (key, stored) =>
      pendingWrites.predict(key, stored, mirror.revision),
    );
    const loaded = mirror.standing !== 'early';
    const stale = hasMessage && mirror.standing !== 'confirmed';
    const pending = items.isPending;
    if (changed.length > 0 || last.loaded !== loaded || last.stale !== stale || last.pending !== pending)
      publish({ loaded, stale, pending, revision: mirror.revision, ...entries.update(items.shown, changed) });
  }

  function reparse(): void {
    const changes = entries.reparse(items.shown);
    if (changes !== null) publish(changes);
  }

  data.schemaListeners.add(reparse);
  const mirror: Mirror = new Mirror(
    data,
    { ...scope, standing: 'early', takesState: true },
    {
      onMessage: (): undefined => {
        hasMessage = true;
        for (const key of mirror.changed.keys()) items.touch({ key });
        show();
      },
      onEnd: (error) => {
        data.schemaListeners.delete(reparse);
        if (error !== null) fail(error);
      },
    },
  );
  const stopListening = pendingWrites.listen(scope, (written, { isNew }) => {
    items.touch(written);
    invalidate(show, isNew);
  });
  const close = (): void => {
    // Apply any deferred refresh, so that the final snapshot includes all writes so far.
    store.getSnapshot();
    stopListening();
    void mirror.watch.return();
  };
  return { ...store, close };
}
