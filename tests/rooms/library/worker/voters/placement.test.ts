import { describe, expect, it } from 'vitest';
import type { MemberId } from '../../../../../src/core/common/ids.ts';
import { nextStep, wantedVoters, type PlacedMember } from '../../../../../src/core/session/placement.ts';
import type { VotingPolicy } from '../../../../../src/core/session/voting.ts';

const TRAITS: Record<string, Partial<PlacedMember>> = {
  leader: { isLeader: true },
  quiet: { attendance: 'quiet' },
  silent: { attendance: 'silent' },
  gone: { attendance: 'gone' },
  yield: { wish: 'yield' },
  leave: { wish: 'leave' },
  behind: { isCaughtUp: false },
  flaky: { isSteady: false },
  keeper: { isKeeper: true },
};

/** `A1:gone b1`: a voter of browser a that is gone, and a learner of browser b. */
function membersOf(text: string): PlacedMember[] {
  return text.split(' ').map((word) => {
    const [name = '', ...traits] = word.split(':');
    return traits.reduce<PlacedMember>((member, trait) => ({ ...member, ...TRAITS[trait] }), {
      id: name.toLowerCase() as MemberId,
      browser: name.charAt(0).toLowerCase(),
      isVoter: name !== name.toLowerCase(),
      isLeader: false,
      attendance: 'here',
      wish: 'stay',
      isCaughtUp: true,
      isSteady: true,
      isKeeper: false,
    });
  });
}

const wantedOf = (members: readonly PlacedMember[], quorum: VotingPolicy['quorum']) =>
  wantedVoters(members, { quorum, voters: 3 });

describe('the votes', () => {
  it.each([
    // Neither of two browsers has a majority.
    ['fixed', 'A B', 'a'],
    ['fixed', 'A:gone B', 'b'],
    ['fixed', 'A1 A2 B1 B2', 'a1 a2 b1'],
    // One browser has it.
    ['fixed', 'A:yield b', 'a'],
    ['dynamic', 'A:yield b', 'b'],
    ['fixed', 'A:leave b', 'b'],
    ['dynamic', 'b A', 'a'],
    ['fixed', 'A1 a2 a3', 'a1 a2 a3'],
    ['fixed', 'A1 a2 a3 b', 'a1 a2 b'],
    ['fixed', 'A1 a2', 'a1'],
    ['dynamic', 'B A1 A2', 'a1 a2 b'],
    ['fixed', 'A1:gone A2:gone B', 'a1 a2 b'],
    ['fixed', 'A1:leave A2:yield B', 'b'],
    ['dynamic', 'A:quiet B:yield C:yield', 'a'],
    // A learner replaces a voter.
    ['fixed', 'A B C:quiet d', 'a b c'],
    ['fixed', 'A B C:silent d', 'a b d'],
    ['fixed', 'A B C:gone d:behind', 'a b c'],
    ['fixed', 'A B C:gone d:quiet', 'a b c'],
    ['fixed', 'A B C:silent d:flaky', 'a b d'],
    ['fixed', 'A b c:flaky', 'a'],
    ['fixed', 'A B C:gone d:flaky', 'a b d'],
    ['fixed', 'A B C:yield d:flaky', 'a b d'],
    ['fixed', 'A b c:flaky d:gone', 'a'],
    ['fixed', 'A B:gone C:yield d', 'a d c'],
    ['fixed', 'A B C d e', 'a b c'],
    // The number of voters falls.
    ['dynamic', 'A B C:silent', 'a b c'],
    ['dynamic', 'A B C:gone', 'a'],
    ['fixed', 'A B C:gone', 'a b c'],
    ['fixed', 'A B C:leave', 'a'],
    // No tab stays.
    ['fixed', 'A:leave B:leave:leader C:leave', 'b'],
    ['fixed', 'A:leave:leader B:leave C:yield', 'c'],
    ['fixed', 'A:leave:leader B:gone C:gone', 'a'],
    ['fixed', 'A:leave B:leave C:gone', 'a b c'],
    ['fixed', 'A:leave:leader B:leave C:yield d:gone', 'c'],
    // A tab stays, but cannot take a vote yet.
    ['fixed', 'A:leave:leader B:leave C:yield d:behind', 'a b c'],
    ['fixed', 'A:leave:leader B:leave C:yield d:quiet', 'a b c'],
    ['fixed', 'A:leave:leader B:leave C:quiet', 'a'],
    ['fixed', 'A:leave:leader B1 B2:quiet b3', 'b1 b2 b3'],
    // Keepers take the votes, but only while they are open.
    ['fixed', 'A B C k:keeper', 'k'],
    ['fixed', 'A B C k:keeper:behind', 'a b c'],
    ['fixed', 'A B K:keeper:yield', 'a b k'],
    ['fixed', 'A B K:keeper:gone l:keeper', 'l'],
    ['fixed', 'A B K:keeper:quiet', 'k'],
    ['fixed', 'A B K:keeper:silent', 'a b k'],
    // Among keepers, the quorum is fixed.
    ['dynamic', 'K:keeper:yield l:keeper a b', 'k'],
    ['dynamic', 'K:keeper L:keeper M:keeper:gone a', 'k l m'],
    ['fixed', 'K1:keeper:yield k2:keeper a b', 'k2'],
    // A keeper leaves.
    ['fixed', 'K:keeper:leave:leader a l:keeper', 'l'],
    ['fixed', 'K:keeper:leave:leader a b c l:keeper:gone', 'a b c'],
  ] as const)('in a %s quorum with members %s are assigned to %s', (quorum, members, expected) => {
    expect(wantedOf(membersOf(members), quorum).map(({ id }) => id)).toEqual(expected.split(' '));
  });
});

it.each([
  [5, 'A b c d', 3],
  [5, 'A b c', 3],
  [5, 'A b c d e f', 5],
  [4, 'A b c d', 4],
  [1, 'A b c', 1],
])('with a target of %i voters, %s get %i votes', (voters, members, count) => {
  expect(wantedVoters(membersOf(members), { quorum: 'fixed', voters })).toHaveLength(count);
});

describe('the next placement step', () => {
  const swap = [
    { kind: 'demote', id: 'c' },
    { kind: 'promote', id: 'd' },
  ];

  it.each([
    ['A:leader B C', null],
    ['A:leader B C:gone d', { kind: 'change', changes: swap }],
    ['A:leader B:quiet C:gone d', null],
    ['A:leader:yield B C', { kind: 'transfer', to: 'b' }],
    ['A:leader:yield B:behind C:yield', null],
    ['A:leader B:quiet', null],
    ['A:leader B K:keeper:quiet', null],
    ['A:leader:yield B:quiet C', { kind: 'transfer', to: 'c' }],
    ['A:leader B:yield C', null],
  ])('for a fixed quorum with members %s is %j', (text, expected) => {
    const members = membersOf(text);
    expect(nextStep(members, wantedOf(members, 'fixed'))).toEqual(expected);
  });
});
