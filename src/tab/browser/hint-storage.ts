import { STORAGE_KEYS, type BrowserKey } from '../../shared/base/storage-keys.ts';
import type { HintStorage } from '../supervisor/platform.ts';

/** The consequence that the warning describes when each kind of storage is full or blocked. */
const CONSEQUENCES = {
  localStorage:
    'a guest’s self.id may differ in other tabs and after a reload, and a member may start more slowly',
  sessionStorage: 'a reload may give this tab another member, with older data for local reads',
};

/**
 * The size of the test write that checks `localStorage` for free space. This much space fits the `seenWrite` hints of
 * dozens of members.
 */
const PROBE_CHARS = 4096;

interface OwnHint {
  readonly value: string;
  /** What remained in storage when writing `value` failed. */
  readonly outdated: string | null;
}

/** The hints that a page has failed to store, by key. */
export type OwnHints = Map<string, OwnHint>;

/**
 * Wraps Web Storage so that it never throws. A write that fails is kept in `own`, and the page reads it back until the
 * stored value changes. Other writes are not kept, or they would outlive their removal by another tab. `warn` is called
 * for the first write that fails.
 */
export function hintStorage(
  name: keyof typeof CONSEQUENCES,
  warn: (text: string) => void,
  own: OwnHints = new Map(),
): HintStorage<string> {
  let hasWarned = false;
  const attempt = <T>(use: (storage: Storage) => T): T | null => {
    try {
      return use(globalThis[name]);
    } catch {
      return null;
    }
  };
  const read = (key: string): string | null => attempt((storage) => storage.getItem(key));
  return {
    getItem(key) {
      const stored = read(key);
      const hint = own.get(key);
      return hint?.outdated === stored ? hint.value : stored;
    },
    setItem(key, value) {
      try {
        globalThis[name].setItem(key, value);
        own.delete(key);
      } catch {
        own.set(key, { value, outdated: read(key) });
        if (hasWarned) return;
        hasWarned = true;
        warn(`${name} is full or blocked, so ${CONSEQUENCES[name]}.`);
      }
    },
    removeItem(key) {
      own.delete(key);
      attempt((storage) => storage.removeItem(key));
    },
  };
}

export function storedKeys(): BrowserKey[] {
  try {
    return Object.keys(localStorage) as BrowserKey[];
  } catch {
    return [];
  }
}

export function canShareHints(): boolean {
  const key = STORAGE_KEYS.probe.key();
  if (!tryToStore(key, ' '.repeat(PROBE_CHARS))) return false;
  localStorage.removeItem(key);
  return true;
}

export function tryToStore(key: BrowserKey, value: string): boolean {
  try {
    localStorage.setItem(key, value);
    return true;
  } catch {
    return false;
  }
}
