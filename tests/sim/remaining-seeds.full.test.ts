import { SEED_RANGES } from '../../tools/coverage/seed-ranges.ts';
import { describeSeeds, gatePartOf } from './support/seeds.ts';

describeSeeds(
  SEED_RANGES.map((range) => {
    const inGate = gatePartOf(range).seeds;
    return { ...range, from: range.from + inGate, seeds: range.seeds - inGate };
  }),
);
