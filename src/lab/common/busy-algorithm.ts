import { isAlgorithm } from '../model/algorithms.ts';
import type { Setup } from '../../sim/steered/script.ts';
import type { Algorithm } from '../model/api.ts';

/** The algorithm of a simulation's background workload. Defaults to Raft. */
export function busyAlgorithm(setup: Setup | undefined): Algorithm {
  const busyWith = setup?.kind === 'free' ? setup.load : setup?.kind === 'seed' ? setup.algorithm : null;
  return isAlgorithm(busyWith) ? busyWith : 'raft';
}
