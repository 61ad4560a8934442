import { nextFraction, nextInteger } from '../../core/common/random.ts';
import type { TransactionStep } from '../module/module.ts';
import { Precedence, type Reason, type Vertex } from './precedence.ts';
import { checkOrigin, checkRepeats } from './values.ts';
import {
  isStrings,
  type Finding,
  type Methods,
  type Operation,
  type Shape,
  type Workload,
} from './workload.ts';

const STEPS: Shape = {
  shape: 'an array of ["read", key] and ["append", key, value] steps, all strings',
  accepts: (steps) => Array.isArray(steps) && [...(steps as unknown[])].every(isStep),
};

export const TRANSACTIONS_METHODS: Methods = {
  transact: {
    parameters: { steps: STEPS },
    example: [
      [
        ['append', 'x', 'a'],
        ['read', 'x'],
      ],
    ],
    addsNothing: ([steps]) => (steps as TransactionStep[]).every(([kind]) => kind === 'read'),
    result: {
      shape: 'an array with a list of strings for each read, and null for each append',
      accepts: (results, [steps]) => Array.isArray(results) && fits(results, steps as TransactionStep[]),
    },
  },
};

/** Clients move on to new keys after this many appends, so that lists stay short. */
const APPENDS_PER_KEY = 12;
const MAX_STEPS = 4;

/** Transactions over lists, which must be strictly serializable. The method is Elle's (Kingsbury and Alvaro 2020). */
export const transactions: Workload = {
  isAvailable: false,

  generator({ random, prefix }) {
    const keys = nextInteger(random, 2, 4);
    let appends = 0;
    const step = (isAppend: boolean): TransactionStep => {
      const key = `${prefix}k${Math.floor(appends / APPENDS_PER_KEY) + nextInteger(random, 1, keys)}`;
      return isAppend ? ['append', key, `${prefix}${(appends += 1)}`] : ['read', key];
    };
    return (kind) => {
      const length = nextInteger(random, 1, MAX_STEPS);
      const certain = nextInteger(random, 0, length - 1);
      const steps = Array.from({ length }, (_, at) =>
        step(kind === 'write' && (at === certain || nextFraction(random) < 0.4)),
      );
      return { f: 'transact', args: [steps] };
    };
  },

  /** Reads every key, and at every member. An acknowledged append that these reads lack makes a cycle. */
  async readFinally(history, members, insist) {
    const keys = [...new Set(history.flatMap(stepsOf).map(([, key]) => key))];
    const reads = Array.from({ length: Math.max(keys.length, members.length) }, (_, at) =>
      insist(members[at % members.length] ?? '', {
        f: 'transact',
        args: [[['read', keys[at % keys.length] ?? 'k0']]],
      }),
    );
    await Promise.all(reads);
    return null;
  },

  check(history) {
    const lists = new Map<string, List>();
    let finding: Finding | null = null;
    for (const operation of history) finding ??= collect(operation, lists);
    for (const list of lists.values()) for (const read of list.reads) finding ??= checkRead(read, list);
    if (finding !== null) return finding;

    // An unknown transaction has committed if a read shows it. Otherwise it may as well never commit.
    const committed = new Set(history.filter(({ outcome }) => outcome === 'ok'));
    for (const list of lists.values()) for (const { operation } of orderOf(list)) committed.add(operation);
    const graph = new Precedence();
    const vertices = new Map([...committed].map((operation) => [operation, graph.add(operation)]));
    for (const list of lists.values()) addDependencies(list, vertices, graph.add(null));
    return graph.check();
  },
};

/** What one transaction did to one key. */
interface Append {
  readonly operation: Operation;
  /** All that the transaction appended to the key. */
  readonly values: string[];
}

interface Read {
  readonly operation: Operation;
  /** What other transactions had appended. */
  readonly values: readonly string[];
}

/** What a history says about one key. */
interface List {
  readonly name: string;
  readonly appends: Map<string, Append>;
  readonly reads: Read[];
  /** Every other read must be a prefix of this one, which therefore gives the order of the appends. */
  longest?: Read;
}

function isStep(step: unknown): boolean {
  return (
    isStrings(step) && (step[0] === 'read' ? step.length === 2 : step[0] === 'append' && step.length === 3)
  );
}

function fits(results: readonly unknown[], steps: readonly TransactionStep[]): boolean {
  if (results.length !== steps.length) return false;
  return steps.every(([kind], at) =>
    kind === 'read' ? isStrings(results[at]) : (results[at] ?? null) === null,
  );
}

function stepsOf({ args }: Operation): readonly TransactionStep[] {
  return args[0] as TransactionStep[];
}

/** Adds a transaction's steps to the lists. Each read must end with the transaction's own appends so far. */
function collect(operation: Operation, lists: Map<string, List>): Finding | null {
  const ownAppends = new Map<string, Append>();
  for (const [at, step] of stepsOf(operation).entries()) {
    const key = step[1];
    const list: List = lists.get(key) ?? { name: JSON.stringify(key), appends: new Map(), reads: [] };
    lists.set(key, list);
    const own = ownAppends.get(key) ?? { operation, values: [] };
    ownAppends.set(key, own);
    if (step[0] === 'append') {
      own.values.push(step[2]);
      list.appends.set(step[2], own);
    } else if (operation.outcome === 'ok') {
      const all = (operation.result as string[][])[at] ?? [];
      const repeated = checkRepeats(operation, all);
      if (repeated !== null) return repeated;
      const read = { operation, values: all.slice(0, all.length - own.values.length) };
      if (!own.values.every((value, index) => all[read.values.length + index] === value)) {
        const text = `A transaction's read of ${list.name} does not end with its own appends, ${JSON.stringify(own.values)}.`;
        return { property: 'own writes', text, operations: [operation] };
      }
      list.reads.push(read);
      if (read.values.length > (list.longest?.values.length ?? 0)) list.longest = read;
    }
  }
  return null;
}

/** A read must be a prefix of the longest one, and consist of other transactions' appends, whole and in order. */
function checkRead({ operation, values }: Read, { name, appends, longest }: List): Finding | null {
  for (let at = 0; at < values.length;) {
    const value = values[at] ?? '';
    const append = appends.get(value);
    const invented = checkOrigin(operation, value, append?.operation);
    if (append === undefined || invented !== null) return invented;
    if (append.operation === operation) {
      const text = `A transaction read ${JSON.stringify(value)} in ${name} before its own step had appended it.`;
      return { property: 'own writes', text, operations: [operation] };
    }
    if (!append.values.every((own, index) => values[at + index] === own)) {
      const text = `One transaction appended ${JSON.stringify(append.values)} to ${name}, but a read does not show them together and in order.`;
      return { property: 'atomicity', text, operations: [append.operation, operation] };
    }
    at += append.values.length;
  }
  const fork = values.findIndex((value, at) => value !== longest?.values[at]);
  if (longest === undefined || fork === -1) return null;
  const both = `${JSON.stringify(values[fork])} and ${JSON.stringify(longest.values[fork])}`;
  const text = `Two reads of ${name} disagree: they have ${both} at index ${fork}.`;
  return { property: 'one order', text, operations: [...new Set([operation, longest.operation])] };
}

/** The append of each value that a read shows. */
function orderOf({ longest, appends }: List): Append[] {
  return (longest?.values ?? []).flatMap((value) => appends.get(value) ?? []);
}

function addDependencies(list: List, vertices: ReadonlyMap<Operation, Vertex>, junction: Vertex): void {
  const { name, appends, reads } = list;
  /** Null stands for the junction. A transaction that has not committed has no vertex. */
  const link = (earlier: Operation | null, later: Operation | null, reason: Reason | null): void => {
    const [from, to] = [earlier, later].map((one) => (one === null ? junction : vertices.get(one)));
    if (to !== undefined && from !== to) from?.edges.push({ to, reason });
  };
  const shown = ({ values }: Append): string => JSON.stringify(values[0]);
  const missed =
    (append: Append): Reason =>
    (reader, writer) =>
      `${reader} read ${name} without ${writer}'s ${shown(append)}`;

  const order = orderOf(list);
  for (const [at, append] of order.entries()) {
    const before = order[at - 1];
    if (before !== undefined)
      link(
        before.operation,
        append.operation,
        () => `a read of ${name} has ${shown(before)} before ${shown(append)}`,
      );
  }
  const lastReaders = new Set<Operation>();
  for (const { operation, values } of reads) {
    const last = order[values.length - 1];
    const next = order[values.length];
    if (last !== undefined)
      link(
        last.operation,
        operation,
        (writer, reader) => `${reader} read ${writer}'s ${shown(last)} in ${name}`,
      );
    if (next === undefined) lastReaders.add(operation);
    else link(operation, next.operation, missed(next));
  }

  // The appends that no read shows follow all reads. An edge for each pair would be quadratic, so they share a hub.
  const seen = new Set(order);
  const unseen = [...new Set(appends.values())].filter((append) => !seen.has(append));
  // Through the junction, a transaction that is on both sides would precede itself. So it serves as the hub.
  const first = unseen.find(({ operation }) => lastReaders.has(operation)) ?? null;
  const hub = first?.operation ?? null;
  for (const reader of lastReaders) link(reader, hub, first && missed(first));
  for (const append of unseen) link(hub, append.operation, missed(append));
}
