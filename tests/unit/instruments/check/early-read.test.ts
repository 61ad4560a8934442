import { expect, it } from 'vitest';
import { checkFile, type FileVerdict } from '../../../../src/instruments/check/check-file.ts';
import { explanationOf } from '../../../../src/instruments/check/explain.ts';
import { parseHistory } from '../../../../src/instruments/check/formats/read-history.ts';

type Call = readonly [request: object, response?: object];

const get = (key: string, value: string): Call => [{ f: 'get', key }, { value }];
const put = (key: string, value: string): Call => [{ f: 'put', key, value }];
const append = (key: string, value: string): Call => [{ f: 'append', key, value }];
const transact = (value: object): Call => [{ f: 'transact', value }];
const entries = (items: Record<string, string>): Call => [
  { f: 'entries', key: '' },
  { value: Object.entries(items).map(([key, value]) => ({ key, value })) },
];

/** Checks calls that run one after another, each in its own process. */
function check(calls: readonly Call[], initial?: string): FileVerdict {
  const events = calls.flatMap(([request, response], process) => [
    { time: 0, process, type: 'invoke', ...request },
    { time: 0, process, type: 'ok', ...request, ...response },
  ]);
  const parsed = parseHistory(JSON.stringify(events));
  const checked = parsed.ok ? checkFile(parsed, { timeLimitMs: 1, now: () => 0 }, initial) : parsed;
  if (!checked.ok) throw new Error(checked.reason);
  return checked;
}

const unknown = ([request]: Call): Call => [request, { type: 'info' }];

it.each<[string, Call[]]>([
  ['a read after appends', [append('x', 'a'), append('x', '0'), get('x', '0a0')]],
  ['a read after reordered appends', [unknown(append('x', 'a')), append('x', 'b'), get('x', '0ba')]],
  ['a range', [put('x', '1'), entries({ x: '1', y: '0' })]],
  [
    'a range read after a transaction',
    [transact({ then: [{ put: 'x', value: '1' }] }), entries({ x: '1', y: '0' })],
  ],
  [
    'a range read after a write with an unknown outcome',
    [unknown(put('x', '1')), entries({ x: '1', y: '0' })],
  ],
  ['a condition', [transact({ if: [{ key: 'y', value: '0' }], then: [{ put: 'x', value: '1' }] })]],
])('the checker suggests the initial value that explains %s', (_name, calls) => {
  const { result, hint } = check(calls);
  expect(result.verdict).toBe('not linearizable');
  expect(hint).toMatch(/--initial 0$/);
  expect(check(calls, '0').result.verdict).toBe('linearizable');
});

it.each<[string, Call[]]>([
  ['a lost append', [append('x', 'a'), append('x', 'b'), get('x', '0b')]],
  ['a lost write', [put('x', '1'), entries({ x: '0' })]],
  ['two different unexplained values', [entries({ x: '0', y: '1' })]],
])('the checker suggests no initial value for %s', (_name, calls) => {
  const { result, hint } = check(calls);
  expect(result.verdict).toBe('not linearizable');
  expect(hint).toBeUndefined();
});

it('the suggested flag is quoted for the shell', () => {
  expect(check([get('x', "it's")]).hint).toContain(String.raw`--initial '"it'\''s"'`);
});

it('an explanation does not count the initial value as an operation', () => {
  const text = explanationOf(check([put('x', '1'), get('x', '0')], '0').result).join('\n');
  expect(text).toContain('for the first 2 operations');
  expect(text).toContain('has 1 of them');
});
