import type { Algorithm } from './api.ts';
import type { Picture } from './view.ts';
import type { Setup } from '../../sim/steered/script.ts';
import { ALGORITHM_IDS, isAlgorithm, isBuiltIn, TRAITS } from '../../harness/cluster/algorithms.ts';

/** The algorithms that the page offers. */
export function algorithmsIn({ algorithmFile }: Pick<Picture, 'algorithmFile'>): Algorithm[] {
  return ALGORITHM_IDS.filter((algorithm) => isBuiltIn(algorithm) || algorithmFile !== undefined);
}

/** Whether the algorithm has compare-and-swap. For a user's module, the members' reports decide. */
export function offersCas(algorithm: Algorithm, { live }: Pick<Picture, 'live'>): boolean {
  if (isBuiltIn(algorithm)) return TRAITS[algorithm].hasCas;
  return live.nodes.some(({ detail }) => detail.custom?.hasCas === true);
}

/** The workload of the selected algorithm, or null if that has `get` and `put`. */
export function workloadIn(algorithm: Algorithm, view: Pick<Picture, 'live'> | null): string | null {
  if (isBuiltIn(algorithm)) return null;
  const [workload = 'register'] =
    view?.live.nodes.flatMap(({ detail }) => detail.custom?.workload ?? []) ?? [];
  return workload === 'register' ? null : workload;
}

/** The algorithm of a simulation's background workload. Defaults to Raft. */
export function busyAlgorithm(setup: Setup | undefined): Algorithm {
  if (setup?.kind === 'module') return 'custom';
  const busyWith = setup?.kind === 'free' ? setup.load : setup?.kind === 'seed' ? setup.algorithm : null;
  return isAlgorithm(busyWith) ? busyWith : 'raft';
}
