import { randomInt } from 'node:crypto';
import { SEED_RANGES } from '../../tools/coverage/seed-ranges.ts';
import { describeSeeds } from './support/seeds.ts';

// Each run has seeds that no earlier run has had. The name of a test has the flags with which `npm run sim` repeats it.
const offset = randomInt(1_000_000, 1_000_000_000);

describeSeeds(
  SEED_RANGES.map((range) => ({ ...range, from: range.from + offset, seeds: Math.ceil(range.seeds / 2) })),
);
