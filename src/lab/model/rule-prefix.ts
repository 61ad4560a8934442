import type { PageView } from './view.ts';

/** Distinguishes a lesson's fault rules from the user's. */
export const LESSON_RULE_PREFIX = 'lesson:';

export function isOfLesson({ id }: { readonly id: string }): boolean {
  return id.startsWith(LESSON_RULE_PREFIX);
}

/** Whether any fault rules belong to a running lesson, which will clear them. The lesson may be in another tab. */
export function isHeldByLesson({ rules, simulated }: Pick<PageView, 'rules' | 'simulated'>): boolean {
  return rules.some(isOfLesson) && simulated?.isInLesson !== false;
}
