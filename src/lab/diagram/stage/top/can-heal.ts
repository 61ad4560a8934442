import { isHeldByLesson, isOfLesson } from '../../../model/rule-prefix.ts';
import type { Picture } from '../../../model/view.ts';

/** Whether there is something to heal. A lesson heals what it has broken itself. */
export function canHeal(view: Picture, isInLesson: boolean): boolean {
  const { rules, nodes } = view;
  if (isInLesson || isHeldByLesson(view)) return rules.some((rule) => !isOfLesson(rule));
  return rules.length > 0 || nodes.some(({ state }) => state === 'paused' || state === 'stopped');
}
