import type { Setup } from '../../sim/steered/script.ts';
import type { Algorithm } from '../model/api.ts';

/** The algorithm that the busy clients of a simulated run use. Without any, it is Raft. */
export function busyAlgorithm(setup: Setup | undefined): Algorithm {
  const busyWith = setup?.kind === 'free' ? setup.load : setup?.kind === 'seed' ? setup.algorithm : null;
  return busyWith === 'abd' ? 'abd' : 'raft';
}
