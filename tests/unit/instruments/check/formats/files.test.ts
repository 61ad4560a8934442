import { describe, expect, it } from 'vitest';
import { checkOperations, type Verdict } from '../../../../../src/instruments/check/linearizability.ts';
import type { HistoryEvent, HistoryOperation } from '../../../../../src/instruments/check/history/history.ts';
import { HistoryReader, parseHistory } from '../../../../../src/instruments/check/formats/read-history.ts';
import { linearizableHistory } from '../../../../support/brute-force.ts';

function operationsIn(text: string): readonly HistoryOperation[] {
  const parsed = parseHistory(text);
  if (!parsed.ok) throw new Error(`${parsed.line}:${parsed.column}: ${parsed.reason}`);
  return parsed.operations;
}

function verdictOf(text: string): Verdict {
  const limits = { timeLimitMs: 10_000, now: () => performance.now() };
  return checkOperations(operationsIn(text), limits).verdict;
}

/** Everything but where the events stand in the file. */
function told(operations: readonly HistoryOperation[]): unknown[] {
  return operations.map((operation) => ({ ...operation, line: 0, column: 0 }));
}

const events = linearizableHistory({ seed: 11, operations: 40, clients: 3, infoRate: 0.1, failRate: 0.1 });

describe('a JSON array', () => {
  const lines = events.map((event) => JSON.stringify(event)).join('\n');

  it.each([
    ['on a single line', JSON.stringify(events)],
    ['copied from the browser console', JSON.stringify(events, null, 2)],
    ['without its brackets', events.map((event) => JSON.stringify(event, null, 2)).join('\n')],
    ['with one event per line', `[\n${lines.replaceAll('\n', ',\n')}\n]\n`],
  ])('%s parses to the same history as JSON lines', (_, text) => {
    expect(told(operationsIn(text))).toEqual(told(operationsIn(lines)));
  });

  it('can be read in chunks of any size', () => {
    const text = JSON.stringify(events, null, 2);
    for (const size of [1, 7, 1000]) {
      const reader = new HistoryReader();
      for (let at = 0; at < text.length; at += size) reader.add(text.slice(at, at + size));
      expect(reader.finish()).toEqual(parseHistory(text));
    }
  });

  it('is parsed with the column of each call', () => {
    const call = (process: string): HistoryEvent => {
      return { index: 0, time: 0, process, type: 'invoke', f: 'get', key: 'x', value: null };
    };
    const text = JSON.stringify([call('a'), call('b')]);
    expect(operationsIn(text).map(({ column }) => column)).toEqual([2, text.lastIndexOf('{') + 1]);
  });
});

/** A register that is written, read and changed, while the nemesis does something. */
const REGISTER = [
  '{:process 0, :type :invoke, :f :read, :value nil}',
  '{:process 0, :type :ok, :f :read, :value nil}',
  '{:process 1, :type :invoke, :f :write, :value 3}',
  '{:process :nemesis, :type :info, :f :start, :value nil}',
  '{:process 1, :type :ok, :f :write, :value 3}',
  '{:process :nemesis, :type :info, :f :start, :value "Cut off {:n1 #{:n2 :n3}}"}',
  '{:process 2, :type :invoke, :f :cas, :value [3 4]}',
  '{:process 1, :type :invoke, :f :cas, :value [0 1]}',
  '{:process 2, :type :info, :f :cas, :value :timed-out, :error [:timeout "no \\"answer\\""]}',
  '{:process 1, :type :fail, :f :cas, :value [0 1]}',
  '{:process 0, :type :invoke, :f :read}',
  '{:process 0, :type :ok, :f :read, :value 4}',
];

describe('Jepsen and Knossos EDN', () => {
  it.each([
    ['with one map per line', REGISTER.join('\n')],
    ['written as a vector', `[${REGISTER.join('\n ')}]`],
    ['written as a comma-separated list', `(${REGISTER.join(', ')})\n`],
    ['with tagged records', REGISTER.map((map) => `#jepsen.history.Op${map}`).join('\n')],
    [
      'with comments between and within the maps',
      `; a history {\n#_{:process 9}\n${REGISTER.join(' ; ] one\r').replaceAll(':type', ':n 1 ; }\r:type')}`,
    ],
    [
      'with extra fields',
      REGISTER.map((map, at) => map.replace('{', `{:index ${at} :time ${at * 1000} `)).join(''),
    ],
  ])('%s parses as a history', (_, text) => {
    const operations = operationsIn(text);
    expect(operations).toMatchObject([
      { process: '0', f: 'get', output: null, outcome: 'ok' },
      { process: '1', f: 'put', input: '3', outcome: 'ok' },
      { process: '2', f: 'cas', input: ['3', '4'], outcome: 'info' },
      { process: '1', f: 'cas', input: ['0', '1'], outcome: 'fail' },
      { process: '0', f: 'get', output: '4', outcome: 'ok' },
    ]);
    expect(verdictOf(text)).toBe('linearizable');
  });

  it('treats a read of nil as a read of an empty register', () => {
    const lost = [...REGISTER.slice(0, 5), ...REGISTER.slice(0, 2)].join('\n');
    expect(verdictOf(lost)).toBe('not linearizable');
  });

  it('uses one register per key in independent histories', () => {
    const one = (process: number, key: string, f: string, asked: string, response: string): string =>
      `{:process ${process} :type :invoke :f ${f} :value [${key} ${asked}]}
       {:process ${process} :type :ok :f ${f} :value [${key} ${response}]}`;
    const text = [one(0, '7', ':write', '1', '1'), one(1, '"7"', ':read', 'nil', 'nil')].join('\n');
    expect(operationsIn(text).map(({ key }) => key)).toEqual(['7', '"7"']);
    expect(verdictOf(text)).toBe('linearizable');
    expect(
      verdictOf(`${text}${one(2, '7', ':cas', '[1 2]', '[1 2]')}${one(0, '7', ':read', 'nil', '2')}`),
    ).toBe('linearizable');
    const timeout =
      '{:process 0 :type :invoke :f :read :value [7 nil]} {:process 0 :type :info :f :read :value nil}';
    expect(operationsIn(text + timeout)).toHaveLength(3);
  });

  it.each([
    ['1', '"1"'],
    ['1', '1.0'],
    ['1.5', '1.5M'],
    ['0.1M', '0.10000000000000000001M'],
    ['9007199254740993', '9007199254740992'],
    ['true', '"true"'],
    [':a', '":a"'],
    ['-1', '"-1"'],
    ['nil', '"nil"'],
    ['"\\"1\\""', '"1"'],
  ])('distinguishes %s from %s', (written, read) => {
    const history = (value: string): string => `[
      {:process 0 :type :invoke :f :write :value ${written}} {:process 0 :type :ok :f :write :value ${written}}
      {:process 0 :type :invoke :f :read} {:process 0 :type :ok :f :read :value ${value}}]`;
    expect(verdictOf(history(read))).toBe('not linearizable');
    expect(verdictOf(history(written))).toBe('linearizable');
  });
});

describe('a file that is not a history', () => {
  const map = '{:process 0 :type :invoke :f :write :value 1}';

  it.each([
    [`${map}\n{:process 0`, '2:12: the input ends before the "{" of line 2, column 1 is closed'],
    [`[${map}\n`, '2:1: the input ends before the "[" of line 1, column 1 is closed'],
    [`[${map}\r\n {:process 0]`, '2:13: expected }, received ]'],
    [`[${map} 7]`, '1:48: expected an event, which begins with {'],
    [`[${map}]\n]`, '2:1: expected an event, which begins with {'],
    [`{:a ${'['.repeat(10_000)}`, '1:68: it is nested too deeply'],
    [`[{:process 0 :type :begin}]`, '1:2: :type: expected one of :invoke, :ok, :fail, :info'],
    [`[{:process 0 :type :invoke :f :txn}]`, '1:2: :f: expected one of :read, :write, :cas'],
    [`[{:process 0 :type :invoke :f :write}]`, '1:2: :value: this field is required'],
    [`[{:process 0 :type :invoke :f :write :value [1 2]} ${map}]`, '1:52: :value: expected [key value]'],
    [`[{:process 0 :type :invoke :f :write :value 1e999}]`, '1:2: :value: 1e999 is too large'],
    [`[{:process 0 :type :invoke :f :write :value {}}]`, '1:2: :value: expected nil, a number'],
    [`${map}${map}`, '1:46: process 0 already has an operation in progress'],
    ['[{"index": 0,\n  "time": }]', '2:11: it is not JSON: expected a value'],
    ['[{"index": 0}, 3]', '1:2: time: expected nanoseconds'],
    ['[[]]', '1:2: expected an event, which begins with {'],
    ['[{"index": 0', '1:13: the input ends before the "{" of line 1, column 2 is closed'],
    ['key,value\nx,1\n', '1:1: it is not JSON'],
  ])('%j is rejected with the position and cause', (text, problem) => {
    expect(() => operationsIn(text)).toThrow(problem);
  });
});
