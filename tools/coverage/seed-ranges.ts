import type { RoomChoice } from '../../src/sim/common/seed-profiles.ts';

export interface SeedRange {
  readonly algorithm: string;
  readonly rooms?: RoomChoice;
  readonly nodes: number;
  readonly from: number;
  readonly seeds: number;
}

/**
 * The fixed seeds of `.ci/run --all`. `npm run coverage` lists the branches that none of them takes. Whole tabs also run
 * in each workload's own rooms, which more often have several voters, and can have four or six browsers.
 */
export const SEED_RANGES: readonly SeedRange[] = [
  { algorithm: 'tabs', rooms: 'own', nodes: 3, from: 101, seeds: 18 },
  { algorithm: 'tabs', nodes: 3, from: 119, seeds: 18 },
  { algorithm: 'tabs', rooms: 'own', nodes: 5, from: 201, seeds: 8 },
  { algorithm: 'days', rooms: 'own', nodes: 3, from: 301, seeds: 20 },
  { algorithm: 'days', nodes: 3, from: 321, seeds: 20 },
  { algorithm: 'days', rooms: 'own', nodes: 5, from: 401, seeds: 8 },
  // A member leaves while two laptops sleep.
  { algorithm: 'days', rooms: 'own', nodes: 3, from: 985_990_120, seeds: 1 },
  { algorithm: 'guests', rooms: 'own', nodes: 3, from: 501, seeds: 12 },
  { algorithm: 'guests', nodes: 3, from: 513, seeds: 12 },
  { algorithm: 'guests', rooms: 'own', nodes: 5, from: 601, seeds: 3 },
  { algorithm: 'waits', rooms: 'own', nodes: 3, from: 701, seeds: 6 },
  { algorithm: 'waits', nodes: 3, from: 707, seeds: 6 },
  { algorithm: 'waits', rooms: 'own', nodes: 5, from: 801, seeds: 3 },
  { algorithm: 'copies', rooms: 'own', nodes: 3, from: 901, seeds: 14 },
  { algorithm: 'copies', nodes: 3, from: 915, seeds: 16 },
  // All browsers crash a minute after a fork is resolved.
  { algorithm: 'copies', rooms: 'own', nodes: 3, from: 217_341_216, seeds: 1 },
  { algorithm: 'advice', rooms: 'own', nodes: 3, from: 1001, seeds: 20 },
  { algorithm: 'advice', nodes: 3, from: 1021, seeds: 20 },
  { algorithm: 'rest', rooms: 'own', nodes: 3, from: 1101, seeds: 18 },
  { algorithm: 'rest', nodes: 3, from: 1119, seeds: 18 },
  { algorithm: 'rest', rooms: 'own', nodes: 5, from: 1201, seeds: 4 },
  { algorithm: 'uplink', nodes: 3, from: 1301, seeds: 20 },
  { algorithm: 'uplink', nodes: 5, from: 1401, seeds: 3 },
  { algorithm: 'both', nodes: 5, from: 2017, seeds: 12 },
  { algorithm: 'both', nodes: 3, from: 10_001, seeds: 12 },
  { algorithm: 'both', nodes: 5, from: 10_017, seeds: 12 },
];

/** The flags with which `npm run sim` runs a seed of the range. */
export function flagsOf({ algorithm, rooms, nodes }: SeedRange): string {
  return `--algorithm ${algorithm}${rooms === undefined ? '' : ` --rooms ${rooms}`} --nodes ${nodes}`;
}
