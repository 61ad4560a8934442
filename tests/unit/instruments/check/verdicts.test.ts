import { describe, expect, it } from 'vitest';
import { checkFile, type CheckedFile } from '../../../../src/instruments/check/check-file.ts';
import { earlyReadOf } from '../../../../src/instruments/check/early-read.ts';
import type { ValidHistory } from '../../../../src/instruments/check/history/history.ts';
import { checkOperations, type CheckOptions } from '../../../../src/instruments/check/linearizability.ts';
import { isLinearizableByBruteForce, linearizableHistory, mutated } from '../../../support/brute-force.ts';
import {
  call,
  checked,
  ending,
  get,
  operationsIn,
  put,
  transact,
  type Scripted,
} from '../../../support/history-script.ts';

const append = (value: string, more: Scripted = {}) => call({ f: 'append', value, ...more });
const STILL: CheckOptions = { timeLimitMs: 1000, now: () => 0 };

/** Overlapping appends and a read that none of their orders explains. The search must try every subset. */
function hopeless(count: number, key = 'x'): Scripted[] {
  const appends = Array.from({ length: count }, (_, at) =>
    append('a'.repeat(at + 1), { process: `${at}`, key }),
  );
  const read = get('a'.repeat((count * (count + 1)) / 2 + 1), { key });
  return [...appends.map(([begin]) => begin), ...appends.map(([, end]) => end), ...read];
}

/** A clock that does not start at 0, and jumps by `jumpMs` after it has been read `reads` times. */
function jumping(reads: number, jumpMs: number): () => number {
  let count = 0;
  return () => ((count += 1) > reads ? 5000 + jumpMs : 5000);
}

describe('a check', () => {
  it('blames the first return after which brute force finds no order', () => {
    let violations = 0;
    for (let seed = 1; seed <= 150; seed += 1) {
      const events = mutated(
        linearizableHistory({ seed, operations: 7, clients: 3, infoRate: 0.2 }),
        seed,
        2,
      );
      const first = events.findIndex(
        (_, at) => !isLinearizableByBruteForce(operationsIn(events.slice(0, at + 1))),
      );
      const { verdict, keys } = checked(events);
      expect(verdict).toBe(first === -1 ? 'linearizable' : 'not linearizable');
      if (first === -1) continue;
      violations += 1;
      const failures = keys.flatMap(({ failure }) => failure ?? []);
      expect(Math.min(...failures.map(({ error }) => error.return)), `seed ${seed}`).toBe(first);
      for (const { isFirst, prefix, error } of failures) {
        expect([isFirst, isLinearizableByBruteForce(prefix)]).toEqual([true, false]);
        expect(prefix.filter((one) => one.call > error.return)).toEqual([]);
      }
    }
    expect(violations).toBeGreaterThan(20);
  });

  it('orders neither failed operations nor reads without a response', () => {
    const { keys, operations } = checked([
      ...ending('fail', put('1')),
      ...ending('info', get(null)),
      ...ending('info', call({ f: 'entries' })),
      ...ending('info', put('2')),
      ...get('2'),
      ...get('3'),
    ]);
    expect(operations).toBe(6);
    expect(keys[0]?.failure?.prefix.map(({ id }) => id)).toEqual([3, 4, 5]);
  });

  it('calls a part by its key only if it has one key and no lock', () => {
    const { keys } = checked([
      ...transact({ then: [{ delete: 'a' }] }),
      ...transact({ then: [{ delete: 'b' }, { delete: 'c' }] }),
      ...transact({ if: [{ lock: 'job', token: 1 }], then: [{ delete: 'd' }] }, { applied: false }),
    ]);
    expect(keys.map(({ key }) => key)).toEqual(['a', 'keys "b", "c"', 'lock "job" with key "d"']);
  });

  it('is unknown if one key is, unless another key is not linearizable', () => {
    const verdictWith = (read: string | null) =>
      checked([...hopeless(12, 'y'), ...get(read)], { maxBytes: 3000 });
    expect(verdictWith(null)).toMatchObject({
      verdict: 'unknown',
      keys: [{ limit: 'memory' }, { verdict: 'linearizable' }],
    });
    expect(verdictWith('1').verdict).toBe('not linearizable');
  });

  it('ends when its time limit has passed, and not before', () => {
    const after = (jumpMs: number) =>
      checked(hopeless(10), { timeLimitMs: 100, now: jumping(1, jumpMs) }).verdict;
    expect([after(99), after(100)]).toEqual(['not linearizable', 'unknown']);
  });

  it('spends three quarters of the explanation’s limit on finding the first violation', () => {
    // The late failure of the put keeps the search from seeing that the history is valid up to the last read.
    const [begin, end] = ending('fail', put('0', { process: 'q' }));
    const puts = Array.from({ length: 1998 }, (_, at) => put(`${at}`)).flat();
    const script = [...puts, ...get(null)];
    const operations = operationsIn([begin, ...script, end]);
    let reads = 0;
    checkOperations(
      operations.filter(({ f }) => f === 'put'),
      { ...STILL, now: () => (reads += 1) * 0 },
    );
    const isFirst = (jumpMs: number, options: Partial<CheckOptions> = {}) =>
      checkOperations(operations, { timeLimitMs: 1e6, now: jumping(reads + 1, jumpMs), ...options }).keys[0]
        ?.failure?.isFirst;
    expect([isFirst(524), isFirst(526)]).toEqual([true, false]);
    expect([74, 76].map((ms) => isFirst(ms, { explainLimitMs: 100 }))).toEqual([true, false]);
    expect([74, 76].map((ms) => isFirst(ms, { timeLimitMs: 100 }))).toEqual([true, false]);
  });
});

describe('the check of a file', () => {
  const fileOf = (script: readonly Scripted[], more: Partial<ValidHistory> = {}): ValidHistory => ({
    ok: true,
    operations: operationsIn(script),
    convention: 'json',
    notation: 'strings',
    ...more,
  });
  const summary = (file: CheckedFile) => (file.ok ? { ...file, result: file.result.verdict } : file);
  const JEPSEN = { convention: 'jepsen', notation: 'edn' } as const;

  it.each<[Partial<ValidHistory>, string | null | undefined, string | undefined]>([
    [{}, undefined, undefined],
    [{}, null, undefined],
    [{}, '7', 'each register is initially 7, as --initial states'],
    [JEPSEN, null, 'each register is initially nil, as --initial states'],
    [JEPSEN, undefined, 'each register is initially nil, as in Jepsen'],
    [{ convention: 'porcupine' }, undefined, 'each register is initially "", as in Porcupine'],
  ])('in the format %j with the initial value %j says which one it used', (format, initial, chosen) => {
    const file = checkFile(fileOf(put('1'), format), STILL, initial);
    expect(summary(file)).toEqual({ ok: true, result: 'linearizable', chosen });
    expect(file.ok && file.result.operations).toBe(1);
  });

  it('mentions Knossos only for a read of nil in EDN', () => {
    const hintOf = (script: Scripted[], format: Partial<ValidHistory> = JEPSEN) => {
      const file = checkFile(fileOf([...put('1', { key: 'y' }), ...put('1'), ...script], format), STILL, '5');
      return file.ok && file.hint;
    };
    expect(hintOf(get(null))).toContain('Knossos');
    expect([hintOf(get('2')), hintOf(call({ f: 'cas', value: ['2', '3'] })), hintOf(get(null), {})]).toEqual(
      Array(3).fill(undefined),
    );
  });

  it('points to the read that makes the initial value ambiguous, and explains a later violation from 0', () => {
    const script = [...put('1', { key: 'y' }), ...get('0')];
    expect(checkFile(fileOf(script, JEPSEN), STILL)).toMatchObject({ ok: false, line: 3, column: 1 });
    expect(checkFile(fileOf([...script, ...get('2')], JEPSEN), STILL)).toMatchObject({
      chosen: 'each register is initially 0, because the history is not linearizable with nil',
    });
    expect(checkFile(fileOf([...get('1'), ...get('2')], JEPSEN), STILL)).toMatchObject({
      chosen: 'each register is initially nil, as in Jepsen',
    });
  });

  const inTwoOrders = (filed: Scripted[], sorted: Scripted[], options: Partial<CheckOptions> = {}) => {
    const reordered = {
      field: 'time',
      place: { line: 4, column: 2 },
      operations: operationsIn(sorted),
    } as const;
    return summary(checkFile(fileOf(filed, { reordered }), { ...STILL, ...options }));
  };

  it('is unknown if either order of its events is, and rejected if they disagree', () => {
    const unknown = { ok: true, result: 'unknown' };
    expect(inTwoOrders(hopeless(12), put('1'), { maxBytes: 3000 })).toEqual(unknown);
    expect(inTwoOrders(put('1'), hopeless(12), { maxBytes: 3000 })).toEqual(unknown);
    expect(inTwoOrders(put('1'), get('1'))).toMatchObject({ ok: false, line: 4, column: 2 });
  });

  it('has one time limit for all of its searches', () => {
    for (let reads = 1; reads <= 4; reads += 1) {
      const after = (jumpMs: number) =>
        inTwoOrders(put('1'), hopeless(10), { now: jumping(reads, jumpMs) }).ok;
      expect(after(999)).toBe(false);
      // Time that passes between two consecutive readings of the clock is not counted.
      if (reads % 2 === 1) expect(after(1000)).toBe(true);
    }
  });
});

describe('an early read', () => {
  const earlyIn = (script: readonly Scripted[]) => {
    const early = earlyReadOf(checked(script), operationsIn(script));
    return early && `${early.value}${early.mayBeDirty ? ', maybe dirty' : ''}`;
  };
  const [beginPut, endPut] = put('1', { process: 'q' });
  const [beginGet, endGet] = get('0');
  const range = (values: Record<string, string>) =>
    call(
      { f: 'entries', key: '' },
      { value: Object.entries(values).map(([key, value]) => ({ key, value })) },
    );
  const never = [{ key: 'z', value: '9' }];

  it.each<[string, Scripted[], string | null]>([
    ['a valid history', get(null), null],
    ['a read after a valid key', [...put('1', { key: 'y' }), ...get('0')], '0'],
    ['a read of the empty string', get(''), ''],
    ['a read after a put', [...put('1'), ...get('0')], null],
    ['a read during a put', [beginPut, beginGet, endPut, endGet], '0'],
    ['a read after a read that failed', [...ending('fail', get(null)), ...get('0')], '0'],
    ['a read after a valid read', [...get(null), ...get('0')], '0'],
    ['a read before a put of its value', [...get('0'), ...put('0')], '0'],
    ['a read of a failed put', [...ending('fail', put('0')), ...get('0')], '0, maybe dirty'],
    [
      'a read of a rejected cas',
      [...call({ f: 'cas', value: ['1', '0'] }, { applied: false }), ...get('0')],
      '0, maybe dirty',
    ],
    ['a read of a failed append', [...ending('fail', append('a')), ...get('0a')], '0a'],
    ['a read of one append twice', [...append('a'), ...get('0aa')], '0a'],
    ['a read of overlapping suffixes', [...append('b'), ...append('ab'), ...get('0bab')], '0'],
    ['a read of appends in the wrong order', [...append('a'), ...append('b'), ...get('ba')], null],
    ['a read that ends like an unknown put', [...ending('info', put('1')), ...get('01')], '01'],
    ['a cas that applies', call({ f: 'cas', value: ['0', '0'] }), '0'],
    [
      'a cas that is wrongly rejected',
      [...append('a'), ...call({ f: 'cas', value: ['a', '1'] }, { applied: false })],
      null,
    ],
    [
      'a transaction that is wrongly rejected',
      [...append('a'), ...transact({ if: [{ key: 'x', value: 'a' }] }, { applied: false })],
      null,
    ],
    ['a read of nothing after an append', [...append('a'), ...get(null)], null],
    [
      'a condition on a version',
      transact({
        if: [
          { key: 'x', version: 1 },
          { key: 'y', value: null },
        ],
      }),
      null,
    ],
    ['a read after a deletion', [...transact({ then: [{ delete: 'x' }] }), ...get('0')], null],
    [
      'a read after a branch that was not taken',
      [...transact({ if: never, then: [{ put: 'x', value: '0' }] }, { applied: false }), ...get('0')],
      '0',
    ],
    [
      'a read of a failed transaction',
      [...ending('fail', transact({ then: [{ put: 'x', value: '0' }] })), ...get('0')],
      '0, maybe dirty',
    ],
    [
      'a range with a dirty and a clean value',
      [...ending('fail', put('1')), ...range({ x: '1', y: '0' })],
      '0',
    ],
    ['a second holder of a lock', [1, 2].flatMap((value) => call({ f: 'acquire' }, { value })), null],
  ])('is recognized correctly in %s', (_, script, expected) => {
    expect(earlyIn(script)).toBe(expected);
  });
});
