import { SEED_RANGES } from '../../tools/coverage/seed-ranges.ts';
import { describeSeeds, gatePartOf } from './support/seeds.ts';

// Two files can use two cores.
describeSeeds(SEED_RANGES.filter(({ algorithm }) => algorithm === 'days').map(gatePartOf));
