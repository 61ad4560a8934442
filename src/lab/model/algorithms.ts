import type { Algorithm } from './api.ts';
import * as names from '../texts/model.ts';
import type { Picture } from './view.ts';
import type { Setup } from '../../sim/steered/script.ts';

interface Traits {
  readonly name: string;
  /** Whether its members have roles, terms and elections. */
  readonly hasLeader: boolean;
  /** Whether it orders writes in a log, which sessions, transactions, local reads and the library all depend on. */
  readonly hasLog: boolean;
  /** Whether its API has compare-and-swap. A user's module may still lack it: see `offersCas`. */
  readonly hasCas: boolean;
  /** False for a user's module. It exists only if it is configured, and the lab knows nothing about its protocol. */
  readonly isBuiltIn: boolean;
}

/**
 * The algorithms that the lab runs side by side, each with its own keys. Code asks for a trait or indexes a record by
 * `Algorithm`, and never compares ids, so that the compiler finds every place that a new algorithm affects.
 */
export const ALGORITHMS = {
  raft: { name: names.raft, hasLeader: true, hasLog: true, hasCas: true, isBuiltIn: true },
  abd: { name: names.abd, hasLeader: false, hasLog: false, hasCas: false, isBuiltIn: true },
  custom: { name: names.custom, hasLeader: false, hasLog: false, hasCas: true, isBuiltIn: false },
} as const satisfies Record<Algorithm, Traits>;

export const ALGORITHM_IDS = Object.keys(ALGORITHMS) as Algorithm[];

/** The algorithms that have a trait. */
export type AlgorithmThat<Trait extends keyof Traits> = {
  [A in Algorithm]: (typeof ALGORITHMS)[A][Trait] extends true ? A : never;
}[Algorithm];
/** An algorithm that reads and writes single keys, without a log. */
export type RegisterAlgorithm = Exclude<Algorithm, AlgorithmThat<'hasLog'>>;

export function isAlgorithm(id: unknown): id is Algorithm {
  return ALGORITHM_IDS.some((known) => known === id);
}

export function hasLog(algorithm: Algorithm): algorithm is AlgorithmThat<'hasLog'> {
  return ALGORITHMS[algorithm].hasLog;
}

export function hasLeader(algorithm: Algorithm): boolean {
  return ALGORITHMS[algorithm].hasLeader;
}

export function isBuiltIn(algorithm: Algorithm): algorithm is AlgorithmThat<'isBuiltIn'> {
  return ALGORITHMS[algorithm].isBuiltIn;
}

/** The algorithms that the page offers. */
export function algorithmsIn({ algorithmFile }: Pick<Picture, 'algorithmFile'>): Algorithm[] {
  return ALGORITHM_IDS.filter((algorithm) => isBuiltIn(algorithm) || algorithmFile !== undefined);
}

/** Whether the algorithm has compare-and-swap. For a user's module, the members' reports decide. */
export function offersCas(algorithm: Algorithm, { live }: Pick<Picture, 'live'>): boolean {
  if (isBuiltIn(algorithm)) return ALGORITHMS[algorithm].hasCas;
  return live.nodes.some(({ detail }) => detail.custom?.hasCas === true);
}

/** The algorithm of a simulation's background workload. Defaults to Raft. */
export function busyAlgorithm(setup: Setup | undefined): Algorithm {
  const busyWith = setup?.kind === 'free' ? setup.load : setup?.kind === 'seed' ? setup.algorithm : null;
  return isAlgorithm(busyWith) ? busyWith : 'raft';
}
