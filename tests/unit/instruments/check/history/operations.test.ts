import { describe, expect, it } from 'vitest';
import {
  operationsOf,
  type HistoryEvent,
  type RegisterCall,
} from '../../../../../src/instruments/check/history/history.ts';
import { foreignOperation, MODELS, transition } from '../../../../../src/instruments/check/history/models.ts';
import { partsOf, titleOf } from '../../../../../src/instruments/check/history/parts.ts';
import { Recorder } from '../../../../../src/instruments/check/history/recorder.ts';
import {
  call,
  ending,
  eventsOf,
  get,
  operationsIn,
  put,
  transact,
  type Scripted,
} from '../../../../support/history-script.ts';

const cas = (from: string | null, to: string | null, response: Scripted = {}) =>
  call({ f: 'cas', value: [from, to] }, response);
const entries = (key: string, ...keys: string[]) =>
  call({ f: 'entries', key }, { value: keys.map((one) => ({ key: one, value: '' })) });
const acquire = (key: string) => call({ f: 'acquire', key }, { value: 1 });
const putsAll = (keys: string) => transact({ then: Array.from(keys, (key) => ({ put: key, value: '' })) });

describe('pairing events', () => {
  it('gives each operation its times, its place and its response', () => {
    const script = [
      ...transact({}, { revision: 4, applied: false }),
      ...ending('fail', put('1')),
      ...call({ f: 'get', value: 'ignored' }, { type: 'fail' }),
      ...call({ f: 'get' }, { type: 'info', value: 'ignored', revision: 5 }),
      ...acquire('job'),
      ...put('2'),
    ];
    expect(operationsIn(script)).toMatchObject([
      { line: 1, column: 1, callTime: 0, returnTime: 1e6, revision: 4, applied: false, output: null },
      { line: 3, outcome: 'fail', call: 2, return: 3, revision: null, applied: true },
      { line: 5, outcome: 'fail', input: null, output: null },
      { outcome: 'info', returnTime: Infinity, output: null, revision: null, applied: true },
      { output: 1 },
      { input: '2', output: null },
    ]);
    expect(operationsOf([])).toEqual({ ok: true, operations: [], convention: 'json', notation: 'strings' });
  });

  it('rejects a token in the response to an acquire that did not succeed', () => {
    expect(operationsOf(eventsOf(call({ f: 'acquire' }, { type: 'fail', value: 1 })))).toEqual({
      ok: false,
      line: 2,
      column: 1,
      reason: 'process p began a acquire with a different value',
    });
  });

  it('accepts negative times, and does not report a bug as an invalid history', () => {
    expect(operationsOf(eventsOf(put('1', { time: -5 }))).ok).toBe(true);
    expect(() => operationsOf([null as unknown as HistoryEvent])).toThrow(TypeError);
  });
});

it.each<[string, Scripted[], string | null, boolean, string | null]>([
  ['a read of the value', get('a'), 'a', true, 'a'],
  ['a read of another value', get('b'), 'a', false, 'a'],
  ['a read without a response', ending('info', get(null)), 'a', true, 'a'],
  ['a put', put('b'), 'a', true, 'b'],
  ['a put of null', put(null), 'a', true, null],
  ['an append', call({ f: 'append', value: 'b' }), 'a', true, 'ab'],
  ['an append to a missing key', call({ f: 'append', value: 'b' }), null, true, 'b'],
  ['a cas that applies', cas('a', 'b'), 'a', true, 'b'],
  ['a cas that wrongly applies', cas('c', 'b'), 'a', false, 'a'],
  ['a cas that is rejected', cas('c', 'b', { applied: false }), 'a', true, 'a'],
  ['a cas that is wrongly rejected', cas('a', 'b', { applied: false }), 'a', false, 'a'],
  ['a matching cas without a response', cas(null, 'b', { type: 'info' }), null, true, 'b'],
  ['another cas without a response', cas('c', 'b', { type: 'info' }), 'a', true, 'a'],
])('the register model judges %s', (_, script, value, allowed, next) => {
  expect(transition(value, operationsIn(script)[0] as RegisterCall)).toEqual({ allowed, next });
});

it('a model reports the first operation that it does not support', () => {
  const operations = operationsIn([
    ...get(null),
    ...put('1'),
    ...cas('1', '2'),
    ...call({ f: 'append', value: '' }),
    ...acquire('job'),
  ]);
  const foreign = Object.entries(MODELS).map(([name, model]) => [
    name,
    model.name,
    foreignOperation(model, operations),
  ]);
  expect(foreign).toEqual([
    ['kv', 'kv', null],
    ['register', 'register', operations[2]],
    ['cas-register', 'cas-register', operations[3]],
  ]);
});

it.each<[string, Scripted[], Record<string, number[]>]>([
  [
    'separate keys',
    [...put('1'), ...put('1', { key: 'y' }), ...get('1')],
    { 'key "x"': [0, 2], 'key "y"': [1] },
  ],
  [
    'a key and a lock of the same name',
    [...acquire('x'), ...put('1'), ...acquire('y')],
    { 'key "x"': [1], 'lock "x"': [0], 'lock "y"': [2] },
  ],
  [
    'a transaction’s conditions and both of its branches',
    [
      ...transact({
        if: [
          { lock: 'job', token: 1 },
          { key: 'c', value: null },
        ],
        then: [{ delete: 'b' }],
        else: [{ put: 'a', value: '' }],
      }),
      ...['a', 'b', 'c', 'd'].flatMap((key) => get(null, { key })),
      ...acquire('job'),
    ],
    { 'key "d"': [4], 'lock "job" with keys "a", "b", "c"': [0, 1, 2, 3, 5] },
  ],
  [
    'transactions that only test locks',
    [
      ...transact({
        if: [
          { lock: 'b', token: 1 },
          { lock: 'a', token: 1 },
        ],
      }),
      ...transact({ if: [{ lock: 'c', token: 1 }] }),
      ...acquire('a'),
    ],
    { 'locks "a", "b"': [0, 2], 'lock "c"': [1] },
  ],
  [
    'a chain of transactions',
    ['ab', 'cd', 'ef', 'db', 'fc', 'gh'].flatMap(putsAll),
    { 'keys "a", "b", "c" and 3 more': [0, 1, 2, 3, 4], 'keys "g", "h"': [5] },
  ],
  [
    'a range and the keys with its prefix',
    [
      ...put('', { key: 'a/1' }),
      ...put('', { key: 'ba/' }),
      ...entries('a/', 'a/2'),
      ...entries('a'),
      ...entries('c'),
    ],
    { 'key "ba/"': [1], 'keys "a/1", "a/2"': [0, 2, 3], 'no key': [4] },
  ],
  ['a range that returns a key outside it', [...entries('a', 'x'), ...put('')], { 'key "x"': [0, 1] }],
  ['an empty transaction', [...transact({}), ...put('')], { 'key "x"': [1], 'no key': [0] }],
])('a history is divided into parts: %s', (_, script, expected) => {
  const parts = partsOf(operationsIn(script));
  expect(parts.map((part) => [titleOf(part), part.operations.map(({ id }) => id)])).toEqual(
    Object.entries(expected),
  );
});

describe('a recorder', () => {
  const write = { f: 'put', key: 'x', value: '1' } as const;

  it('appends events with their position, and their time in whole nanoseconds', () => {
    const history: HistoryEvent[] = [];
    const recorder = new Recorder('c', history, () => 1.500_000_6);
    const positions = [
      recorder.record('invoke', write),
      recorder.record('ok', write, { value: null, revision: 3 }, 2),
    ];
    expect(positions).toEqual([0, 1]);
    expect(history).toEqual([
      { ...write, index: 0, time: 1_500_001, process: 'c', type: 'invoke' },
      { ...write, index: 1, time: 2_000_000, process: 'c', type: 'ok', value: null, revision: 3 },
    ]);
  });

  it('continues as a new process after each write of unknown outcome, but records such a read as failed', () => {
    const history: HistoryEvent[] = [];
    const recorder = new Recorder('c', history, () => 0);
    recorder.fail(write, 'failed');
    recorder.fail({ f: 'get', key: 'x', value: null }, 'unknown');
    recorder.fail({ f: 'entries', key: '', value: null }, 'unknown');
    for (let count = 0; count < 3; count += 1) expect(recorder.fail(write, 'unknown')).toBe(3 + count);
    expect(history.map(({ process, type }) => `${process} ${type}`)).toEqual([
      'c fail',
      'c fail',
      'c fail',
      'c info',
      'c.1 info',
      'c.2 info',
    ]);
  });
});
