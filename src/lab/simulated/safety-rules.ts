import type { Setup } from '../../sim/steered/script.ts';
import { rules } from './texts/safety-rules.ts';

/**
 * The mutants that the Raft paper explains, each with a seed in which a small cluster soon violates an invariant. A change
 * of the simulator may need other seeds: `npm run sim -- --mutant NAME` finds one, and a test checks them.
 */
const SEEDS: Readonly<Record<keyof typeof rules, number>> = {
  'vote-before-durable': 1,
  'forgets-vote': 3,
  'leader-votes-again': 2,
  'counts-vote-twice': 18,
  'length-before-term': 83,
  'keeps-tail': 11,
  'ack-before-durable': 2,
  'own-write-not-awaited': 1,
  'commit-older-term': 9,
  'commit-index-assigned': 1,
  'half-a-joint-quorum': 28,
  'early-read-index': 6,
  'read-without-quorum': 25,
};

export const SAFETY_RULES = (Object.keys(SEEDS) as (keyof typeof rules)[]).map((mutant) => ({
  mutant,
  ...rules[mutant],
}));

export function setupWithout({ mutant }: (typeof SAFETY_RULES)[number]): Setup {
  return { kind: 'seed', seed: SEEDS[mutant], nodes: null, algorithm: 'raft', mutant };
}
