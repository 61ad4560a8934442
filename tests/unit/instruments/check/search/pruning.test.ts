import { describe, expect, it } from 'vitest';
import { checkOperations } from '../../../../../src/instruments/check/linearizability.ts';
import {
  acquire,
  append,
  atRevision,
  cas,
  entries,
  get,
  historyOf,
  put,
  rejected,
  release,
  timed,
  times,
  transact,
  unknown,
  type Call,
  type Step,
  type TimedCall,
} from '../../../../support/history-calls.ts';

/**
 * Each history here has millions of orders, and ends with a violation, so the search must rule them all out. It reads
 * the clock after a fixed number of steps, so a clock that counts its readings limits the work on any machine.
 */
function check(calls: readonly TimedCall[], readings: number, maxBytes = 1e8) {
  let time = 0;
  const options = { timeLimitMs: readings, explainLimitMs: 0, maxBytes, now: () => (time += 1) };
  return checkOperations(historyOf(calls), options);
}

const MANY = 40;
const STALE_READ = [put('x', 'old'), put('x', 'new'), get('x', 'old')];
const name = (at: number): string => `v${at};`;

/** The calls of `slow` are in progress during all steps of `during`. */
function spanning(slow: Call[], during: Step[]): TimedCall[] {
  return [...slow.map((call) => ({ ...call, from: -1, to: during.length })), ...timed(during)];
}

function followedBy(calls: TimedCall[], steps: Step[]): TimedCall[] {
  const end = Math.max(...calls.map(({ to }) => to)) + 1;
  return [...calls, ...timed(steps).map((call) => ({ ...call, from: end + call.from, to: end + call.to }))];
}

describe('the search of a register quickly rules out', () => {
  const reads = times(MANY, (at) => get('x', name(at)));
  const writes = times(MANY, (at) => put('x', name(at)));

  it.each<[string, TimedCall[]]>([
    ['concurrent reads', timed([times(MANY, () => get('x', null))])],
    ['concurrent rejected swaps', timed([times(MANY, (at) => rejected(cas('x', name(at), '1')))])],
    ['concurrent writes of one value', timed([times(MANY, () => put('x', '1')), get('x', '1')])],
    ['concurrent writes that are never read', timed([writes])],
    ['concurrent writes that are read in turn', spanning(writes.toReversed(), reads)],
    [
      'concurrent writes that are read in turn, after an append',
      followedBy(timed([append('x', 'a')]), [times(8, (at) => put('x', name(at))), get('x', name(0))]),
    ],
    [
      'unread writes that overlap many others',
      spanning(
        times(MANY, () => put('x', 'unread')),
        times(200, (at) => [put('x', name(at)), get('x', name(at))]).flat(),
      ),
    ],
    [
      'concurrent appends that are read once',
      timed([times(MANY, (at) => append('x', name(at))), get('x', times(MANY, name).reverse().join(''))]),
    ],
    [
      'unknown writes that are never read',
      timed([...writes.map(unknown), put('x', '1'), rejected(cas('x', '1', '2'))]),
    ],
    ['unknown writes that are read in turn', timed([...writes.map(unknown), ...reads.toReversed()])],
    [
      'unknown writes of values that are written again',
      timed([
        ...writes.map(unknown),
        ...times(MANY, () => put('x', '1')),
        ...writes.flatMap((write, at) => [write, get('x', name(at))]),
      ]),
    ],
    [
      'equal unknown writes',
      timed([
        ...times(MANY, () => unknown(put('x', '1'))),
        ...times(MANY / 2, () => [put('x', '2'), get('x', '1')]).flat(),
      ]),
    ],
    [
      'equal unknown swaps',
      timed([
        ...times(MANY, () => unknown(cas('x', '2', '1'))),
        ...times(MANY / 2, () => [put('x', '2'), get('x', '1')]).flat(),
      ]),
    ],
    [
      'equal unknown appends',
      timed([...times(MANY, () => unknown(append('x', 'a'))), get('x', 'a'.repeat(MANY / 2))]),
    ],
    [
      'a series of choices that lead to the same state',
      timed(times(MANY, () => [put('x', '1'), put('x', '2'), get('x', '1'), get('x', '2')])),
    ],
  ])('%s', (_, calls) => {
    expect(check(followedBy(calls, STALE_READ), 5).verdict).toBe('not linearizable');
  });

  it.each([
    ['was never written', [get('x', 'other')]],
    ['was written only later', [get('x', 'other'), put('x', 'other')]],
    ['a swap expects but was never written', [cas('x', 'other', '1')]],
  ])('a value that %s, however hard the rest is', (_, ending) => {
    expect(check(timed([[...writes, ...reads], ...ending]), 2).verdict).toBe('not linearizable');
    expect(check(timed([[...writes, ...reads], ...STALE_READ]), 2).verdict).toBe('unknown');
  });
});

describe('the search of a store quickly rules out', () => {
  const write = (key: string, value: string): Call => transact([], [{ put: key, value }]);
  const keys = times(MANY, (at) => `x${at}`);
  const all = entries('x', ...keys.map((key) => ({ key, value: '1' })));
  const ending = [
    ...STALE_READ,
    entries('x'),
    transact([
      { lock: 'job', token: 1 },
      { key: 'x', value: null },
    ]),
  ];
  const unknownWrites = keys.map((key) => unknown(put(key, '1')));

  it.each<[string, Step[]]>([
    ['concurrent reads', [times(MANY, () => get('x', null))]],
    ['concurrent range reads', [times(MANY, () => entries('x'))]],
    ['concurrent rejected swaps', [times(MANY, () => rejected(cas('x', '1', '2')))]],
    ['concurrent rejected transactions', [times(MANY, () => rejected(transact([{ key: 'x', value: '1' }])))]],
    [
      'concurrent rejected lock requests',
      [acquire('job', 1), times(MANY, () => rejected(acquire('job', null))), release('job', 1)],
    ],
    ['concurrent writes with revisions', [keys.map((key, at) => atRevision(MANY - at, write(key, '1')))]],
    ['concurrent shared holders', [times(MANY, (at) => acquire('job', MANY - at, { mode: 'shared' }))]],
    ['unknown writes of other keys', [...unknownWrites, ...times(MANY, () => put('x', '1'))]],
    [
      'unknown writes that a range read does not show',
      [...unknownWrites, entries('x'), put('x', '1'), entries('x', { key: 'x', value: '1' })],
    ],
    ['unknown writes that are read in turn', [...unknownWrites, ...keys.map((key) => get(key, '1')), all]],
    ...[put('x', '1'), append('x', ''), write('x', '1')].map((last): [string, Step[]] => [
      `unknown writes that are read before a later ${last.f} and its revision`,
      [
        ...unknownWrites,
        put('x', '1'),
        ...keys.map((key) => get(key, '1')),
        last,
        atRevision(
          9,
          entries('x', { key: 'x', value: '1', revision: 9 }, ...keys.map((key) => ({ key, value: '1' }))),
        ),
      ],
    ]),
    [
      'unknown writes that are read after two reads of one revision',
      [
        ...unknownWrites,
        atRevision(9, entries('x')),
        atRevision(9, entries('x')),
        ...keys.map((key) => get(key, '1')),
      ],
    ],
    [
      'unknown writes that change nothing',
      [put('x', '1'), ...times(MANY, () => unknown(cas('x', 'never', '1')))],
    ],
    [
      'writes of values that are never read',
      [times(5, (at) => put('x', name(at))), times(5, (at) => put('x', name(at)))],
    ],
    [
      'a series of choices that lead to the same state',
      times(MANY, () => [put('x', 'old'), put('x', 'new')]),
    ],
  ])('%s', (_, steps) => {
    expect(check(timed([...steps, ...ending]), 12).verdict).toBe('not linearizable');
  });

  describe.each([
    ['concurrent writes', [keys.map((key) => put(key, '1')), all, ...ending]],
    ['unknown writes', [...unknownWrites, all, ...ending]],
  ])('but %s of many keys', (_, steps) => {
    it('exceed a time limit', () => {
      expect(check(timed(steps), 3).keys).toMatchObject([{ verdict: 'unknown', limit: 'time' }]);
    });

    it('exceed a memory limit', () => {
      expect(check(timed(steps), 20, 50_000).keys).toMatchObject([{ verdict: 'unknown', limit: 'memory' }]);
    });
  });

  it('but long keys make its states count more towards the memory limit', () => {
    const verdictFor = (key: string): string => {
      const steps = times(150, (at) => [put(key, name(at)), entries('', { key, value: name(at) })]);
      return check(timed(steps.flat()), 20, 400_000).verdict;
    };
    expect([verdictFor('x'), verdictFor('x'.repeat(2000))]).toEqual(['linearizable', 'unknown']);
  });

  it('but its cache of dead ends also counts towards the memory limit', () => {
    const steps = [times(14, () => put('x', '1')), ...ending];
    expect(check(timed(steps), 1000, 10_000).keys).toMatchObject([{ verdict: 'unknown', limit: 'memory' }]);
  });
});
