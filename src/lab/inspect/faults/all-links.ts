import type { FaultRule } from '../../model/api.ts';
import type { PageCommand } from '../../common/action.ts';

/** Each slider owns one rule for all links. Its amount is in milliseconds for `delay`, and in percent for `drop`. */
export type SliderKind = 'delay' | 'drop';

function idOf(kind: SliderKind): string {
  return `all-links:${kind}`;
}

export function commandFor(kind: SliderKind, amount: number): PageCommand {
  const id = idOf(kind);
  if (amount === 0) return { kind: 'clear-rule', id };
  const rule: FaultRule =
    kind === 'delay' ? { id, kind, delayMs: [amount, amount] } : { id, kind, probability: amount / 100 };
  return { kind: 'set-rule', rule };
}

/** The slider's value. Zero if its rule is absent, or was edited and no longer covers all messages. */
export function amountOf(kind: SliderKind, rules: readonly FaultRule[]): number {
  const rule = rules.find(({ id }) => id === idOf(kind));
  if (rule?.kind !== kind || (rule.from ?? rule.to ?? rule.messages) !== undefined) return 0;
  return kind === 'delay' ? (rule.delayMs?.[1] ?? 0) : Math.round(100 * (rule.probability ?? 1));
}
