import {
  COORDINATION_VERSION,
  FIRST_CLUSTER_VERSION,
  JSON_VERSION,
  PREFIX_VERSION,
  RANGE_VERSION,
} from '../common/cluster-version.ts';

interface OpTraits {
  /** The byte that identifies the instruction in a log. A tag never changes its meaning. */
  readonly tag: number;
  /** The first cluster version that allows the instruction. */
  readonly version: number;
  /**
   * - `check-value`: a condition on a value.
   * - `check-revision`: a condition on a revision, version or token, which is valid only within one history.
   * - `change`: changes the target.
   * - `change-ephemeral`: sets a key that is deleted when its session ends.
   * - `branch`: separates the two branches of a transaction.
   */
  readonly effect: 'check-value' | 'check-revision' | 'change' | 'change-ephemeral' | 'branch';
  /** What the instruction checks or changes. Its `key` field holds the key, the prefix or the lock's name. */
  readonly target: 'key' | 'prefix' | 'range' | 'lock' | 'session' | 'none';
}

/**
 * Every kind of instruction. Code that classifies instructions reads this table, and code that needs their operands uses
 * an exhaustive switch, so that the compiler reports each place that a new instruction affects.
 */
export const OPS = {
  ASSERT: { tag: 0, version: FIRST_CLUSTER_VERSION, effect: 'check-value', target: 'key' },
  SET: { tag: 1, version: FIRST_CLUSTER_VERSION, effect: 'change', target: 'key' },
  ASSERT_REVISION: { tag: 2, version: COORDINATION_VERSION, effect: 'check-revision', target: 'key' },
  ASSERT_VERSION: { tag: 3, version: COORDINATION_VERSION, effect: 'check-revision', target: 'key' },
  ASSERT_LOCK: { tag: 4, version: COORDINATION_VERSION, effect: 'check-revision', target: 'lock' },
  ELSE: { tag: 5, version: COORDINATION_VERSION, effect: 'branch', target: 'none' },
  OWN: { tag: 6, version: COORDINATION_VERSION, effect: 'change-ephemeral', target: 'key' },
  LOCK: { tag: 7, version: COORDINATION_VERSION, effect: 'change', target: 'lock' },
  UNLOCK: { tag: 8, version: COORDINATION_VERSION, effect: 'change', target: 'lock' },
  DISOWN: { tag: 9, version: COORDINATION_VERSION, effect: 'change', target: 'session' },
  ASSERT_JSON: { tag: 10, version: JSON_VERSION, effect: 'check-value', target: 'key' },
  DELETE_PREFIX: { tag: 11, version: PREFIX_VERSION, effect: 'change', target: 'prefix' },
  ASSERT_RANGE: { tag: 12, version: RANGE_VERSION, effect: 'check-revision', target: 'range' },
} as const satisfies Record<string, OpTraits>;

export type Op = keyof typeof OPS;

interface HasOp {
  readonly op: Op;
}

/** The instruction types in `I` whose entries in `OPS` match `Traits`. */
type Matching<I, Traits> = I & {
  readonly op: { [O in Op]: (typeof OPS)[O] extends Traits ? O : never }[Op];
};

type ChangeEffect = 'change' | 'change-ephemeral';

/** Whether this release knows the instruction. Use it on input from other tabs, which may run a later release. */
export function isKnownOp(op: string): op is Op {
  return Object.hasOwn(OPS, op);
}

export function isCondition({ op }: HasOp): boolean {
  const { effect } = OPS[op];
  return effect === 'check-value' || effect === 'check-revision';
}

export function isChange<I extends HasOp>(
  instruction: I,
): instruction is Matching<I, { effect: ChangeEffect }> {
  const { effect } = OPS[instruction.op];
  return effect === 'change' || effect === 'change-ephemeral';
}

/** Whether the instruction changes keys, other than by ending their session. */
export function changesKeys<I extends HasOp>(
  instruction: I,
): instruction is Matching<I, { effect: ChangeEffect; target: 'key' | 'prefix' | 'range' }> {
  const { target } = OPS[instruction.op];
  return isChange(instruction) && (target === 'key' || target === 'prefix' || target === 'range');
}

/** Whether the instruction sets or deletes the key that it names, and no other. */
export function changesOneKey(instruction: HasOp): boolean {
  return OPS[instruction.op].target === 'key' && isChange(instruction);
}

export function isEphemeral<I extends HasOp>(
  instruction: I,
): instruction is Matching<I, { effect: 'change-ephemeral' }> {
  return OPS[instruction.op].effect === 'change-ephemeral';
}
