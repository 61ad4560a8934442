/** Tests and lessons are scripts. They write keys of their own, so that they overwrite none of the user's. */
export type ScriptKind = 'test' | 'lesson';

/** The log entries of a test or finished lesson, starting at `from`. Only internal entries are interleaved. */
export interface ScriptRun {
  readonly by: ScriptKind;
  readonly from: number;
}

/** The keys of lessons begin with this. */
export const LESSON_KEY = 'lesson:';

/** A run's tag has six characters and contains a digit, so a user's key such as `test-key-1` does not match. */
const TEST_KEY = /^test-(?=[a-z]*\d)[0-9a-z]{6}-/;

/** Returns the kind of script that owns a key, or null for a user's key. `TestRun.key` creates the test keys. */
export function scriptOf(key: string): ScriptKind | null {
  if (key.startsWith(LESSON_KEY)) return 'lesson';
  return TEST_KEY.test(key) ? 'test' : null;
}
