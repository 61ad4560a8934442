import { describeSeeds } from './support/seeds.ts';

describeSeeds([
  { algorithm: 'tabs', nodes: 3, from: 101, seeds: 36 },
  { algorithm: 'tabs', nodes: 5, from: 201, seeds: 24 },
  { algorithm: 'guests', nodes: 3, from: 501, seeds: 18 },
  { algorithm: 'guests', nodes: 5, from: 601, seeds: 6 },
  { algorithm: 'waits', nodes: 3, from: 701, seeds: 20 },
  { algorithm: 'waits', nodes: 5, from: 801, seeds: 5 },
  { algorithm: 'copies', nodes: 3, from: 901, seeds: 30 },
  { algorithm: 'both', nodes: 3, from: 2001, seeds: 16 },
  { algorithm: 'both', nodes: 5, from: 2017, seeds: 16 },
]);
