import { readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { explore, scenariosOf } from '../../tools/explore/explore.ts';
import { EXPLORER_MUTANTS } from '../../tools/explore/mutants.ts';
import { CORE_MUTANTS } from '../../tools/explore/options.ts';
import { DEEP, DEEP_WALKS_FACTOR, GATE, OUT_OF_REACH, WALKS } from '../../tools/explore/plans.ts';
import { WalkQueue } from '../../tools/explore/walk/queue.ts';
import { runWalks } from '../../tools/explore/walk/walks.ts';
import { findWorldMutant } from '../../src/sim/mutants/world-mutants.ts';

// Each row names one of the scenarios that the plan generates, only to save the time of searching the others.

const IN_GATE = [
  ['commit-during-hand-over', '1+1', 'write,change', 'durability'],
  ['demoted-leader-hands-over', '2', 'campaign,write,change', 'only voters lead'],
  ['offered-index-falls', '2+1', 'write,write,read', 'linearizable reads'],
  ['forgets-vote', '3', 'campaign,campaign', 'election safety'],
  ['leader-votes-again', '3', 'campaign,campaign,crash', 'election safety'],
  ['counts-stale-vote', '3', 'campaign,campaign,campaign', 'election safety'],
  ['commit-index-assigned', '2', 'campaign,campaign', 'monotonic commit index'],
  ['ack-before-durable', '3', 'write,crash', 'durability'],
  ['own-write-not-awaited', '1', 'write,crash', 'durability'],
  ['offers-before-durable', '3', 'write,crash', 'durability'],
  ['offer-without-own-write', '3', 'write,crash', 'durability'],
  ['read-ignores-offers', '2', 'write,read', 'linearizable reads'],
  ['read-index-commits', '3', 'write,read', 'durability'],
  ['early-read-index', '2', 'campaign,write,read', 'linearizable reads'],
  ['read-without-quorum', '3', 'campaign,write,read', 'linearizable reads'],
  ['lease-read', '3', 'campaign,write,read', 'linearizable reads'],
  ['half-a-joint-quorum', '3', 'crash,change', 'durability'],
  ['two-changes-at-once', '3', 'change,change', 'durability'],
  ['removed-leader-leads', '2', 'crash,remove', 'only voters lead'],
  ['snapshot-of-own-term', '2', 'campaign,snapshot', 'state machine safety'],
  ['timeout-is-failure', '1', 'write,timeout', 'truthful results'],
  ['abd-no-write-back', '3', 'write,read', 'durability'],
  ['abd-volatile-replica', '1', 'write,crash', 'durability'],
  ['abd-no-tie-break', '2', 'write,write', 'durability'],
  ['abd-one-reply', '3', 'write,crash', 'durability'],
  ['abd-overwrites', '2', 'write,write', 'durability'],
  ['abd-any-epoch', '1+1', 'write,change', 'durability'],
  ['abd-unsealed-transfer', '1+1', 'write,change', 'durability'],
  ['abd-early-handover', '1+1', 'write,change', 'durability'],
  ['abd-transfer-from-one', '3', 'write,change', 'durability'],
  ['abd-no-transfer', '3', 'write,change', 'durability'],
  ['abd-timeout-is-failure', '1', 'write,read,timeout', 'linearizability'],
  ['abd-amnesia', '1', 'write,read,crash', 'linearizability'],
];

const IN_DEEP = [
  ['vote-before-durable', '3', 'campaign,campaign,crash', 'election safety'],
  ['length-before-term', '3', 'campaign,write,write', 'durability'],
  ['offers-to-anybody', '3+1', 'write,crash', 'durability'],
  ['question-confirms-all', '3', 'campaign,write,read,read', 'linearizable reads'],
  ['read-counts-learners', '3+1', 'campaign,write,read', 'linearizable reads'],
  ['abd-counts-copies', '3', 'write,duplicate', 'durability'],
  ['refused-is-failed', '1+1', 'write,remove,duplicate', 'truthful results'],
];

describe.each([
  { name: 'default', plan: GATE, rows: IN_GATE },
  { name: 'deeper', plan: DEEP, rows: IN_DEEP },
])('the $name bounds', ({ plan, rows }) => {
  it.each(rows)('reveal %s', (name, members, scenario, invariant) => {
    const mutant = findWorldMutant(name) ?? expect.fail('There is no such mutant.');
    const protocol = name.startsWith('abd-') ? 'abd' : 'room';
    for (const bounds of plan.filter((each) => each.protocol === protocol && each.members === members)) {
      const operations = scenariosOf(bounds).find((each) => each.join() === scenario);
      const outcome = operations && explore({ ...bounds, operations }, mutant);
      if (outcome?.verdict !== 'violated') continue;
      expect(outcome.invariant).toBe(invariant);
      return;
    }
    expect.fail('The search found no violation.');
  });
});

// A change of the core changes the walks. If a row's seed no longer fails, the test makes all of that cluster's walks.
// `npm run explore -- --walks N --protocol P --mutant NAME` prints the new seed.
const IN_WALKS = [
  ['commit-older-term', 'room', '3', 7],
  ['counts-vote-twice', 'room', '5', 178],
  ['keeps-tail', 'room', '3', 6],
  ['next-below-match', 'room', '3', 147],
  ['read-ignores-voters', 'room', '3', 337],
  ['read-outlives-offer', 'room', '3', 212],
  ['change-before-own-commit', 'room', '4', 241],
  ['pre-vote-deadlock', 'room', '3', 33],
  ['raises-terms', 'room', '3', 2],
  ['own-log-time', 'room', '3', 3],
  ['read-joins-round', 'room', '3+2', 194],
  ['abd-no-query-phase', 'abd', '3', 35],
  ['abd-majority-hands-over', 'abd', '2+1', 44],
  ['abd-new-tag', 'abd', '3', 67],
  ['abd-reused-tags', 'abd', '3', 122],
] as const;

it.each(IN_WALKS)(
  'the built-in walks reveal %s, on a seed that passes without it',
  (name, protocol, members, seed) => {
    const mutant = findWorldMutant(name) ?? expect.fail('There is no such mutant.');
    const row =
      WALKS.find((each) => each.protocol === protocol && each.members === members) ??
      expect.fail('There are no such walks.');
    const all = { ...row, count: DEEP_WALKS_FACTOR * row.count };
    expect(seed).toBeLessThanOrEqual(all.count);
    const pinned = { ...row, seed, count: 1 };
    const plan = runWalks(pinned, mutant).verdict === 'violated' ? pinned : all;
    const { verdict, walks } = runWalks(plan, mutant);
    expect(verdict).toBe('violated');
    expect(runWalks({ ...pinned, seed: plan.seed + walks - 1 }).verdict).toBe('passed');
  },
);

// The docs publish how many of these bugs the defaults find, so the walks of `--all` do not count.
const IN_DEFAULT_WALKS = [
  ['counts-stale-ack', 'lab', '3', 'in rounds', 758],
  ['counts-stale-heartbeat', 'room', '3', 'in rounds', 433],
  ['takes-stale-entries', 'room', '3', 'in rounds', 6],
  ['takes-stale-offer', 'room', '3', 'plain', 40],
  ['takes-stale-read-index', 'room', '3', 'in rounds', 7],
  ['counts-pre-vote', 'room', '3', 'plain', 17],
  ['follower-clears-vote', 'room', '3', 'in rounds', 161],
  ['keeps-match-indexes', 'lab', '3+2', 'plain', 34],
  ['keeps-lost-configuration', 'lab', '3', 'plain', 124],
  ['snapshot-of-new-voters', 'room', '1+2', 'plain', 79],
] as const;

it.each(IN_DEFAULT_WALKS)(
  'the default walks reveal %s, on a seed that passes without it',
  (name, protocol, members, style, seed) => {
    const mutant = EXPLORER_MUTANTS.find((each) => each.name === name) ?? expect.fail('No such mutant.');
    const rows = WALKS.filter((each) => each.protocol !== 'abd');
    const row =
      rows
        .filter(({ isInRounds }) => style === (isInRounds ? 'in rounds' : 'plain'))
        .find((each) => each.protocol === protocol && each.members === members) ??
      expect.fail('There are no such walks.');
    expect(seed).toBeLessThanOrEqual(row.count);
    const queue = new WalkQueue([{ ...row, seed, count: 1 }, ...rows], mutant, () => null);
    queue.advanceTo(Infinity);
    const { plan, outcome } = queue.stopped ?? expect.fail('The walks found no violation.');
    expect(outcome.verdict).toBe('violated');
    expect(runWalks({ ...plan, seed: plan.seed + outcome.walks - 1, count: 1 }).verdict).toBe('passed');
  },
);

it('every mutant of the cores is found, unless the docs list it as unreachable', () => {
  const found = [...IN_GATE, ...IN_DEEP, ...IN_WALKS, ...IN_DEFAULT_WALKS].map(([name]) => name);
  const others = Object.keys(OUT_OF_REACH);
  expect([...found, ...others].sort()).toEqual(CORE_MUTANTS.map(({ name }) => name).sort());
  const docs = readFileSync(new URL('../../docs/testing/explorer.md', import.meta.url), 'utf8');
  for (const name of others) expect(docs).toContain(`\`${name}\``);
  expect(docs).toContain(`${found.length} of the ${CORE_MUTANTS.length} mutants`);
  expect(docs).toContain(`finds ${IN_DEFAULT_WALKS.length} of the ${EXPLORER_MUTANTS.length} bugs`);
});
