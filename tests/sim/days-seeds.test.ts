import { SEED_RANGES } from '../../tools/coverage/seed-ranges.ts';
import { describeSeeds, gatePartOf } from './support/seeds.ts';

// Two files can use two cores.
describeSeeds(SEED_RANGES.filter(({ algorithm }) => algorithm === 'days').map(gatePartOf));

// A tab leaves without a majority, while it opens relayed links to two sleeping browsers.
describeSeeds([{ algorithm: 'days', rooms: 'own', nodes: 3, from: 985_990_120, seeds: 1 }]);
