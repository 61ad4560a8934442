import type { Clock } from '../../../../shared/base/clock.ts';
import { inMicrotask } from '../../../../shared/base/microtask.ts';
import { notifyAll } from '../../../../shared/base/notify.ts';
import type { ClusterError } from '../../../../tab/api/cluster-error.ts';
import type { Snapshot } from '../../../../tab/api/types.ts';

/**
 * The maximum number of synchronous notifications before the rest are batched into a microtask. The first few are
 * synchronous because a controlled input needs its new value before its event handler returns.
 */
const MAX_URGENT_NOTIFICATIONS = 4;

export const LOADING: Snapshot<never> = Object.freeze({
  loaded: false,
  stale: false,
  revision: 0,
  entries: Object.freeze([]),
  error: null,
});

/** The data of an open room. */
export interface ViewOwner {
  readonly deps: { readonly platform: { readonly clock: Clock } };
}

/** Removes what a view or a field shows. */
export interface Eraser {
  erase(): void;
}

export type Erasers = Set<WeakRef<Eraser>>;

/** Each room's views. A closed view may still be on the screen, so it stays here until the app drops it. */
const erasers = new WeakMap<ViewOwner, Erasers>();
const collected = /* @__PURE__ */ new FinalizationRegistry<{
  own: Erasers;
  reference: WeakRef<Eraser>;
}>(({ own, reference }) => own.delete(reference));

/** The snapshot of a view, and its listeners. */
export interface ViewStore<V, T = Snapshot<V>> extends SnapshotStore<T> {
  /** Publishes the error that ended the view. A guest that has lost its permission also loses the cached entries. */
  readonly fail: (error: ClusterError) => void;
}

interface SnapshotStore<T> {
  readonly getSnapshot: () => T;
  readonly subscribe: (listener: (snapshot: T) => void) => () => void;
  readonly publish: (changes: Partial<T>) => void;
  /**
   * Marks the snapshot as outdated. `refresh` must publish the new one. It runs when the snapshot is read, or else in a
   * microtask, so a burst of changes shares one snapshot and one notification.
   */
  readonly invalidate: (refresh: () => void, isUrgent: boolean) => void;
}

/** If `T` adds fields to `Snapshot`, the caller must publish their initial values first. */
export function createViewStore<V, T extends Snapshot<V> = Snapshot<V>>(data: ViewOwner): ViewStore<V, T> {
  // An erased view is not `loaded`, or the app would conclude that the room has no such keys.
  const erased: Partial<Snapshot<V>> = { loaded: false, stale: false, entries: LOADING.entries };
  const store = createStore(data, LOADING as Snapshot<V> as T, erased as Partial<T>);
  const fail = (error: ClusterError): void => {
    const last = store.getSnapshot();
    const losesEntries = error.code === 'forbidden' && !last.loaded;
    const empty = { ...LOADING, ...('pending' in last && { pending: false }) };
    store.publish((losesEntries ? { ...empty, error } : { error }) as Partial<T>);
  };
  return { ...store, fail };
}

/** Empties all views of a room for good, because the browser has signed out. */
export function eraseViews(data: ViewOwner): void {
  for (const eraser of erasersOf(data)) eraser.deref()?.erase();
}

export function erasersOf(data: ViewOwner): Erasers {
  return erasers.get(data) ?? new Set();
}

/** Makes `eraseViews` call `eraser`, for as long as the caller keeps a reference to it. */
export function addEraser(data: ViewOwner, eraser: Eraser): void {
  const own = erasersOf(data);
  const reference = new WeakRef(eraser);
  erasers.set(data, own.add(reference));
  collected.register(eraser, { own, reference });
}

/** `erased` has the fields that `eraseViews` replaces. */
export function createStore<T extends object>(
  data: ViewOwner,
  first: T,
  erased: Partial<T>,
): SnapshotStore<T> {
  const { clock } = data.deps.platform;
  const listeners = new Set<(snapshot: T) => void>();
  let snapshot = first;
  let notified = first;
  let dueRefresh: (() => void) | null = null;
  let isRefreshing = false;
  /** Counts the synchronous notifications until the scheduled microtask runs. Null if none is scheduled. */
  let burst: { urgentCount: number } | null = null;
  const eraser = {
    isErased: false,
    erase: () => {
      if (eraser.isErased) return;
      eraser.isErased = true;
      publish({});
    },
  };
  addEraser(data, eraser);

  function publish(changes: Partial<T>): void {
    snapshot = Object.freeze({ ...snapshot, ...changes, ...(eraser.isErased && erased) });
    notify();
  }

  /**
   * Runs any deferred refresh, and returns the snapshot. This must not notify listeners, because React calls it during
   * rendering.
   */
  function getSnapshot(): T {
    const refresh = dueRefresh;
    if (refresh === null || isRefreshing) return snapshot;
    dueRefresh = null;
    isRefreshing = true;
    try {
      refresh();
    } finally {
      isRefreshing = false;
    }
    return snapshot;
  }

  function notify(): void {
    if (isRefreshing || getSnapshot() === notified) return;
    notified = snapshot;
    notifyAll(clock, listeners, getSnapshot);
  }

  function beginBurst(): { urgentCount: number } {
    inMicrotask(() => {
      burst = null;
      notify();
    });
    return { urgentCount: 0 };
  }

  return {
    getSnapshot,
    subscribe: (listener) => {
      const each = (next: T): void => listener(next);
      const current = getSnapshot();
      if (listeners.size === 0) notified = current;
      listeners.add(each);
      try {
        listener(current);
      } catch (error) {
        // The caller gets no function with which to unsubscribe.
        listeners.delete(each);
        throw error;
      }
      return () => void listeners.delete(each);
    },
    publish,
    invalidate: (refresh, isUrgent) => {
      dueRefresh = refresh;
      burst ??= beginBurst();
      if (!isUrgent || burst.urgentCount === MAX_URGENT_NOTIFICATIONS) return;
      burst.urgentCount += 1;
      notify();
    },
  };
}
