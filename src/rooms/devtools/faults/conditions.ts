import type { FaultRule } from '../../../shared/config/fault-rule.ts';

/** The faults of one tab. They apply to each message that it sends or receives. */
export interface Conditions {
  readonly isOffline: boolean;
  readonly delayMs: number;
  /** The probability that a message is dropped, from 0 to 1. */
  readonly loss: number;
}

export const HEALTHY: Conditions = { isOffline: false, delayMs: 0, loss: 0 };

export function rulesOf({ isOffline, delayMs, loss }: Conditions): FaultRule[] {
  const rules: FaultRule[] = [];
  if (isOffline) rules.push({ id: 'offline', kind: 'drop' });
  if (delayMs > 0) rules.push({ id: 'delay', kind: 'delay', delayMs: [delayMs, delayMs] });
  if (loss > 0) rules.push({ id: 'loss', kind: 'drop', probability: loss });
  return rules;
}
