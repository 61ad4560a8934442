/** Tests and lessons are scripts. They write keys of their own, so that they overwrite none of the user's. */
export type ScriptKind = 'test' | 'lesson';

/** The entries of a test or of a finished lesson, from an index on. Only the cluster's own entries are between them. */
export interface ScriptRun {
  readonly by: ScriptKind;
  readonly from: number;
}

/** The keys of lessons begin with this. */
export const LESSON_KEY = 'lesson:';

/** The tag of a run has six characters and contains a digit. So a key such as `test-key-1` stays the user's. */
const TEST_KEY = /^test-(?=[a-z]*\d)[0-9a-z]{6}-/;

/** Null: the key is the user's. `TestRun.key` makes the keys of tests. */
export function scriptOf(key: string): ScriptKind | null {
  if (key.startsWith(LESSON_KEY)) return 'lesson';
  return TEST_KEY.test(key) ? 'test' : null;
}
