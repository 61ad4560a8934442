import type { SimAlgorithm } from '../../src/sim/common/schedule.ts';

export interface SeedRange {
  readonly algorithm: SimAlgorithm | 'both';
  readonly nodes: number;
  readonly from: number;
  readonly seeds: number;
}

/** The fixed seeds of `.ci/run --all`. `npm run coverage` lists the branches that none of them takes. */
export const SEED_RANGES: readonly SeedRange[] = [
  { algorithm: 'tabs', nodes: 3, from: 101, seeds: 36 },
  { algorithm: 'tabs', nodes: 5, from: 201, seeds: 8 },
  { algorithm: 'days', nodes: 3, from: 301, seeds: 40 },
  { algorithm: 'days', nodes: 5, from: 401, seeds: 8 },
  { algorithm: 'guests', nodes: 3, from: 501, seeds: 24 },
  { algorithm: 'guests', nodes: 5, from: 601, seeds: 3 },
  { algorithm: 'waits', nodes: 3, from: 701, seeds: 12 },
  { algorithm: 'waits', nodes: 5, from: 801, seeds: 3 },
  { algorithm: 'copies', nodes: 3, from: 901, seeds: 30 },
  { algorithm: 'advice', nodes: 3, from: 1001, seeds: 40 },
  { algorithm: 'rest', nodes: 3, from: 1101, seeds: 36 },
  { algorithm: 'rest', nodes: 5, from: 1201, seeds: 4 },
  { algorithm: 'uplink', nodes: 3, from: 1301, seeds: 20 },
  { algorithm: 'uplink', nodes: 5, from: 1401, seeds: 3 },
  { algorithm: 'both', nodes: 5, from: 2017, seeds: 12 },
  { algorithm: 'both', nodes: 3, from: 10_001, seeds: 12 },
  { algorithm: 'both', nodes: 5, from: 10_017, seeds: 12 },
];
