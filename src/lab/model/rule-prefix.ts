import type { PageView } from './view.ts';

/** Distinguishes a lesson's fault rules from the user's. */
export const LESSON_RULE_PREFIX = 'lesson:';

export function isOfLesson({ id }: { readonly id: string }): boolean {
  return id.startsWith(LESSON_RULE_PREFIX);
}

/** Whether a running lesson will clear its rules itself. Among real tabs, it may run in another tab. */
export function isHeldByLesson({ rules, simulated }: Pick<PageView, 'rules' | 'simulated'>): boolean {
  return rules.some(isOfLesson) && simulated?.isInLesson !== false;
}
