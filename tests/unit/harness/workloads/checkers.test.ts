import { describe, expect, test } from 'vitest';
import { nextInteger, type Random } from '../../../../src/core/common/random.ts';
import type { TransactionStep } from '../../../../src/harness/module/module.ts';
import { WORKLOADS } from '../../../../src/harness/workloads/all.ts';
import type { Operation } from '../../../../src/harness/workloads/workload.ts';
import {
  compareWithOracle,
  damaged,
  drawHistory,
  MEMBERS,
  operationAt,
  pick,
  possibleEffects,
  readFinally,
  sequence,
} from './histories.ts';

const { ids, set, counter, log, transactions } = WORKLOADS;
const isOk = ({ outcome }: Operation): boolean => outcome === 'ok';

describe('ids', () => {
  test('the checker agrees with a comparison of all pairs', () =>
    compareWithOracle(300, ['uniqueness'], (random) => {
      const history = drawHistory(random, 5, () => ({ f: 'generate', args: [] }));
      for (const operation of history) operation.result = pick<unknown>(random, 0, 1, '1', '', 'a');
      const done = history.filter(isOk);
      const isGood = done.every((a) => done.every((b) => a === b || a.result !== b.result));
      return { history, isGood, finding: ids.check(history) };
    }));
});

describe('set', () => {
  test('the checker agrees with a search for the adds that took effect', () =>
    compareWithOracle(
      2000,
      ['lost write', 'invented value', 'failed write', 'uniqueness'],
      async (random) => {
        const history = drawHistory(random, 6, (at) =>
          pick(random, { f: 'add', args: [`${at}`] }, { f: 'read', args: [] }),
        );
        const adds = history.filter(({ f }) => f === 'add');
        const drawRead = (): unknown[] => {
          const kept = adds.filter(
            (add) => isOk(add) || (add.outcome === 'unknown' && pick(random, true, false)),
          );
          return damaged(
            random,
            kept.map(({ args }) => args[0]),
            `${nextInteger(random, 0, 5)}`,
          );
        };
        for (const operation of history) operation.result = drawRead();
        const finding = (await readFinally(set, history, drawRead)) ?? set.check(history);

        const reads = history.filter((one) => one.f === 'read' && isOk(one));
        const explains = (effects: Operation[]): boolean =>
          reads.every((read) => {
            const elements = read.result as unknown[];
            const sources = effects.filter(
              ({ args, call }) => elements.includes(args[0]) && call < read.return,
            );
            return sources.length === elements.length;
          });
        const isComplete = ({ result }: Operation): boolean =>
          adds.filter(isOk).every(({ args }) => (result as unknown[]).includes(args[0]));
        const isGood = possibleEffects(adds).some(explains) && reads.slice(-MEMBERS.length).every(isComplete);
        return { history, isGood, finding };
      },
    ));
});

describe('counter', () => {
  test('the checker agrees with a search for the deltas that took effect', () =>
    compareWithOracle(2000, ['agreement', 'total'], async (random) => {
      const history = Array.from({ length: nextInteger(random, 0, 9) }, (_, at) => {
        const call = { f: 'add', args: [pick(random, -7, -3, 2, 3, 3, 3, 10)] };
        return operationAt(at, call, null, pick(random, 'ok', 'unknown', 'unknown', 'failed'));
      });
      const totals = possibleEffects(history).map((adds) =>
        adds.reduce((sum, { args }) => sum + (args[0] as number), 0),
      );
      const value = pick(random, ...totals) + pick(random, 0, 0, 1, -3, 3, 7);
      const last = value + pick(random, 0, 0, 0, 3);
      const finding = await readFinally(counter, history, (member) => (member === 'C' ? last : value));
      return { history, finding, isGood: last === value && totals.includes(value) };
    }));

  test('a delta that is acknowledged during the final reads may be missing from them', async () => {
    const add = operationAt(0, { f: 'add', args: [5] }, null, 'unknown');
    const finding = await readFinally(counter, [add], () => {
      add.outcome = 'ok';
      return 0;
    });
    expect(finding).toBeNull();
  });

  test('a finding gives the possible range', async () => {
    const history = sequence(['add', [10]], ['add', [-3], null, 'unknown'], ['add', [4], null, 'unknown']);
    expect((await readFinally(counter, history, () => 12))?.text).toBe(
      'Every node reads 12. The acknowledged deltas make 10. The unknown ones (-3, 4) allow certain totals from 7 to 14.',
    );
  });

  test('20,000 unknown deltas need no search of their subsets', async () => {
    const history = Array.from({ length: 20_000 }, (_, at) =>
      operationAt(at, { f: 'add', args: [2 + (at % 5) * 2] }, null, 'unknown'),
    );
    expect(await readFinally(counter, history, () => 60_000)).toBeNull();
    expect(await readFinally(counter, history, () => 60_001)).toMatchObject({ property: 'total' });
  });
});

describe('log', () => {
  type Entry = [offset: number, value: unknown];
  const OFFSETS = [0, 1, 2, 3];

  /** Every way to give each append an offset of its own. */
  function layouts([first, ...rest]: readonly Operation[]): Map<number, Operation>[] {
    if (first === undefined) return [new Map<number, Operation>()];
    return layouts(rest).flatMap((layout) =>
      OFFSETS.filter((offset) => !layout.has(offset)).map((offset) => new Map(layout).set(offset, first)),
    );
  }

  function entriesFrom(layout: Map<number, Operation>, from: unknown): Entry[] {
    return OFFSETS.filter((offset) => offset >= (from as number) && layout.has(offset)).map((offset) => [
      offset,
      layout.get(offset)?.args[1],
    ]);
  }

  function explains(layout: Map<number, Operation>, operation: Operation): boolean {
    if (operation.f === 'append') return layout.get(operation.result as number) === operation;
    const entries = operation.result as Entry[];
    return (
      String(entries) === String(entriesFrom(layout, operation.args[1]).slice(0, entries.length)) &&
      entries.every(([offset]) => (layout.get(offset)?.call ?? Infinity) < operation.return)
    );
  }

  const PROPERTIES = [
    'invented value',
    'failed write',
    'one value per offset',
    'one offset per value',
    'skipped value',
    'lost write',
  ];

  test('the checker agrees with a search for the log', () =>
    compareWithOracle(2000, PROPERTIES, async (random) => {
      const history = drawHistory(random, 6, (at) =>
        at % 2 === 0
          ? { f: 'append', args: ['k', `v${at}`] }
          : { f: 'poll', args: ['k', pick(random, 0, 0, 1, 2)] },
      );
      const appends = history.filter(({ f }) => f === 'append');
      const drawLayout = (): Map<number, Operation> => pick(random, ...layouts(appends));
      const real = drawLayout();
      const view = (): Map<number, Operation> => {
        const layout = nextInteger(random, 0, 20) === 0 ? drawLayout() : real;
        return new Map(
          [...layout].filter(([, { outcome }]) =>
            outcome === 'failed' ? nextInteger(random, 0, 20) === 0 : nextInteger(random, 0, 20) > 0,
          ),
        );
      };
      const poll = (from: unknown): Entry[] => entriesFrom(view(), from).slice(0, nextInteger(random, 1, 3));
      for (const operation of history)
        operation.result =
          operation.f === 'poll'
            ? poll(operation.args[1])
            : [...real].find(([, one]) => one === operation)?.[0];
      const before = history.length;
      const finding = (await readFinally(log, history, (_, { args }) => poll(args[1]))) ?? log.check(history);

      const hasAll = (member: string): boolean => {
        const polled = history
          .slice(before)
          .flatMap((one) => (one.member === member ? (one.result as Entry[]) : []));
        return appends.filter(isOk).every(({ args }) => polled.some(([, value]) => value === args[1]));
      };
      const isLog = possibleEffects(appends)
        .flatMap(layouts)
        .some((layout) => history.filter(isOk).every((one) => explains(layout, one)));
      return { history, finding, isGood: isLog && MEMBERS.every(hasAll) };
    }));

  test('each key has its own offsets and values', () => {
    const history = sequence(['append', ['x', 'a'], 0], ['append', ['y', 'b'], 0]);
    expect(log.check(history)).toBeNull();
    expect(log.check([...history, operationAt(2, { f: 'poll', args: ['y', 1] }, [[1, 'a']])])?.text).toBe(
      'A returned "a", which no call had put there.',
    );
  });
});

describe('transactions', () => {
  type Lists = Readonly<Record<string, readonly string[]>>;

  function run(before: Lists, { args }: Operation): { lists: Lists; results: (readonly string[] | null)[] } {
    const lists = { ...before };
    const results = (args[0] as TransactionStep[]).map((step) => {
      const list = lists[step[1]] ?? [];
      if (step[0] === 'read') return list;
      lists[step[1]] = [...list, step[2]];
      return null;
    });
    return { lists, results };
  }

  function hasOrder(lists: Lists, left: readonly Operation[]): boolean {
    const canBeNext = (next: Operation): boolean => {
      if (left.some((other) => other.return < next.call)) return false;
      const after = run(lists, next);
      if (isOk(next) && JSON.stringify(after.results) !== JSON.stringify(next.result)) return false;
      return hasOrder(
        after.lists,
        left.filter((other) => other !== next),
      );
    };
    return left.length === 0 || left.some(canBeNext);
  }

  /** Runs the transactions roughly in order. Some read an old snapshot, and some reads are damaged. */
  function drawTransactions(random: Random): Operation[] {
    let values = 0;
    const drawStep = (): TransactionStep => {
      const key = pick(random, 'x', 'y');
      return pick(random, true, false) ? ['read', key] : ['append', key, `${(values += 1)}`];
    };
    const history = drawHistory(random, 6, () => ({
      f: 'transact',
      args: [Array.from({ length: nextInteger(random, 1, 3) }, drawStep)],
    }));
    const snapshots: Lists[] = [{}];
    const order = history.map((operation) => ({ operation, at: operation.call + nextInteger(random, 0, 4) }));
    for (const { operation } of order.sort((a, b) => a.at - b.at)) {
      const { results } = run(snapshots.at(pick(random, -1, -1, -1, -2)) ?? {}, operation);
      operation.result = results.map(
        (list) => list && damaged(random, list, `${nextInteger(random, 0, values)}`),
      );
      if (isOk(operation) || pick(random, true, false))
        snapshots.push(run(snapshots.at(-1) ?? {}, operation).lists);
    }
    return history;
  }

  const PROPERTIES = [
    'strict serializability',
    'invented value',
    'failed write',
    'uniqueness',
    'own writes',
    'atomicity',
    'one order',
  ];

  test('the checker agrees with a search of all serial orders', () =>
    compareWithOracle(5000, PROPERTIES, (random) => {
      const history = drawTransactions(random);
      const isGood = possibleEffects(history).some((effects) => hasOrder({}, effects));
      return { history, isGood, finding: transactions.check(history) };
    }));

  test('a finding explains each step of the cycle', () => {
    const skew = sequence(
      [
        'transact',
        [
          [
            ['read', 'x'],
            ['append', 'y', '1'],
          ],
        ],
        [[], null],
      ],
      [
        'transact',
        [
          [
            ['read', 'y'],
            ['append', 'x', '2'],
          ],
        ],
        [[], null],
      ],
    ).map((operation) => ({ ...operation, return: operation.return + 10 }));
    const text = transactions.check(skew)?.text;
    expect(text).toContain(`T1 must precede T2, because T1 read "x" without T2's "2".`);
    expect(text).toContain(`T2 must precede T1, because T2 read "y" without T1's "1".`);
  });

  test('a lost append in a long history is shown with only the read that lacks it', async () => {
    const history = Array.from({ length: 20_000 }, (_, at) =>
      operationAt(at, { f: 'transact', args: [[['read', 'x']]] }, [[]]),
    );
    const append = operationAt(-1, { f: 'transact', args: [[['append', 'z', '1']]] }, [null]);
    history.unshift(append);
    expect(transactions.check(history)).toBeNull();
    await readFinally(transactions, history, () => [[]]);
    const finding = transactions.check(history);
    expect(finding?.operations).toEqual([append, expect.objectContaining({ args: [[['read', 'z']]] })]);
    expect(finding?.text).toContain('T1 must precede T2, because T2 began after T1 had ended.');
  });
});
