import {
  BLOCKING_KINDS,
  FAULTS,
  type BlockingKind,
  type FaultKind,
  type FaultRule,
} from '../../shared/config/fault-rule.ts';
import { nextFraction, nextInteger, type Random } from '../../core/common/random.ts';

/** The result of applying the fault rules to one message. `rule` is the rule that dropped or held it. */
export type FaultVerdict =
  | { readonly action: 'pass' }
  | { readonly action: BlockingKind; readonly rule: FaultRule }
  | Disturbance;

/** The time that one rule adds to a message's delay. */
export interface Wait {
  readonly rule: FaultRule;
  readonly ms: number;
}

/** A verdict that delays, reorders or duplicates a message. A list is empty if no rule of its kind applies. */
export interface Disturbance {
  readonly action: 'disturb';
  /** Delays that preserve the order of messages on the link. */
  readonly delay: readonly Wait[];
  /** Extra delays during which later messages can overtake this one. */
  readonly reorder: readonly Wait[];
  /** The delays between the message and its duplicate. */
  readonly duplicate: readonly Wait[];
}

/** A message's sender, receiver and type. Members are given by display name, or null if they have none yet. */
export interface FaultRoute {
  readonly from: string | null;
  readonly to: string | null;
  readonly type: string;
}

/**
 * Applies all rules to one message. A `drop` takes precedence, followed by a `hold`. The delays of all other rules add
 * up. Random numbers are drawn only for matching rules, so that a rule for other links does not change a seeded run.
 * Calls `onHit` for each rule that applies.
 */
export function judge(
  rules: readonly FaultRule[],
  route: FaultRoute,
  random: Random,
  onHit?: (rule: FaultRule) => void,
): FaultVerdict {
  const struck = rules.filter(
    (rule) =>
      matches(rule, route) && (rule.probability === undefined || nextFraction(random) < rule.probability),
  );
  if (struck.length === 0) return { action: 'pass' };
  for (const rule of struck) onHit?.(rule);
  for (const action of BLOCKING_KINDS) {
    const rule = struck.find(({ kind }) => kind === action);
    if (rule !== undefined) return { action, rule };
  }
  const drawn = (kind: FaultKind): Wait[] =>
    struck
      .filter((rule) => rule.kind === kind)
      .map((rule) => {
        const [min, max] = rule.delayMs ?? FAULTS[kind].defaultDelayMs ?? [0, 0];
        return { rule, ms: nextInteger(random, min, max) };
      });
  // Do not reorder these calls. They consume random numbers, so existing seeds would produce different runs.
  return {
    action: 'disturb',
    delay: drawn('delay'),
    reorder: drawn('reorder'),
    duplicate: drawn('duplicate'),
  };
}

/** Whether `rules` still has this rule, unchanged. Rules are compared by value, because workers receive copies. */
export function isInForce(rule: FaultRule, rules: readonly FaultRule[]): boolean {
  return rules.some((other) => other.id === rule.id && contentOf(other) === contentOf(rule));
}

function contentOf({ kind, from, to, messages, probability, delayMs }: FaultRule): string {
  return JSON.stringify([kind, from, to, messages, probability, delayMs]);
}

function matches(rule: FaultRule, { from, to, type }: FaultRoute): boolean {
  // `custom` selects all messages of a user's algorithm, and `custom:store` one type of them.
  const isNamed = (wanted: string): boolean => type === wanted || type.startsWith(`${wanted}:`);
  return names(rule.from, from) && names(rule.to, to) && (rule.messages?.some(isNamed) ?? true);
}

/** Whether a rule applies to this member: it names the member, or no member at all. */
export function concerns({ from, to }: FaultRule, member: string | null): boolean {
  if (from === undefined && to === undefined) return true;
  return [from, to].some((wanted) => wanted !== undefined && names(wanted, member));
}

function names(wanted: FaultRule['from'], name: string | null): boolean {
  if (wanted === undefined) return true;
  return name !== null && (typeof wanted === 'string' ? wanted === name : wanted.includes(name));
}

/** Returns an error message for the first name that is not in `members`, or null if all names are known. */
export function strangerAmong(names: readonly string[], members: readonly string[]): string | null {
  const stranger = names.find((name) => !members.includes(name));
  return stranger === undefined ? null : `There is no member "${stranger}", only ${members.join(', ')}.`;
}

export type LinkFaultState = 'open' | 'cut' | 'holding' | 'lossy' | 'slow' | 'shuffled';

/** The worst effect that the rules have on one directed link, and the rules that affect it. */
export function linkState(
  rules: readonly FaultRule[],
  from: string,
  to: string,
): { readonly state: LinkFaultState; readonly rules: readonly FaultRule[] } {
  const own = rules.filter((rule) => names(rule.from, from) && names(rule.to, to) && rule.probability !== 0);
  const isWhole = ({ messages, probability = 1 }: FaultRule): boolean =>
    messages === undefined && probability === 1;
  const has = (state: LinkFaultState, whole = false): boolean =>
    own.some((rule) => FAULTS[rule.kind].linkState === state && (!whole || isWhole(rule)));
  const worstFirst: readonly (readonly [LinkFaultState, boolean])[] = [
    ['cut', has('lossy', true)],
    ['holding', has('holding')],
    ['lossy', has('lossy')],
    ['slow', has('slow')],
    ['shuffled', own.length > 0],
  ];
  const [state] = worstFirst.find(([, isSo]) => isSo) ?? ['open' as const];
  return { state, rules: own };
}
