import { describe, expect, it } from 'vitest';
import { describeOperation } from '../../../../src/instruments/check/describe.ts';
import { explanationOf } from '../../../../src/instruments/check/explain.ts';
import { checkOperations, type KeyResult } from '../../../../src/instruments/check/linearizability.ts';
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

const lock = (mode: string, steal = false) => ({ f: 'acquire', value: { mode, steal, ifAvailable: true } });
const CONDITIONS = [
  { key: 'a', value: null },
  { key: 'b', revision: 2 },
  { key: 'c', version: 3 },
  { lock: 'job', token: 4 },
];
const items = (...keys: string[]) => keys.map((key) => ({ key, value: '1' }));

it.each<[string, Scripted[]]>([
  ['get, read "1"', get('1')],
  ['get, read nothing', get(null)],
  ['get, failed', ending('fail', get(null))],
  ['"y": put "1"', put('1', { key: 'y' })],
  ['append "1", outcome unknown', ending('info', call({ f: 'append', value: '1' }))],
  ['cas nothing to "2"', call({ f: 'cas', value: [null, '2'] })],
  ['cas "1" to "2", did not apply', call({ f: 'cas', value: ['1', '2'] }, { applied: false })],
  ['cas "1" to "2", failed', call({ f: 'cas', value: ['1', '2'] }, { type: 'fail', applied: false })],
  [
    'put "a" "1", delete "b", at revision 7',
    transact({ then: [{ put: 'a', value: '1' }, { delete: 'b' }] }, { revision: 7 }),
  ],
  [
    'if "a" is nothing and "b" has revision 2 and "c" has version 3 and "job" is held with token 4: nothing, else delete "a", did not apply',
    transact({ if: CONDITIONS, else: [{ delete: 'a' }] }, { applied: false }),
  ],
  ['read "a" "1", "b" "1"', transact({ if: items('a', 'b') })],
  ['if "a" is "1": nothing, did not apply', transact({ if: items('a') }, { applied: false })],
  ['if "a" is "1": nothing, failed', transact({ if: items('a') }, { type: 'fail', revision: 7 })],
  [
    'entries "x", read "x1" "1", "x2" "1" at revision 7',
    call({ f: 'entries' }, { value: items('x1', 'x2'), revision: 7 }),
  ],
  ['entries "x", read nothing', call({ f: 'entries' }, { value: [] })],
  ['entries "x", outcome unknown', ending('info', call({ f: 'entries' }))],
  ['acquire "x", token 3', call({ f: 'acquire' }, { value: 3 })],
  ['acquire "x", shared, not available', call(lock('shared'), { value: null, applied: false })],
  ['steal "x", outcome unknown', ending('info', call(lock('exclusive', true)))],
  ['release "x", token 3', call({ f: 'release', value: 3 })],
  ['lose "x", token 3, failed', ending('fail', call({ f: 'lose', value: 3 }))],
])('an operation is described as: %s', (text, script) => {
  expect(operationsIn(script).map((operation) => describeOperation(operation, 'x'))).toEqual([text]);
});

describe('an explanation', () => {
  const puts = (count: number): Scripted[] => Array.from({ length: count }, (_, at) => put(`${at}`)).flat();

  it('names the first impossible operation, and the end of the longest order before it', () => {
    const script = [...puts(6), ...get('0', { process: 'q' }), ...get('9'), ...put('1', { key: 'y' })];
    expect(explanationOf(checked(script))).toEqual([
      '  key "x": no valid order exists for the first 7 operations, once the call at line 13 returns:',
      '    q: get, read "0"',
      '  the longest partial order has 6 of them, and ends with',
      ...[1, 2, 3, 4, 5].map((value) => `    p: put "${value}"`),
      '  these operations do not fit into it:',
      '    q: get, read "0"',
    ]);
  });

  it('marks an operation that was still in progress at the violation', () => {
    const [begin, end] = put('1', { process: 'q' });
    const lines = explanationOf(checked([begin, ...get('1'), ...get(null), end]));
    expect(lines.slice(3)).toEqual([
      '    q: put "1" (not returned yet)',
      '    p: get, read "1"',
      '  these operations do not fit into it:',
      '    p: get, read nothing',
    ]);
  });

  it('gives the column of a call that does not begin its line, and omits an empty order', () => {
    const operations = operationsIn(get('1')).map((operation) => ({ ...operation, column: 9 }));
    expect(explanationOf(checkOperations(operations, { timeLimitMs: 1, now: () => 0 }))).toEqual([
      '  key "x": no valid order exists for the first 1 operation, once the call at line 1, column 9 returns:',
      '    p: get, read "1"',
    ]);
  });

  /** Explains a wrong read after some puts, as if the search had found only `longest` of them. */
  function cutShort(count: number, longest: number | null): string[] {
    const result = checked([...puts(count), ...get(null)]);
    const keys = result.keys.map(({ failure, ...key }): KeyResult => {
      if (failure === null || longest === null) return { ...key, failure: null };
      return { ...key, failure: { ...failure, isFirst: false, longest: [failure.prefix.slice(0, longest)] } };
    });
    return explanationOf({ ...result, keys });
  }

  it('lists at most five operations that do not fit, and says if an earlier violation may exist', () => {
    expect(cutShort(5, 1).at(-1)).toBe('    p: get, read nothing');
    expect(cutShort(6, 1).slice(-2)).toEqual(['    p: put "5"', '    and 1 more']);
    expect(cutShort(1, 0).at(-1)).toBe('  an earlier violation may exist: the search for it timed out');
    expect(cutShort(1, null)).toEqual(['  key "x": not linearizable']);
  });
});
