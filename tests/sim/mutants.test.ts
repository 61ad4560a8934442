import { expect, it } from 'vitest';
import { algorithmOfMutant, MUTANTS } from '../../src/sim/mutants.ts';
import { sweep } from '../../src/sim/sweep.ts';

const SEEDS = 1500;

/**
 * Where a sweep begins, for bugs that a sweep from seed 1 takes long to find: at the first seed that finds them. A change
 * of the simulator may make another seed the first. The sweep then goes on to it, and only takes longer.
 */
const FIRST_SEEDS: Readonly<Record<string, number>> = {
  'commit-older-term': 6,
  'counts-stale-vote': 66,
  'counts-vote-twice': 18,
  'length-before-term': 83,
  'next-below-match': 40,
  'read-without-quorum': 19,
  'lease-read': 19,
  'change-before-own-commit': 40,
  'half-a-joint-quorum': 19,
  'pre-vote-deadlock': 4,
  'raises-terms': 11,
  'removed-leader-leads': 4,
  'keeps-old-field': 15,
  'retry-is-overtaken': 12,
  'unknown-comes-late': 12,
  'refused-is-failed': 318,
  'read-joins-round': 716,
  'own-log-time': 9,
  'unlocks-any-holder': 11,
  'question-confirms-all': 46,
  'read-counts-learners': 256,
  'observer-gets-uncommitted': 15,
  'observer-reads-alone': 15,
  'level-too-early': 45,
  'forgets-level': 7,
  'abd-no-write-back': 18,
  'abd-transfer-from-one': 9,
  'abd-majority-hands-over': 52,
  'abd-new-tag': 11,
  'abd-timeout-is-failure': 10,
  'abd-no-transfer': 9,
  'abd-amnesia': 15,
  'abd-reused-tags': 18,
  'expires-by-writes': 79,
  'given-up-lock-stays': 168,
  'lease-only-in-worker': 12,
  'lease-ignores-sleep': 12,
  'lock-outlives-node': 5,
  'denied-callback-again': 11,
  'lock-needs-leader': 4,
  'lock-not-requeued': 4,
  'lost-worker-is-failed': 18,
  'demotes-first': 12,
  'absent-keys-not-counted': 15,
};

it.each(MUTANTS)('the simulator catches $name: $bug', { timeout: 600_000 }, async (mutant) => {
  const { failure } = await sweep({
    from: FIRST_SEEDS[mutant.name] ?? 1,
    seeds: SEEDS,
    nodes: null,
    algorithm: algorithmOfMutant(mutant),
    mutant,
    onSeed: () => true,
  });
  expect(failure?.violation).toBeDefined();
});
