/**
 * Tells the executor which entries' version or revision numbers an action reads. Most actions read only values, and so
 * need not wait for earlier writes to commit.
 */

import type { Write } from '../addon.ts';
import type { Entry, TransactionScope } from '../index.ts';

type Reads = Pick<TransactionScope<unknown>, 'get' | 'entries'>;

export interface NumberWatcher {
  /** Called when the action reads an entry's `version`, `revision` or `createdRevision`, even if only to copy it. */
  onNumber(key: string): void;
  /** Called when the action reads a missing key, from which it can infer that the key's version is 0. */
  onAbsent(key: string): void;
}

/**
 * Wraps `reads` so that `watcher` is notified when the action accesses an entry's version or revisions. Keys in
 * `ownWrites` are exempt, because those fields are always 0 for the action's own writes.
 */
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

/**
 * Copies an entry, with getters that notify `watcher`. They are enumerable, so spread syntax, `JSON.stringify` and
 * `structuredClone` trigger them too. A `Proxy` is not used, because `structuredClone` would reject it.
 */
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
      set(number: number) {
        Reflect.set(entry, name, number);
      },
    });
  }
  return watched as Entry<V>;
}
