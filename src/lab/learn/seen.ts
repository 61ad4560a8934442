import { STORAGE_KEYS } from '../../shared/base/storage-keys.ts';

/** Stores the lessons that the user has seen, shared by all tabs of this origin. */
const KEY = STORAGE_KEYS.labLessons.key();

export function seenLessons(): readonly string[] {
  try {
    const stored: unknown = JSON.parse(localStorage.getItem(KEY) ?? '[]');
    return Array.isArray(stored) ? stored.filter((name) => typeof name === 'string') : [];
  } catch {
    return []; // storage is unavailable, or the value is not valid JSON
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
