import { describeSeeds } from './support/seeds.ts';

// These seeds take about as long as those of seeds.test.ts. Two files can use two cores.
describeSeeds([
  { algorithm: 'days', nodes: 3, from: 301, seeds: 60 },
  { algorithm: 'days', nodes: 5, from: 401, seeds: 20 },
]);
