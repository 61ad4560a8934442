/**
 * Tells the executor which entries' version or revision numbers an action reads. Most actions read only values, and so
 * need not wait for earlier writes to commit.
 */

import type { Write } from '../../addon.ts';
import type { Entry, TransactionScope } from '../../index.ts';

type Reads = Pick<TransactionScope<unknown>, 'get' | 'entries'>;

export interface NumberWatcher {
  /** The action has read the entry's `version`, `revision` or `createdRevision`, perhaps only to copy it. */
  onNumber(key: string): void;
  /** The action found the key missing, which it may treat as version 0. */
  onAbsent(key: string): void;
}

/** The entries of `ownWrites` are not watched, because their numbers are always 0. */
export function watchedReads(
  reads: Reads,
  ownWrites: ReadonlyMap<string, Write>,
  watcher: NumberWatcher,
): Reads {
  return {
    async get(key) {
      if (ownWrites.has(key)) return reads.get(key);
      const entry = await reads.get(key);
      if (entry !== null) return watchedEntry(entry, watcher);
      watcher.onAbsent(key);
      return null;
    },
    async entries(range) {
      const ownKeys = new Set(ownWrites.keys());
      const entries = await reads.entries(range);
      return entries.map((entry) => (ownKeys.has(entry.key) ? entry : watchedEntry(entry, watcher)));
    },
  };
}

/** The getters are enumerable, so a spread, JSON and `structuredClone` call them too. A proxy could not be cloned. */
function watchedEntry<V>(entry: Entry<V>, watcher: NumberWatcher): Entry<V> {
  const { key, value } = entry;
  const watched = { key, value };
  for (const name of ['revision', 'createdRevision', 'version'] as const) {
    Object.defineProperty(watched, name, {
      enumerable: true,
      configurable: true,
      get() {
        watcher.onNumber(key);
        return entry[name];
      },
      set: (number: number) => Reflect.set(entry, name, number),
    });
  }
  return watched as Entry<V>;
}
