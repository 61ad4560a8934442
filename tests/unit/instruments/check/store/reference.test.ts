import { expect, it } from 'vitest';
import type { HistoryOperation } from '../../../../../src/instruments/check/history/history.ts';
import { checkOperations } from '../../../../../src/instruments/check/linearizability.ts';
import { drawStoreCalls, hasValidOrder, isValidOrder } from '../../../../support/faulty-store.ts';
import { crowded, historyOf, times } from '../../../../support/history-calls.ts';

const LIMITS = { timeLimitMs: 1, now: () => 0 };
const SEEDS = times(800, (at) => at + 1);

it('every history of a correct store gets a valid order', () => {
  for (const seed of SEEDS) {
    const history = historyOf(drawStoreCalls(seed, 4 + (seed % 7), false));
    for (const { linearization, operations } of checkOperations(history, LIMITS).keys)
      expect(linearization !== null && isValidOrder(linearization, operations), `seed ${seed}`).toBe(true);
  }
});

it('the checker agrees with the reference on a faulty store, and finds its first violation', () => {
  let violations = 0;
  for (const seed of SEEDS) {
    const history = historyOf(drawStoreCalls(seed, 4 + (seed % 4), true));
    for (const { verdict, operations, failure } of checkOperations(history, LIMITS).keys) {
      expect(verdict, `seed ${seed}`).toBe(hasValidOrder(operations) ? 'linearizable' : 'not linearizable');
      if (failure === null) continue;
      violations += 1;
      const { prefix, error, longest } = failure;
      const earlier = prefix.map((one): HistoryOperation =>
        one === error ? { ...one, outcome: 'info', return: Number.POSITIVE_INFINITY } : one,
      );
      expect([hasValidOrder(prefix), hasValidOrder(earlier)], `seed ${seed}`).toEqual([false, true]);
      for (const order of longest) expect(isValidOrder(order, order), `seed ${seed}`).toBe(true);
    }
  }
  expect(violations).toBeGreaterThan(SEEDS.length / 10);
});

it('a valid order is still found among 32 other open operations and 32 of unknown outcome', () => {
  for (const seed of SEEDS.slice(0, 150)) {
    const history = historyOf(crowded(drawStoreCalls(seed, 10, false), 'a1', 32));
    expect(checkOperations(history, LIMITS).verdict, `seed ${seed}`).toBe('linearizable');
  }
});
