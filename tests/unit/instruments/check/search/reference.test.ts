import { describe, expect, it } from 'vitest';
import {
  operationsOf,
  type HistoryOperation,
  type RegisterEvent,
} from '../../../../../src/instruments/check/history/history.ts';
import { checkOperations, type KeyResult } from '../../../../../src/instruments/check/linearizability.ts';
import {
  faultOf,
  isLinearizableByMemory,
  linearizableHistory,
  mutated,
} from '../../../../support/brute-force.ts';
import {
  append,
  cas,
  crowded,
  failed,
  get,
  historyOf,
  put,
  rejected,
  timed,
  times,
  unknown,
  type Step,
} from '../../../../support/history-calls.ts';

const FUNCTIONS = [
  ['get', 'put'],
  ['get', 'put', 'cas'],
  ['get', 'cas'],
  ['get', 'put', 'cas', 'append'],
  ['get', 'put', 'append'],
] as const;

function check(operations: readonly HistoryOperation[], maxBytes = 1e8): KeyResult {
  const { keys } = checkOperations(operations, { timeLimitMs: 1, now: () => 0, maxBytes });
  return keys[0] ?? expect.fail('The history has no key.');
}

/** Replaces the generator's digits with values that are empty, or prefixes and concatenations of each other. */
function withTrickyValues(events: readonly RegisterEvent[]): RegisterEvent[] {
  const spell = (text: string | null): string | null =>
    text?.replace(/\d/g, (digit) => ['', 'a', 'ab', 'b'][Number(digit)] ?? digit) ?? null;
  return events.map(({ value, ...event }) => ({
    ...event,
    value: typeof value === 'string' || value === null ? spell(value) : [spell(value[0]), spell(value[1])],
  }));
}

it.each(FUNCTIONS.map((functions) => [functions]))(
  'the verdict, the order and the first violation agree with the reference for %j',
  (functions) => {
    let violations = 0;
    for (let seed = 1; seed <= 300; seed += 1) {
      const shape = { seed, functions, operations: 5 + (seed % 8), clients: 2 + (seed % 3), values: 4 };
      const events = linearizableHistory({ ...shape, infoRate: [0, 0.2, 0.4, 0.6][(seed >> 3) % 4] ?? 0 });
      const parsed = operationsOf(withTrickyValues(mutated(events, seed, seed % 5 === 0 ? 0 : 1)));
      if (!parsed.ok) expect.fail(parsed.reason);
      const { linearization, failure } = check(parsed.operations);
      if (linearization !== null) {
        expect(faultOf(linearization, parsed.operations), `seed ${seed}`).toBeNull();
        continue;
      }
      violations += 1;
      const { prefix, error, longest } = failure ?? expect.fail(`seed ${seed} has no explanation`);
      const earlier = prefix.map((one): HistoryOperation =>
        one === error ? { ...one, outcome: 'info', return: Number.POSITIVE_INFINITY } : one,
      );
      const verdicts = [parsed.operations, prefix, earlier].map(isLinearizableByMemory);
      expect(verdicts, `seed ${seed}`).toEqual([false, false, true]);
      for (const order of longest) expect(faultOf(order, order), `seed ${seed}`).toBeNull();
      // The longest order has all operations that returned before the violating one was called.
      const before = prefix.filter((one) => one.return < error.call);
      expect(longest[0]?.length ?? 0, `seed ${seed}`).toBeGreaterThanOrEqual(before.length);
    }
    expect(violations).toBeGreaterThan(40);
  },
);

it('a valid order is still found among 32 other open operations and 32 of unknown outcome', () => {
  for (let seed = 1; seed <= 200; seed += 1) {
    const shape = { seed, operations: 25, clients: 5, infoRate: 0.1 * (seed % 3) };
    const parsed = operationsOf(linearizableHistory({ ...shape, functions: FUNCTIONS[seed % 2] ?? [] }));
    if (!parsed.ok) expect.fail(parsed.reason);
    const calls = parsed.operations.map(({ f, key, input, output, outcome, applied, call, return: end }) => ({
      f,
      key,
      value: input,
      response: { type: outcome, value: output, applied },
      from: call,
      to: outcome === 'info' ? call : end,
    }));
    expect(check(historyOf(crowded(calls, 'k0', 32))).verdict, `seed ${seed}`).toBe('linearizable');
  }
});

/** A rule, the start of a history, an ending that follows the rule, and a similar ending that breaks it. */
const RULES: [claim: string, start: Step[], good: Step[], bad: Step[]][] = [
  ['a read is not stale', [put('x', '1'), put('x', '2')], [get('x', '2')], [get('x', '1')]],
  ['a read does not see the future', [], [[get('x', '1'), put('x', '1')]], [get('x', '1'), put('x', '1')]],
  ['a write is not lost', [put('x', '1')], [put('x', null), get('x', null)], [get('x', null)]],
  ['a failed write is never read', [failed(put('x', '1'))], [get('x', null)], [get('x', '1')]],
  [
    'concurrent writes have one order',
    [[put('x', '1'), put('x', '2'), put('x', '3')], get('x', '1')],
    [get('x', '1')],
    [get('x', '2')],
  ],
  [
    'only one of two swaps succeeds',
    [put('x', '1')],
    [[cas('x', '1', '2'), rejected(cas('x', '1', '3'))]],
    [[cas('x', '1', '2'), cas('x', '1', '3')]],
  ],
  [
    'a swap is not rejected without cause',
    [put('x', '1')],
    [rejected(cas('x', '2', '3'))],
    [rejected(cas('x', '1', '3'))],
  ],
  ['an append happens once', [[append('x', 'a'), append('x', 'b')]], [get('x', 'ba')], [get('x', 'aba')]],
  [
    'an append to a deleted key starts afresh',
    [append('x', 'a'), [append('x', 'b'), put('x', null)]],
    [get('x', 'b')],
    [get('x', 'ab')],
  ],
  [
    'an unknown write happens at most once',
    [unknown(put('x', '1')), get('x', '1'), put('x', '2')],
    [unknown(put('x', '1')), get('x', '1')],
    [get('x', '1')],
  ],
  [
    'equal unknown appends each happen at most once',
    times(3, () => unknown(append('x', 'a'))),
    [get('x', 'aaa')],
    [get('x', 'aaaa')],
  ],
  [
    'unknown swaps can form a chain',
    [unknown(cas('x', '2', '3')), unknown(cas('x', '1', '2')), unknown(put('x', '1'))],
    [get('x', '2'), get('x', '3')],
    [get('x', '3'), get('x', '2')],
  ],
  [
    'an unknown write can be saved for later',
    [unknown(put('x', '1')), [get('x', '1'), put('x', '1')], put('x', '2'), get('x', '2'), get('x', '1')],
    [get('x', '1')],
    [get('x', '2')],
  ],
];

/** Overlapping writes whose order stays open, followed by a deletion. Any later failure backtracks through them. */
const filler = (rounds: number): Step[] =>
  times(rounds, (): Step[] => [
    [put('x', 'f'), put('x', 'g'), get('x', 'f'), get('x', 'g')],
    put('x', null),
  ]).flat();

describe.each([
  ['alone', timed],
  ['among 35 open and 35 unknown operations', (steps: Step[]) => crowded(timed(steps), 'x', 35)],
  ['early in a long history', (steps: Step[]) => timed([...steps, ...filler(100)])],
  ['in the middle of a long history', (steps: Step[]) => timed([...filler(50), ...steps, ...filler(50)])],
  ['late in a long history', (steps: Step[]) => timed([...filler(100), ...steps])],
])('%s', (_, embed) => {
  it.each(RULES)('%s', (__, start, good, bad) => {
    expect(check(historyOf(embed([...start, ...good]))).verdict).toBe('linearizable');
    expect(check(historyOf(embed([...start, ...bad]))).verdict).toBe('not linearizable');
  });
});

it('a search whose cache overflows several times still gives the right verdict', () => {
  const history = (last: string): readonly HistoryOperation[] =>
    historyOf(
      timed([...times(9000, () => put('x', 'new')), put('x', 'old'), put('x', 'last'), get('x', last)]),
    );
  expect(check(history('last'), 80_000).verdict).toBe('linearizable');
  expect(check(history('old'), 80_000).verdict).toBe('not linearizable');
  expect(check(history('old'), 8000)).toMatchObject({ verdict: 'unknown', limit: 'memory' });
});
