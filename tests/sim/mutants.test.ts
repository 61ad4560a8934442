import { expect, it } from 'vitest';
import { algorithmOfMutant, MUTANTS } from '../../src/sim/mutants.ts';
import { sweep } from '../../src/sim/sweep.ts';

const SEEDS = 1500;

/**
 * A seed that catches each mutant, where seed 1 does not. After a change of the simulator it may catch it no longer. The
 * sweep then continues with the next seeds, and only takes longer.
 */
const FIRST_SEEDS: Readonly<Record<string, number>> = {
  'commit-older-term': 6,
  'forgets-vote': 3,
  'counts-stale-vote': 66,
  'counts-vote-twice': 18,
  'leader-votes-again': 2,
  'length-before-term': 83,
  'next-below-match': 40,
  'offers-before-durable': 2,
  'offer-without-own-write': 2,
  'offers-to-anybody': 7,
  'read-ignores-offers': 27,
  'early-read-index': 6,
  'read-without-quorum': 25,
  'lease-read': 25,
  'change-before-own-commit': 73,
  'half-a-joint-quorum': 28,
  'pre-vote-deadlock': 4,
  'raises-terms': 11,
  'removed-leader-leads': 4,
  'applies-twice': 6,
  'retry-is-overtaken': 12,
  'unknown-comes-late': 42,
  'sessions-not-in-snapshot': 3,
  'keeps-old-field': 37,
  'snapshot-of-own-term': 3,
  'keeps-replaced-log': 3,
  'changes-under-way': 3,
  'piece-of-another-snapshot': 3,
  'loses-piece': 2,
  'piece-not-awaited': 2,
  'refused-is-failed': 403,
  'own-log-time': 9,
  'two-changes-at-once': 3,
  'read-joins-round': 933,
  'question-confirms-all': 46,
  'read-counts-learners': 256,
  'observer-gets-uncommitted': 15,
  'observer-reads-alone': 15,
  'level-too-early': 45,
  'forgets-level': 7,
  'abd-no-write-back': 25,
  'abd-any-epoch': 11,
  'abd-transfer-from-one': 116,
  'abd-majority-hands-over': 52,
  'abd-no-transfer': 59,
  'abd-new-tag': 11,
  'abd-timeout-is-failure': 15,
  'abd-amnesia': 15,
  'abd-reused-tags': 27,
  'expires-by-writes': 92,
  'lock-outlives-session': 2,
  'unlocks-any-holder': 18,
  'lock-queues-twice': 10,
  'given-up-lock-stays': 194,
  'watch-skips-snapshot': 10,
  'watch-forgets-history': 15,
  'watch-tells-again': 2,
  'lease-only-in-worker': 12,
  'lease-ignores-sleep': 12,
  'lock-outlives-node': 5,
  'lock-requested-twice': 2,
  'denied-callback-again': 11,
  'lock-needs-leader': 4,
  'lock-not-requeued': 4,
  'plain-error-at-start': 2,
  'lost-worker-is-failed': 18,
  'no-stand-in': 13,
  'demotes-first': 15,
  'absent-keys-not-counted': 15,
};

it.each(MUTANTS)('the simulator catches $name: $bug', async (mutant) => {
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
