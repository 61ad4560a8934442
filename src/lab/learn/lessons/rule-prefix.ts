/** Tells the fault rules of a lesson from those of a person. */
export const LESSON_RULE_PREFIX = 'lesson:';

export function isOfLesson({ id }: { readonly id: string }): boolean {
  return id.startsWith(LESSON_RULE_PREFIX);
}
