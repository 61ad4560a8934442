import type { Clock } from '../../../base/clock.ts';
import { notifyAll } from '../../../base/notify.ts';
import type { ClusterError } from '../../api/cluster-error.ts';
import type { Snapshot } from '../../api/types.ts';

export const LOADING: Snapshot<never> = Object.freeze({
  loaded: false,
  stale: false,
  revision: 0,
  entries: Object.freeze([]),
  error: null,
});

/** The snapshot of a view, and its listeners. */
export interface ViewStore<V, T = Snapshot<V>> extends SnapshotStore<T> {
  /** Publishes why the view has ended. Entries from a guest's cache go with the guest's right. */
  readonly fail: (error: ClusterError) => void;
}

interface SnapshotStore<T> {
  readonly getSnapshot: () => T;
  readonly subscribe: (listener: (snapshot: T) => void) => () => void;
  readonly publish: (changes: Partial<T>) => void;
}

/** A view with further fields must publish them first. */
export function createViewStore<V, T extends Snapshot<V> = Snapshot<V>>(clock: Clock): ViewStore<V, T> {
  const store = createStore(clock, LOADING as Snapshot<V> as T);
  const fail = (error: ClusterError): void => {
    const losesEntries = error.code === 'forbidden' && !store.getSnapshot().loaded;
    store.publish((losesEntries ? { ...LOADING, error } : { error }) as Partial<T>);
  };
  return { ...store, fail };
}

export function createStore<T extends object>(clock: Clock, first: T): SnapshotStore<T> {
  const listeners = new Set<(snapshot: T) => void>();
  let snapshot = first;
  return {
    getSnapshot: () => snapshot,
    subscribe: (listener) => {
      const own = (next: T): void => listener(next);
      listeners.add(own);
      listener(snapshot);
      return () => void listeners.delete(own);
    },
    publish: (changes) => {
      snapshot = Object.freeze({ ...snapshot, ...changes });
      notifyAll(clock, listeners, () => snapshot);
    },
  };
}
