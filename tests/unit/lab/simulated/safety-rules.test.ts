import { describe, expect, test } from 'vitest';
import type { RaftMessage } from '../../../../src/core/raft/message.ts';
import { RULES, type Rules } from '../../../../src/core/raft/rules.ts';
import type { Raft } from '../../../../src/core/raft/state.ts';
import { CHALLENGES } from '../../../../src/lab/simulated/challenges.ts';
import { challenges } from '../../../../src/lab/texts/play.ts';
import { SAFETY_RULES, type SafetyRule } from '../../../../src/lab/simulated/safety-rules.ts';
import { STORIES } from '../../../../src/lab/stories/catalog.ts';
import { findMutant } from '../../../sim/catalog.ts';
import { id } from '../../../support/core-cluster.ts';

type Name = SafetyRule['mutant'];

/** The functions of the core that make up the rule which each switch names. */
const NAMED: Readonly<Record<Name, readonly (keyof Rules)[]>> = {
  'vote-before-durable': ['durableBefore'],
  'forgets-vote': ['hasVoteToGive'],
  'leader-votes-again': ['hasVoteToGive'],
  'counts-vote-twice': ['recordVote', 'isElected'],
  'length-before-term': ['isUpToDate'],
  'keeps-tail': [],
  'ack-before-durable': ['durableBefore'],
  'own-write-not-awaited': ['ownMatchIndex'],
  'commit-older-term': ['mayCommit'],
  'commit-index-assigned': ['commitIndexAfterAppend'],
  'half-a-joint-quorum': ['electorates'],
  'early-read-index': ['mayServeReads'],
  'read-without-quorum': ['isReadConfirmed'],
};

/** What a switch changes beyond its rule, and the words in which its story admits that. */
const ALSO: Partial<Record<Name, { readonly changes: readonly string[]; readonly admits: string }>> = {
  'leader-votes-again': { changes: ['isUpToDate'], admits: 'skips both rules' },
  'keeps-tail': { changes: ['prepare'], admits: 'takes term 3' },
};

/** The rules that a mutant replaces in the member A. */
function replacedBy(name: Name, role: Raft['role'] = 'follower'): Partial<Rules> {
  return findMutant(name)?.rules?.(() => ({ id: id('A'), role }) as Raft) ?? {};
}

describe.for(SAFETY_RULES)('the safety rule switch $mutant', ({ mutant, also }) => {
  test('changes only its own rule and its declared side effects', () => {
    const hooks = Object.keys(findMutant(mutant) ?? {}).filter(
      (key) => !['name', 'bug', 'breaks', 'rules'].includes(key),
    );
    const changes = [...Object.keys(replacedBy(mutant)), ...hooks];
    expect(changes).toEqual([...NAMED[mutant], ...(ALSO[mutant]?.changes ?? [])]);
    expect(also !== undefined).toBe(mutant in ALSO);
  });
});

test.for(Object.entries(ALSO))('the story %s says which other rules are disabled', ([name, { admits }]) => {
  const captions = STORIES.get(name)?.story.map(({ words }) => words.off);
  expect(captions).toContainEqual(expect.stringContaining(admits));
});

test.for<[Name, string]>([
  ['vote-before-durable', 'voteResponse'],
  ['ack-before-durable', 'appendResponse accepted'],
])('%s sends only a %s early', ([name, expected]) => {
  const kinds = [
    'preVoteRequest',
    'preVoteResponse',
    'voteRequest',
    'voteResponse',
    'appendRequest',
    'appendResponse accepted',
    'appendResponse rejected',
    'heartbeat',
    'heartbeatResponse',
    'snapshotRequest',
    'snapshotResponse',
  ];
  const mutated = { ...RULES, ...replacedBy(name) };
  const early = kinds.filter((each) => {
    const [type, kind] = each.split(' ');
    const message = { type, result: { kind } } as RaftMessage;
    return mutated.durableBefore(message) !== RULES.durableBefore(message);
  });
  expect(early).toEqual([expected]);
});

test.for<[Name, Raft['role'], string, boolean]>([
  ['forgets-vote', 'follower', 'B', true],
  ['forgets-vote', 'candidate', 'A', false],
  ['forgets-vote', 'leader', 'A', false],
  ['leader-votes-again', 'follower', 'B', false],
  ['leader-votes-again', 'candidate', 'A', false],
  ['leader-votes-again', 'leader', 'A', true],
])('with %s, a %s that has voted for %s votes again: %s', ([name, role, votedFor, votesAgain]) => {
  expect(replacedBy(name, role).hasVoteToGive?.(id(votedFor), id('C'))).toBe(votesAgain);
});

test('with leader-votes-again, only a leader accepts an older log', () => {
  const older = { lastIndex: 1, lastTerm: 1 };
  const own = { lastIndex: 2, lastTerm: 2 };
  const roles = (['follower', 'candidate', 'leader'] as const).filter((role) =>
    replacedBy('leader-votes-again', role).isUpToDate?.(older, own),
  );
  expect(roles).toEqual(['leader']);
});

test.for(CHALLENGES)(
  'the challenge $name says that a rule is disabled if and only if one is',
  ({ name, setup }) => {
    const off = SAFETY_RULES.find(({ mutant }) => mutant === setup.mutant);
    expect(off?.mutant ?? null).toBe(setup.mutant);
    expect(off?.also).toBeUndefined();
    expect(challenges[name].goal.startsWith('One rule is disabled')).toBe(off !== undefined);
  },
);
