import { describe, expect, it } from 'vitest';
import { explore, scenariosOf } from '../../explore/explore.ts';
import { DEEP, GATE } from '../../explore/plans.ts';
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
  ['read-without-quorum', '3', 'campaign,read', 'linearizable reads'],
  ['lease-read', '3', 'campaign,read', 'linearizable reads'],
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
  ['question-confirms-all', '3', 'campaign,read,read', 'linearizable reads'],
  ['read-counts-learners', '3+1', 'campaign,read', 'linearizable reads'],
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
