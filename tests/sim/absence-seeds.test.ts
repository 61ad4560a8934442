import { afterAll, expect, it } from 'vitest';
import { Visitors } from '../support/deletions/visitors.ts';

/** `ABSENCE_SEEDS=1-500` runs more seeds, and `ABSENCE_SEEDS=17` repeats one. */
const [first = 1, last = first] = (process.env['ABSENCE_SEEDS'] ?? '1-20').split('-').map(Number);
if (!(Number.isInteger(first) && first <= last))
  throw new Error('ABSENCE_SEEDS: expected a seed, or a range such as 1-500');
const SEEDS = Array.from({ length: last - first + 1 }, (_, at) => first + at);
const checked = { seeds: 0, refusals: 0, returnsAfterRemoval: 0 };

it.each(SEEDS)('the last sign-out keeps the room exactly if a browser is absent (seed %i)', async (seed) => {
  const { refusals, returnsAfterRemoval } = await new Visitors(seed).run();
  checked.seeds += 1;
  checked.refusals += refusals;
  checked.returnsAfterRemoval += returnsAfterRemoval;
});

// The seeds must give the rule something to check.
afterAll(() => {
  if (checked.seeds < 10) return;
  expect(Math.min(checked.refusals, checked.returnsAfterRemoval)).toBeGreaterThan(checked.seeds / 4);
});
