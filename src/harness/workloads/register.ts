import { drawOne, nextFraction, nextInteger } from '../../core/common/random.ts';
import type { OperationValue, RegisterCall } from '../../instruments/check/history/history.ts';
import { checkOperations } from '../../instruments/check/linearizability.ts';
import { shrink } from '../../instruments/check/wrong-part.ts';
import type { Methods, Operation, Workload } from './workload.ts';

export const REGISTER_METHODS: Methods = {
  get: {
    parameters: ['key'],
    result: { shape: 'a string or null', accepts: (value) => value === null || typeof value === 'string' },
  },
  put: { parameters: ['key', 'value'] },
  cas: {
    parameters: ['key', 'expected', 'value'],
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
    // With a new key for each write, no later write can hide a lost one. With few keys, writes contend.
    const keys = drawOne(random, [Infinity, Infinity, Infinity, 1, 2]) ?? 1;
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
      const key = `${prefix}k${keys === Infinity ? writes : nextInteger(random, 1, keys)}`;
      return { f: 'put', args: [key, keys < Infinity && nextFraction(random) < 0.03 ? null : value] };
    };
  },

  /** Reads every key, and at every member. */
  async readFinally(history, members, insist) {
    const keys = [...new Set(history.map(({ args }) => args[0]))];
    const reads = Array.from({ length: Math.max(keys.length, members.length) }, (_, at) =>
      insist(members[at % members.length] ?? '', { f: 'get', args: [keys[at % keys.length] ?? 'k0'] }),
    );
    await Promise.all(reads);
    return null;
  },

  check(history) {
    let steps = 0;
    const now = (): number => (steps += 1);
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
