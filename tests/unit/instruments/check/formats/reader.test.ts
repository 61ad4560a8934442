import { describe, expect, it } from 'vitest';
import {
  formatInitial,
  parseInitial,
  withInitialValue,
} from '../../../../../src/instruments/check/formats/initial-value.ts';
import { HistoryReader, parseHistory } from '../../../../../src/instruments/check/formats/read-history.ts';
import type { ValidHistory } from '../../../../../src/instruments/check/history/history.ts';
import {
  atRevision,
  get,
  historyOf,
  rejected,
  timed,
  transact,
  unknown,
} from '../../../../support/history-calls.ts';

function read(text: string): ValidHistory {
  const parsed = parseHistory(text);
  return parsed.ok ? parsed : expect.fail(parsed.reason);
}

function problemOf(text: string): string {
  const parsed = parseHistory(text);
  return parsed.ok ? 'none' : `${parsed.line}:${parsed.column}: ${parsed.reason}`;
}

const edn = (type: string, f: string, rest = '', process = '0'): string =>
  `{:process ${process} :type :${type} :f :${f} ${rest}}`;
const json = (process: number, fields: object = {}): string =>
  JSON.stringify({ time: 0, process, type: 'invoke', f: 'get', key: 'x', ...fields });
const [ONE = '', TWO = ''] = ['1', '2'].map((process) => edn('invoke', 'read', '', process));

describe('the reader', () => {
  it.each([
    ['JSON Lines', `\n  \r\n${json(1)}\r\n\t\n${json(2)}`, 'json', ['3:1', '5:1']],
    ['a JSON array', ` [ \n ${json(1, { a: '\\"}];' })},\r\r  ${json(2)}]`, 'json', ['2:2', '4:3']],
    [
      'spread JSON',
      `${json(1).replace('{', '{ \r\n')}${json(2).replace('{', '\n{\n')}`,
      'json',
      ['1:1', '3:1'],
    ],
    ['EDN maps', `, ${ONE.replace('{', '{ ,')}\r\n\n ${TWO}`, 'jepsen', ['1:3', '3:2']],
    ['an EDN vector', `[ ${ONE.replace('{', '{\n')}\r ${TWO}\n]`, 'jepsen', ['1:3', '3:2']],
    ['an EDN list', `(${ONE}\r \n${TWO})`, 'jepsen', ['1:2', '3:1']],
    ['a vector of records', `[#op${ONE}\n#op ${TWO}]`, 'jepsen', ['1:2', '2:1']],
    ['a vector that starts with a comment', `[;{"\n${ONE}\n${TWO}] ; end`, 'jepsen', ['2:1', '3:1']],
    [
      'comments inside maps',
      `${ONE.replace(' :f', '; } "\r\n:f')}\n${TWO.replace(' :f', ';;\n:f')}`,
      'jepsen',
      ['1:1', '3:1'],
    ],
    [
      'brackets in strings and characters',
      `${ONE.replace('}', ':a "\\"};\\\\" :b \\} :c \\;}')}\n${TWO}`,
      'jepsen',
      ['1:1', '2:1'],
    ],
    ['discarded forms', `#_ #op [1]\n${ONE}\n#_(2)\n${TWO}`, 'jepsen', ['2:1', '4:1']],
  ])('finds the events of %s, wherever the chunks end', (_, text, convention, places) => {
    const whole = read(text);
    expect(whole.convention).toBe(convention);
    expect(whole.operations.map(({ line, column }) => `${line}:${column}`)).toEqual(places);
    for (let size = 1; size < text.length; size += 1) {
      const reader = new HistoryReader();
      for (let at = 0; at < text.length; at += size) reader.add(text.slice(at, at + size));
      expect(reader.finish(), `chunks of ${size}`).toEqual(whole);
    }
  });

  it.each(['', ' \n', '[]', '[ ]', '()', '; nothing'])('reads %j as an empty history', (text) => {
    expect(read(text).operations).toEqual([]);
  });

  it('stops at the first error, and reports whether any event was valid', () => {
    const reader = new HistoryReader();
    expect([reader.add(' '), reader.hasEvents]).toEqual([true, false]);
    expect([reader.add(`${json(1)}\n`), reader.hasEvents]).toEqual([true, true]);
    expect(reader.add('[]\n')).toBe(false);
    expect(reader.add('nonsense\n')).toBe(false);
    expect(reader.finish()).toEqual({ ok: false, line: 2, column: 1, reason: 'expected a JSON object' });
  });

  it.each([
    ['{', '1:2: it is not JSON'],
    ['x', '1:1: it is not JSON'],
    ['x:', '1:1: it is not JSON'],
    [`${json(1)} ${json(2)}`, 'it is not JSON'],
    [`[${json(1)}\n; comment\n]`, '2:1: expected an event'],
    [`[${json(1)}\n#tag${json(2)}]`, '2:1: expected an event'],
    ['[{"a":\\]}]', '1:8: expected }, received ]'],
    [`${ONE}\n[${TWO}]`, '2:1: expected an event'],
    [`[${ONE}\n)`, '2:1: expected an event'],
    [`${ONE}\n]`, '2:1: expected an event'],
    [`${ONE}\n#op]`, '2:4: expected an event, which begins with {, received ]'],
    [`${ONE}\n#op`, '2:1: the input ends inside this event'],
    [`[${ONE}\n {:a [(1)`, '2:10: the input ends before the "[" of line 2, column 6 is closed'],
    ['#op[1]', '1:1: expected a map'],
    ['{:a "\\q"}', '1:1: it is not EDN: Unexpected escape character'],
    [`${json(1, { time: 2 })}\n${json(2, { time: 1 })}`, '2:1: time: earlier than the previous event'],
  ])('rejects %j', (text, problem) => {
    expect(problemOf(text)).toContain(problem);
  });
});

describe('events that are out of order', () => {
  const stamped = (...stamps: string[]): ValidHistory =>
    read(
      [edn('invoke', 'read'), edn('ok', 'read', ':value nil'), ONE, TWO]
        .map((map, at) => map.replace('{', `{${stamps[at] ?? ''} `))
        .join('\n'),
    );

  it('are also offered in the order of their times, with the first place where they differ', () => {
    const { operations, reordered } = stamped(':time 30', ':time 20', ':time 40', ':time 1.5');
    expect(operations.map(({ callTime }) => callTime)).toEqual([30, 40, 40]);
    expect(reordered).toMatchObject({
      field: 'time',
      place: { line: 2, column: 1 },
      operations: [
        { id: 0, process: '2', call: 0, return: Number.POSITIVE_INFINITY },
        { id: 1, process: '0', call: 1, return: 2 },
        { id: 2, process: '1', call: 3, return: Number.POSITIVE_INFINITY },
      ],
    });
  });

  it('are ordered by index only if their times are equal', () => {
    expect(stamped(':time 1 :index 9', ':time 2 :index 8', ':index 7').reordered).toMatchObject({
      field: 'index',
      place: { line: 3 },
    });
  });

  it('do not include those that omit their time or index', () => {
    expect(stamped(':time 5 :index 5', '', ':time 5 :index 5')).not.toHaveProperty('reordered');
    expect(stamped('', ':time 0 :index 0')).not.toHaveProperty('reordered');
    expect(
      read([json(1), json(2, { index: 0 }), json(3, { index: 5 }), json(4)].join('\n')),
    ).not.toHaveProperty('reordered');
  });

  it('include the events of locks', () => {
    const call = (stamps: string, process: string): string =>
      edn('invoke', 'acquire', `:key "job" ${stamps}`, process);
    expect(read(call(':time 2', '1') + call(':time 1', '2')).reordered?.field).toBe('time');
    expect(read(call(':index 2', '1') + call(':index 1', '2')).reordered?.field).toBe('index');
  });
});

describe('an EDN history', () => {
  const write = (value: string): string => edn('invoke', 'write', `:value ${value}`);
  const pair = (f: string, value: string, type: string, response: string): string =>
    edn('invoke', f, `:value ${value}`) + edn(type, f, response);

  it.each([
    ['"a"', 'a'],
    ['"1"', '"1"'],
    ['+7', '7'],
    ['12N', '12'],
    ['false', 'false'],
    [':a/b', ':a/b'],
    ['2.', '2.0'],
    ['2.50', '2.5'],
    ['0.00M', '0M'],
    ['7M', '7M'],
    ['-1.50M', '-15E-1M'],
    ['1200M', '12E2M'],
    ['1.5e3M', '15E2M'],
  ])('spells %s as %s', (value, input) => {
    expect(read(write(value))).toMatchObject({ notation: 'edn', operations: [{ key: 'register', input }] });
  });

  it.each<[string, string, object]>([
    [
      'takes a first swap of pairs for independent keys',
      edn('invoke', 'cas', ':value [7 [1 2]]'),
      { key: '7', input: ['1', '2'] },
    ],
    [
      'takes a first plain swap for a single register',
      edn('invoke', 'cas', ':value [1 2]'),
      { key: 'register', input: ['1', '2'] },
    ],
    ['accepts nil as the key of a pair', write('[nil 1]'), { key: 'nil', input: '1' }],
    ['accepts nil as :key', write('1 :key nil'), { key: 'nil' }],
    [
      'ignores the value of a read’s call',
      pair('read', '{:hint 1}', 'ok', ':value 2'),
      { input: null, output: '2' },
    ],
    [
      'accepts a write’s completion without a value',
      pair('write', '1', 'ok', ''),
      { outcome: 'ok', applied: true },
    ],
    ['accepts an append’s completion without a value', pair('append', '"a"', 'ok', ''), { outcome: 'ok' }],
    ['accepts :applied true for a write', pair('write', '1', 'ok', ':applied true'), { applied: true }],
    [
      'takes a longer vector for an error',
      pair('cas', '[1 2]', 'fail', ':value [1 2 3]'),
      { outcome: 'fail' },
    ],
    ['takes a shorter vector for an error', pair('cas', '[1 2]', 'fail', ':value [1]'), { outcome: 'fail' }],
    [
      'takes a partly different vector for an error',
      pair('cas', '[1 2]', 'info', ':value [1 :timeout]'),
      { outcome: 'info' },
    ],
    ['takes another keyword for an error', pair('write', ':a', 'info', ':value :timeout'), { input: ':a' }],
    ['takes another string for an error', pair('write', '"a"', 'fail', ':value "refused"'), { input: 'a' }],
    [
      'takes a number after a string for an error',
      pair('write', '"a"', 'fail', ':value 503'),
      { input: 'a' },
    ],
    [
      'takes a string for a lock’s error',
      pair('release', '1 :key "job"', 'fail', ':value "refused"'),
      { key: 'job', outcome: 'fail' },
    ],
    [
      'reads a lock’s mode as a keyword',
      edn('invoke', 'acquire', ':key "job" :value {:mode :shared}'),
      { input: { mode: 'shared' } },
    ],
    [
      'reads a lock’s options with string names',
      edn('invoke', 'acquire', ':key "job" :value {"mode" "shared"}'),
      { input: { mode: 'shared' } },
    ],
    [
      'lets a process named :nemesis use a register',
      edn('invoke', 'write', ':value 1', ':nemesis'),
      { process: ':nemesis' },
    ],
    [
      'ignores the calls of the nemesis',
      edn('invoke', 'kill', '', ':nemesis') + write('1'),
      { process: '0' },
    ],
    [
      'lets a named process’s lock request time out',
      ['invoke', 'info', 'info'].map((type) => edn(type, 'acquire', ':key "job"', ':ada')).join(''),
      { outcome: 'info' },
    ],
    [
      'converts swaps to plain strings if it has appends',
      edn('invoke', 'cas', ':key 7 :value [nil "2"]', '1') + edn('invoke', 'append', ':key "7" :value "1"'),
      { key: '7', input: [null, '2'] },
    ],
    [
      'converts keys to plain strings for a range',
      edn('invoke', 'write', ':key "7" :value "1"', '1') + edn('invoke', 'entries', ':key "7"'),
      { key: '7', input: '1' },
    ],
    [
      'converts keys to plain strings if all of them are strings',
      edn('invoke', 'append', ':key "7" :value "1"'),
      { key: '7' },
    ],
  ])('%s', (_, text, operation) => {
    expect(read(text).operations[0]).toMatchObject(operation);
  });

  it('with appends keeps the key 7 apart from the key "7"', () => {
    const text = ['7', '"7"']
      .map((key, at) => edn('invoke', 'append', `:key ${key} :value "1"`, `${at}`))
      .join('');
    expect(read(text).operations.map(({ key }) => key)).toEqual(['7', '"7"']);
  });

  it('lists its unused fields', () => {
    expect(read(write('1 :index 1 :time nil :n 1 node 1 [12N] 1')).ignored).toEqual([':n', 'node', '["12"]']);
    expect(read(write('[1 1] :register 1 :success false')).ignored).toEqual([':register', ':success']);
    expect(read(pair('write', '1', 'ok', ':success false')).ignored).toEqual([':success']);
    expect(read(edn('invoke', 'cas', ':value [1 2] :success false')).ignored).toEqual([':success']);
    expect(read(write('1 :key 1 :register 1')).ignored).toEqual([':register']);
  });

  it.each([
    [edn('invoke', 'read', '', '"c1"'), ':process: expected an integer or a keyword'],
    [edn('info', 'read'), 'process 0 has no operation in progress'],
    [
      edn('invoke', 'txn'),
      ':f: expected one of :read, :write, :cas, :get, :put, :append, :transact, :entries, :acquire, :release, :lose',
    ],
    [pair('read', 'nil', 'ok', ''), ':value: this field is required'],
    [edn('invoke', 'cas', ':value [1 2 3]'), ':value: expected [expected new]'],
    [edn('invoke', 'cas', ':value "12"'), ':value: expected [expected new]'],
    [write('[1 2 3]'), ':value: expected [key value]'],
    [pair('write', '[1 2]', 'ok', ':value "12"'), ':value: expected [key value]'],
    [write('1/2'), ':value: expected nil, a number'],
    [write('#tag 1'), ':value: expected nil, a number'],
    [write('[{} 1]'), ':value: expected nil, a number'],
    [write('1 :tme 1'), ':tme: this field is unknown; rename it to :time'],
    [pair('write', '1', 'ok', ':vaule 2'), ':vaule: this field is unknown; rename it to :value'],
    [pair('cas', '[1 2]', 'ok', ':value [1 2] :success false'), 'rename it to :applied'],
    [pair('cas', '[1 2]', 'ok', ':value [1 2] :applied nil'), ':applied: expected true or false'],
    [pair('cas', '[1 2]', 'fail', ':value [1 3]'), 'began a cas with a different value'],
    [pair('write', '[:a 1]', 'fail', ':value [:a 2]'), 'began a put with a different value'],
    [pair('write', '["a" 1]', 'info', ':value ["a" 2]'), 'began a put with a different value'],
    [pair('release', '1 :key "job"', 'fail', ':value 2'), 'began a release with a different value'],
    [pair('release', '1 :key "job"', 'ok', ':value :done'), 'value: expected a token'],
    [edn('invoke', 'acquire', ':key "job"') + edn('invoke', 'acquire'), 'key: expected a string'],
    [edn('invoke', 'acquire', ':key "job" :value {:steal true :mode}'), 'a map ends with :mode'],
    [edn('invoke', 'transact', ':value {:then [{:put :x :value "1"}]}'), 'value.then[0]: expected'],
    [
      `${edn('invoke', 'entries', ':key ""', '1')}\n ${write('"a" :key 7')}`,
      '2:2: :key: expected a string in a history with :append, :transact or :entries, received 7',
    ],
    [edn('invoke', 'append', ':value "a"', '1') + write('1'), ':value: expected a string in a history'],
  ])('%s is rejected', (text, problem) => {
    expect(problemOf(text)).toContain(problem);
  });
});

describe('the initial value', () => {
  it.each([
    ['edn', '1.50', '1.5', '1.5'],
    ['edn', '"a b"', 'a b', '"a b"'],
    ['edn', ':a', ':a', ':a'],
    ['edn', 'word', 'word', 'word'],
    ['edn', 'null', null, 'nil'],
    ['strings', '1.50', '1.50', '"1.50"'],
    ['strings', '"nil"', 'nil', '"nil"'],
    ['strings', '"1"', '1', '1'],
  ] as const)('in the notation %s, %s means %j and is shown as %s', (notation, argument, value, shown) => {
    expect(parseInitial(argument, notation)).toBe(value);
    expect(formatInitial(value, notation)).toBe(shown);
  });

  it.each([
    ['edn', '[1]'],
    ['edn', '1 2'],
    ['strings', '"open'],
  ] as const)('in the notation %s cannot be %s', (notation, argument) => {
    expect(() => parseInitial(argument, notation)).toThrow(
      `--initial: expected one value, such as nil, 0 or "text", received ${argument}`,
    );
  });

  it('is written successfully to each key before the first operation', () => {
    const compare = atRevision(4, rejected(transact([{ key: 'a', value: '1' }])));
    const operations = historyOf(timed([compare, get('b', '1'), unknown(get('c', null)), get('a', '1')]));
    const write = (key: string, id: number): object => ({
      id,
      process: 'initial value',
      f: 'put',
      key,
      input: '0',
      output: null,
      applied: true,
      revision: null,
      outcome: 'ok',
      call: 2 * id,
      return: 2 * id + 1,
      callTime: id,
      returnTime: id,
    });
    expect(withInitialValue(operations, '0')).toMatchObject([
      ...['a', 'b', 'c'].map(write),
      { id: 3, f: 'transact', call: 6, return: 7 },
      { id: 4, key: 'b', call: 8, return: 9 },
      { id: 5, key: 'c', call: 10, return: Number.POSITIVE_INFINITY },
      { id: 6, key: 'a', call: 12, return: 13 },
    ]);
    expect(withInitialValue(operations, null)).toEqual(operations);
  });
});
