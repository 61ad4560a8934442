import { STORAGE_KEYS } from '../../shared/base/storage-keys.ts';
import type { HintStorage } from '../supervisor/platform.ts';

/** The visible effects of each storage being full or blocked. */
const CONSEQUENCES = {
  localStorage:
    'a guest’s self.id may differ in other tabs and after a reload, and a member may start more slowly',
  sessionStorage: 'a reload may give this tab another member, with older data for local reads',
};

/** The size of the write that tests for free space. It is enough for the last applied writes of dozens of members. */
const PROBE_CHARS = 4096;

interface OwnHint {
  readonly value: string;
  /** The older value that stayed in the storage, because the write failed. Null: there is none. */
  readonly outdated: string | null;
}

/** The hints that a page has written, by key. */
export type OwnHints = Map<string, OwnHint>;

/**
 * Web Storage may be blocked or full, and the app may clear it. So the page keeps a copy of its own hints. `warn` is called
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
      return hint !== undefined && (stored === null || stored === hint.outdated) ? hint.value : stored;
    },
    setItem(key, value) {
      try {
        globalThis[name].setItem(key, value);
        own.set(key, { value, outdated: null });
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

export function canShareHints(): boolean {
  const key = STORAGE_KEYS.probe.key();
  try {
    localStorage.setItem(key, ' '.repeat(PROBE_CHARS));
    localStorage.removeItem(key);
    return true;
  } catch {
    return false;
  }
}
