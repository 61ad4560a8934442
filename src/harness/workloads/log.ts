import { drawOne, nextFraction, nextInteger } from '../../core/common/random.ts';
import { checkOrigin } from './values.ts';
import {
  STRING,
  type Finding,
  type Insist,
  type Methods,
  type Operation,
  type Shape,
  type Workload,
} from './workload.ts';

type Entry = readonly [offset: number, value: string];

const OFFSET: Shape = { shape: 'an integer from 0 on', accepts: isOffset };

export const LOG_METHODS: Methods = {
  append: { parameters: { key: STRING, value: STRING }, example: ['x', 'a'], result: OFFSET },
  poll: {
    parameters: { key: STRING, from: OFFSET },
    example: ['x', 0],
    addsNothing: () => true,
    result: {
      shape: 'an array of [offset, value] pairs whose offsets ascend from `from`',
      accepts: (entries, [, from]) => Array.isArray(entries) && ascends(entries, from as number),
    },
  },
};

/** Clients move on to new keys after this many appends, so that polls stay short. */
const APPENDS_PER_KEY = 20;
const RECENT_OPERATIONS = 6;

/** Each key is a log. An offset has one value, a value has one offset, and polls skip nothing. */
export const log: Workload = {
  isAvailable: false,

  generator({ random, prefix }) {
    const keys = nextInteger(random, 1, 2);
    let appends = 0;
    return (kind, history) => {
      const key = `${prefix}k${Math.floor(appends / APPENDS_PER_KEY) + nextInteger(random, 1, keys)}`;
      if (kind === 'write') return { f: 'append', args: [key, `${prefix}${(appends += 1)}`] };
      const recent = drawOne(random, history.slice(-RECENT_OPERATIONS));
      const offset = recent && drawOne(random, entriesOf(recent))?.[0];
      if (offset === undefined || nextFraction(random) < 0.3) return { f: 'poll', args: [key, 0] };
      return { f: 'poll', args: [recent?.args[0], Math.max(0, offset + nextInteger(random, -1, 1))] };
    };
  },

  async readFinally(history, members, insist) {
    const keys = byKey(history.filter(({ f, outcome }) => f === 'append' && outcome === 'ok'));
    const lacks = members.map(async (member) => {
      let lack: Finding | null = null;
      for (const appends of keys) lack ??= await pollAll(member, appends, insist);
      return lack;
    });
    return (await Promise.all(lacks)).find((lack) => lack !== null) ?? null;
  },

  check(history) {
    let finding: Finding | null = null;
    for (const operations of byKey(history)) finding ??= checkKey(operations);
    return finding;
  },
};

function isOffset(value: unknown): value is number {
  return Number.isSafeInteger(value) && (value as number) >= 0;
}

function ascends(entries: readonly unknown[], from: number): boolean {
  let least = from;
  for (const entry of entries) {
    const [offset, value] = Array.isArray(entry) && entry.length === 2 ? (entry as unknown[]) : [];
    if (!isOffset(offset) || offset < least || typeof value !== 'string') return false;
    least = offset + 1;
  }
  return true;
}

function byKey(operations: readonly Operation[]): Operation[][] {
  const groups = new Map<unknown, Operation[]>(operations.map(({ args }) => [args[0], []]));
  for (const operation of operations) groups.get(operation.args[0])?.push(operation);
  return [...groups.values()];
}

/** The entries that an operation has revealed. */
function entriesOf({ f, args, outcome, result }: Operation): readonly Entry[] {
  if (outcome !== 'ok') return [];
  return f === 'poll' ? (result as Entry[]) : [[result as number, args[1] as string]];
}

/** Polls one key as a consumer would, until it has passed every acknowledged append. */
async function pollAll(
  member: string,
  appends: readonly Operation[],
  insist: Insist,
): Promise<Finding | null> {
  let from = 0;
  for (const append of appends.toSorted((a, b) => (a.result as number) - (b.result as number)))
    while (from <= (append.result as number)) {
      const poll = await insist(member, { f: 'poll', args: [append.args[0], from] });
      const last = entriesOf(poll).at(-1);
      if (last === undefined) {
        const text = `Polls at ${member} end before the acknowledged value ${JSON.stringify(append.args[1])}.`;
        return { property: 'lost write', text, operations: [append, poll] };
      }
      // If the poll has skipped or replaced the value, `check` reports that.
      from = last[0] + 1;
    }
  return null;
}

function checkKey(operations: readonly Operation[]): Finding | null {
  const appends = new Map(operations.filter(({ f }) => f === 'append').map((one) => [one.args[1], one]));
  const byOffset = new Map<number, { value: string; witness: Operation }>();
  const byValue = new Map<string, { offset: number; witness: Operation }>();
  for (const witness of operations)
    for (const [offset, value] of entriesOf(witness)) {
      const invented = checkOrigin(witness, value, appends.get(value));
      if (invented !== null) return invented;
      const held = byOffset.get(offset) ?? { value, witness };
      const placed = byValue.get(value) ?? { offset, witness };
      if (held.value !== value) {
        const text = `Offset ${offset} has both ${JSON.stringify(held.value)} and ${JSON.stringify(value)}.`;
        return { property: 'one value per offset', text, operations: [held.witness, witness] };
      }
      if (placed.offset !== offset) {
        const text = `The value ${JSON.stringify(value)} has both offset ${placed.offset} and offset ${offset}.`;
        return {
          property: 'one offset per value',
          text,
          operations: [...new Set([placed.witness, witness])],
        };
      }
      byOffset.set(offset, held);
      byValue.set(value, placed);
    }

  const offsets = [...byOffset.keys()].sort((a, b) => a - b);
  const previous = new Map(offsets.map((offset, at) => [offset, offsets[at - 1] ?? -1]));
  for (const poll of operations.filter(({ f }) => f === 'poll')) {
    let from = poll.args[1] as number;
    for (const [offset] of entriesOf(poll)) {
      const before = previous.get(offset) ?? -1;
      const skipped = before >= from ? byOffset.get(before) : undefined;
      if (skipped !== undefined) {
        const text = `A poll at ${poll.member} skipped ${JSON.stringify(skipped.value)} at offset ${before}.`;
        return { property: 'skipped value', text, operations: [skipped.witness, poll] };
      }
      from = offset + 1;
    }
  }
  return null;
}
