import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { explanationOf } from '../../../../src/instruments/check/explain.ts';
import { operationsOf, type HistoryEvent } from '../../../../src/instruments/check/history/history.ts';
import { checkOperations, type CheckOptions } from '../../../../src/instruments/check/linearizability.ts';
import { INITIAL_STATE, UNSEEN, Values } from '../../../../src/instruments/check/search/values.ts';

const PARTS = Array.from({ length: 10_000 }, (_, at) => `item ${at};`);

/** One client appends all parts, and then reads `read`. A range read makes the checker use its search for stores. */
function check(f: 'get' | 'entries', read: string, limits: Partial<CheckOptions> = {}) {
  const calls = [
    ...PARTS.flatMap((value) => (['invoke', 'ok'] as const).map((type) => ({ type, f: 'append', value }))),
    { type: 'invoke', f, value: null },
    { type: 'ok', f, value: f === 'get' ? read : [{ key: 'x', value: read }] },
  ];
  const events = calls.map((call, index) => ({ index, time: index, process: 'c1', key: 'x', ...call }));
  const parsed = operationsOf(events as HistoryEvent[]);
  if (!parsed.ok) expect.fail(parsed.reason);
  // The intermediate values have 480 million characters in all.
  return checkOperations(parsed.operations, { timeLimitMs: 1, now: () => 0, maxBytes: 20e6, ...limits });
}

describe.each(['get', 'entries'] as const)('sequential appends before a call of %s', (f) => {
  const whole = PARTS.join('');

  it('are checked in linear space', () => {
    expect(check(f, whole).verdict).toBe('linearizable');
    expect(check(f, whole.replace('item 9998;', ''), { explainLimitMs: 0 }).verdict).toBe('not linearizable');
  });

  it('are reported with the limit that they exceed', () => {
    let time = 0;
    const reasons = [{ now: () => (time += 1) }, { maxBytes: 100_000 }].flatMap((limits) =>
      explanationOf(check(f, whole, limits)),
    );
    expect(reasons).toEqual([
      expect.stringMatching(/"x": unknown, because the search ran out of time$/),
      expect.stringMatching(/"x": unknown, because the search ran out of memory$/),
    ]);
  });
});

it('two values share a state if and only if they are the same prefix of an observed value', () => {
  const text = fc.string({ unit: fc.constantFrom('a', 'b'), maxLength: 3 });
  const appends = fc.array(text, { minLength: 1, maxLength: 3 });
  const property = fc.property(fc.array(text), appends, appends, (observed, ...runs) => {
    const values = new Values(observed, true);
    const [one = 0, other = 0] = runs.map((parts) =>
      parts.reduce((state, part) => values.append(state, part), INITIAL_STATE),
    );
    const value = runs[0].join('');
    expect(one === UNSEEN).toBe(!observed.some((each) => each.startsWith(value)));
    expect(values.stateOf(value)).toBe(one);
    for (const each of observed)
      expect(values.mayGrow(one, values.stateOf(each))).toBe(each.startsWith(value));
    expect(values.mayGrow(one, INITIAL_STATE)).toBe(false);
    if (one !== UNSEEN)
      expect([values.textOf(one), one === other]).toEqual([value, value === runs[1].join('')]);
  });
  fc.assert(property, { seed: 1, numRuns: 500 });
});
