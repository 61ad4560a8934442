/** Tests and lessons are scripts. They write keys of their own, so that they overwrite none of the user's. */
export type ScriptKind = 'test' | 'lesson';

/**
 * Marks the log entries starting at index `from` as written by a test or a finished lesson. The only other entries
 * among them are internal ones.
 */
export interface ScriptRun {
  readonly by: ScriptKind;
  readonly from: number;
}

/** The keys of lessons begin with this. */
export const LESSON_KEY = 'lesson:';

/** Matches a test's keys. Its six-character run id contains a digit, so a user's `test-key-1` does not match. */
const TEST_KEY = /^test-(?=[a-z]*\d)[0-9a-z]{6}-/;

/** Returns the kind of script that owns a key, or null for a user's key. `TestRun.key` creates the test keys. */
export function scriptOf(key: string): ScriptKind | null {
  if (key.startsWith(LESSON_KEY)) return 'lesson';
  return TEST_KEY.test(key) ? 'test' : null;
}
