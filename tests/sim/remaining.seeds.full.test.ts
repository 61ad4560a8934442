import { SEED_RANGES } from '../../mutate/coverage/seed-ranges.ts';
import { describeSeeds, firstHalfOf } from './support/seeds.ts';

describeSeeds(
  SEED_RANGES.map((range) => {
    const inGate = firstHalfOf(range).seeds;
    return { ...range, from: range.from + inGate, seeds: range.seeds - inGate };
  }),
);
