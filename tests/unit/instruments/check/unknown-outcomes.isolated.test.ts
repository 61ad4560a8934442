import { expect, it } from 'vitest';
import { operationsOf, type RegisterEvent } from '../../../../src/instruments/check/history/history.ts';
import { checkOperations, type KeyResult } from '../../../../src/instruments/check/linearizability.ts';
import { faultOf, linearizableHistory } from '../../../support/brute-force.ts';

const SEEDS = 120;

/** An atomic store produces it, so it is linearizable. About 250 to 400 of its calls have an unknown outcome. */
function historyOf(seed: number): RegisterEvent[] {
  return linearizableHistory({
    seed,
    operations: 800,
    clients: 2 + (seed % 7),
    values: [3, 30, 100, 300, 1000][seed % 5] ?? 3,
    functions: seed % 4 === 0 ? ['get', 'put', 'cas'] : ['get', 'put'],
    infoRate: 0.3 + 0.1 * (seed % 3),
  });
}

/** The clock counts its readings, so the search gives up at the same step on every machine. */
function check(events: readonly RegisterEvent[]): KeyResult {
  const parsed = operationsOf(events);
  if (!parsed.ok) throw new Error(parsed.reason);
  let readings = 0;
  const [result] = checkOperations(parsed.operations, {
    timeLimitMs: 20,
    explainLimitMs: 0,
    now: () => (readings += 1),
  }).keys;
  if (result === undefined) throw new Error('The history has no key.');
  return result;
}

/** Appends two writes of new values, and a read of the first. No unknown outcome can explain that. */
function withStaleRead(events: readonly RegisterEvent[]): RegisterEvent[] {
  const all = [...events];
  for (const [f, value] of [
    ['put', 'old'],
    ['put', 'new'],
    ['get', 'old'],
  ] as const)
    for (const type of ['invoke', 'ok'] as const) {
      const when = { index: all.length, time: (all.at(-1)?.time ?? 0) + 1 };
      all.push({
        ...when,
        process: 'last',
        type,
        f,
        key: 'k0',
        value: f === 'get' && type === 'invoke' ? null : value,
      });
    }
  return all;
}

it('the checker never rejects a correct history with hundreds of unknown outcomes, and finds a valid order for most', () => {
  let decided = 0;
  for (let seed = 1; seed <= SEEDS; seed += 1) {
    const { verdict, linearization, operations } = check(historyOf(seed));
    expect(verdict, `seed ${seed}`).not.toBe('not linearizable');
    if (linearization === null) continue;
    expect(faultOf(linearization, operations), `seed ${seed}`).toBeNull();
    decided += 1;
  }
  expect(decided).toBeGreaterThan(0.7 * SEEDS);
});

it('hundreds of unknown outcomes never excuse a stale read', () => {
  const verdicts = Array.from({ length: 20 }, (_, at) => check(withStaleRead(historyOf(at + 1))).verdict);
  expect(verdicts).not.toContain('linearizable');
  expect(verdicts).toContain('not linearizable');
});
