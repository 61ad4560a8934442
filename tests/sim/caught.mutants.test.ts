import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import type { Violation } from '../../src/sim/invariants/invariants.ts';
import { algorithmOfMutant, MUTANTS } from '../../src/sim/mutants/catalog.ts';
import { run } from '../../src/sim/run.ts';
import type { SimAlgorithm } from '../../src/sim/common/schedule.ts';

/** The invariant that each mutant must break. The tables of the manual are the only list of them. */
const INVARIANTS: ReadonlyMap<string, string> = new Map(
  Array.from(
    readFileSync(new URL('../../docs/testing/mutants.md', import.meta.url), 'utf8').matchAll(
      /^\| `([\w-]+)`: .* \| (.+) \|$/gm,
    ),
    ([, mutant = '', invariant = '']) => [mutant, invariant],
  ),
);

/** The search ends after so many seeds. A seed of whole tabs takes several times as long as another. */
const maxSeeds = (algorithm: SimAlgorithm): number =>
  ['raft', 'abd', 'coordination'].includes(algorithm) ? 1500 : 300;

/**
 * The seed at which the search starts, if not 1. It only saves time: after a change of the simulator, the search continues
 * with the next seeds, and prints the new entry.
 */
const FIRST_SEEDS: Readonly<Record<string, number>> = {
  'commit-older-term': 6,
  'forgets-vote': 3,
  'counts-stale-vote': 66,
  'counts-vote-twice': 18,
  'leader-votes-again': 2,
  'length-before-term': 83,
  'keeps-tail': 11,
  'ack-before-durable': 2,
  'next-below-match': 89,
  'offers-before-durable': 2,
  'offer-without-own-write': 2,
  'offers-to-anybody': 7,
  'read-ignores-offers': 42,
  'read-ignores-voters': 10_056,
  'read-index-commits': 10_001,
  'read-outlives-offer': 10_080,
  'early-read-index': 6,
  'read-without-quorum': 25,
  'lease-read': 25,
  'change-before-own-commit': 73,
  'half-a-joint-quorum': 28,
  'pre-vote-deadlock': 4,
  'raises-terms': 11,
  'removed-leader-leads': 34,
  'applies-twice': 6,
  'retry-is-overtaken': 12,
  'unknown-comes-late': 72,
  'sessions-not-in-snapshot': 3,
  'keeps-old-field': 38,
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
  'forgets-level': 13,
  'abd-no-write-back': 25,
  'abd-any-epoch': 11,
  'abd-transfer-from-one': 116,
  'abd-majority-hands-over': 52,
  'abd-no-transfer': 59,
  'abd-new-tag': 11,
  'abd-timeout-is-failure': 15,
  'abd-amnesia': 15,
  'abd-reused-tags': 27,
  'expires-by-writes': 56,
  'leader-frees-locks': 6,
  'unlocks-any-holder': 18,
  'lock-queues-twice': 11,
  'held-after-switch': 10,
  'credit-never-returns': 203,
  'relay-only-at-first': 642,
  'given-up-lock-stays': 87,
  'watch-skips-snapshot': 5,
  'watch-forgets-history': 5,
  'watch-tells-again': 3,
  'lease-only-in-worker': 28,
  'lease-ignores-sleep': 484,
  'denied-callback-again': 118,
  'lock-needs-leader': 8,
  'lock-not-requeued': 12,
  'lost-worker-is-failed': 177,
  'demotes-first': 40,
  'no-stand-in': 61,
  'action-repeated': 7,
  'timer-early': 9,
  'two-executors': 22,
  'range-misses-new-key': 21,
  'prediction-outlives-commit': 7,
  'clock-steps-back': 7,
  'claims-ignored': 7,
  'token-of-session': 15,
  'goodbye-is-a-vote': 7,
  'stands-in-for-known': 92,
  'close-does-not-wait': 16,
  'outage-from-own-log': 22,
  'election-for-ever': 30,
  'joins-older-successor': 40,
  'revisions-start-over': 92,
  'fork-not-told': 1013,
  'guest-reads-locally': 4,
  'guest-send-unconfirmed': 76,
  'executor-trusts-member': 40,
  'executor-ignores-expiry': 44,
  'guest-removal-unread': 7,
  'guest-outlives-expiry': 26,
  'promotes-first': 2,
  'watch-shares-history': 10,
  'absent-keys-not-counted': 28,
  'lease-of-fixed-length': 7,
  'guest-served-in-fixed-time': 2,
  'shows-older-copy': 2,
  'guest-views-stay-behind': 4,
  'guests-stay-behind-in-fork': 4,
  'guests-not-warned': 4,
  'waits-in-silence': 7,
  'guest-reads-reserved': 9,
  'parted-in-silence': 2,
  'trusts-terms': 191,
  'drops-needed-vote': 24,
  'gives-up-own-writes': 2,
  'lock-requested-twice': 18,
  'plain-error-at-start': 18,
  'guest-names-sender': 2,
  'lock-outlives-node': 19,
  'watch-starts-over': 27,
  'clock-of-own-date': 5,
  'numbers-before-commit': 7,
  'calls-before-timers': 7,
  'timer-fails-in-silence': 7,
  'commit-index-not-stored': 2,
  'drops-writes-of-fetch': 305,
  'keeper-not-stored': 14,
  'closed-keeper-loses-vote': 4,
  'people-vote-beside-keeper': 4,
  'guest-reads-others': 9,
  'guest-range-runs-on': 2,
  'sweep-takes-new-name': 30,
  'quota-only-grows': 3,
  'resend-is-new-call': 100,
};

const controls = new Map<string, Violation | null>();

/** The violation of a seed without a mutant. Many mutants share a seed. */
async function control(algorithm: SimAlgorithm, seed: number): Promise<Violation | null | undefined> {
  const key = `${algorithm} ${seed}`;
  if (!controls.has(key))
    controls.set(key, (await run({ seed, nodes: null, algorithm, mutant: null })).violation);
  return controls.get(key);
}

it('the manual names an invariant for each mutant, and lists no other mutant', () => {
  expect([...INVARIANTS.keys()].sort()).toEqual(MUTANTS.map(({ name }) => name).sort());
});

it.each(MUTANTS)('$name breaks its invariant, on a seed that passes without it', async (mutant) => {
  const invariant = INVARIANTS.get(mutant.name);
  expect(invariant, 'its row in docs/testing/mutants.md').toBeDefined();
  const algorithm = algorithmOfMutant(mutant);
  const first = FIRST_SEEDS[mutant.name] ?? 1;
  const end = first + maxSeeds(algorithm);
  const others = new Set<string>();
  for (let seed = first; seed < end; seed += 1) {
    const { violation } = await run({ seed, nodes: null, algorithm, mutant });
    if (violation === null) continue;
    if (violation.invariant !== invariant) {
      others.add(violation.invariant);
      continue;
    }
    expect(await control(algorithm, seed), `${algorithm} seed ${seed} without the mutant`).toBeNull();
    if (seed !== first) process.stdout.write(`For FIRST_SEEDS: '${mutant.name}': ${seed},\n`);
    return;
  }
  expect.fail(
    `No seed from ${first} to ${end - 1} breaks "${invariant}". They break: ${[...others].join('; ') || 'nothing'}.`,
  );
});
