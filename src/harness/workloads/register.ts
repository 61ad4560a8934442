import { drawOne, nextFraction } from '../../core/common/random.ts';
import type { OperationValue, RegisterCall } from '../../instruments/check/history/history.ts';
import { checkOperations } from '../../instruments/check/linearizability.ts';
import { shrink } from '../../instruments/check/wrong-part.ts';
import { STRING, type Methods, type Operation, type Shape, type Workload } from './workload.ts';

const VALUE: Shape = {
  shape: 'a string or null',
  accepts: (value) => value === null || typeof value === 'string',
};

export const REGISTER_METHODS: Methods = {
  get: { parameters: { key: STRING }, example: ['x'], addsNothing: () => true, result: VALUE },
  put: {
    parameters: { key: STRING, value: VALUE },
    example: ['x', '1'],
    addsNothing: ([, value]) => value === null,
  },
  cas: {
    parameters: { key: STRING, expected: VALUE, value: VALUE },
    example: ['x', '1', '2'],
    result: { shape: 'true or false', accepts: (value) => typeof value === 'boolean' },
    isOptional: true,
  },
};

/** The checker's clock counts how often it is read, so that a verdict does not depend on the machine's speed. */
const CHECK_STEPS = 20_000;
const RECENT_OPERATIONS = 6;
const OUTCOMES = { ok: 'ok', failed: 'fail', unknown: 'info' } as const;

/** Keys with `get`, `put` and optionally `cas`, which must be linearizable. */
export const register: Workload = {
  isAvailable: false,

  generator({ random, prefix, methods }) {
    // Writes move on to new keys, so that no later write hides a lost one. With several for a key, they contend.
    const writesPerKey = drawOne(random, [1, 1, 3, 3, 3, Infinity]) ?? 1;
    const casShare = methods.includes('cas') ? (drawOne(random, [0, 0.2, 0.6]) ?? 0) : 0;
    let writes = 0;
    return (kind, history) => {
      const recent = drawOne(random, history.slice(-RECENT_OPERATIONS));
      const recentKey = recent?.args[0] ?? `${prefix}k0`;
      if (kind === 'read') return { f: 'get', args: [recentKey] };
      writes += 1;
      const value = `${prefix}${writes}`;
      // A swap expects a value that was seen recently, so that many succeed.
      if (nextFraction(random) < casShare) return { f: 'cas', args: [recentKey, valueAfter(recent), value] };
      const key = `${prefix}k${Math.floor((writes - 1) / writesPerKey)}`;
      return { f: 'put', args: [key, writesPerKey > 1 && nextFraction(random) < 0.03 ? null : value] };
    };
  },

  /** Reads each key at one member in turn. Every member reads the first key, and those that had several writes. */
  async readFinally(history, members, insist) {
    const writes = new Map<unknown, number>(history.length === 0 ? [['k0', 0]] : []);
    for (const { f, args } of history) writes.set(args[0], (writes.get(args[0]) ?? 0) + Number(f !== 'get'));
    const reads = [...writes].flatMap(([key, count], at) =>
      members
        .filter((_, place) => at === 0 || count > 1 || place === at % members.length)
        .map((member) => insist(member, { f: 'get', args: [key] })),
    );
    await Promise.all(reads);
    return null;
  },

  check(history, onWork) {
    let steps = 0;
    const now = (): number => {
      onWork?.();
      return (steps += 1);
    };
    const { verdict, keys } = checkOperations(history.map(toRegisterCall), { timeLimitMs: CHECK_STEPS, now });
    if (verdict === 'linearizable') return null;
    const property = 'linearizability';
    const wrong = keys.find((key) => key.verdict === 'not linearizable');
    if (wrong === undefined) return { property, text: 'The checker reached its limit.', isUndecided: true };
    const calls = (wrong.failure?.prefix ?? wrong.operations) as readonly RegisterCall[];
    const operations = shrink(calls, now).flatMap(({ id }) => history[id] ?? []);
    return {
      property,
      text: `No order of the operations on the key "${wrong.key}" explains their results.`,
      operations,
    };
  },
};

function valueAfter(operation: Operation | undefined): unknown {
  if (operation?.f !== 'get') return operation?.args.at(-1) ?? null;
  return operation.outcome === 'ok' ? operation.result : null;
}

function toRegisterCall(operation: Operation, id: number): RegisterCall {
  const { f, args, outcome, result } = operation;
  return {
    id,
    process: operation.member,
    f: f as RegisterCall['f'],
    key: args[0] as string,
    input: (f === 'cas' ? args.slice(1) : (args[1] ?? null)) as OperationValue,
    output: f === 'get' && outcome === 'ok' ? (result as string | null) : null,
    applied: f !== 'cas' || result !== false,
    revision: null,
    outcome: OUTCOMES[outcome],
    call: operation.call,
    return: operation.return,
    callTime: operation.callMs * 1e6,
    returnTime: (operation.returnMs ?? Infinity) * 1e6,
    line: id + 1,
    column: 1,
  };
}
