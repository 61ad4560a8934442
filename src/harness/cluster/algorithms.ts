import type { Algorithm } from './api.ts';

interface Traits {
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
export const TRAITS = {
  raft: { hasLeader: true, hasLog: true, hasCas: true, isBuiltIn: true },
  abd: { hasLeader: false, hasLog: false, hasCas: false, isBuiltIn: true },
  custom: { hasLeader: false, hasLog: false, hasCas: true, isBuiltIn: false },
} as const satisfies Record<Algorithm, Traits>;

export const ALGORITHM_IDS = Object.keys(TRAITS) as Algorithm[];

/** The algorithms that have a trait. */
export type AlgorithmThat<Trait extends keyof Traits> = {
  [A in Algorithm]: (typeof TRAITS)[A][Trait] extends true ? A : never;
}[Algorithm];
/** An algorithm that reads and writes single keys, without a log. */
export type RegisterAlgorithm = Exclude<Algorithm, AlgorithmThat<'hasLog'>>;

export function isAlgorithm(id: unknown): id is Algorithm {
  return ALGORITHM_IDS.some((known) => known === id);
}

export function hasLog(algorithm: Algorithm): algorithm is AlgorithmThat<'hasLog'> {
  return TRAITS[algorithm].hasLog;
}

export function hasLeader(algorithm: Algorithm): boolean {
  return TRAITS[algorithm].hasLeader;
}

export function isBuiltIn(algorithm: Algorithm): algorithm is AlgorithmThat<'isBuiltIn'> {
  return TRAITS[algorithm].isBuiltIn;
}
