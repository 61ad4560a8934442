import type { SimAlgorithm } from '../../../src/sim/common/schedule.ts';
import type { SweepProfile } from '../../../src/sim/common/seed-profiles.ts';

export interface SeedRange {
  readonly algorithm: SimAlgorithm | 'both';
  readonly profile: SweepProfile;
  readonly nodes: number;
  readonly from: number;
  readonly seeds: number;
}

/**
 * The fixed seeds of `.ci/run --all`. `npm run coverage` lists the branches that none of them takes. Whole tabs also run
 * with `released`, whose rooms more often have several voters, and can have four or six browsers.
 */
export const SEED_RANGES: readonly SeedRange[] = [
  { algorithm: 'tabs', profile: 'released', nodes: 3, from: 101, seeds: 18 },
  { algorithm: 'tabs', profile: 'shipped', nodes: 3, from: 119, seeds: 18 },
  { algorithm: 'tabs', profile: 'released', nodes: 5, from: 201, seeds: 8 },
  { algorithm: 'days', profile: 'released', nodes: 3, from: 301, seeds: 20 },
  { algorithm: 'days', profile: 'shipped', nodes: 3, from: 321, seeds: 20 },
  { algorithm: 'days', profile: 'released', nodes: 5, from: 401, seeds: 8 },
  { algorithm: 'guests', profile: 'released', nodes: 3, from: 501, seeds: 12 },
  { algorithm: 'guests', profile: 'shipped', nodes: 3, from: 513, seeds: 12 },
  { algorithm: 'guests', profile: 'released', nodes: 5, from: 601, seeds: 3 },
  { algorithm: 'waits', profile: 'released', nodes: 3, from: 701, seeds: 6 },
  { algorithm: 'waits', profile: 'shipped', nodes: 3, from: 707, seeds: 6 },
  { algorithm: 'waits', profile: 'released', nodes: 5, from: 801, seeds: 3 },
  { algorithm: 'copies', profile: 'released', nodes: 3, from: 901, seeds: 14 },
  { algorithm: 'copies', profile: 'shipped', nodes: 3, from: 915, seeds: 16 },
  { algorithm: 'advice', profile: 'released', nodes: 3, from: 1001, seeds: 20 },
  { algorithm: 'advice', profile: 'shipped', nodes: 3, from: 1021, seeds: 20 },
  { algorithm: 'rest', profile: 'released', nodes: 3, from: 1101, seeds: 18 },
  { algorithm: 'rest', profile: 'shipped', nodes: 3, from: 1119, seeds: 18 },
  { algorithm: 'rest', profile: 'released', nodes: 5, from: 1201, seeds: 4 },
  { algorithm: 'uplink', profile: 'shipped', nodes: 3, from: 1301, seeds: 20 },
  { algorithm: 'uplink', profile: 'shipped', nodes: 5, from: 1401, seeds: 3 },
  { algorithm: 'both', profile: 'shipped', nodes: 5, from: 2017, seeds: 12 },
  { algorithm: 'both', profile: 'shipped', nodes: 3, from: 10_001, seeds: 12 },
  { algorithm: 'both', profile: 'shipped', nodes: 5, from: 10_017, seeds: 12 },
];
