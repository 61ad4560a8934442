import { STORAGE_KEYS } from '../../base/storage-keys.ts';

/** The lessons that this browser’s reader has seen, for all tabs of this address. */
const KEY = STORAGE_KEYS.labLessons.key();

export function seenLessons(): readonly string[] {
  try {
    const stored: unknown = JSON.parse(localStorage.getItem(KEY) ?? '[]');
    return Array.isArray(stored) ? stored.filter((name) => typeof name === 'string') : [];
  } catch {
    return []; // the browser stores nothing for this page, or the stored value is not ours
  }
}

export function rememberLesson(name: string): void {
  const seen = seenLessons();
  if (seen.includes(name)) return;
  try {
    localStorage.setItem(KEY, JSON.stringify([...seen, name]));
  } catch {
    // Without storage, the flag lasts until the page is closed.
  }
}
