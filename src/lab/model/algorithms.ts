import type { Algorithm } from './api.ts';
import * as names from './texts/algorithms.ts';

interface Traits {
  readonly name: string;
  /** Whether its members have roles, terms and elections. */
  readonly hasLeader: boolean;
  /** Whether it orders writes in a log, which sessions, transactions, local reads and the library all depend on. */
  readonly hasLog: boolean;
  readonly hasCas: boolean;
}

/**
 * The algorithms that the lab runs side by side, each with its own keys. Code asks for a trait or indexes a record by
 * `Algorithm`, and never compares ids, so that the compiler finds every place that a new algorithm affects.
 */
export const ALGORITHMS = {
  raft: { name: names.raft, hasLeader: true, hasLog: true, hasCas: true },
  abd: { name: names.abd, hasLeader: false, hasLog: false, hasCas: false },
} as const satisfies Record<Algorithm, Traits>;

export const ALGORITHM_IDS = Object.keys(ALGORITHMS) as Algorithm[];

type LogAlgorithm = {
  [A in Algorithm]: (typeof ALGORITHMS)[A]['hasLog'] extends true ? A : never;
}[Algorithm];
/** An algorithm that reads and writes single keys, without a log. */
export type RegisterAlgorithm = Exclude<Algorithm, LogAlgorithm>;

export function isAlgorithm(id: unknown): id is Algorithm {
  return ALGORITHM_IDS.some((known) => known === id);
}

export function hasLog(algorithm: Algorithm): algorithm is LogAlgorithm {
  return ALGORITHMS[algorithm].hasLog;
}

export function hasLeader(algorithm: Algorithm): boolean {
  return ALGORITHMS[algorithm].hasLeader;
}
