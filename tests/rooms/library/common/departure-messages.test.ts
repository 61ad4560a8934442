import { describe, expect, it } from 'vitest';
import { MAX_PAGES } from '../../../../src/tab/mesh/messages/messages.ts';
import { parseDeparture } from '../../../../src/rooms/library/common/departure-messages.ts';

const ID = 'a'.repeat(16);
const voters = (count: number, name = 'A') => Array.from({ length: count }, () => ({ id: ID, name }));

function presence({ ballot = [voters(1)], stored = 1 }) {
  return {
    type: 'presence',
    member: ID,
    presence: { wish: 'stay', ageMs: 0, stored: Array<string>(stored).fill(ID), closed: [] },
    log: { lastTerm: 1, lastIndex: 1, ballot },
  };
}

describe('another tab’s presence message', () => {
  it.each([
    ['characters in a name', 64, (size: number) => presence({ ballot: [voters(1, 'n'.repeat(size))] })],
    ['voters in a set', MAX_PAGES, (size: number) => presence({ ballot: [voters(size)] })],
    [
      'sets of voters',
      4,
      (size: number) => presence({ ballot: Array.from({ length: size }, () => voters(1)) }),
    ],
    ['stored members', MAX_PAGES, (stored: number) => presence({ stored })],
  ])('limits the number of %s to %i', (_, limit, messageWith) => {
    expect(parseDeparture(messageWith(limit))).toEqual(messageWith(limit));
    expect(parseDeparture(messageWith(limit + 1))).toBe('damaged');
  });
});
