import { afterAll, expect, it } from 'vitest';
import { SharedComputer } from '../support/deletions/shared-computer.ts';

/** `DELETION_SEEDS=1-500` runs more seeds, and `DELETION_SEEDS=17` repeats one. */
const [first = 1, last = first] = (process.env['DELETION_SEEDS'] ?? '1-30').split('-').map(Number);
if (!(Number.isInteger(first) && first <= last))
  throw new Error('DELETION_SEEDS: expected a seed, or a range such as 1-500');
const SEEDS = Array.from({ length: last - first + 1 }, (_, at) => first + at);
const checked = { seeds: 0, writes: 0, deletedRooms: 0, refusals: 0 };

it.each(SEEDS)(
  'deletions hide at once, strand nobody, and remove exactly what existed (seed %i)',
  async (seed) => {
    const { writes, deletedRooms, refusals } = await new SharedComputer(seed).run();
    checked.seeds += 1;
    checked.refusals += refusals;
    checked.writes += writes;
    checked.deletedRooms += deletedRooms;
  },
);

// The seeds must give the invariants something to check.
afterAll(() => {
  if (checked.seeds < 30) return;
  expect(Math.min(checked.writes, checked.deletedRooms)).toBeGreaterThan(checked.seeds);
  expect(checked.refusals).toBeGreaterThan(checked.seeds / 4);
});
