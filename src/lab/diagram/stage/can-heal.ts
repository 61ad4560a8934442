import { isHeldByLesson, isOfLesson } from '../../model/script-rules.ts';
import type { Picture } from '../../model/view.ts';

/** Whether there is a fault for the user to heal. Lessons heal their own faults. */
export function canHeal(view: Picture, isInLesson: boolean): boolean {
  const { rules, nodes } = view;
  if (isInLesson || isHeldByLesson(view)) return rules.some((rule) => !isOfLesson(rule));
  return rules.length > 0 || nodes.some(({ state }) => state === 'paused' || state === 'stopped');
}
