import type { Clock } from '../../../base/clock.ts';
import { notifyAll } from '../../../base/notify.ts';
import type { LiveView, Snapshot } from '../../api/types.ts';

export const LOADING: Snapshot<never> = Object.freeze({
  loaded: false,
  revision: 0,
  entries: Object.freeze([]),
  error: null,
});

/** The snapshot of a view, and its listeners. */
export interface ViewStore<V> extends Omit<LiveView<V>, 'close'> {
  readonly publish: (changes: Partial<Snapshot<V>>) => void;
}

export function createViewStore<V>(clock: Clock): ViewStore<V> {
  const listeners = new Set<(snapshot: Snapshot<V>) => void>();
  let snapshot: Snapshot<V> = LOADING;
  return {
    getSnapshot: () => snapshot,
    subscribe: (listener) => {
      const own = (next: Snapshot<V>): void => listener(next);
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
