/**
 * The effect of a fault rule on a message. `hold` withholds the message until the rule is cleared, and `reorder` lets
 * later messages overtake it.
 */
export type FaultKind = 'drop' | 'delay' | 'hold' | 'duplicate' | 'reorder';

/** A fault that applies to messages between members, which it identifies by their display names. */
export interface FaultRule {
  id: string;
  kind: FaultKind;
  /** The names of the senders that the rule applies to. Default: all members. */
  from?: string | string[];
  /** The names of the receivers that the rule applies to. Default: all members. */
  to?: string | string[];
  /** The message types that the rule applies to. Default: all types. */
  messages?: string[];
  /** The probability that a matching message is affected, from 0 to 1. Default: 1. */
  probability?: number;
  /**
   * The inclusive range of the delay, in milliseconds. It is required for `delay`. The default is 10 to 200 for
   * `reorder`, and 0 to 100 for the copy that `duplicate` sends.
   */
  delayMs?: [number, number];
}

interface FaultTraits {
  /** The name of the link counter, and of the trace event, for the affected messages. */
  readonly counter: string;
  /** How an affected message arrives while the rule is active. */
  readonly delivery: 'never' | 'in-order' | 'out-of-order' | 'twice';
  /** The default for `delayMs`. If null, rules must specify `delayMs`, unless this kind prevents delivery. */
  readonly defaultDelayMs: readonly [number, number] | null;
  /** How the lab shows an affected link. */
  readonly linkState: 'holding' | 'lossy' | 'slow' | 'shuffled';
}

/** Every kind of fault rule. Validation, counters and the test kits read this table. */
export const FAULTS = {
  drop: { counter: 'dropped', delivery: 'never', defaultDelayMs: null, linkState: 'lossy' },
  delay: { counter: 'delayed', delivery: 'in-order', defaultDelayMs: null, linkState: 'slow' },
  hold: { counter: 'held', delivery: 'never', defaultDelayMs: null, linkState: 'holding' },
  duplicate: { counter: 'duplicated', delivery: 'twice', defaultDelayMs: [0, 100], linkState: 'shuffled' },
  reorder: {
    counter: 'reordered',
    delivery: 'out-of-order',
    defaultDelayMs: [10, 200],
    linkState: 'shuffled',
  },
} as const satisfies Record<FaultKind, FaultTraits>;

export type FaultCounter = (typeof FAULTS)[FaultKind]['counter'];
export type FaultCounters = Record<FaultCounter, number>;

/** The kinds that prevent delivery. */
export type BlockingKind = {
  [K in FaultKind]: (typeof FAULTS)[K]['delivery'] extends 'never' ? K : never;
}[FaultKind];

export const FAULT_KINDS = Object.keys(FAULTS) as readonly FaultKind[];
export const FAULT_COUNTERS: readonly FaultCounter[] = FAULT_KINDS.map((kind) => FAULTS[kind].counter);

/** The fault kinds that prevent delivery, in order of precedence. */
export const BLOCKING_KINDS: readonly BlockingKind[] = FAULT_KINDS.filter(isBlocking);

export function isBlocking(kind: FaultKind): kind is BlockingKind {
  return FAULTS[kind].delivery === 'never';
}

/** Whether the trace event or counter with this name means that a rule prevented delivery. */
export function wasBlocked(counter: string): counter is (typeof FAULTS)[BlockingKind]['counter'] {
  return BLOCKING_KINDS.some((kind) => FAULTS[kind].counter === counter);
}

/** Whether this kind of fault neither duplicates nor reorders the messages that it delivers. */
export function keepsSequence(kind: FaultKind): boolean {
  return isBlocking(kind) || FAULTS[kind].delivery === 'in-order';
}

/** Copies only the fault counters. Missing ones are zero. */
export function faultCounters(source: Partial<FaultCounters> = {}): FaultCounters {
  return Object.fromEntries(FAULT_COUNTERS.map((name) => [name, source[name] ?? 0])) as FaultCounters;
}
