import { expect, it } from 'vitest';
import { operationsOf, type HistoryEvent } from '../../../../src/instruments/check/history/history.ts';
import { Recorder, type RecordedRequest } from '../../../../src/instruments/check/history/recorder.ts';
import { checkOperations } from '../../../../src/instruments/check/linearizability.ts';
import { describeWrongPart } from '../../../../src/instruments/check/wrong-part.ts';

type Call = Omit<RecordedRequest, 'key'> & { key?: string; applied?: boolean; end?: 'ok' | 'info' };

const put = (value: string | null): Call => ({ f: 'put', value });
const get = (value: string | null): Call => ({ f: 'get', value });
const cas = (from: string | null, to: string, applied = true): Call => ({
  f: 'cas',
  value: [from, to],
  applied,
});
const noise = (name: string, count: number): Call[] =>
  Array.from({ length: count }, (_, at) => [put(`${name}${at}`), get(`${name}${at}`)]).flat();

/** The descriptions in the wrong part of these sequential calls. */
function wrongPartOf(...calls: Call[]): string[] {
  const history: HistoryEvent[] = [];
  const recorder = new Recorder('p', history, () => history.length);
  for (const { f, value, key = 'k', applied = true, end = 'ok' } of calls) {
    recorder.record('invoke', { f, key, value: f === 'get' ? null : value });
    recorder.record(end, { f, key, value }, end === 'ok' ? { applied } : {});
  }
  const parsed = operationsOf(history);
  if (!parsed.ok) throw new Error(parsed.reason);
  const now = (): number => 0;
  const lines = describeWrongPart(checkOperations(parsed.operations, { timeLimitMs: 1, now }), now);
  return lines.slice(1).map((line) => line.replace(/^.* p[.\d]*: /, '').trim());
}

it('a linearizable history has no wrong part', () => {
  expect(wrongPartOf(...noise('a', 3))).toEqual([]);
});

it('a stale read among a thousand operations keeps its write and one that overwrote it', () => {
  expect(
    wrongPartOf(...noise('a', 250), put('old'), put('new'), get('new'), get('old'), ...noise('b', 250)),
  ).toEqual(['put "old"', 'put "new"', 'get, read "old"']);
});

it('a value that was never written is wrong by itself', () => {
  expect(wrongPartOf(...noise('a', 5), get('ghost'))).toEqual(['get, read "ghost"']);
});

it('a swap keeps the write that it saw', () => {
  expect(wrongPartOf(...noise('a', 5), put('x'), cas('x', 'y'), get('y'), cas('x', 'z'))).toEqual([
    'put "x"',
    'cas "x" to "y"',
    'cas "x" to "z"',
  ]);
});

it('a read keeps the swap that it saw, even if its outcome is unknown', () => {
  expect(wrongPartOf({ ...cas(null, 'x'), end: 'info' }, get('x'), get(null))).toEqual([
    'cas nothing to "x", outcome unknown',
    'get, read "x"',
    'get, read nothing',
  ]);
});

it('a refused swap is not blamed by removing the write that justifies it', () => {
  expect(wrongPartOf(put('a'), put('b'), cas('a', 'c', false), get('a'))).toEqual([
    'put "a"',
    'put "b"',
    'get, read "a"',
  ]);
});

it('a long chain is cut at its start, and only the key with the shortest violation is shown', () => {
  const chain = Array.from({ length: 14 }, (_, at) => cas(at === 0 ? null : `${at}`, `${at + 1}`));
  const wrong = [...chain, cas('14', '15', false)];
  const lines = wrongPartOf(...wrong);
  expect([lines.length, lines[0], lines.at(-1)]).toEqual([
    13,
    '(3 earlier ones)',
    'cas "14" to "15", did not apply',
  ]);
  expect(wrongPartOf(...wrong, { ...get('ghost'), key: 'z' })).toEqual(['get, read "ghost"']);
});
