/** The kinds of script that the lab runs. Each uses its own key prefix, so that it never overwrites the user's keys. */
export type ScriptKind = 'test' | 'lesson';

/** Records that a test or a finished lesson wrote all log entries from index `from` on, apart from internal entries. */
export interface ScriptRun {
  readonly by: ScriptKind;
  readonly from: number;
}

/** The prefix of the keys that lessons write. */
export const LESSON_KEY = 'lesson:';

/** Matches a test's keys. Its six-character run id contains a digit, so a user's `test-key-1` does not match. */
const TEST_KEY = /^test-(?=[a-z]*\d)[0-9a-z]{6}-/;

/** Returns the kind of script that owns a key, or null for a user's key. `TestRun.key` creates the test keys. */
export function scriptOf(key: string): ScriptKind | null {
  if (key.startsWith(LESSON_KEY)) return 'lesson';
  return TEST_KEY.test(key) ? 'test' : null;
}
