import type { PageView } from './view.ts';
import type { FaultRule } from './api.ts';

/** Distinguishes a lesson's fault rules from the user's. */
export const LESSON_RULE_PREFIX = 'lesson:';

export function isOfLesson({ id }: { readonly id: string }): boolean {
  return id.startsWith(LESSON_RULE_PREFIX);
}

/** Whether any fault rules belong to a running lesson, which will clear them. The lesson may be in another tab. */
export function isHeldByLesson({ rules, simulated }: Pick<PageView, 'rules' | 'simulated'>): boolean {
  return rules.some(isOfLesson) && simulated?.isInLesson !== false;
}

/** The id suffix of a rule that its tab will clear shortly. If that tab closes first, the others clear the rule. */
export const TRANSIENT = ':transient';

/** Matches the `swizzle` preset's rules, which are transient too. Their ids are public, so they lack the suffix. */
const OF_SWIZZLE = /^swizzle:.+:(?:in|out)$/;

export function isTransient(id: string): boolean {
  return id.endsWith(TRANSIENT) || OF_SWIZZLE.test(id);
}

/** Makes rule ids unique to one action, so that its end does not heal another action that overlaps it. */
export function actionTag(): string {
  return Math.random().toString(36).slice(2, 10);
}

/** Returns transient rules that isolate a member. In contrast, the `isolate` preset's rules last until healed. */
export function transientIsolation(name: string): FaultRule[] {
  const id = `isolate:${name}:${actionTag()}`;
  return [
    { id: `${id}:out${TRANSIENT}`, kind: 'drop', from: name },
    { id: `${id}:in${TRANSIENT}`, kind: 'drop', to: name },
  ];
}
