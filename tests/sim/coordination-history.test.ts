import { describe, expect, it } from 'vitest';
import type { HistoryEvent } from '../../src/instruments/check/history/history.ts';
import { judgeHistory } from '../../src/sim/invariants/judge.ts';
import { findMutant } from './catalog.ts';
import { drawFaults, drawMix, SAFETY_MS } from '../../src/sim/common/schedule.ts';
import { World } from '../../src/sim/world/world.ts';

/** What clients of locks and keys saw. Nothing but their history can tell of a bug. */
async function record(seed: number, mutant: string | null): Promise<readonly HistoryEvent[]> {
  const world = new World({
    seed,
    mix: drawMix(seed, null, 'coordination'),
    faults: drawFaults(seed, 'coordination'),
    mutant: mutant === null ? null : findMutant(mutant),
    narrate: null,
    traces: null,
  });
  world.invariants.violate = () => undefined;
  await world.runUntil(SAFETY_MS);
  return world.history;
}

describe('the history of simulated locks and transactions', () => {
  it('is linearizable, and contains every kind of response', async () => {
    const answered = new Set<string>();
    for (const seed of [2, 5, 10]) {
      const history = await record(seed, null);
      expect(judgeHistory(history)).toBeNull();
      for (const { f, type } of history) if (type === 'ok') answered.add(f);
    }
    expect([...answered]).toEqual(expect.arrayContaining(['acquire', 'transact', 'entries']));
  });

  it.each([
    ['token-of-session', 1],
    ['leader-frees-locks', 1],
    ['locks-not-in-snapshot', 2],
    ['unlocks-any-holder', 18],
  ])('is not linearizable with the bug %s', async (mutant, from) => {
    expect(findMutant(mutant)).not.toBeNull();
    let detail = '';
    for (let seed = from; seed < from + 60 && detail === ''; seed += 1)
      detail = judgeHistory(await record(seed, mutant))?.detail ?? '';
    expect(detail).toMatch(/^the history of lock ".*" is not linearizable/);
  });
});
