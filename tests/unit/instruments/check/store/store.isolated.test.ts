import { describe, expect, it } from 'vitest';
import {
  operationsOf,
  type HistoryEvent,
  type HistoryOperation,
} from '../../../../../src/instruments/check/history/history.ts';
import { checkOperations } from '../../../../../src/instruments/check/linearizability.ts';
import { parseHistory } from '../../../../../src/instruments/check/formats/read-history.ts';
import { isStoreLinearizableByBruteForce } from '../../../../support/store-brute-force.ts';
import { mutatedStoreHistory, storeHistory } from '../../../../support/store-history.ts';

const PATIENCE = { timeout: 120_000 };
const LIMITS = { timeLimitMs: 60_000, now: () => performance.now() };

function operations(events: readonly HistoryEvent[]): readonly HistoryOperation[] {
  const parsed = operationsOf(events);
  if (!parsed.ok) throw new Error(`line ${parsed.line}: ${parsed.reason}`);
  return parsed.operations;
}

it('agrees with brute force on thousands of small histories of locks and transactions', PATIENCE, () => {
  const verdicts = new Map<string, number>();
  for (let seed = 1; seed <= 5000; seed += 1) {
    const shape = {
      seed,
      operations: 3 + (seed % 5),
      clients: 2 + (seed % 2),
      infoRate: [0, 0.2, 0.5][seed % 3] ?? 0,
      hasRevisions: seed % 4 < 2,
    };
    const good = storeHistory(shape);
    const judged = operations(seed % 4 === 0 ? good : mutatedStoreHistory(good, seed));
    const { verdict, keys } = checkOperations(judged, LIMITS);
    const expected = (of: readonly HistoryOperation[]): string =>
      isStoreLinearizableByBruteForce(of) ? 'linearizable' : 'not linearizable';
    if (seed % 4 === 0) expect(verdict, `seed ${seed}`).toBe('linearizable');
    // Revisions are compared only among operations that are judged together.
    if (!shape.hasRevisions) expect(verdict, `seed ${seed}`).toBe(expected(judged));
    else for (const part of keys) expect(part.verdict, `seed ${seed}`).toBe(expected(part.operations));
    for (const { failure } of keys)
      if (failure !== null) expect(expected(failure.prefix), `seed ${seed}`).toBe('not linearizable');
    verdicts.set(verdict, (verdicts.get(verdict) ?? 0) + 1);
  }
  expect(verdicts.get('not linearizable')).toBeGreaterThan(1000);
  expect(verdicts.get('linearizable')).toBeGreaterThan(1000);
});

/** Each line is an event: its process, type, function, key, value, and more fields as JSON. */
function history(text: string): string {
  const lines = text.split('\n').filter((line) => line.trim() !== '');
  return lines
    .map((line, time) => {
      const [, process, type, f, key, rest = ''] = /^\s*(\S+) (\S+) (\S+) (\S+) ?(.*)$/.exec(line) ?? [];
      const more = JSON.parse(rest === '' ? '{}' : rest) as object;
      return JSON.stringify({ time, process, type, f, ...(f === 'transact' ? {} : { key }), ...more });
    })
    .join('\n');
}

function verdictOf(text: string): string {
  const parsed = parseHistory(history(text));
  if (!parsed.ok) throw new Error(`${parsed.line}: ${parsed.reason}`);
  return checkOperations(parsed.operations, LIMITS).verdict;
}

const C1_HOLDS = `
  c1 invoke acquire job
  c1 ok acquire job {"value":5}`;
const C2_GETS = `
  c2 invoke acquire job
  c2 ok acquire job {"value":9}`;
const C1_RELEASES = `
  c1 invoke release job {"value":5}`;
const SHARED = '{"value":{"mode":"shared"}}';

describe('a lock', () => {
  it.each([
    ['passes to the next holder after a release', `${C1_HOLDS}${C1_RELEASES}\n c1 ok release job${C2_GETS}`],
    ['may be free once its release has begun', `${C1_HOLDS}${C1_RELEASES}${C2_GETS}\n c1 ok release job`],
    [
      'may become free at any time after a lose operation with an unknown outcome',
      `${C1_HOLDS}\n c1 invoke lose job {"value":5}\n c1 info lose job${C2_GETS}`,
    ],
    [
      'can be stolen',
      `${C1_HOLDS}\n c2 invoke acquire job {"value":{"steal":true}}\n c2 ok acquire job {"value":9}`,
    ],
    [
      'can be shared, even by holders with the same token',
      `c1 invoke acquire job ${SHARED}\n c2 invoke acquire job ${SHARED}
       c1 ok acquire job {"value":5}\n c2 ok acquire job {"value":5}`,
    ],
    [
      'denies an ifAvailable request while it is held',
      `${C1_HOLDS}\n c2 invoke acquire job {"value":{"ifAvailable":true}}\n c2 ok acquire job {"applied":false}`,
    ],
    [
      'may be held by a request of unknown outcome',
      `c1 invoke acquire job\n c1 info acquire job
       c2 invoke acquire job {"value":{"ifAvailable":true}}\n c2 ok acquire job {"applied":false}${C2_GETS}`,
    ],
  ])('%s', (_, text) => expect(verdictOf(text)).toBe('linearizable'));

  it.each([
    ['has two holders', `${C1_HOLDS}${C2_GETS}`],
    ['is granted again after a failed release', `${C1_HOLDS}${C1_RELEASES}\n c1 fail release job${C2_GETS}`],
    [
      'has both an exclusive and a shared holder',
      `c1 invoke acquire job ${SHARED}\n c1 ok acquire job {"value":5}${C2_GETS}`,
    ],
    [
      'has a non-increasing fencing token',
      `${C1_HOLDS}${C1_RELEASES}\n c1 ok release job\n c2 invoke acquire job\n c2 ok acquire job {"value":5}`,
    ],
    [
      'denies a request while it is free',
      `${C1_HOLDS}${C1_RELEASES}\n c1 ok release job
       c2 invoke acquire job {"value":{"ifAvailable":true}}\n c2 ok acquire job {"applied":false}`,
    ],
    [
      'lets a former holder write',
      `${C1_HOLDS}${C1_RELEASES}\n c1 ok release job
       c1 invoke transact - {"value":{"if":[{"lock":"job","token":5}],"then":[{"put":"a","value":"1"}]}}
       c1 ok transact -`,
    ],
  ])('that %s is an error', (_, text) => expect(verdictOf(text)).toBe('not linearizable'));
});

const put = (...keys: string[]): string =>
  `{"value":{"then":[${keys.map((key) => `{"put":"${key}","value":"1"}`).join()}]}}`;
const BOTH = `
  c1 invoke transact - ${put('a/1', 'a/2')}
  c1 ok transact - {"revision":3}`;
const reads = (...items: string[]): string =>
  `\n c2 invoke entries a/\n c2 ok entries a/ {"value":[${items.join()}]}`;
const ONE = '{"key":"a/1","value":"1"}';
const TWO = '{"key":"a/2","value":"1"}';
const swap = (condition: string, response: string): string =>
  `\n c2 invoke transact - {"value":{"if":[${condition}],"then":[{"put":"a/1","value":"2"}]}}
   c2 ok transact - ${response}`;

describe('keys that are used together', () => {
  it.each([
    ['can be returned by one read', `${BOTH}${reads(ONE, TWO)}`],
    ['can be returned in any order', `${BOTH}${reads(TWO, ONE)}`],
    ['can be compared by revision', `${BOTH}${swap('{"key":"a/2","revision":3}', '{"revision":4}')}`],
    ['can be compared by version', `${BOTH}${swap('{"key":"a/2","version":1}', '{}')}`],
    ['can be checked for absence', `${BOTH}${swap('{"key":"a/3","value":null}', '{}')}`],
    [
      'may change at any time after a transaction of unknown outcome',
      `c1 invoke transact - ${put('a/1', 'a/2')}\n c1 info transact -${reads()}${reads(ONE, TWO)}`,
    ],
    [
      'take their revision from a later read if the write’s outcome is unknown',
      `c1 invoke put a/1 {"value":"1"}\n c1 info put a/1${reads('{"key":"a/1","value":"1","revision":7}')}
       ${swap('{"key":"a/1","revision":7}', '{"revision":8}')}`,
    ],
  ])('%s', (_, text) => expect(verdictOf(text)).toBe('linearizable'));

  it.each([
    ['a read returns only one of a transaction’s two keys', `${BOTH}${reads(ONE)}`],
    ['a read returns a key that was never written', `${BOTH}${reads(ONE, TWO, '{"key":"a/3","value":"1"}')}`],
    [
      'a transaction is applied despite a revision mismatch',
      `${BOTH}${swap('{"key":"a/2","revision":2}', '{}')}`,
    ],
    [
      'a transaction that requires an absent key is applied although it exists',
      `${BOTH}${swap('{"key":"a/2","value":null}', '{}')}`,
    ],
    [
      'a transaction is rejected although all its conditions are met',
      `${BOTH}${swap('{"key":"a/2","value":"1"}', '{"applied":false}')}`,
    ],
    ['a later change has a lower revision', `${BOTH}${swap('{"key":"a/2","value":"1"}', '{"revision":2}')}`],
    [
      'two reads see two writes in opposite orders',
      `c1 invoke put a/1 {"value":"1"}\n c3 invoke put a/2 {"value":"1"}
       ${reads(ONE)}${reads(TWO)}\n c1 ok put a/1\n c3 ok put a/2`,
    ],
  ])('%s: this is an error', (_, text) => expect(verdictOf(text)).toBe('not linearizable'));

  it('are checked together, and other keys separately', () => {
    const text = `${BOTH}${C2_GETS}\n c3 invoke put a/1 {"value":"1"}\n c3 ok put a/1
      c3 invoke put b {"value":"1"}\n c3 ok put b${reads(ONE, TWO)}`;
    const parsed = parseHistory(history(text));
    const { keys } = checkOperations(parsed.ok ? parsed.operations : [], LIMITS);
    expect(keys.map(({ key, title }) => [key, title])).toEqual([
      ['b', 'key "b"'],
      ['keys "a/1", "a/2"', 'keys "a/1", "a/2"'],
      ['lock "job"', 'lock "job"'],
    ]);
  });
});

describe('a lock or multi-key event', () => {
  it.each([
    ['c1 invoke transact -', 'value: expected {if, then, else}, each a list'],
    ['c1 invoke transact - {"value":{"when":[]}}', 'value: expected {if, then, else}, each a list'],
    [
      'c1 invoke transact - {"value":{"if":[{"key":"a"}]}}',
      'value.if[0]: expected {key, value}, {key, revision}, {key, version} or {lock, token}',
    ],
    [
      'c1 invoke transact - {"value":{"then":[{"put":"a","value":"1","ephemeral":true}]}}',
      'value.then[0]: expected {put, value} or {delete}',
    ],
    ['c1 invoke transact - {"key":"a"}', 'key: a transact names its keys in its value'],
    ['c1 invoke entries a {"value":[]}', 'value: expected null'],
    ['c1 ok entries a', 'value: expected a list of {key, value} or {key, value, revision}'],
    ['c1 ok entries a {"value":[],"revision":-1}', 'revision: expected a non-negative integer'],
    ['c1 ok release a {"value":1,"revision":1}', 'revision: only an ok of a transact or entries may have it'],
    [
      'c1 invoke acquire a {"value":{"mode":"own"}}',
      'value: expected null or {mode, ifAvailable, steal}, where mode is "exclusive" or "shared"',
    ],
    ['c1 ok acquire a', 'value: expected a token, which is a positive integer'],
    ['c1 invoke release a', 'value: expected a token, which is a positive integer'],
  ])('%s is rejected', (line, reason) => {
    expect(parseHistory(`\n${history(line)}`)).toEqual({ ok: false, line: 2, column: 1, reason });
  });
});
