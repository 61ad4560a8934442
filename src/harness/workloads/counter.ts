import { nextFraction, nextInteger } from '../../core/common/random.ts';
import type { Call, Methods, Operation, Shape, Workload } from './workload.ts';

/** Small deltas keep `isSubsetSum` cheap. Varied ones make it unlikely that unknown deltas explain a wrong total. */
const MAX_DELTA = 100;
const SHOWN_UNKNOWN = 8;

/** The limit keeps totals exact, even if a user has made calls before a run. */
const DELTA: Shape = {
  shape: 'an integer from -1000000 to 1000000',
  accepts: (delta) => Number.isInteger(delta) && Math.abs(delta as number) <= 1_000_000,
};

export const COUNTER_METHODS: Methods = {
  add: { parameters: { delta: DELTA }, example: [1] },
  read: {
    parameters: {},
    example: [],
    addsNothing: () => true,
    result: { shape: 'an integer', accepts: Number.isSafeInteger },
  },
};

const READ: Call = { f: 'read', args: [] };

/** In the end, all members agree on the sum of the acknowledged deltas and some of the unknown ones. */
export const counter: Workload = {
  isAvailable: true,
  isEventual: true,
  initialRead: { call: READ, mustAgree: true },

  generator({ random }) {
    return (kind) => {
      if (kind === 'read') return READ;
      const sign = nextFraction(random) < 0.3 ? -1 : 1;
      return { f: 'add', args: [sign * nextInteger(random, 1, MAX_DELTA)] };
    };
  },

  /** An unknown delta may take effect between two members' reads. They then disagree, and a later round decides. */
  async readFinally(history, members, insist) {
    const adds = history.filter(({ f }) => f === 'add');
    // A delta that is acknowledged during the reads may be missing from them, so it counts as unknown.
    const acknowledged = new Set(adds.filter(({ outcome }) => outcome === 'ok'));
    const reads = await Promise.all(members.map((member) => insist(member, READ)));
    const unknown = adds.filter((add) => add.outcome !== 'failed' && !acknowledged.has(add)).map(deltaOf);
    const initial = (history.find(({ isInitial }) => isInitial)?.result ?? 0) as number;
    const total = initial + sum([...acknowledged].map(deltaOf));
    const start = initial === 0 ? 'The' : `The counter began at ${initial}, and the`;
    const expected = `${start} acknowledged deltas make ${total}.${describeUnknown(total, unknown)}`;

    const [first] = reads as [Operation];
    const value = first.result as number;
    const other = reads.find(({ result }) => result !== value);
    if (other !== undefined) {
      const text = `${first.member} reads ${value}, but ${other.member} reads ${other.result as number}. ${expected}`;
      return { property: 'agreement', text, operations: [...adds, first, other] };
    }
    if (isSubsetSum(value - total, unknown)) return null;
    return {
      property: 'total',
      text: `Every node reads ${value}. ${expected}`,
      operations: [...adds, first],
    };
  },

  /** Before the end, a read may return anything. */
  check: () => null,
};

function deltaOf({ args }: Operation): number {
  return args[0] as number;
}

function sum(numbers: readonly number[]): number {
  return numbers.reduce((total, number) => total + number, 0);
}

function describeUnknown(total: number, deltas: readonly number[]): string {
  if (deltas.length === 0) return '';
  const least = total + sum(deltas.filter((delta) => delta < 0));
  const most = total + sum(deltas.filter((delta) => delta > 0));
  const list = deltas.slice(0, SHOWN_UNKNOWN).join(', ') + (deltas.length > SHOWN_UNKNOWN ? ', …' : '');
  return ` The unknown ones (${list}) allow certain totals from ${least} to ${most}.`;
}

/** Whether some of the deltas add up to `target`. The cost is their total size times the number of distinct sizes. */
function isSubsetSum(target: number, deltas: readonly number[]): boolean {
  // Start with all negative deltas. Leaving one out then adds its size, as taking a positive one does.
  const goal = target - sum(deltas.filter((delta) => delta < 0));
  const sizes = deltas.map(Math.abs);
  if (goal < 0 || goal > sum(sizes)) return false;
  const counts = new Map<number, number>();
  for (const size of sizes) counts.set(size, (counts.get(size) ?? 0) + 1);
  // For each sum, how many deltas of the current size are left after reaching it. Negative if it cannot be reached.
  const left = new Int32Array(goal + 1).fill(-1, 1);
  for (const [size, count] of counts)
    for (let at = 0; at <= goal; at += 1) {
      if ((left[at] ?? -1) >= 0) left[at] = count;
      else if (at >= size) left[at] = (left[at - size] ?? -1) - 1;
    }
  return (left[goal] ?? -1) >= 0;
}
