import { describe, expect, it } from 'vitest';
import type { MemberId } from '../../../../../src/core/common/ids.ts';
import {
  nextStep,
  wantedVoters,
  type PlacedMember,
} from '../../../../../src/library/worker/voters/placement.ts';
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
  old: { placesVotes: false },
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
      placesVotes: true,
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
    // A learner replaces a voter.
    ['fixed', 'A B C:quiet d', 'a b c'],
    ['fixed', 'A B C:silent d', 'a b d'],
    ['fixed', 'A B C:gone d:behind', 'a b c'],
    ['fixed', 'A B C:gone d:quiet', 'a b c'],
    ['fixed', 'A B C:silent d:flaky', 'a b d'],
    ['fixed', 'A b c:flaky', 'a'],
    // The number of voters falls.
    ['dynamic', 'A B C:silent', 'a b c'],
    ['dynamic', 'A B C:gone', 'a'],
    ['fixed', 'A B C:gone', 'a b c'],
    ['fixed', 'A B C:leave', 'a'],
    // No tab stays.
    ['fixed', 'A:leave B:leave:leader C:leave', 'b'],
    ['fixed', 'A:leave:leader B:leave C:yield', 'c'],
    // Keepers take the votes, but only while they are open.
    ['fixed', 'A B C k:keeper', 'k'],
    ['fixed', 'A B C k:keeper:behind', 'a b c'],
    ['fixed', 'A B K:keeper:yield', 'a b k'],
    ['fixed', 'A B K:keeper:gone l:keeper', 'l'],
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
    ['A:leader:yield B:old C', { kind: 'transfer', to: 'c' }],
    ['A:leader:yield B:behind C:yield', null],
    ['A:leader B:yield C', null],
  ])('for a fixed quorum with members %s is %j', (text, expected) => {
    const members = membersOf(text);
    expect(nextStep(members, wantedOf(members, 'fixed'))).toEqual(expected);
  });
});
